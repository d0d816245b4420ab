/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Puts the faults of the watched paths into words, and reports the gravest one of each role. The
 * words have no number that changes, so that a lasting fault is logged and sent once.
 */
#include <stdio.h>

#include "daemon/io/log.h"
#include "daemon/readiness/disks/watcher_state.h"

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
	const struct role_disks found = disk_tally_result(&tally);

	watcher->reported[r] = (struct watched_role){found, tally.fault};
	if (worst != nullptr) {
		describe(worst, tally.fault, text);
		settings->fitness(settings->context, r, code_of(tally.fault), text);
	}
	if (before.fault != DISK_FINE &&
	    (worst == nullptr || code_of(before.fault) != code_of(tally.fault)))
		settings->fitness(settings->context, r, code_of(before.fault), nullptr);
	if (found.state != before.found.state || found.since.ns != before.found.since.ns)
		settings->found(settings->context, r, found);
}

void disk_findings_report(struct disk_watcher *watcher, struct instant now)
{
	for (unsigned i = 0; i < watcher->slot_count; i++)
		if (watcher->paths[i] != nullptr && !watcher->paths[i]->is_dropped)
			log_path(watcher, watcher->paths[i], now);
	for (uint64_t left = watcher->roles; left != 0; left &= left - 1)
		report_role(watcher, (uint8_t)__builtin_ctzll(left), now);
}
