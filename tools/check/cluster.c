/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Judges a cluster by the facts that its members report, for `check --all`: who did not answer, and
 * what differs from the member that was asked. Also formats the table of members.
 */
#include "tools/check/cluster.h"

#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "proto/base/limits.h"
#include "proto/explain/version_skew.h"
#include "tools/client/document.h"

/* --- the state disk: only the last write is judged, so that a warning ends with its cause */

enum {
	/* A state disk whose sync takes longer than this gets a warning. A healthy disk is much
	 * faster, even under load. */
	SYNC_WARNS_MS = 1000,
	/* A state disk with less free space than this gets a warning. It is twice the size of the
	 * journal's two files. */
	FREE_WARNS_MIB = 16,
};

void check_disk_text(const struct facts_disk *disk, char out[CHECK_DISK_BYTES])
{
	const int used = snprintf(out, CHECK_DISK_BYTES, "sync %.1f ms, slowest %.1f ms",
	                          disk->sync_ms, disk->slowest_sync_ms);

	if (!disk->is_present || used >= CHECK_DISK_BYTES)
		(void)snprintf(out, CHECK_DISK_BYTES, "unknown");
	else if (disk->free_mib.is_known)
		text_append(out, CHECK_DISK_BYTES, ", %.0f MiB free", disk->free_mib.value);
}

const char *check_disk_warning(const struct facts_disk *disk)
{
	if (disk->free_mib.is_known && disk->free_mib.value < FREE_WARNS_MIB)
		return "the state disk is almost full: the journal and the event recording will "
		       "have gaps";
	if (disk->sync_ms > SYNC_WARNS_MS)
		return "the disk of the state directory is slow, which delays operator commands "
		       "and some votes";
	return NULL;
}

enum {
	SENTENCE_BYTES = 512,
	/* A member whose clock is off by more than this gets a warning, since the times in its log
	 * cannot be compared with those of other members. */
	CLOCK_WARNS_US = 1000000,
	/* A member whose clock rate is off by more than this gets a warning. It is half of the
	 * error that leases allow for. */
	RATE_WARNS_PPM = 5000,
	/* A member whose last host check is older than this gets a warning: this command has failed
	 * to refresh that check. */
	CHECK_WARNS_MS = 10000,
};

/* --- findings */

struct judge {
	const struct cluster_check *found;
	const struct facts *self; /* of the member that was asked */
	cJSON *problems, *warnings;
};

/* Adds a finding about the member to `list`. A finding that applies to several members is listed
 * once, with all their names. */
static void add(cJSON *list, const char *member, const char *text)
{
	cJSON *item;

	if (!text_is_set(text))
		return;
	cJSON_ArrayForEach(item, list)
	{
		if (strcmp(json_string(item, "text", ""), text) == 0)
			break;
	}
	if (item == NULL) {
		item = cJSON_CreateObject();
		(void)cJSON_AddStringToObject(item, "text", text);
		(void)cJSON_AddArrayToObject(item, "members");
		(void)cJSON_AddItemToArray(list, item);
	}
	(void)cJSON_AddItemToArray(cJSON_GetObjectItemCaseSensitive(item, "members"),
	                           cJSON_CreateString(member));
}

static const struct cluster_check_member *member_named(const struct cluster_check *found,
                                                       const char *name)
{
	return cluster_check_member_named(&found->members, name);
}

static void judge_versions(const struct cluster_check *found,
                           enum version_standing standings[MEMBERS_MAX])
{
	const char *versions[MEMBERS_MAX] = {NULL};

	for (size_t i = 0; i < found->members.count && i < MEMBERS_MAX; i++)
		versions[i] = found->members.at[i].document.version;
	version_judge(versions, standings);
}

static void judge_sameness(const struct judge *judge, const char *name, const struct facts *facts,
                           enum version_standing standing)
{
	char text[SENTENCE_BYTES];

	if (strcmp(facts->voters, judge->self->voters) != 0) {
		(void)snprintf(text, sizeof text,
		               "this member's set of voters differs from that of %s: the two "
		               "members do not count each other's votes",
		               judge->found->self);
		add(judge->problems, name, text);
	}
	if (strcmp(facts->config, judge->self->config) != 0) {
		(void)snprintf(text, sizeof text, "the configuration differs from that of %s",
		               judge->found->self);
		add(judge->warnings, name, text);
	}
	if (standing != VERSION_NEAR) {
		(void)snprintf(text, sizeof text,
		               "failoverd version %s on this member is too %s for most members: "
		               "this member gets a role only if no other node can run it",
		               text_or(facts->version, "?"),
		               standing == VERSION_TOO_OLD ? "old" : "new");
		add(judge->warnings, name, text);
	} else if (strcmp(facts->version, judge->self->version) != 0) {
		(void)snprintf(
		    text, sizeof text,
		    "the failoverd versions differ: this member runs %s, but %s runs on %s",
		    text_or(facts->version, "?"), text_or(judge->self->version, "?"),
		    judge->found->self);
		add(judge->warnings, name, text);
	}
}

