/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Until when a majority supports this member's claim to a role. The mirror of voter.c: what a voter
 * promised from its receipt of a page counts here from the earlier send of that page.
 */
#include "proto/lease/lease.h"

#include <assert.h>

#include "proto/lease/clock_correction.h"
#include "proto/lease/release.h"
#include "proto/lease/sharing.h"
#include "proto/lease/timing.h"
#include "proto/lease/voter.h"
#include "proto/lease/voting.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"
#include "proto/state/voter_set.h"
#include "proto/wire/sent.h"

/*
 * The votes that support a claim. An owner waits for no disk, neither its own nor a voter's. So it
 * counts the votes of two neighbouring generations, towards a majority of the later generation.
 * Such a majority intersects the majorities of both neighbours of the later generation. The
 * generation before those is over, because the later one was decided. A voter that has gone further
 * does not count, as handover.c requires.
 */
struct support {
	/* the digest of the generation that counts beside this member's, or 0 */
	uint64_t neighbour;
	struct tally until;
	struct tally asked;
	/* For each member, the lease end that its vote supports, and the release that it promises
	 * after that. The release is 0 if the member has given no vote. */
	struct {
		struct instant until;
		struct span release;
	} of[MEMBERS_MAX];
};

/* A peer's vote counts from the moment this node sent the page that the vote names in `by`, for as
 * long as that page declared. The echo does not count, because hearing a page is not promising for
 * it. Nor does the current timing, which may differ from what was promised. */
static void add_vote(const struct member *m, uint8_t r, uint8_t peer, uint64_t first_seq,
                     struct support *support)
{
	const struct peer_role_report *heard = &m->peers[peer].roles[r];
	const struct role_report *report = &heard->report;
	const struct claim *claim = &m->roles[r].claim;
	const bool is_neighbour = claim->state != CLAIM_SEEKING && support->neighbour != 0 &&
	                          m->peers[peer].voters == support->neighbour;
	if (!heard->known || m->peers[peer].relearning ||
	    !(peer_same_voters(m, peer) || is_neighbour) ||
	    !voters_contain(&m->voters, m->setup->members[peer].id))
		return;
	if (report->holder != m->self_id || report->granted != claim->epoch)
		return;
	if (report->by.incarnation != m->incarnation || report->by.seq < first_seq)
		return;
	const struct sent *sent = sent_find(&m->sent, report->by.seq);
	if (sent == NULL)
		return;
	const struct span release = release_of_page(claim, sent);
	if (release_is_gated(release) && !gated_is_silenced(m, r))
		return;
	support->of[peer].until = instant_plus(sent->at, sent->lease);
	support->of[peer].release = release;
	tally_add(&support->until, support->of[peer].until);
	tally_add(&support->asked, sent->at);
}

/* This member's own vote counts only for the resources that it was given for. Resources that the
 * claim has added may have been promised to another member meanwhile, even in the step in which the
 * claim began to grow. */
static void add_own_vote(const struct step *step, uint8_t r, const struct identities *what,
                         struct support *support)
{
	const struct member *m = step->m;
	const struct voter *voter = &m->roles[r].voter;
	if (!voters_contain(&m->voters, m->self_id) || m->relearning ||
	    voter->holder != m->self_id || voter->granted != m->roles[r].claim.epoch ||
	    voter_is_free(voter, step->now) || !identities_cover(&m->roles[r].promised, what))
		return;
	/* The own vote uses the same clock, so there is no drift. But if the timing was raised and
	 * the disk does not yet allow a longer promise, the vote supports only what its promise
	 * covers. */
	struct timing timing = declared_to_self(m);
	struct instant covered = instant_minus(voter->until, timing.release);
	struct instant until = instant_earlier(instant_plus(step->now, timing.lease), covered);
	support->of[m->setup->self].until = until;
	support->of[m->setup->self].release = instant_since(voter->until, until);
	tally_add(&support->until, until);
	tally_add(&support->asked, step->now);
}

