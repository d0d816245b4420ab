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

void check_disk_text(const cJSON *member, char out[CHECK_DISK_BYTES])
{
	const cJSON *disk = json_get(json_get(member, "document"), "disk");
	const int used =
	    snprintf(out, CHECK_DISK_BYTES, "sync %.1f ms, slowest %.1f ms",
	             json_double(disk, "sync_ms"), json_double(disk, "slowest_sync_ms"));

	if (disk == NULL || used >= CHECK_DISK_BYTES)
		(void)snprintf(out, CHECK_DISK_BYTES, "unknown");
	else if (cJSON_IsNumber(json_get(disk, "free_mib")))
		text_append(out, CHECK_DISK_BYTES, ", %.0f MiB free",
		            json_double(disk, "free_mib"));
}

const char *check_disk_warning(const cJSON *member)
{
	const cJSON *disk = json_get(json_get(member, "document"), "disk");
	const cJSON *room = json_get(disk, "free_mib");

	if (cJSON_IsNumber(room) && room->valuedouble < FREE_WARNS_MIB)
		return "the state disk is almost full: the journal and the event recording will "
		       "have gaps";
	if (json_double(disk, "sync_ms") > SYNC_WARNS_MS)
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
	const cJSON *members;
	const cJSON *self; /* document of the member that was asked */
	const char *self_name;
	cJSON *problems, *warnings;
};

/* Adds a finding about the member to `list`. A finding that applies to several members is listed
 * once, with all their names. */
