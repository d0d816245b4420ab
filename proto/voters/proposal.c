/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One step from the present voters towards those of the file: additions first, then removals. With
 * `drop_voter_after`, a voter that has long been silent is removed, too, and added again when it is
 * back. Members that see the same have the same wish. No safety rests on any of this.
 */
#include "proto/voters/proposal.h"

#include "proto/state/peers.h"
#include "proto/state/voter_set.h"
#include "proto/voters/membership.h"

/* A vote is given back after so long, unless `drop_voter_after` is shorter. */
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

/* Only if those that are there can renew every lease afterwards. */
static void consider(struct scene *scene, enum change_kind kind, uint64_t id)
{
	const struct change change = {kind, id};
	const struct member *m = scene->m;
	struct voters voters = m->voters;
	uint16_t able = scene->present;
	if (has_proposal(scene))
		return;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p == m->setup->self ? m->abstaining : m->peers[p].abstaining)
			able &= (uint16_t)~member_bit(p);
	if (change_apply(change, &voters) &&
	    voters_among(m, able, &voters) >= quorum_of(voters.count))
		scene->desired.change = change;
	else
		hinder(scene, HINDRANCE_TOO_FEW, member_index(m, id));
}

/* --- the file, and silence */

static bool is_back(const struct scene *scene, uint8_t p)
{
	const struct member *m = scene->m;
	const struct span most = span_ms(BACK_MS), drop_voter_after = m->setup->drop_voter_after;
	const struct span steady = drop_voter_after.ns < most.ns ? drop_voter_after : most;
	if (p == m->setup->self || m->setup->members[p].is_passive)
		return true;
	return set_has(scene->present, p) && m->peers[p].link == PEER_UP &&
	       instant_reached(scene->now, instant_plus(m->peers[p].link_since, steady));
}

static void add_missing(struct scene *scene, const struct voters *file)
{
	for (uint8_t i = 0; i < file->count; i++) {
		const uint8_t p = member_index(scene->m, file->ids[i]);
		if (voters_include(scene->m, p))
			continue;
		if (!is_back(scene, p))
			hinder(scene, HINDRANCE_ABSENT, p);
		else
			consider(scene, CHANGE_ADD, file->ids[i]);
	}
}

static void propose_from_file(struct scene *scene)
{
	const struct voters *voters = &scene->m->voters;
	const struct voters file = setup_voters(scene->m->setup);
	add_missing(scene, &file);
	for (uint8_t i = 0; i < voters->count; i++)
		if (!voters_contain(&file, voters->ids[i]))
			consider(scene, CHANGE_REMOVE, voters->ids[i]);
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
			consider(scene, CHANGE_REMOVE, m->voters.ids[i]);
	}
}

bool proposal_allows(const struct member *m, const struct voters *voters)
{
	const struct voters file = setup_voters(m->setup);
	const bool may_shrink =
	    m->setup->drop_voter_after.ns > 0 && voters->count >= m->setup->min_voters;
	for (uint8_t i = 0; i < voters->count; i++)
		if (!voters_contain(&file, voters->ids[i]) &&
		    !voters_contain(&m->voters, voters->ids[i]))
			return false;
	for (uint8_t i = 0; i < file.count && !may_shrink; i++)
		if (voters_contain(&m->voters, file.ids[i]) && !voters_contain(voters, file.ids[i]))
			return false;
	return true;
}

/* A choice that was begun keeps members without memory from learning (handover.c), and one that has
 * come to an accept keeps the section in the heartbeats. A single peer's word does not make it
 * worth a generation. */
static bool is_to_renew(const struct member *m, struct instant now)
{
	uint8_t promises = m->membership.stored.promised != 0, learners = 0;
	bool is_accepted = false;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (p == m->setup->self || !peer_is_fresh(m, p, now) || !peer_same_voters(m, p))
			continue;
		const struct membership_peer *said = &m->membership.peers[p];
		if (m->peers[p].relearning) {
			learners++;
		} else if (said->promised != 0 && voters_include(m, p)) {
			promises++;
			is_accepted |= said->accepted != 0;
		}
	}
	return m->membership.stored.accepted != 0 || (promises > 0 && learners > 0) ||
	       (promises > 1 && is_accepted);
}

uint8_t proposal_dissenter(const struct member *m, struct instant now)
{
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (p != m->setup->self && peer_is_fresh(m, p, now) &&
		    m->membership.stance.desired.kind != CHANGE_RENEW &&
		    m->membership.peers[p].stance.file != m->membership.stance.file)
			return p;
	return NO_MEMBER;
}

static void look_around(struct scene *scene)
{
	const struct member *m = scene->m;
	const struct succession *own = &m->membership.stored;
	if (own->is_joining)
		hinder(scene, HINDRANCE_JOINING, NO_MEMBER);
	if (!membership_is_closed(m) &&
	    voters_among(m, scene->present, &m->voters) < quorum_of(m->voters.count))
		hinder(scene, HINDRANCE_NO_QUORUM, NO_MEMBER);
	if (own->is_unsettled || m->relearning)
		hinder(scene, HINDRANCE_UNSETTLED, NO_MEMBER);
}

struct proposal proposal_of(const struct member *m, struct instant now)
{
	struct scene scene = {m, now, membership_present(m, now), {.who = NO_MEMBER}};
	look_around(&scene);
	if (scene.desired.hindrance != HINDRANCE_NONE)
		return scene.desired;
	if (m->file_voters_differ)
		propose_from_file(&scene);
	drop_silent(&scene);
	if (!has_proposal(&scene) && is_to_renew(m, now))
		scene.desired.change.kind = CHANGE_RENEW;
	if (has_proposal(&scene))
		scene.desired = (struct proposal){scene.desired.change, HINDRANCE_NONE, NO_MEMBER};
	if (!voters_include(m, m->setup->self))
		scene.desired.change = (struct change){0};
	return scene.desired;
}
