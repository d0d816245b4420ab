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

#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "daemon/io/file.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"

/* The escalation state of one role. All zero means that nothing of the role is up. */
struct escalation {
	bool is_killing; /* the role's lease has expired, and part of the role may be up */
	struct instant lease_end;
	struct instant since; /* when the expiry was first seen, and killing began */
};

/* Updates a role's escalation state. `may_be_up` means that the role is not confirmed to be
 * down. */
void escalation_update(struct escalation *escalation, struct instant lease_end, bool may_be_up,
                       struct instant now);
/* Returns when to escalate if nothing changes, or INSTANT_NEVER if there is no need. `release` is
 * the release time that was promised with the lease end. */
struct instant escalation_due(const struct escalation *escalation, struct span release);
/* Returns when to reboot for a stop command that has not succeeded, so that the host is down before
 * the release is over; see config/overlap.h. */
struct instant escalation_reset_due(const struct escalation *escalation, struct span release);

/* A role that cannot be stopped although its lease is renewed: it is out of service and cannot
 * move. */
struct stuck_role {
	bool is_disarmed;
	bool is_wanted;         /* no operator has stopped the role */
	bool has_other_node;    /* another node is ready to run the role */
	bool has_vote_to_spare; /* the other members have a quorum without this member */
	bool was_rebooted;      /* this daemon rebooted the host less than STUCK_AGAIN_S ago */
	bool fences;            /* the role is fenced: no node starts it before this host is off */
	struct span lease_left;
	struct span reboot_limit; /* how long a hung reboot blocks the renewal of the lease */
};

/* The minimum time between reboots for a stuck role. If a reboot did not help, the cause is common
 * to all nodes or is in the configuration. */
enum { STUCK_AGAIN_S = 3600 };

/* How long a reboot waits for its reason to be written to the disk. */
enum { ESCALATION_DISK_MS = 200 };

/* Returns why a reboot would do more harm than good, worded to follow "not rebooting: ". Returns
 * NULL if there is no objection. */
const char *escalation_objection(const struct stuck_role *role);

/* --- the reason for a reboot, kept in the file last-escalation for the next incarnation */

enum { LASTWORDS_TEXT_BYTES = 512 };

/* Builds the path of the file last-escalation in advance, because nothing may fail at the time of
 * the reboot. */
enum code reboot_reason_path(char path[FILE_PATH_BYTES], const char *state_dir,
                             struct error *error);

/* Writes the line `why` to `path` and reboots at once; returns only on failure. Waits at most 200
 * ms for the disk: the line helps operators, but the reboot protects data. Allocates nothing. */
enum code reboot_reason_and_reboot(const char *path, const char *why, struct error *error);

/* The reason that an earlier incarnation recorded before it rebooted the host. */
struct reboot_reason {
	bool known;
	bool fresh;         /* no incarnation has logged the reason yet */
	int64_t written_at; /* when the reason was written, in seconds since 1970; for display */
	char date[32];      /* `written_at` as text: "2026-11-21T12:00:00Z" */
	char text[LASTWORDS_TEXT_BYTES];
};

/* Reads the file last-escalation and renames it to last-escalation.told, so that the reason is
 * fresh only once. Blocks. A missing or unreadable file leaves `known` false. */
void reboot_reason_load(struct reboot_reason *reason, const char *state_dir);

/* --- escalation in the worker: logs and kills again, or reboots */

struct escalator {
	struct layer_settings settings;
	bool is_open;
	uv_timer_t timer;
	bool reboots;
	bool cannot_reboot; /* escalator_stuck has tried to reboot and failed */
	char path[FILE_PATH_BYTES];
	struct reboot_reason last; /* why an earlier incarnation rebooted the host */
	struct escalation roles[ROLES_MAX];
	struct instant again_at[ROLES_MAX]; /* earliest time of each role's next escalation */
};

/* Reads and logs the reason for an earlier reboot. Blocks. */
enum code escalator_open(struct escalator *escalator, const struct layer_settings *settings,
                         struct error *error);
/* Updates each role's escalation state. Call this after each step of the member. */
void escalator_update(struct escalator *escalator);
/* Reboots the host because a role cannot be stopped, if rebooting is configured and
 * escalation_objection raises no objection. */
void escalator_stuck(struct escalator *escalator, uint8_t role);
/* Stops escalating. The timer handle is closed in the next turn of the loop. */
void escalator_close(struct escalator *escalator);
