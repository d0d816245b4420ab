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

#include "proto/base/clock.h"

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
