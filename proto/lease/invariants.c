/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The invariants of a vote, a claim, a member and its kept memory. They are checked after every
 * step, in releases too: a state that breaks one shows a fault in this program, and no decision
 * made on it can be trusted.
 */
#include "proto/lease/invariants.h"

#include <stddef.h>

#include "proto/state/voter_set.h"

/* --- a vote; see voter.c */

/* An epoch is granted only once. Epochs up to `top` are refused, so `top` must cover every
 * grant. */
static bool a_granted_epoch_is_covered_by_top(const struct voter *voter)
{
	return voter->granted <= voter->top;
}

/* A seeker takes an epoch above every `seen` that the pages report, so `seen` must never be below
 * an epoch that was used. */
static bool top_is_covered_by_what_was_seen(const struct voter *voter)
{
	return voter->top <= voter->seen;
}

/* Epoch 0 and incarnation 0 mean "none", and a lease counts a vote only if the vote has both. */
static bool a_promise_names_its_epoch_and_page(const struct voter *voter)
{
	return voter->holder == 0 || (voter->granted > 0 && voter->by.incarnation > 0);
}

/* A promise runs from the receipt of a page, so it cannot end before its last renewal. */
static bool a_promise_ends_after_it_was_renewed(const struct voter *voter)
{
	return voter->holder == 0 || !instant_before(voter->until, voter->renewed_at);
}

/* The page that last renewed a promise cannot have been received in the future. */
static bool a_promise_was_renewed_before_now(const struct voter *voter, struct instant now)
{
	return voter->holder == 0 || instant_reached(now, voter->renewed_at);
}

const char *voter_check(const struct voter *voter, struct instant now)
{
	if (!a_granted_epoch_is_covered_by_top(voter))
		return "a voter must not have voted for an epoch above its highest recorded epoch";
	if (!top_is_covered_by_what_was_seen(voter))
		return "a voter's highest recorded epoch must not exceed the highest epoch that it "
		       "has seen";
	if (!a_promise_names_its_epoch_and_page(voter))
		return "a promised vote must name its epoch and the heartbeat that requested it";
	if (!a_promise_ends_after_it_was_renewed(voter))
		return "a promised vote must not expire before its last renewal";
	if (!a_promise_was_renewed_before_now(voter, now))
		return "the last renewal of a promised vote must not be in the future";
	return NULL;
}

/* --- a claim; see claim.c and lease.c */

/* The claim `none` frees the voters' promises, so another member may then start the role. */
static bool nothing_is_up_without_a_claim(const struct role *role)
{
	return role->phase == PHASE_DOWN || role->claim.state == CLAIM_HOLDING ||
	       role->claim.state == CLAIM_RELEASING;
}

/* A member that gives the role up is stopping it, and has started nothing since. */
static bool a_release_stops_the_resources(const struct role *role)
{
	return role->claim.state != CLAIM_RELEASING || role->phase == PHASE_STOPPING;
}

/* Only a role that should be down is reported as possibly running. */
static bool what_may_run_is_being_released(const struct role *role)
{
	return !role->claim.may_run || role->claim.state == CLAIM_RELEASING;
}

/* Every grant is for an epoch, so every claim needs one. */
static bool a_claim_has_an_epoch(const struct role *role)
{
	return role->claim.state == CLAIM_NONE || role->claim.epoch > 0;
}

/* The next attempt uses an epoch above any that the local voter has seen, so no epoch is tried
 * twice. */
static bool the_local_voter_has_seen_the_epoch(const struct role *role)
{
	return role->claim.state == CLAIM_NONE || role->claim.epoch <= role->voter.seen;
}

/* An expired lease is noticed in the next step, and then the pages no longer say `holding`, which a
 * voter would grant again. */
static bool an_owner_has_a_lease(const struct role *role, struct instant now)
{
	return role->claim.state != CLAIM_HOLDING || instant_before(now, role->claim.lease_end);
}

/* A lease is confirmed as of a page that this member has already sent and a majority has
 * answered. */
static bool a_lease_was_confirmed_before_now(const struct role *role, struct instant now)
{
	return role->claim.state != CLAIM_HOLDING || instant_reached(now, role->claim.confirmed_at);
}

/* Seeking is bounded, because others wait for a seeker. */
static bool a_seeker_withdraws_in_time(const struct role *role, struct instant now)
{
	return role->claim.state != CLAIM_SEEKING ||
	       instant_before(now, role->claim.policy.deadline);
}

/* The answer to a command reports what a majority stored under this member's lease. */
static bool only_an_owner_carries_out_commands(const struct role *role)
{
	return !role->operation.active || role->claim.state == CLAIM_HOLDING;
}

/* The record that the pages report as stored was known in memory before it was written. */
static bool the_disk_knows_nothing_newer(const struct role *role)
{
	return !record_newer(&role->stored, &role->record);
}

/* Returns the name of the first invariant that `role` breaks at `now`, or NULL if all hold. */
static const char *claim_check(const struct role *role, struct instant now)
{
	if (!nothing_is_up_without_a_claim(role))
		return "a role must not be up on a node that does not claim it";
	if (!a_release_stops_the_resources(role))
		return "a node that releases a role must be stopping the role's resources";
	if (!what_may_run_is_being_released(role))
		return "a role that is reported as possibly still running must be in the process "
		       "of being released";
	if (!a_claim_has_an_epoch(role))
		return "a node's claim to a role must have an epoch number";
	if (!the_local_voter_has_seen_the_epoch(role))
		return "a node must not claim a role at an epoch that its own voter has not seen";
	if (!an_owner_has_a_lease(role, now))
		return "the owner of a role must have an unexpired lease";
	if (!a_lease_was_confirmed_before_now(role, now))
		return "the last confirmation of a lease must not be in the future";
	if (!a_seeker_withdraws_in_time(role, now))
		return "a node that requests votes for a role must give up by its deadline";
	if (!only_an_owner_carries_out_commands(role))
		return "only the owner of a role may carry out operator commands for it";
	if (!the_disk_knows_nothing_newer(role))
		return "the state on disk must not be newer than the state in memory";
	return NULL;
}

