/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The next change of the voters: one that may be decided already; else the removal of a voter that
 * lost its state; else one step towards the voters of the file, additions first. With
 * `drop_voter_after`, a voter that has long been silent is removed, too, and added again when it is
 * back. Members that see the same desire the same. The safety of leases rests on none of this.
 */
#include "proto/voters/proposal.h"

#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/membership.h"

/* A dropped voter gets its vote back after this time, unless `drop_voter_after` is shorter. */
enum { BACK_MS = 60000 };

struct scene {
	const struct member *m;
	struct instant now;
	uint16_t present;
	struct proposal desired;
};

struct span member_silence(const struct member *m, uint8_t member, struct instant now)
{
	const struct peer *peer = &m->peers[member];
	const struct instant since =
	    instant_later(peer->leaving ? peer->heard_at : peer->fresh_until, m->started_at);
	if (peer_is_fresh(m, member, now) || m->setup->members[member].is_passive)
		return (struct span){0};
	return instant_since(now, instant_earlier(since, now));
}

static void hinder(struct scene *scene, enum hindrance hindrance, uint8_t who)
{
	if (scene->desired.hindrance == HINDRANCE_NONE)
		scene->desired = (struct proposal){scene->desired.change, hindrance, who};
}

static bool has_proposal(const struct scene *scene)
{
	return scene->desired.change.kind != CHANGE_NONE;
}

/* Returns whether member `p` would renew the current leases as a voter. A member that has just come
 * from the other side of a force may have promised its vote to the owner there. */
static bool would_renew(const struct member *m, uint8_t p)
{
	if (voters_include(m, p))
		return true;
	for (uint8_t r = 0; r < m->role_count; r++) {
		const struct voter *own = &m->roles[r].voter;
		const uint64_t holder = m->peers[p].roles[r].report.holder;
		if (holder != 0 && holder != own->holder && !voter_is_free(own, m->now))
			return false;
	}
	/* The member's votes may be on a page that is still to come. */
	return instant_reached(m->now, instant_plus(m->peers[p].link_since, m->timing.heartbeat));
}

/* Returns whether the members that are present could renew every lease with the new `voters`. */
static bool leaves_majority(const struct scene *scene, const struct voters *voters)
{
	const struct member *m = scene->m;
	uint16_t able = scene->present;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p == m->setup->self ? m->abstaining
		                        : m->peers[p].abstaining || !would_renew(m, p))
			able &= (uint16_t)~member_bit(p);
	return voters_among(m, able, voters) >= quorum_of(voters->count);
}

static void consider(struct scene *scene, struct change change)
{
	const struct member *m = scene->m;
	const uint8_t who = member_index(m, change.member);
	struct voters voters = m->voters;
	if (has_proposal(scene) || !change_apply(change, &voters))
		return;
	if ((who != NO_MEMBER && peer_has_lost_vote(m, who)) || leaves_majority(scene, &voters))
		scene->desired.change = change;
	else
		hinder(scene, HINDRANCE_TOO_FEW, who);
}

static void consider_removal(struct scene *scene, uint64_t id)
{
	consider(scene, (struct change){.kind = CHANGE_REMOVE, .member = id});
}

/* Finishes an accepted change, since Paxos allows no other change before it. While all members are
 * present, the change is finished even if it leaves no majority; otherwise a voter that lost its
 * state meanwhile could never be replaced. */
static void finish(struct scene *scene, struct change accepted)
{
	struct voters voters = scene->m->voters;
	consider(scene, accepted);
	if (change_apply(accepted, &voters) &&
	    voters_among(scene->m, scene->present, &voters) > 0 &&
	    voters_among(scene->m, UINT16_MAX, &voters) == voters.count &&
	    membership_is_complete(scene->m, scene->now))
		scene->desired.change = accepted;
}

/* Returns whether the voters that still have their state know every committed record. A node of a
 * pair that is current has been part of every majority (two_node.c). */
