/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Escalation: rebooting this host when a role does not go down. The worker and the guard both use
 * these rules.
 *
 * While the lease is valid, no other node starts the role, so there is no hurry; escalator_stuck
 * handles a stop that never ends. When the lease expires, everything of the role is killed, which
 * may take the `release` that the other nodes wait. Anything still up after that may run on two
 * hosts a moment later. A host that was frozen starts killing late; it still gets half of
 * `release`, which is usually enough.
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

/* The state of one role. All zero: nothing of it is up. */
struct escalation {
	bool is_killing; /* its lease is over, and something of it may be up */
	struct instant lease_end;
	struct instant since; /* when that was first seen, and killing began */
};

/* Updates the state. `may_be_up`: the role is not confirmed to be down. */
void escalation_update(struct escalation *escalation, struct instant lease_end, bool may_be_up,
                       struct instant now);
/* When to escalate if nothing changes; INSTANT_NEVER: no need. `release` is the one that was
 * promised with the lease end. */
struct instant escalation_due(const struct escalation *escalation, struct span release);

/* A role that cannot be stopped although its lease is renewed: it is out of service and cannot
 * move. */
struct stuck_role {
	bool is_disarmed;
	bool is_wanted;         /* no operator has stopped it */
	bool has_other_node;    /* another node is ready for it */
	bool has_vote_to_spare; /* the others have a quorum without this member */
	bool was_rebooted;      /* this daemon rebooted the host less than STUCK_AGAIN_S ago */
	bool fences;            /* no node starts it before this host is off */
	struct span lease_left;
	struct span reboot_limit; /* how long a hung reboot blocks the renewal of the lease */
};

/* If a reboot did not help, the cause is common to all nodes or is in the configuration. */
enum { STUCK_AGAIN_S = 3600 };

/* Why a reboot would do more harm than good, to follow "not rebooting: "; NULL: it would not. */
const char *escalation_objection(const struct stuck_role *role);

/* --- the reason for a reboot, kept in the file last-escalation for the next incarnation */

enum { LASTWORDS_TEXT_BYTES = 512 };

/* Builds the path in advance, because nothing may fail when it is needed. */
enum code reboot_reason_path(char path[FILE_PATH_BYTES], const char *state_dir,
                             struct error *error);

/* Writes `why`, one line, and reboots at once; returns only on failure. Waits at most 200 ms for
 * the disk: the line helps people, but the reboot protects data. Allocates nothing. */
enum code reboot_reason_and_reboot(const char *path, const char *why, struct error *error);

/* What an earlier incarnation left. */
struct reboot_reason {
	bool known;
	bool fresh;         /* not logged by any incarnation yet */
	int64_t written_at; /* seconds since 1970, for people */
	char date[32];      /* the same, "2026-11-21T12:00:00Z" */
	char text[LASTWORDS_TEXT_BYTES];
};

/* Reads the file and renames it to last-escalation.told, so that it is fresh only once. Blocks. A
 * missing or unreadable file leaves `known` false. */
void reboot_reason_load(struct reboot_reason *reason, const char *state_dir);

/* --- escalation in the worker: logs and kills again, or reboots */

struct escalator {
	struct layer_settings settings;
	bool is_open;
	uv_timer_t timer;
	bool reboots;
	bool cannot_reboot; /* escalator_stuck has tried */
	char path[FILE_PATH_BYTES];
	struct reboot_reason last; /* of an earlier incarnation */
	struct escalation roles[ROLES_MAX];
	struct instant again_at[ROLES_MAX]; /* earliest time of the next attempt */
};

/* Reads and logs the reason for an earlier reboot. Blocks. */
enum code escalator_open(struct escalator *escalator, const struct layer_settings *settings,
                         struct error *error);
/* After each step of the member. */
void escalator_update(struct escalator *escalator);
/* For a stuck_role: reboots the host if that is configured and escalation_objection has none. */
void escalator_stuck(struct escalator *escalator, uint8_t role);
/* The handle is closed in the next turn of the loop. */
void escalator_close(struct escalator *escalator);