static void judge_clock(const struct judge *judge, const struct cluster_check_member *member)
{
	const char *name = member->name;
	const double ahead = member->clock_ahead_us.value, slow = member->document.clock_slow_ppm;
	char text[SENTENCE_BYTES];

	if (ahead > CLOCK_WARNS_US || ahead < -CLOCK_WARNS_US) {
		(void)snprintf(text, sizeof text,
		               "this member's clock is %.1f s %s that of %s: times in their logs "
		               "do not match (leases do not depend on the time of day)",
		               (ahead < 0 ? -ahead : ahead) / 1e6,
		               ahead < 0 ? "behind" : "ahead of", judge->found->self);
		add(judge->warnings, name, text);
	}
	if (slow > RATE_WARNS_PPM || slow < -RATE_WARNS_PPM) {
		(void)snprintf(text, sizeof text,
		               "a time daemon makes the clock run %.1f %% too %s, and leases "
		               "tolerate only 1 %%: lower the time daemon's slew rate",
		               (slow < 0 ? -slow : slow) / 1e4, slow < 0 ? "fast" : "slow");
		add(judge->warnings, name, text);
	}
}

static int count_paths_heard(const struct facts_hear *other)
{
	const cJSON *path;
	int heard = 0;

	cJSON_ArrayForEach(path, other->paths)
	{
		heard += cJSON_IsTrue(path);
	}
	return heard;
}

/* Returns how many answering members the facts' member should hear on this network, and sets
 * *heard to how many it does hear. */
static int count_heard(const struct judge *judge, const struct facts *facts, int network,
                       int *heard)
{
	int all = 0;

	*heard = 0;
	FOR_EACH (other, facts->hears) {
		const cJSON *path = cJSON_GetArrayItem(other->paths, network);

		if (path == NULL || !member_named(judge->found, other->member)->ok)
			continue;
		all++;
		*heard += cJSON_IsTrue(path);
	}
	return all;
}

/* Returns whether the facts' member hears none of several other members on this network. That
 * is reported once, not for each of the others. */
static bool is_off(const struct judge *judge, const struct facts *facts, int network)
{
	int heard;
	const int all = count_heard(judge, facts, network, &heard);

	return all > 1 && heard == 0;
}

static void judge_network(const struct judge *judge, const char *name, const struct facts *facts,
                          int network)
{
	char text[SENTENCE_BYTES];

	if (is_off(judge, facts, network)) {
		(void)snprintf(
		    text, sizeof text,
		    "this member receives no heartbeats from any other member on network %d",
		    network + 1);
		add(judge->warnings, name, text);
		return;
	}
	FOR_EACH (other, facts->hears) {
		const char *whom = other->member;
		const struct cluster_check_member *member = member_named(judge->found, whom);
		const cJSON *path = cJSON_GetArrayItem(other->paths, network);

		if (path == NULL || cJSON_IsTrue(path) || !member->ok ||
		    is_off(judge, &member->document, network))
			continue;
		(void)snprintf(text, sizeof text,
		               "this member receives no heartbeats from %s on network %d", whom,
		               network + 1);
		add(judge->warnings, name, text);
	}
}

/* Reports each answering member that the member `name` does not hear. */
static void judge_reachability(const struct judge *judge, const char *name,
                               const struct facts *facts)
{
	FOR_EACH (other, facts->hears) {
		char text[SENTENCE_BYTES];

		if (count_paths_heard(other) > 0 || !member_named(judge->found, other->member)->ok)
			continue;
		(void)snprintf(text, sizeof text,
		               "this member receives no heartbeats from %s on any network",
		               other->member);
		add(judge->problems, name, text);
	}
	for (int network = 0; network < PATHS_MAX; network++)
		judge_network(judge, name, facts, network);
}

static void judge_check(const struct judge *judge, const char *name,
                        const struct facts_check *check)
{
	if (cJSON_IsNull(decode_source(&facts_check_type, check->json,
	                               offsetof(struct facts_check, ago_ms))))
		add(judge->warnings, name,
		    "the host has not been checked yet: run `failoverd check` there");
	else if (check->ago_ms.value > CHECK_WARNS_MS)
		add(judge->warnings, name,
		    "the host's check results are not current: run `failoverd check` there");
	FOR_EACH (text, check->missing)
		add(judge->problems, name, *text);
	FOR_EACH (text, check->warnings)
		add(judge->warnings, name, *text);
}

static void judge_member(const struct judge *judge, const struct cluster_check_member *member,
                         enum version_standing standing)
{
	const struct facts *facts = &member->document;
	const char *disk = check_disk_warning(&facts->disk);

	if (!member->ok) {
		add(judge->problems, member->name, text_or(member->error, "no answer"));
		return;
	}
	judge_sameness(judge, member->name, facts, standing);
	judge_clock(judge, member);
	judge_reachability(judge, member->name, facts);
	/* Trouble with the witness is as bad as a silent member. */
	FOR_EACH (text, facts->witness_problems)
		add(judge->problems, member->name, *text);
	if (disk != NULL)
		add(judge->warnings, member->name, disk);
	judge_check(judge, member->name, &facts->check);
}