static bool survivors_know_all(const struct scene *scene)
{
	const struct member *m = scene->m;
	const uint8_t w = setup_passive(m->setup);
	uint16_t survivors = scene->present;
	if (w != NO_MEMBER && peer_counts(m, w, scene->now))
		survivors |= member_bit(w);
	return voters_among(m, survivors, &m->voters) >= quorum_of(m->voters.count) ||
	       two_node_may_continue(m);
}

/* Returns whether the passive witness has yet to say what it knows. */
static bool is_store_silent(const struct member *m, uint8_t w, struct instant now)
{
	if (m->passive.is_known)
		return !passive_answers(m, w, now);
	return m->passive.is_silent || !instant_before(INSTANT_PAST, m->peers[w].heard_at);
}

/* Returns whether only the silence of the passive witness would make a removal unclean. Waiting
 * costs nothing if the survivors are too few to settle without the witness afterwards
 * (handover.c). */
static bool awaits_store(const struct scene *scene)
{
	const struct member *m = scene->m;
	const uint8_t w = setup_passive(m->setup);
	const uint8_t survivors = voters_among(m, scene->present, &m->voters);
	return w != NO_MEMBER && voters_include(m, w) && m->voters.count > 2 * survivors &&
	       is_store_silent(m, w, scene->now);
}

/* Returns whether a node of a pair knows that its partner has not continued alone. */
static bool is_current(const struct member *m, uint8_t p)
{
	return p == m->setup->self ? two_node_may_continue(m) : m->peers[p].readiness.may_go_alone;
}

/*
 * A command is acknowledged when a majority has stored it. If the voters that have lost their state
 * are a majority, or may have been the only voter, no survivor need know of it, and no survivor can
 * tell: they may have gone on after it last heard them. A role that was stopped would start again.
 * So the survivors replace no voter then, and have no majority, until an operator forces the
 * quorum.
 */
bool proposal_may_forget(const struct member *m, struct instant now)
{
	const uint8_t w = setup_passive(m->setup);
	uint16_t lost = membership_lost(m, now);
	if (lost == 0)
		return false;
	if (m->setup->is_pair && m->voters.count == 2 && !is_current(m, set_has(lost, 0)))
		return true;
	if (w != NO_MEMBER && !m->passive.is_known && !is_store_silent(m, w, now))
		lost |= member_bit(w);
	return voters_among(m, lost, &m->voters) >= quorum_of(m->voters.count);
}

/*
 * A removal by survivors that are no majority is an unclean recovery, which voids every in-sync set
 * as a forced quorum does. All survivors have to propose the same id for it, and no earlier
 * recovery may have had that id, so it is made from the random state id of the lost voter.
 */
static void remove_lost(struct scene *scene)
{
	const struct member *m = scene->m;
	const uint16_t lost = membership_lost(m, scene->now);
	for (uint8_t i = 0; i < m->voters.count; i++) {
		const uint8_t p = member_index(m, m->voters.ids[i]);
		if (!set_has(lost, p))
			continue;
		const uint32_t recovery = survivors_know_all(scene) ? 0 : peer_state_id(m, p) + 1;
		consider(scene, (struct change){CHANGE_REMOVE, m->voters.ids[i], recovery});
	}
}

/* --- the file, and silence */

struct span proposal_probation(const struct setup *setup)
{
	const struct span most = span_ms(BACK_MS);
	return setup->drop_voter_after.ns < most.ns ? setup->drop_voter_after : most;
}

static bool is_back(const struct scene *scene, uint8_t p)
{
	const struct member *m = scene->m;
	const struct span steady = proposal_probation(m->setup);
	if (p == m->setup->self || m->setup->members[p].is_passive)
		return true;
	return set_has(scene->present, p) && m->peers[p].link == PEER_UP &&
	       instant_reached(scene->now, instant_plus(m->peers[p].link_since, steady));
}

/* A new host abstains at first. If its vote raised the quorum meanwhile, the cluster would tolerate
 * one failure less than before (Ongaro 2014, 4.2.1). A passive witness cannot be waited for,
 * because it stops abstaining only once it is a voter. */
