/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A replica whose disk stalls now and then catches up between the stalls. Each time that it is in
 * the set, its next stall stops all writes for max_lag. So from its second stall on, it has to keep
 * up without a break for a time that doubles. The time counts from its last lag, not from its
 * removal, so a replica that stalls more often than that stays out until it is repaired.
 *
 * No safety rule depends on this: the set may always lack a replica.
 */
#include "proto/replica/probation.h"

#include "proto/base/backoff.h"

/* Multiples of max_lag, which is what one stall costs. */
constexpr int FIRST_WAIT = 2;
constexpr int LONGEST_WAIT = 64;
constexpr int MEMORY = 128;

void probation_note_stall(struct probation *probation, struct instant now)
{
	if (probation->stalls < UINT8_MAX)
		probation->stalls++;
	probation->is_on = probation->stalls > 1;
	probation->steady_since = now;
}

void probation_hear(struct probation *probation, bool keeps_up, struct span max_lag,
                    struct instant now)
{
	if (!keeps_up)
		probation->steady_since = now;
	else if (probation->stalls > 0 &&
	         instant_since(now, probation->steady_since).ns >= span_times(max_lag, MEMORY).ns)
		*probation = (struct probation){};
}

void probation_end(struct probation *probation)
{
	probation->is_on = false;
}

struct span probation_left(const struct probation *probation, struct span max_lag,
                           struct instant now)
{
	if (!probation->is_on)
		return (struct span){};
	const struct span wait = backoff(span_times(max_lag, FIRST_WAIT),
	                                 span_times(max_lag, LONGEST_WAIT), probation->stalls - 2U);
	return span_longer(instant_since(instant_plus(probation->steady_since, wait), now),
	                   (struct span){});
}
