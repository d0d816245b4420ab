/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When a role that does not go down is a reason to end this host. Pure: for the worker, and for the
 * guard in its place. Knows neither what is up nor how it is brought down.
 *
 * As long as the lease is valid nobody else starts the role, and there is no hurry: a stop that
 * never ends is escalator_stuck's business. When the lease is over, everything of the role is
 * killed, and may take the `release` that the others wait for. What is still here then may be up on
 * two hosts a moment later. A host that was frozen meanwhile comes to killing only later; it gets
 * half of `release` for that, for as a rule nothing is left then.
 *
 *     lease end                        lease end + release: others may start
 *     |------------ killing ----------------|
 *                                           reboot, unless killing began late
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "daemon/io/file.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"

/* One role. All zero: nothing of it is here. */
struct escalation {
	bool is_killing; /* its lease is over, and something of it may be up */
	struct instant lease_end;
	struct instant since; /* when that was first seen, and killing began */
};

/* What is true now; `may_be_up`: not everything of the role is confirmed to be down. */
void escalation_follow(struct escalation *escalation, struct instant lease_end, bool may_be_up,
                       struct instant now);
/* From when on it is time, if nothing changes before; INSTANT_NEVER: there is no reason. `release`
 * is what was promised together with the lease end. */
struct instant escalation_due(const struct escalation *escalation, struct span release);

/* A role cannot be stopped although its lease is renewed: it is down, and cannot move. */
struct stuck_role {
	bool is_disarmed;
	bool is_wanted;         /* no operator has stopped it */
	bool has_successor;     /* another node is ready for it */
	bool has_vote_to_spare; /* the others have a quorum without this member */
	bool was_rebooted;      /* this daemon rebooted the host less than STUCK_AGAIN_S ago */
	bool fences;            /* nobody starts it before this host is off */
	struct span lease_left;
	struct span reboot_limit; /* for so long a reboot that hangs keeps the lease from renewal */
};

/* What a reboot did not cure the last time is shared by all nodes, or a mistake in the file. */
enum { STUCK_AGAIN_S = 3600 };

/* Why a reboot would do more harm than good, to follow "not rebooting: "; NULL: it would not. */
const char *escalation_objection(const struct stuck_role *role);

/* --- reboot_reason:
 * Why this daemon rebooted its host: written before it does, told by the next incarnation. Knows
 * the file last-escalation in the state directory, and not what is a reason.
 */

enum { LASTWORDS_TEXT_BYTES = 512 };

/* Where to write; made in advance, because nothing may fail then. */
enum code reboot_reason_path(char path[FILE_PATH_BYTES], const char *state_dir,
                             struct error *error);

/*
 * Writes `why`, one line, and reboots this host at once. Returns only when it cannot be rebooted.
 * Waits a fifth of a second for the disk and no longer: what is written helps people, the reboot
 * protects data. Allocates nothing; for the worker and the guard alike.
 */
enum code reboot_reason_and_reboot(const char *path, const char *why, struct error *error);

/* What an earlier incarnation left. */
struct reboot_reason {
	bool known;
	bool fresh;         /* not told by any incarnation so far: to be logged */
	int64_t written_at; /* seconds since 1970, for people */
	char date[32];      /* the same, "2026-11-21T12:00:00Z" */
	char text[LASTWORDS_TEXT_BYTES];
};

/* Reads it. What is told as fresh is renamed to last-escalation.told and is fresh no more. Blocks;
 * for the start. No file, or one that cannot be read: not known. */
void reboot_reason_recall(struct reboot_reason *words, const char *state_dir);

/* --- escalator:
 * The last resort of the worker, where a role is still up here although others may start it: says
 * so and kills again, or reboots this host. When that is, escalation.h decides; the guard does the
 * same in the worker's place. Shows what an earlier incarnation had to do.
 */

struct escalator {
	struct layer_settings settings;
	bool is_open;
	uv_timer_t timer;
	bool reboots;
	bool cannot_reboot; /* escalator_stuck has tried */
	char path[FILE_PATH_BYTES];
	struct reboot_reason last; /* of an earlier incarnation */
	struct escalation roles[ROLES_MAX];
	struct instant again_at[ROLES_MAX]; /* what was done did not help: not before */
};

/* Blocks: reads what an earlier incarnation left, and logs what nobody has logged yet. */
enum code escalator_open(struct escalator *escalator, const struct layer_settings *settings,
                         struct error *error);
/* After each step of the member. */
void escalator_follow(struct escalator *escalator);
/* The role cannot be stopped although its lease is renewed, so it is down and cannot move. Reboots
 * the host where that is configured, and where it helps (escalation_objection). */
void escalator_stuck(struct escalator *escalator, uint8_t role);
/* Its handle ends with the loop's next turn. */
void escalator_close(struct escalator *escalator);