static bool would_only_raise_quorum(const struct member *m, uint8_t p)
{
	return m->voters.count % 2 == 1 && !m->setup->members[p].is_passive &&
	       (p == m->setup->self ? m->abstaining : m->peers[p].abstaining);
}

static void add_missing(struct scene *scene, const struct voters *file)
{
	for (uint8_t i = 0; i < file->count; i++) {
		const uint8_t p = member_index(scene->m, file->ids[i]);
		if (voters_include(scene->m, p))
			continue;
		if (!is_back(scene, p) || would_only_raise_quorum(scene->m, p))
			hinder(scene, HINDRANCE_ABSENT, p);
		else
			consider(scene, (struct change){CHANGE_ADD, file->ids[i],
			                                peer_state_id(scene->m, p)});
	}
}

static void propose_from_file(struct scene *scene)
{
	const struct voters *voters = &scene->m->voters;
	const struct voters file = setup_voters(scene->m->setup);
	add_missing(scene, &file);
	for (uint8_t i = 0; i < voters->count; i++)
		if (!voters_contain(&file, voters->ids[i]))
			consider_removal(scene, voters->ids[i]);
}

static void drop_silent(struct scene *scene)
{
	const struct member *m = scene->m;
	if (m->setup->drop_voter_after.ns == 0 || m->voters.count <= m->setup->min_voters)
		return;
	for (uint8_t i = 0; i < m->voters.count; i++) {
		const uint8_t p = member_index(m, m->voters.ids[i]);
		if (p != NO_MEMBER &&
		    member_silence(m, p, scene->now).ns >= m->setup->drop_voter_after.ns)
			consider_removal(scene, m->voters.ids[i]);
	}
}

/* A new machine often has a newer file, so the member that is being added does not count as a
 * dissenter. */
uint8_t proposal_dissenter(const struct member *m, struct instant now)
{
	const struct change change = m->membership.stance.desired;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && peer_is_fresh(m, p, now) && !m->peers[p].relearning &&
		    (change.kind != CHANGE_ADD || change.member != m->setup->members[p].id) &&
		    m->membership.peers[p].stance.file != m->membership.stance.file)
			return p;
	return NO_MEMBER;
}

static void survey(struct scene *scene, struct change accepted)
{
	const struct member *m = scene->m;
	const struct succession *own = &m->membership.stored;
	if (!membership_has_cluster(m))
		hinder(scene, HINDRANCE_JOINING, NO_MEMBER);
	if (!membership_is_closed(m) && !membership_is_quorum(m, scene->present, scene->now))
		hinder(scene, HINDRANCE_NO_QUORUM, NO_MEMBER);
	if (proposal_may_forget(m, scene->now))
		hinder(scene, HINDRANCE_FORGOTTEN, NO_MEMBER);
	if (!own->is_unsettled && accepted.kind == CHANGE_NONE && awaits_store(scene))
		hinder(scene, HINDRANCE_INCOMPLETE, setup_passive(m->setup));
	if (own->is_unsettled || m->relearning)
		hinder(scene, HINDRANCE_UNSETTLED, NO_MEMBER);
}

struct proposal proposal_of(const struct member *m, struct change accepted, struct instant now)
{
	struct scene scene = {m, now, membership_present(m, now), {.who = NO_MEMBER}};
	survey(&scene, accepted);
	if (scene.desired.hindrance != HINDRANCE_NONE)
		return scene.desired;
	if (accepted.kind != CHANGE_NONE) {
		finish(&scene, accepted);
	} else {
		remove_lost(&scene);
		if (m->file_voters_differ)
			propose_from_file(&scene);
		drop_silent(&scene);
	}
	if (has_proposal(&scene))
		scene.desired = (struct proposal){scene.desired.change, HINDRANCE_NONE, NO_MEMBER};
	if (!voters_include(m, m->setup->self))
		scene.desired.change = (struct change){0};
	return scene.desired;
}