static void add(cJSON *list, const char *member, const char *text)
{
	cJSON *item;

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

static bool differs(const cJSON *document, const struct judge *judge, const char *name)
{
	return strcmp(json_string(document, name, ""), json_string(judge->self, name, "")) != 0;
}

static void judge_versions(const cJSON *members, enum version_standing standings[MEMBERS_MAX])
{
	const char *versions[MEMBERS_MAX] = {NULL};
	const cJSON *member;
	unsigned count = 0;

	cJSON_ArrayForEach(member, members)
	{
		if (count < MEMBERS_MAX)
			versions[count++] =
			    json_string(json_get(member, "document"), "version", "");
	}
	version_judge(versions, standings);
}

static void judge_sameness(const struct judge *judge, const char *name, const cJSON *document,
                           enum version_standing standing)
{
	char text[SENTENCE_BYTES];

	if (differs(document, judge, "voters")) {
		(void)snprintf(text, sizeof text,
		               "this member's set of voters differs from that of %s: the two "
		               "members do not count each other's votes",
		               judge->self_name);
		add(judge->problems, name, text);
	}
	if (differs(document, judge, "config")) {
		(void)snprintf(text, sizeof text, "the configuration differs from that of %s",
		               judge->self_name);
		add(judge->warnings, name, text);
	}
	if (standing != VERSION_NEAR) {
		(void)snprintf(text, sizeof text,
		               "failoverd version %s on this member is too %s for most members: "
		               "this member gets a role only if no other node can run it",
		               json_string(document, "version", "?"),
		               standing == VERSION_TOO_OLD ? "old" : "new");
		add(judge->warnings, name, text);
	} else if (differs(document, judge, "version")) {
		(void)snprintf(
		    text, sizeof text,
		    "the failoverd versions differ: this member runs %s, but %s runs on %s",
		    json_string(document, "version", "?"), json_string(judge->self, "version", "?"),
		    judge->self_name);
		add(judge->warnings, name, text);
	}
}

static void judge_clock(const struct judge *judge, const char *name, const cJSON *member,
                        const cJSON *document)
{
	const double ahead = json_double(member, "clock_ahead_us");
	const double slow = json_double(document, "clock_slow_ppm");
	char text[SENTENCE_BYTES];

	if (ahead > CLOCK_WARNS_US || ahead < -CLOCK_WARNS_US) {
		(void)snprintf(text, sizeof text,
		               "this member's clock is %.1f s %s that of %s: times in their logs "
		               "do not match (leases do not depend on the time of day)",
		               (ahead < 0 ? -ahead : ahead) / 1e6,
		               ahead < 0 ? "behind" : "ahead of", judge->self_name);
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

/* Returns how many answering members the document's member should hear on this network, and sets
 * *heard to how many it does hear. */
static int count_heard(const struct judge *judge, const cJSON *document, int network, int *heard)
{
	const cJSON *other;
	int all = 0;

	*heard = 0;
	cJSON_ArrayForEach(other, json_get(document, "hears"))
	{
		const cJSON *path = cJSON_GetArrayItem(json_get(other, "paths"), network);

		if (path == NULL ||
		    !json_is(json_named(judge->members, json_string(other, "member", "?")), "ok"))
			continue;
		all++;
		*heard += cJSON_IsTrue(path);
	}
	return all;
}

/* Returns whether the document's member hears none of several other members on this network. That
 * is reported once, not for each of the others. */
static bool is_off(const struct judge *judge, const cJSON *document, int network)
{
	int heard;
	const int all = count_heard(judge, document, network, &heard);

	return all > 1 && heard == 0;
}

static void judge_network(const struct judge *judge, const char *name, const cJSON *document,
                          int network)
{
	const cJSON *other;
	char text[SENTENCE_BYTES];

	if (is_off(judge, document, network)) {
		(void)snprintf(
		    text, sizeof text,
		    "this member receives no heartbeats from any other member on network %d",
		    network + 1);
		add(judge->warnings, name, text);
		return;
	}
	cJSON_ArrayForEach(other, json_get(document, "hears"))
	{
		const char *whom = json_string(other, "member", "?");
		const cJSON *member = json_named(judge->members, whom);
		const cJSON *path = cJSON_GetArrayItem(json_get(other, "paths"), network);

		if (path == NULL || cJSON_IsTrue(path) || !json_is(member, "ok") ||
		    is_off(judge, json_get(member, "document"), network))
			continue;
		(void)snprintf(text, sizeof text,
		               "this member receives no heartbeats from %s on network %d", whom,
		               network + 1);
		add(judge->warnings, name, text);
	}
}

/* Reports each answering member that the member `name` does not hear. */
static void judge_reachability(const struct judge *judge, const char *name, const cJSON *document)
{
	const cJSON *other, *path;

	cJSON_ArrayForEach(other, json_get(document, "hears"))
	{
		const char *whom = json_string(other, "member", "?");
		char text[SENTENCE_BYTES];
		int heard = 0;

		cJSON_ArrayForEach(path, json_get(other, "paths")) heard += cJSON_IsTrue(path);
		if (heard > 0 || !json_is(json_named(judge->members, whom), "ok"))
			continue;
		(void)snprintf(text, sizeof text,
		               "this member receives no heartbeats from %s on any network", whom);
		add(judge->problems, name, text);
	}
	for (int network = 0; network < PATHS_MAX; network++)
		judge_network(judge, name, document, network);
}

static void judge_check(const struct judge *judge, const char *name, const cJSON *document)
{
	const cJSON *check = json_get(document, "check"), *item;

	if (cJSON_IsNull(json_get(check, "ago_ms")))
		add(judge->warnings, name,
		    "the host has not been checked yet: run `failoverd check` there");
	else if (json_double(check, "ago_ms") > CHECK_WARNS_MS)
		add(judge->warnings, name,
		    "the host's check results are not current: run `failoverd check` there");
	cJSON_ArrayForEach(item, json_get(check, "missing"))
	{
		if (cJSON_IsString(item))
			add(judge->problems, name, cJSON_GetStringValue(item));
	}
	cJSON_ArrayForEach(item, json_get(check, "warnings"))
	{
		if (cJSON_IsString(item))
			add(judge->warnings, name, cJSON_GetStringValue(item));
	}
}

static void judge_disk(const struct judge *judge, const char *name, const cJSON *member)
{
	const char *warning = check_disk_warning(member);

	if (warning != NULL)
		add(judge->warnings, name, warning);
}

/* Lists a member's trouble with the witness under problems, not warnings: it is as bad as a silent
 * member. */
static void judge_witness(const struct judge *judge, const char *name, const cJSON *document)
{
	const cJSON *item;

	cJSON_ArrayForEach(item, json_get(document, "witness_problems"))
	{
		if (cJSON_IsString(item))
			add(judge->problems, name, cJSON_GetStringValue(item));
	}
}

void findings_all(cJSON *found)
{
	struct judge judge = {.members = json_get(found, "members"),
	                      .self_name = json_string(found, "self", "?"),
	                      .problems = cJSON_AddArrayToObject(found, "problems"),
	                      .warnings = cJSON_AddArrayToObject(found, "warnings")};
	enum version_standing standings[MEMBERS_MAX];
	const cJSON *member;
	unsigned count = 0;

	judge_versions(judge.members, standings);
	judge.self = json_get(json_named(judge.members, judge.self_name), "document");
	cJSON_ArrayForEach(member, judge.members)
	{
		const char *name = json_string(member, "name", "?");
		const cJSON *document = json_get(member, "document");
		const enum version_standing standing =
		    count < MEMBERS_MAX ? standings[count++] : VERSION_NEAR;

		if (!json_is(member, "ok")) {
			add(judge.problems, name, json_string(member, "error", "no answer"));
			continue;
		}
		judge_sameness(&judge, name, document, standing);
		judge_clock(&judge, name, member, document);
		judge_reachability(&judge, name, document);
		judge_witness(&judge, name, document);
		judge_disk(&judge, name, member);
		judge_check(&judge, name, document);
	}
}

/* --- the table of members */

enum { MILLION = 1000000 };

const cJSON *check_own_document(const cJSON *found)
{
	return json_get(json_named(json_get(found, "members"), json_string(found, "self", "?")),
	                "document");
}

double check_takeover_ms(const cJSON *found, const cJSON *role)
{
	const cJSON *member;
	double longest = json_double(role, "takeover_ms"), longest_gated = 0;
	bool is_gated = true;

	cJSON_ArrayForEach(member, json_get(found, "members"))
	{
		const cJSON *theirs = json_named(json_get(json_get(member, "document"), "roles"),
		                                 json_string(role, "name", "?"));
		const cJSON *gated = json_get(theirs, "gated_takeover_ms");

		is_gated = is_gated && cJSON_IsNumber(gated);
		if (is_gated && cJSON_GetNumberValue(gated) > longest_gated)
			longest_gated = cJSON_GetNumberValue(gated);
		if (json_double(theirs, "takeover_ms") > longest)
			longest = json_double(theirs, "takeover_ms");
	}
	return is_gated ? longest_gated : longest;
}

bool check_config_differs(const cJSON *found, const cJSON *member)
{
	const char *ours = json_string(check_own_document(found), "config", "");

	return json_is(member, "ok") &&
	       strcmp(json_string(json_get(member, "document"), "config", ""), ours) != 0;
}

void check_members_text(const cJSON *found, const cJSON *finding, char *out, size_t size)
{
	const int all = cJSON_GetArraySize(json_get(found, "members"));
	const cJSON *names = json_get(finding, "members"), *name;

	out[0] = '\0';
	if (all > 1 && cJSON_GetArraySize(names) == all) {
		(void)snprintf(out, size, "every member");
		return;
	}
	cJSON_ArrayForEach(name, names)
	{
		text_append_item(out, size, ", ", cJSON_GetStringValue(name));
	}
}

static void version_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	(void)found;
	(void)snprintf(out, VIEW_CELL_BYTES, "%s",
	               json_string(json_get(member, "document"), "version", "?"));
}

static void clock_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	const double ahead = json_double(member, "clock_ahead_us");

	(void)found;
	if (ahead >= MILLION || ahead <= -MILLION)
		(void)snprintf(out, VIEW_CELL_BYTES, "%+.1f s", ahead / MILLION);
	else
		(void)snprintf(out, VIEW_CELL_BYTES, "%+d ms", (int)ahead / 1000);
}

/* Formats how many heartbeat paths from the other members work: "5/6" means that heartbeats arrive
 * on 5 of 6 paths. */
static void hears_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	const cJSON *other, *path;
	int heard = 0, all = 0;

	(void)found;
	cJSON_ArrayForEach(other, json_get(json_get(member, "document"), "hears"))
	{
		all += cJSON_GetArraySize(json_get(other, "paths"));
		cJSON_ArrayForEach(path, json_get(other, "paths")) heard += cJSON_IsTrue(path);
	}
	(void)snprintf(out, VIEW_CELL_BYTES, "%d/%d", heard, all);
}

