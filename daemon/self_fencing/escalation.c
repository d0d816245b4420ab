/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The arithmetic of the last resort.
 */
#include "daemon/self_fencing/escalation.h"

#include <stddef.h>

void escalation_follow(struct escalation *escalation, struct instant lease_end, bool may_be_up,
                       struct instant now)
{
	const bool is_killing = may_be_up && instant_reached(now, lease_end);

	if (is_killing && !escalation->is_killing)
		escalation->since = now;
	escalation->is_killing = is_killing;
	escalation->lease_end = lease_end;
}

struct instant escalation_due(const struct escalation *escalation, struct span release)
{
	if (!escalation->is_killing)
		return INSTANT_NEVER;
	return instant_later(instant_plus(escalation->lease_end, release),
	                     instant_plus(escalation->since, span_divided(release, 2)));
}

/* A reboot also ends the roles of this host that work. And if it hangs until the lease is over, the
 * role starts elsewhere beside what is stuck here. */
const char *escalation_objection(const struct stuck_role *role)
{
	const struct {
		bool holds;
		const char *text;
	} rows[] = {
	    {role->is_disarmed, "the cluster is disarmed"},
	    {!role->is_wanted, "the role is to be stopped, not taken over"},
	    {!role->has_successor, "no other node is ready for the role"},
	    {!role->has_vote_to_spare, "the others would lose quorum"},
	    {role->was_rebooted, "this host was rebooted less than an hour ago"},
	    {!role->fences && role->lease_left.ns <= role->reboot_limit.ns,
	     "a reboot can take longer than the lease, and the role is not fenced"},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
		if (rows[i].holds)
			return rows[i].text;
	return NULL;
}