void findings_all(cJSON *document)
{
	[[gnu::cleanup(cleanup_cluster_check)]] struct cluster_check *found =
	    cluster_check_read(document);
	struct judge judge = {.found = found, .self = check_own_facts(found)};
	enum version_standing standings[MEMBERS_MAX];

	judge.problems = cJSON_AddArrayToObject(document, "problems");
	judge.warnings = cJSON_AddArrayToObject(document, "warnings");
	judge_versions(found, standings);
	for (size_t i = 0; i < found->members.count; i++)
		judge_member(&judge, &found->members.at[i],
		             i < MEMBERS_MAX ? standings[i] : VERSION_NEAR);
}

/* --- the table of members */

enum { MILLION = 1000000 };

const struct facts *check_own_facts(const struct cluster_check *found)
{
	return &member_named(found, found->self)->document;
}

double check_takeover_ms(const struct cluster_check *found, const struct facts_role *role)
{
	double longest = role->takeover_ms, longest_gated = 0;
	bool is_gated = true;

	FOR_EACH (member, found->members) {
		const struct facts_role *theirs =
		    facts_role_named(&member->document.roles, role->name);

		is_gated = is_gated && theirs->gated_takeover_ms.is_known;
		if (theirs->gated_takeover_ms.value > longest_gated)
			longest_gated = theirs->gated_takeover_ms.value;
		if (theirs->takeover_ms > longest)
			longest = theirs->takeover_ms;
	}
	return is_gated ? longest_gated : longest;
}

int check_count_answers(const struct cluster_check *found)
{
	int answers = 0;

	FOR_EACH (member, found->members)
		answers += member->ok;
	return answers;
}

bool check_config_differs(const struct cluster_check *found,
                          const struct cluster_check_member *member)
{
	return member->ok && strcmp(member->document.config, check_own_facts(found)->config) != 0;
}

void check_members_text(const struct cluster_check *found,
                        const struct cluster_check_finding *finding, char *out, size_t size)
{
	out[0] = '\0';
	if (found->members.count > 1 && finding->members.count == found->members.count) {
		(void)snprintf(out, size, "every member");
		return;
	}
	FOR_EACH (name, finding->members)
		text_append_item(out, size, ", ", *name);
}

static void version_text(const struct cluster_check *, const struct cluster_check_member *member,
                         char out[VIEW_CELL_BYTES])
{
	(void)snprintf(out, VIEW_CELL_BYTES, "%s", text_or(member->document.version, "?"));
}

static void clock_text(const struct cluster_check *, const struct cluster_check_member *member,
                       char out[VIEW_CELL_BYTES])
{
	const double ahead = member->clock_ahead_us.value;

	if (ahead >= MILLION || ahead <= -MILLION)
		(void)snprintf(out, VIEW_CELL_BYTES, "%+.1f s", ahead / MILLION);
	else
		(void)snprintf(out, VIEW_CELL_BYTES, "%+d ms", (int)ahead / 1000);
}

/* Formats how many heartbeat paths from the other members work: "5/6" means that heartbeats arrive
 * on 5 of 6 paths. */
static void hears_text(const struct cluster_check *, const struct cluster_check_member *member,
                       char out[VIEW_CELL_BYTES])
{
	int heard = 0, all = 0;

	FOR_EACH (other, member->document.hears) {
		all += cJSON_GetArraySize(other->paths);
		heard += count_paths_heard(other);
	}
	(void)snprintf(out, VIEW_CELL_BYTES, "%d/%d", heard, all);
}

static void config_text(const struct cluster_check *found,
                        const struct cluster_check_member *member, char out[VIEW_CELL_BYTES])
{
	(void)snprintf(out, VIEW_CELL_BYTES, "%s",
	               check_config_differs(found, member) ? "differs"
	               : member->document.lacks_digest_key ? "unknown"
	                                                   : "same");
}

static void check_text(const struct cluster_check *, const struct cluster_check_member *member,
                       char out[VIEW_CELL_BYTES])
{
	const struct facts_check *check = &member->document.check;

	if (check->missing.count > 0)
		(void)snprintf(out, VIEW_CELL_BYTES, "%d lack", (int)check->missing.count);
	else if (check->warnings.count > 0)
		(void)snprintf(out, VIEW_CELL_BYTES, "%d warn", (int)check->warnings.count);
	else
		(void)snprintf(out, VIEW_CELL_BYTES, "%s",
		               check->ago_ms.is_known ? "ok" : "not yet");
}

static void layers_text(const struct cluster_check *, const struct cluster_check_member *member,
                        char out[VIEW_CELL_BYTES])
{
	out[0] = '\0';
	FOR_EACH (layer, member->document.layers)
		text_append_item(out, VIEW_CELL_BYTES, " ", *layer);
}

const struct check_column check_columns[CHECK_COLUMNS] = {
    {"VERSION", 8, version_text}, {"CLOCK", 9, clock_text}, {"HEARS", 7, hears_text},
    {"CONFIG", 7, config_text},   {"CHECK", 9, check_text}, {"LAYERS", 0, layers_text},
};