static void config_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	(void)snprintf(out, VIEW_CELL_BYTES, "%s",
	               check_config_differs(found, member)                         ? "differs"
	               : json_is(json_get(member, "document"), "lacks_digest_key") ? "unknown"
	                                                                           : "same");
}

static void check_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	const cJSON *check = json_get(json_get(member, "document"), "check");
	const int missing = cJSON_GetArraySize(json_get(check, "missing"));
	const int warnings = cJSON_GetArraySize(json_get(check, "warnings"));

	(void)found;
	if (missing > 0)
		(void)snprintf(out, VIEW_CELL_BYTES, "%d lack", missing);
	else if (warnings > 0)
		(void)snprintf(out, VIEW_CELL_BYTES, "%d warn", warnings);
	else
		(void)snprintf(out, VIEW_CELL_BYTES, "%s",
		               cJSON_IsNumber(json_get(check, "ago_ms")) ? "ok" : "not yet");
}

static void layers_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	const cJSON *layer;

	(void)found;
	out[0] = '\0';
	cJSON_ArrayForEach(layer, json_get(json_get(member, "document"), "layers"))
	{
		if (cJSON_IsString(layer))
			text_append_item(out, VIEW_CELL_BYTES, " ", cJSON_GetStringValue(layer));
	}
}

const struct check_column check_columns[CHECK_COLUMNS] = {
    {"VERSION", 8, version_text}, {"CLOCK", 9, clock_text}, {"HEARS", 7, hears_text},
    {"CONFIG", 7, config_text},   {"CHECK", 9, check_text}, {"LAYERS", 0, layers_text},
};