static struct support support_without(const struct step *step, uint8_t r, uint8_t voter)
{
	const struct member *m = step->m;
	struct support support = {.neighbour = m->membership.previous};
	add_own_vote(step, r, &m->roles[r].claim.covers, &support);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && p != voter)
			add_vote(m, r, p, m->roles[r].claim.first_seq, &support);
	return support;
}

/* Returns the claim's support in the next generation, which this member has yet to store. A voter
 * that is new in that generation does not count. */
static struct support support_in_successor(const struct step *step, uint8_t r)
{
	const struct member *m = step->m;
	const struct claim *claim = &m->roles[r].claim;
	struct support support = {.neighbour = m->membership.successor};
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (!voters_contain(&m->membership.successor_voters, m->setup->members[p].id))
			continue;
		if (p == m->setup->self)
			add_own_vote(step, r, &claim->covers, &support);
		else
			add_vote(m, r, p, claim->first_seq, &support);
	}
	return support;
}

bool lease_needs_proofs(const struct claim *claim)
{
	return claim->proven_epoch != 0 && claim->proven_epoch == claim->epoch;
}

/* Returns the longest release that a majority has promised after `end`, or 0 if no majority
 * supports the lease for that long. The tally sorts spans as well as instants. */
static struct span release_after(const struct member *m, const struct support *support,
                                 struct instant end, uint8_t voters)
{
	struct tally releases = {0};
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (support->of[p].release.ns > 0 && instant_reached(support->of[p].until, end))
			tally_add(&releases, (struct instant){support->of[p].release.ns});
	return span_longer((struct span){tally_majority(&releases, voters).ns}, (struct span){0});
}

static void set_release(struct member *m, uint8_t r, struct span promised)
{
	struct claim *claim = &m->roles[r].claim;
	claim->is_gated = release_is_gated(promised);
	claim->release_limit =
	    claim->is_gated ? m->timing.release : span_shorter(promised, release_whole(m, r));
}

/* Returns whether the lease may rest on the owner's own vote, because its partner in a pair is
 * late. No other node gets the role without this node's vote, or without fencing this node. See
 * two_node.c. */
static bool rests_on_own_vote(const struct step *step, uint8_t r, const struct support *support)
{
	const struct member *m = step->m;
	const struct instant soon = instant_plus(step->now, span_divided(m->timing.lease, 2));
	return two_node_may_continue(m) && m->roles[r].claim.state != CLAIM_SEEKING &&
	       instant_before(tally_majority(&support->until, m->voters.count), soon);
}

/* Collects the claim's votes, and returns the number of voters of which they must be a majority. */
static uint8_t gather_support(struct step *step, uint8_t r, struct support *support)
{
	struct member *m = step->m;
	*support = support_without(step, r, NO_MEMBER);
	if (!rests_on_own_vote(step, r, support))
		return m->voters.count;
	*support = (struct support){0};
	add_own_vote(step, r, &m->roles[r].claim.covers, support);
	m->pair.own_until = instant_later(m->pair.own_until, m->roles[r].voter.until);
	return 1;
}

static void extend(struct member *m, uint8_t r, const struct support *support, uint8_t voters)
{
	struct claim *claim = &m->roles[r].claim;
	/* confirmed_at advances even while an earlier, longer lease still counts. */
	struct instant asked = tally_majority(&support->asked, voters);
	claim->confirmed_at = instant_later(claim->confirmed_at, asked);
	struct instant until = tally_majority(&support->until, voters);
	if (lease_needs_proofs(claim))
		until = instant_earlier(until, claim->proven_until);
	const bool is_extended = instant_before(claim->lease_end, until);
	if (is_extended)
		claim->lease_end = until;
	else if (!claim->is_gated && member_release_is_promised(m, r))
		return;
	const struct span promised = release_after(m, support, claim->lease_end, voters);
	if (is_extended || promised.ns > member_silent_after(m, r).ns)
		set_release(m, r, promised);
}

