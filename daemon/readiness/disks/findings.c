/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Puts the faults of the watched paths into words, and reports the gravest one of each role. The
 * words have no number that changes, so that a lasting fault is logged and sent once.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/io/log.h"
#include "daemon/readiness/disks/first_probe.h"
#include "daemon/readiness/disks/watcher_state.h"
#include "proto/member.h"
#include "proto/policy/scheduler.h"

static void describe(const struct watch_path *path, enum disk_fault fault,
                     char text[CONDITION_TEXT_BYTES])
{
	constexpr int PATH_SHOWN = 150;
	static const struct {
		const char *usual, *of_inodes;
	} words[] = {
	    [DISK_FINE] = {"works again", nullptr},
	    [DISK_LOW] = {"has less than 10% of its space left",
	                  "has less than 10% of its inodes left"},
	    [DISK_TIGHT] = {"is nearly full: free some space",
	                    "is nearly full: it has few inodes left"},
	    [DISK_SLOW] = {"is very slow: a small write takes more than a second", nullptr},
	    [DISK_FULL] = {"is full: free some space", "is full: it has no inodes left"},
	    [DISK_READ_ONLY] = {"is read-only: see the system log", nullptr},
	    [DISK_ERRORS] = {"fails: ", nullptr},
	    [DISK_HUNG] = {"is hung: it is frozen, or its device does not answer", nullptr},
	};
	const struct disk_sample *sample = &path->record.sample;
	const bool is_of_inodes =
	    words[fault].of_inodes != nullptr && disk_record_lacks_inodes(&path->record);
	char reason[48] = "";

	if (fault == DISK_ERRORS)
		(void)uv_strerror_r(sample->error, reason, sizeof reason);
	(void)snprintf(text, CONDITION_TEXT_BYTES, "the %s %.*s %s%s",
	               (sample->traits & SAMPLE_DEVICE) != 0 ? "disk" : "disk of", PATH_SHOWN,
	               path->path, is_of_inodes ? words[fault].of_inodes : words[fault].usual,
	               reason);
}

static void log_path(const struct disk_watcher *watcher, struct watch_path *path,
                     struct instant now)
{
	const enum disk_fault fault = disk_record_fault(&path->record, now);
	char text[CONDITION_TEXT_BYTES];

	if (fault == path->logged)
		return;
	path->logged = fault;
	describe(path, fault, text);
	log_write(watcher->settings.log, fault == DISK_FINE ? LEVEL_INFO : LEVEL_WARNING,
	          "resource %s: %s",
	          watcher->settings.config->resources[path->source->resource].name, text);
}

static enum condition_code code_of(enum disk_fault fault)
{
	if (fault >= DISK_FULL)
		return CONDITION_DISK_SICK;
	return fault > DISK_LOW ? CONDITION_DISK_WEAK : CONDITION_DISK_LOW;
}

/* --- whether a role can leave a hung file system */

static bool is_named_by(const struct watch_path *path, uint8_t r)
{
	return path != nullptr && !path->is_dropped && set_has(path->source->users, r);
}

/* A driver names the directories of this node's copy, which no other node uses even on a share. */
static enum disk_sharing sharing_of(const struct watch_path *path)
{
	const struct watch_source *source = path->source;
	const enum disk_sharing sharing = disk_record_sharing(&path->record);

	if (sharing == DISK_SHARED &&
	    source->watcher->settings.config->resources[source->resource].driver[0] != '\0')
		for (unsigned i = 0; i < source->learned.count; i++)
			if (strcmp(source->learned.paths[i], path->path) == 0)
				return DISK_PRIVATE;
	return sharing;
}

static const struct watch_path *most_shared(const struct disk_watcher *watcher, uint8_t r)
{
	const struct watch_path *most = nullptr;

	for (unsigned i = 0; i < watcher->slot_count; i++)
		if (is_named_by(watcher->paths[i], r) &&
		    (most == nullptr || sharing_of(watcher->paths[i]) > sharing_of(most)))
			most = watcher->paths[i];
	return most;
}

enum disk_sharing disk_findings_sharing(const struct disk_watcher *watcher, uint8_t role)
{
	const struct watch_path *most = most_shared(watcher, role);

	return most != nullptr ? sharing_of(most) : DISK_SHARED;
}

static bool has_hung_path(const struct disk_watcher *watcher, uint8_t r, struct instant now)
{
	for (unsigned i = 0; i < watcher->slot_count; i++)
		if (is_named_by(watcher->paths[i], r) &&
		    disk_record_fault(&watcher->paths[i]->record, now) == DISK_HUNG)
			return true;
	return false;
}

/* Returns the path that keeps the role from leaving a hung file system, or nullptr. A leader and
 * its followers move together, so each that runs here can keep the others. */
static const struct watch_path *find_tie(const struct disk_watcher *watcher, uint8_t r,
                                         struct instant now)
{
	const struct config *config = watcher->settings.config;
	const uint64_t family = scheduler_family(&config->setup, scheduler_head(&config->setup, r));

	for (uint64_t left = family & watcher->roles; left != 0; left &= left - 1) {
		const uint8_t o = (uint8_t)__builtin_ctzll(left);

		if ((o == r || watcher->settings.member->roles[o].claim.state != CLAIM_NONE) &&
		    has_hung_path(watcher, o, now) &&
		    !disk_sharing_lets_leave(disk_findings_sharing(watcher, o),
		                             config->setup.roles[o].fences,
		                             config->escalate == ESCALATE_REBOOT))
			return most_shared(watcher, o);
	}
	return nullptr;
}

