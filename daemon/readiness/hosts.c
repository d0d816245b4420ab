/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares clocks and versions once a heartbeat. A page that waited while this process was frozen
 * makes its sender's clock look slow, and a daemon that has just started does not hear all members
 * yet. So a single comparison counts only if neither can explain it.
 */
#include "daemon/readiness/hosts.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "config/match.h"
#include "daemon/base/version.h"
#include "daemon/base/wall_clock.h"
#include "daemon/platform/platform.h"
#include "proto/explain/version_skew.h"
#include "proto/wire/match.h"

enum {
	VIOLATIONS = 3,
	/* A clock is judged wrong only among this many: with two, either could be the wrong one. */
	MAJORITY_CLOCKS = 3,
};

static struct span warn_from(const struct config *config)
{
	return config->clock_warn.ns > 0 ? config->clock_warn : span_ms(CLOCK_WARN_MS);
}

static bool is_beyond(int64_t off_ms, struct span limit)
{
	return llabs(off_ms) > limit.ns / 1000000;
}

/* Returns the wall clock time at which the lease clock was 0. The lease clock cannot be set, so if
 * this host's wall clock jumps, only this host's origin changes. */
static int64_t origin_of(int64_t time_ms, struct instant now)
{
	return time_ms - now.ns / 1000000;
}

/* Returns whether all members are reachable. If so, no clock is missing from the comparison, and no
 * page has waited for longer than a lease. */
static bool are_all_reachable(const struct hosts *hosts, struct instant now)
{
	const struct setup *setup = &hosts->settings.config->setup;
	struct peer_view view = {.fresh = true};

	for (uint8_t i = 0; i < setup->member_count && view.fresh; i++)
		if (!setup->members[i].is_passive)
			member_view_peer(hosts->settings.member, i, now, &view);
	return view.fresh;
}

static const struct posting_heard *find_report(const struct hosts *hosts, uint8_t member,
                                               struct instant now)
{
	return bulletin_find(hosts->settings.bulletin, member, (struct topic){.kind = POSTING_HOST},
	                     now);
}

const char *hosts_version(const struct hosts *hosts, uint8_t member, struct instant now)
{
	if (member == hosts->settings.config->setup.self)
		return failoverd_version;
	const struct posting_heard *heard = find_report(hosts, member, now);

	return heard != nullptr ? heard->posting.as.host.version : nullptr;
}

static void compare_clocks(struct hosts *hosts, struct instant now)
{
	const struct setup *setup = &hosts->settings.config->setup;
	int64_t offsets[MEMBERS_MAX];
	uint8_t members[MEMBERS_MAX], count = 0;
	const struct span allowed = warn_from(hosts->settings.config);

	for (uint8_t i = 0; i < setup->member_count; i++) {
		const struct posting_heard *report = find_report(hosts, i, now);

		if (i != setup->self && report == nullptr) {
			hosts->heard[i].violations = 0;
			continue;
		}
		members[count] = i;
		offsets[count++] =
		    i == setup->self
			? origin_of(wall_clock_ms(), now)
			: origin_of((int64_t)report->posting.as.host.wall_ms, report->at);
	}
	match_clocks(offsets, count);
	hosts->clocks = count;
	for (uint8_t i = 0; i < count; i++) {
		struct host_heard *heard = &hosts->heard[members[i]];

		heard->off_ms = offsets[i];
		if (!is_beyond(offsets[i], allowed))
			heard->violations = 0;
		else if (is_beyond(offsets[i], span_plus(allowed, setup->timing.lease)) &&
		         are_all_reachable(hosts, platform_now()))
			heard->violations = VIOLATIONS;
		else if (heard->violations < VIOLATIONS)
			heard->violations++;
	}
}

