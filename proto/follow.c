/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An honest member is only ever in a generation that was decided, so to follow anybody to a later
 * one, over any distance, is safe. But then one stolen key could declare itself the only voter, for
 * good. So a generation is believed when
 *
 *   - two members are in it; or
 *   - the only voter is; or
 *   - it is the successor, and a voter that is in it makes a majority with those that accepted.
 *
 * That leaves a member that was away and finds only one other left. It is stranded: it has no
 * majority where it is, and nothing to lose. After a promise in that state it follows one voter,
 * but only to voters that its own file would have agreed to. What no file can confirm, a forced
 * generation or the voters of a cluster that this member knows nothing of, takes a node's word.
 */
#include "proto/follow.h"

#include "proto/chain.h"
#include "proto/forced.h"
#include "proto/peers.h"

/* How far one member's word leads: nobody is led to the end of the numbers. */
enum { LEAP = 1024, NEWCOMER_LEAP = 1 << 20, TOLD_AFTER_PROMISES = 3 };

/* Its voters are only those of its file, which may be newer than the cluster's. */
static bool is_newcomer(const struct member *m)
{
	return m->relearning && m->relearned_generation == 0 &&
	       generation_is_first(m->chain.stored.id);
}

static bool is_witness_of(const struct member *m, uint8_t p, struct instant now)
{
	return p != m->setup->self && peer_is_fresh(m, p, now) && !m->peers[p].relearning;
}

/* Nobody that remembers says anything else than the others that do. */
static bool is_undisputed(const struct member *m, struct instant now)
{
	uint64_t said = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (!is_witness_of(m, p, now))
			continue;
		if (said != 0 && m->peers[p].voters != said)
			return false;
		said = m->peers[p].voters;
	}
	return said != 0;
}

static bool is_stranded(const struct member *m, struct instant now)
{
	return is_newcomer(m) ? is_undisputed(m, now) : !chain_has_quorum(m, now);
}

void follow_update(struct step *step)
{
	if (step->m->chain.is_stranded && !is_stranded(step->m, step->now))
		step->m->chain.is_stranded = false;
}

static bool has_been_stranded(struct step *step)
{
	struct chain *chain = &step->m->chain;
	if (!is_stranded(step->m, step->now))
		return false;
	if (!chain->is_stranded)
		chain->stranded_since = step->now;
	chain->is_stranded = true;
	return instant_reached(
	    step->now, instant_plus(chain->stranded_since, timing_promise(step->m->timing)));
}

static uint16_t all_that_say(const struct member *m, uint64_t digest, struct instant now)
{
	uint16_t members = 0;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (is_witness_of(m, p, now) && m->peers[p].voters == digest)
			members |= member_bit(p);
	return members;
}

static bool completes_choice(const struct member *m, uint8_t sender,
                             const struct generation_report *report)
{
	const struct succession *own = &m->chain.stored;
	const struct change change = change_between(&m->voters, &report->voters);
	struct succession next = {.id = own->id, .forcing = own->forcing};
	uint16_t members = member_bit(sender);
	next.id.number++;
	if (!chain_has_vote(m, sender) || change.kind == CHANGE_NONE ||
	    generation_digest(&next, &report->voters) != m->peers[sender].voters)
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++)
		if (peer_same_voters(m, p) &&
		    change_equal(p == m->setup->self ? own->change : m->chain.peers[p].change,
		                 change))
			members |= member_bit(p);
	return chain_count(m, members, &m->voters) >= quorum_of(m->voters.count);
}

/* On the way from the present voters to those of the file. */
static bool file_allows(const struct member *m, const struct voters *voters)
{
	const struct voters file = setup_voters(m->setup);
	const bool may_shrink = m->setup->dynamic.ns > 0 && voters->count >= m->setup->floor;
	for (uint8_t i = 0; i < voters->count; i++)
		if (!voters_contain(&file, voters->ids[i]) &&
		    !voters_contain(&m->voters, voters->ids[i]))
			return false;
	for (uint8_t i = 0; i < file.count && !may_shrink; i++)
		if (voters_contain(&m->voters, file.ids[i]) && !voters_contain(voters, file.ids[i]))
			return false;
	return true;
}

static bool may_lead(const struct member *m, uint8_t sender, const struct generation_report *report)
{
	const struct setup_member *who = &m->setup->members[sender];
	const struct generation_id own = m->chain.stored.id, its = report->succession.id;
	const bool is_same_chain = its.force == own.force && its.tag == own.tag;
	const uint32_t leap = is_newcomer(m) ? NEWCOMER_LEAP : LEAP;
	if (its.force - own.force > leap || its.number - (is_same_chain ? own.number : 0) > leap)
		return false;
	if (is_newcomer(m))
		return who->is_node && (who->votes || m->chain.stored.is_joining);
	if (!is_same_chain)
		return m->setup->may_force && who->is_node && who->votes;
	return (who->votes || chain_has_vote(m, sender)) && file_allows(m, &report->voters);
}

static bool is_believed(struct step *step, uint8_t sender, const struct generation_report *report)
{
	const struct member *m = step->m;
	const uint16_t members = all_that_say(m, m->peers[sender].voters, step->now);
	if ((members & (members - 1)) != 0 || (m->voters.count == 1 && chain_has_vote(m, sender)) ||
	    completes_choice(m, sender, report))
		return true;
	return may_lead(m, sender, report) && has_been_stranded(step);
}

static void tell(struct step *step, uint8_t sender, enum note_kind kind)
{
	struct chain_peer *said = &step->m->chain.peers[sender];
	if (!said->is_told)
		step_note_of(step, (struct note){.kind = kind, .peer = sender});
	said->is_told = true;
}

static void stay_behind(struct step *step, uint8_t sender)
{
	struct chain_peer *said = &step->m->chain.peers[sender];
	const struct span moment = span_times(timing_promise(step->m->timing), TOLD_AFTER_PROMISES);
	if (!said->is_ahead)
		said->ahead_since = step->now;
	said->is_ahead = true;
	if (said->is_refused)
		tell(step, sender, NOTE_FORCE_REFUSED);
	else if (instant_reached(step->now, instant_plus(said->ahead_since, moment)))
		tell(step, sender, NOTE_GENERATION_DOUBTED);
}

void follow_hear(struct step *step, uint8_t sender, const struct generation_report *report)
{
	struct member *m = step->m;
	const struct succession *its = &report->succession;
	if (peer_same_voters(m, sender) || m->peers[sender].relearning || chain_is_storing(m) ||
	    generation_newer(m->chain.stored.id, its->id))
		return;
	if (!generation_newer(its->id, m->chain.stored.id) && !is_newcomer(m)) {
		tell(step, sender, NOTE_VOTERS_DIFFER);
		return;
	}
	m->chain.peers[sender].is_refused = forced_is_refused(m, sender, report);
	if (!m->chain.peers[sender].is_refused && is_believed(step, sender, report))
		chain_enter(step, its->id, &its->forcing, &report->voters);
	else
		stay_behind(step, sender);
}