/* --- the member */

static bool its_tables_are_within_their_limits(const struct member *m)
{
	return m->role_count >= m->setup->role_count && m->role_count <= ROLES_MAX &&
	       m->request_count <= REQUESTS_MAX && m->owed_count <= ANSWERS_MAX;
}

/* The member never counts more as stored than it has asked the disk to write. */
static bool nothing_is_stored_that_was_not_asked_for(const struct member *m)
{
	return m->persisted <= m->write_seq && m->reserved_on_disk <= m->reserved_epoch;
}

/* An empty set of voters has no majority. */
static bool has_a_voter(const struct member *m)
{
	return m->voters.count > 0 && m->voters.count <= MEMBERS_MAX;
}

/* A voter that may have forgotten promises grants nothing until those promises have expired. */
static bool it_abstains_until_its_promises_are_over(const struct member *m)
{
	return m->abstaining ==
	       (instant_before(m->now, m->abstain_until) || membership_is_closed(m));
}

/* A deadline in the past would wake the member forever. */
static bool it_sleeps_until_something_is_due(const struct member *m)
{
	return instant_before(m->now, m->wake);
}

/* A member that slept through its next heartbeat would leave the other members without news. */
static bool it_wakes_for_the_next_heartbeat(const struct member *m)
{
	return m->persisted < m->incarnation_write_seq ||
	       (instant_before(m->now, m->next_heartbeat) &&
	        !instant_before(m->next_heartbeat, m->wake));
}

/* The last page of a member that leaves says `none` for every role. */
static bool it_leaves_without_a_claim(const struct member *m)
{
	for (uint8_t r = 0; m->left && r < m->role_count; r++)
		if (m->roles[r].claim.state != CLAIM_NONE)
			return false;
	return !m->left || m->leaving;
}

static const char *whole_check(const struct member *m)
{
	if (!its_tables_are_within_their_limits(m))
		return "the member's internal tables must stay within their size limits";
	if (!nothing_is_stored_that_was_not_asked_for(m))
		return "the member must not count more writes of its state file as completed than "
		       "it requested";
	if (!has_a_voter(m))
		return "the cluster must have at least one voter";
	if (!it_abstains_until_its_promises_are_over(m))
		return "the member must abstain from voting until the votes that it may have "
		       "promised have expired";
	if (!it_sleeps_until_something_is_due(m))
		return "the member's next wake-up time must be in the future";
	if (!it_wakes_for_the_next_heartbeat(m))
		return "the member must wake up in time to send its next heartbeat";
	if (!it_leaves_without_a_claim(m))
		return "a member that has shut down must not claim any role";
	return NULL;
}

const char *member_check(const struct member *m)
{
	const char *broken = whole_check(m);
	for (uint8_t r = 0; r < m->role_count && broken == NULL; r++)
		broken = voter_check(&m->roles[r].voter, m->now);
	for (uint8_t r = 0; r < m->setup->role_count && broken == NULL; r++)
		broken = claim_check(&m->roles[r], m->now);
	return broken;
}

/* --- kept memory */

static struct voter voter_of(const struct kept_role *kept)
{
	return (struct voter){.holder = kept->holder,
	                      .granted = kept->granted,
	                      .by = kept->by,
	                      .until = kept->until,
	                      .renewed_at = kept->renewed_at,
	                      .endless = kept->endless,
	                      .top = kept->top,
	                      .seen = kept->top};
}

/* A process that read an invalid state might mistake an owner for a non-owner, or the reverse. */
static bool its_states_exist(const struct kept_role *kept)
{
	return (unsigned)kept->claim < CLAIM_STATES && (unsigned)kept->phase < ROLE_PHASES &&
	       (unsigned)kept->reason < RELEASE_REASONS;
}

/* The next process adopts running resources by their epoch, so they must have one. */
static bool what_is_up_has_an_epoch(const struct kept_role *kept)
{
	return kept->phase == PHASE_DOWN ||
	       ((kept->claim == CLAIM_HOLDING || kept->claim == CLAIM_RELEASING) &&
	        kept->claim_epoch > 0);
}

static const char *kept_role_check(const struct kept_role *kept, struct instant now)
{
	struct voter voter = voter_of(kept);
	if (kept->role == 0)
		return "every role saved by the previous worker process must have a name";
	if (!its_states_exist(kept))
		return "the role states saved by the previous worker process must be valid";
	if (!what_is_up_has_an_epoch(kept))
		return "a role that is up must have an epoch number";
	return voter_check(&voter, now);
}

const char *kept_check(const struct kept *kept, struct instant now)
{
	const char *broken = NULL;
	if (kept->role_count > ROLES_MAX || kept->peer_count > MEMBERS_MAX)
		return "the tables saved by the previous worker process must be within their size "
		       "limits";
	for (uint8_t r = 0; r < kept->role_count && broken == NULL; r++)
		broken = kept_role_check(&kept->roles[r], now);
	return broken;
}