static void compare_versions(struct hosts *hosts, struct instant now)
{
	const char *versions[MEMBERS_MAX] = {NULL};
	enum version_standing standings[MEMBERS_MAX];

	/* Lost members are compared too: others own their roles while they are down, and their
	 * return should not make a role move. */
	for (uint8_t i = 0; i < hosts->settings.config->setup.member_count; i++) {
		const char *version = hosts_version(hosts, i, now);

		if (version != nullptr)
			(void)snprintf(hosts->heard[i].version, VERSION_BYTES, "%s", version);
		versions[i] = hosts->heard[i].version;
	}
	version_judge(versions, standings);
	for (uint8_t i = 0; i < MEMBERS_MAX; i++) {
		struct host_heard *heard = &hosts->heard[i];

		if (standings[i] == VERSION_NEAR)
			heard->apart = 0;
		else if (heard->apart < VIOLATIONS)
			heard->apart++;
		heard->standing = heard->apart < VIOLATIONS ? VERSION_NEAR : standings[i];
	}
}

static void log_clocks(struct hosts *hosts)
{
	const struct setup *setup = &hosts->settings.config->setup;
	char sentence[HOSTS_SENTENCE_BYTES];

	for (uint8_t i = 0; i < setup->member_count; i++) {
		struct host_heard *heard = &hosts->heard[i];
		const bool is_off = hosts_clock_sentence(hosts, i, sentence);
		/* A member that has gone keeps its last comparison. */
		const bool is_right = !is_beyond(heard->off_ms, warn_from(hosts->settings.config));

		if (is_off && !heard->is_logged)
			log_write(hosts->settings.log, LEVEL_WARNING, "%s", sentence);
		else if (is_right && heard->is_logged)
			log_write(hosts->settings.log, LEVEL_INFO,
			          "the clock of %s is correct again", setup->members[i].name);
		heard->is_logged = is_off || (heard->is_logged && !is_right);
	}
}

static void log_versions(struct hosts *hosts)
{
	const struct setup *setup = &hosts->settings.config->setup;
	char sentence[HOSTS_SENTENCE_BYTES];

	for (uint8_t i = 0; i < setup->member_count; i++) {
		struct host_heard *heard = &hosts->heard[i];
		const bool is_apart = hosts_apart_sentence(hosts, i, sentence);

		if (is_apart && !heard->is_apart_logged)
			log_write(hosts->settings.log, LEVEL_WARNING, "%s", sentence);
		heard->is_apart_logged = is_apart;
	}
}

static void refuse_for_clock(struct hosts *hosts, struct instant now)
{
	const struct config *config = hosts->settings.config;
	const struct host_heard *own = &hosts->heard[config->setup.self];
	const bool is_wrong = config->clock_refuse.ns > 0 && own->violations == VIOLATIONS &&
	                      hosts->clocks >= MAJORITY_CLOCKS &&
	                      is_beyond(own->off_ms, config->clock_refuse);

	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		struct role_view view = {0};
		bool is_refused = is_wrong;

		if (is_wrong) {
			member_view_role(hosts->settings.member, r, now, &view);
			is_refused = view.claim == CLAIM_NONE &&
			             host_role_has_other_node(&view, config->setup.self);
		}
		if (is_refused == hosts->is_refused[r])
			continue;
		hosts->is_refused[r] = is_refused;
		hosts->settings.fitness(hosts->settings.context, r, CONDITION_CLOCK,
		                        is_refused
		                            ? "the clock of this host differs from the other "
		                              "members' clocks by more than clock_refuse allows"
		                            : NULL);
	}
}

/* Makes this host yield its roles if its version is too old or too new. Even an owner hands its
 * role over, since another node can take it. */
static void yield_for_version(struct hosts *hosts, struct instant now)
{
	const struct setup *setup = &hosts->settings.config->setup;
	const struct host_heard *own = &hosts->heard[setup->self];
	enum version_standing standings[MEMBERS_MAX];
	char why[HOST_ROLE_WHY_BYTES];

	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		standings[i] = hosts->heard[i].standing;
	for (uint8_t r = 0; r < setup->role_count; r++) {
		struct role_view view = {0};

		if (own->standing != VERSION_NEAR)
			member_view_role(hosts->settings.member, r, now, &view);
		const bool yields = version_yields(standings, &view, setup->self);

		if (yields == hosts->is_yielded[r])
			continue;
		hosts->is_yielded[r] = yields;
		(void)snprintf(why, sizeof why,
		               "failoverd %s here is too %s for most members: upgrade %s",
		               own->version, own->standing == VERSION_TOO_OLD ? "old" : "new",
		               own->standing == VERSION_TOO_OLD ? "it" : "them");
		hosts->settings.fitness(hosts->settings.context, r, CONDITION_VERSION,
		                        yields ? why : NULL);
	}
}

