/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A node waits after a failure, twice as long each time. A role that fails wherever it goes gains
 * nothing from moving its disks and addresses for each attempt, so it stays with its last owner.
 * The causes may differ after all: each other node still tries once after the longest wait. Safety
 * does not depend on any of this.
 */
#include "proto/policy/retry.h"

#include "proto/base/backoff.h"
#include "proto/policy/rank.h"
#include "proto/policy/scheduler.h"
#include "proto/state/peers.h"

enum { RETRY_FIRST_S = 5 };

/* A role that follows another system has no other node to go to, and usually fails because that
 * system has arrived but is not ready yet, as while a database recovers. A doubled wait would only
 * prolong the outage, so the doubling begins later. */
struct span retry_after(const struct setup_role *role, uint8_t failures)
{
	const unsigned undoubled = role->follows ? RETRY_FOLLOWING_FAILURES : 1;
	return backoff(span_ms(RETRY_FIRST_S * 1000), span_ms(RETRY_LIMIT_S * 1000),
	               failures > undoubled ? failures - undoubled : 0);
}

void retry_on_arrival(struct step *step, uint8_t r)
{
	struct role *role = &step->m->roles[r];
	if (r >= step->m->setup->role_count || !step->m->setup->roles[r].follows ||
	    role->failures == 0)
		return;
	role->failures = 0;
	role->retry_at = step->now;
	step_persist(step);
}

bool retry_is_shared(const struct member *m, uint8_t r, uint8_t peer)
{
	/* A role that follows another role does not choose its node. */
	return peer != NO_MEMBER && peer != m->setup->self &&
	       m->roles[r].failures >= RETRY_SHARED_FAILURES &&
	       m->peers[peer].roles[r].report.failures >= RETRY_SHARED_FAILURES &&
	       scheduler_leader(m->setup, r) == ROLES_MAX;
}

static bool is_within(struct step *step, struct instant since, struct span span)
{
	return since.ns != INSTANT_PAST.ns && !step_reached(step, instant_plus(since, span));
}

bool retry_holds_back(struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const uint8_t owner = member_index(m, m->roles[r].last_owner);
	if (!retry_is_shared(m, r, owner))
		return false;
	const struct standing standing = rank_standing(m, r, owner, step->now);
	const struct peer_role_report *heard = &m->peers[owner].roles[r];
	const bool will_retry = standing.reachable && !heard->report.may_run &&
	                        (standing.effect == BARS_UNTIL_RETRY || standing.effect == ALLOWS);
	/* The last owner loses its turn to retry if it is more than a lease late. */
	const struct span turn =
	    span_plus(retry_after(&m->setup->roles[r], standing.failures), m->timing.lease);
	return will_retry && is_within(step, heard->failed_at, turn) &&
	       is_within(step, m->roles[r].failed_at, span_ms(RETRY_LIMIT_S * 1000));
}

struct instant retry_left_until(const struct member *m, uint8_t r, uint8_t node,
                                struct instant failed_at, struct instant now)
{
	const uint8_t owner = member_index(m, m->roles[r].last_owner);
	if (r >= m->setup->role_count || owner == NO_MEMBER || owner == node ||
	    failed_at.ns == INSTANT_PAST.ns || scheduler_leader(m->setup, r) != ROLES_MAX)
		return INSTANT_PAST;
	const struct standing last = rank_standing(m, r, owner, now);
	if (!last.reachable || (last.effect != BARS_UNTIL_RETRY && last.effect != ALLOWS) ||
	    last.failures < RETRY_SHARED_FAILURES ||
	    rank_standing(m, r, node, now).failures < RETRY_SHARED_FAILURES)
		return INSTANT_PAST;
	return instant_plus(failed_at, span_ms(RETRY_LIMIT_S * 1000));
}