static void describe_tie(const struct watch_path *hung, const struct watch_path *tie,
                         char text[CONDITION_TEXT_BYTES])
{
	constexpr int PATH_SHOWN = 56;

	(void)snprintf(
	    text, CONDITION_TEXT_BYTES,
	    "the %s %.*s is hung, and the role cannot leave it without fencing and a resource "
	    "that unmounts it: "
	    "other nodes may use %.*s",
	    (hung->record.sample.traits & SAMPLE_DEVICE) != 0 ? "disk" : "disk of", PATH_SHOWN,
	    hung->path, PATH_SHOWN, strcmp(hung->path, tie->path) == 0 ? "it too" : tie->path);
}

/* --- the first probe */

/* A prober that does not start says nothing about a disk, so it bars no node for long. */
static void follow_first_probe(struct watch_path *path, struct instant now)
{
	constexpr int ANSWER_MS = 1'000;
	constexpr int PROBER_START_MS = 2'000;
	const struct disk_record *record = &path->record;

	if (path->first == FIRST_OVER)
		return;
	const bool has_no_prober =
	    !record->is_probing &&
	    (path->source->account->is_failing ||
	     (path->first == FIRST_AWAITED && path->asked_at.ns == INSTANT_PAST.ns &&
	      instant_reached(now, instant_plus(path->added_at, span_ms(PROBER_START_MS)))));

	if (record->tested_at.ns != INSTANT_PAST.ns || has_no_prober)
		path->first = FIRST_OVER;
	else if (record->is_probing &&
	         instant_reached(now, instant_plus(record->began_at, span_ms(ANSWER_MS))))
		path->first = FIRST_OVERDUE;
}

/* Returns a path of the role whose first probe is in that state, or nullptr. A node that has the
 * role is no target anyway, and is not to be disturbed. */
static const struct watch_path *find_first(const struct disk_watcher *watcher, uint8_t r,
                                           enum first_probe state)
{
	if (watcher->settings.member->roles[r].claim.state != CLAIM_NONE)
		return nullptr;
	for (unsigned i = 0; i < watcher->slot_count; i++) {
		const struct watch_path *path = watcher->paths[i];

		if (path != nullptr && !path->is_dropped && set_has(path->source->roles, r) &&
		    path->first == state)
			return path;
	}
	return nullptr;
}

static void describe_overdue(const struct watch_path *path, char text[CONDITION_TEXT_BYTES])
{
	(void)snprintf(
	    text, CONDITION_TEXT_BYTES, "the %s %.150s has not answered its first probe yet",
	    (path->record.sample.traits & SAMPLE_DEVICE) != 0 ? "disk" : "disk of", path->path);
}

bool first_probe_is_awaited(const struct disk_watcher *watcher, uint8_t role)
{
	return watcher != nullptr && watcher->reported[role].is_checking;
}

/* --- reports */

/* A hang that the role cannot leave is only shown. To the member the state is unknown, so it keeps
 * the role running, and is no target for another node's sick role. */
static void report_role(struct disk_watcher *watcher, uint8_t r, struct instant now)
{
	const struct disk_watcher_settings *settings = &watcher->settings;
	const struct watched_role before = watcher->reported[r];
	const struct watch_path *worst = nullptr;
	struct disk_tally tally = {};
	char text[CONDITION_TEXT_BYTES];

	for (unsigned i = 0; i < watcher->slot_count; i++) {
		const struct watch_path *path = watcher->paths[i];

		if (path != nullptr && !path->is_dropped && set_has(path->source->roles, r) &&
		    disk_tally_add(&tally, &path->record, now))
			worst = path;
	}
	const struct watch_path *tie =
	    tally.fault == DISK_HUNG ? find_tie(watcher, r, now) : nullptr;
	const struct role_disks found = tie != nullptr ? (struct role_disks){.state = DISKS_UNKNOWN}
	                                               : disk_tally_result(&tally);

	const struct watch_path *overdue =
	    tally.fault < DISK_FULL ? find_first(watcher, r, FIRST_OVERDUE) : nullptr;
	struct watched_role after = {.found = found};

	if (overdue != nullptr)
		describe_overdue(overdue, text);
	else if (tie != nullptr)
		describe_tie(worst, tie, text);
	else if (worst != nullptr)
		describe(worst, tally.fault, text);
	if (overdue != nullptr || worst != nullptr)
		after.code = overdue != nullptr ? CONDITION_DISK_SICK : code_of(tally.fault);
	after.is_checking =
	    after.code != CONDITION_DISK_SICK && find_first(watcher, r, FIRST_AWAITED) != nullptr;
	watcher->reported[r] = after;
	if (after.code != CONDITION_NONE)
		settings->fitness(settings->context, r, after.code, text);
	if (before.code != CONDITION_NONE && before.code != after.code)
		settings->fitness(settings->context, r, before.code, nullptr);
	if (before.is_checking != after.is_checking)
		settings->fitness(settings->context, r, CONDITION_CHECKING,
		                  after.is_checking ? FIRST_PROBE_TEXT : nullptr);
	if (found.state != before.found.state || found.since.ns != before.found.since.ns)
		settings->found(settings->context, r, found);
}

void disk_findings_report(struct disk_watcher *watcher, struct instant now)
{
	for (unsigned i = 0; i < watcher->slot_count; i++)
		if (watcher->paths[i] != nullptr && !watcher->paths[i]->is_dropped) {
			follow_first_probe(watcher->paths[i], now);
			log_path(watcher, watcher->paths[i], now);
		}
	for (uint64_t left = watcher->roles; left != 0; left &= left - 1)
		report_role(watcher, (uint8_t)__builtin_ctzll(left), now);
}