/* Returns the time of the next comparison. The interval is a little less than a heartbeat, or a
 * loop turn that comes slightly early would be skipped. */
static struct instant next_after(const struct hosts *hosts, struct instant now)
{
	const struct span heartbeat = hosts->settings.config->setup.timing.heartbeat;

	return instant_plus(now, span_divided(span_times(heartbeat, 7), 8));
}

void hosts_turn(struct hosts *hosts, struct instant now)
{
	if (instant_before(now, hosts->compare_at))
		return;
	hosts->compare_at = next_after(hosts, now);
	compare_clocks(hosts, now);
	compare_versions(hosts, now);
	log_clocks(hosts);
	log_versions(hosts);
	refuse_for_clock(hosts, now);
	yield_for_version(hosts, now);
}

void hosts_open(struct hosts *hosts, const struct hosts_settings *settings)
{
	hosts->settings = *settings;
	hosts->compare_at = next_after(hosts, platform_now());
}

void hosts_post(struct bulletin *bulletin, struct instant now)
{
	const int64_t wall_ms = wall_clock_ms();
	struct posting posting = {POSTING_HOST, .as.host.wall_ms = (uint64_t)wall_ms};

	(void)snprintf(posting.as.host.version, VERSION_BYTES, "%s", failoverd_version);
	if (wall_ms > 0)
		bulletin_post(bulletin, &posting, now);
}

bool hosts_clock_sentence(const struct hosts *hosts, uint8_t member, char out[HOSTS_SENTENCE_BYTES])
{
	const struct host_heard *heard = &hosts->heard[member];

	if (heard->violations < VIOLATIONS)
		return false;
	(void)snprintf(out, HOSTS_SENTENCE_BYTES,
	               "the clock of %s is %" PRId64 "s %s the others: check its time daemon",
	               hosts->settings.config->setup.members[member].name,
	               (int64_t)llabs(heard->off_ms) / 1000,
	               heard->off_ms > 0 ? "ahead of" : "behind");
	return true;
}

bool hosts_apart_sentence(const struct hosts *hosts, uint8_t member, char out[HOSTS_SENTENCE_BYTES])
{
	const struct host_heard *heard = &hosts->heard[member];
	const char *name = hosts->settings.config->setup.members[member].name;
	const bool is_old = heard->standing == VERSION_TOO_OLD;

	if (heard->standing == VERSION_NEAR)
		return false;
	(void)snprintf(
	    out, HOSTS_SENTENCE_BYTES,
	    "%s runs failoverd %s, too %s for most members: it owns a role only where no "
	    "other node can; upgrade %s",
	    name, heard->version, is_old ? "old" : "new", is_old ? name : "the others");
	return true;
}

bool hosts_version_sentence(const struct hosts *hosts, uint8_t member, struct instant now,
                            char out[HOSTS_SENTENCE_BYTES])
{
	const struct setup *setup = &hosts->settings.config->setup;
	const char *version = hosts_version(hosts, member, now);
	const char *name = setup->members[member].name, *latest = NULL, *on = "";

	for (uint8_t i = 0; version != NULL && i < setup->member_count; i++) {
		const char *other = hosts_version(hosts, i, now);

		if (other == NULL || !version_is_older(latest != NULL ? latest : version, other))
			continue;
		latest = other;
		on = setup->members[i].name;
	}
	if (latest == NULL)
		return false;
	(void)snprintf(out, HOSTS_SENTENCE_BYTES,
	               "%s still runs failoverd %s, while %s runs %s: upgrade %s", name, version,
	               on, latest, name);
	return true;
}