bool lease_update(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct claim *claim = &m->roles[r].claim;
	voting_self(step, r);
	/* A lease that ended never comes back: a voter may have promised another node since. */
	if (claim->state != CLAIM_SEEKING && instant_reached(step->now, claim->lease_end))
		return false;
	struct support support;
	const uint8_t voters = gather_support(step, r, &support);
	extend(m, r, &support, voters);
	if (m->membership.successor != 0 && claim->state != CLAIM_SEEKING) {
		support = support_in_successor(step, r);
		extend(m, r, &support, m->membership.successor_voters.count);
	}
	return true;
}

void lease_shorten(struct claim *claim, struct instant end)
{
	claim->lease_end = instant_earlier(claim->lease_end, end);
}

void lease_restore(struct claim *claim, struct instant end)
{
	assert(claim->state == CLAIM_NONE);
	claim->lease_end = end;
}

void lease_extend_alone(struct claim *claim, struct instant end)
{
	assert(claim->is_held);
	claim->lease_end = instant_later(claim->lease_end, end);
	claim->is_gated = false; /* this lease rests on no vote at all */
}

static void add_all(const struct step *step, uint8_t r, uint64_t first_seq, struct support *support)
{
	const struct member *m = step->m;
	if (m->roles[r].voter.by.incarnation == m->incarnation &&
	    m->roles[r].voter.by.seq >= first_seq)
		add_own_vote(step, r, sharing_declared(m, r), support);
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self)
			add_vote(m, r, p, first_seq, support);
}

bool lease_rests_on(struct step *step, uint8_t r, uint64_t seq)
{
	struct claim *claim = &step->m->roles[r].claim;
	struct support support = {.neighbour = step->m->membership.previous};
	add_all(step, r, seq, &support);
	struct instant until = tally_majority(&support.until, step->m->voters.count);
	if (!instant_before(step->now, until))
		return false;
	claim->first_seq = seq;
	lease_shorten(claim, until);
	const struct span promised = release_after(step->m, &support, until, step->m->voters.count);
	if (promised.ns < member_silent_after(step->m, r).ns)
		set_release(step->m, r, promised);
	return true;
}

struct instant lease_without(const struct step *step, uint8_t r, uint8_t voter)
{
	const struct support support = support_without(step, r, voter);
	return tally_majority(&support.until, step->m->voters.count);
}

uint32_t lease_votes(const struct step *step, uint8_t r)
{
	return support_without(step, r, NO_MEMBER).until.count;
}

/* Without proofs, a node with a hung disk or service would keep its role as long as heartbeats
 * flow. */
void lease_prove(struct step *step, uint8_t r, uint64_t epoch, struct instant at)
{
	struct claim *claim = &step->m->roles[r].claim;
	/* Proofs also count during an orderly release, which needs the lease until it is done. */
	if ((claim->state != CLAIM_HOLDING && claim->state != CLAIM_RELEASING) ||
	    claim->epoch != epoch)
		return;
	const bool is_over = at.ns == INSTANT_NEVER.ns;
	claim->proven_epoch = is_over ? 0 : epoch;
	claim->proven_until = instant_plus(instant_earlier(at, step->now), step->m->timing.lease);
}

void lease_log_over(struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	const struct claim *claim = &role->claim;
	const bool is_stalled =
	    lease_needs_proofs(claim) && instant_reached(step->now, claim->proven_until);
	const struct instant since = is_stalled
	                                 ? instant_minus(claim->proven_until, step->m->timing.lease)
	                                 : claim->confirmed_at;
	step_log(step,
	         (struct decision){.kind = is_stalled ? DECISION_STALLED : DECISION_LEASE_OVER,
	                           .role = role->id,
	                           .epoch = claim->epoch,
	                           .peer = NO_MEMBER,
	                           .span = instant_since(step->now, since)});
}

struct instant member_lease_end(const struct member *m, uint8_t role)
{
	const struct claim *claim = &m->roles[role].claim;
	bool has = claim->state == CLAIM_HOLDING || claim->state == CLAIM_RELEASING;
	return has ? slew_expected(m, claim) : INSTANT_PAST;
}

struct span member_release_limit(const struct member *m, uint8_t role)
{
	return m->roles[role].claim.release_limit;
}
