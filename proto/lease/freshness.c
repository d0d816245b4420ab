/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the echoes of a page prove: that its sender hears this member, since when, and therefore
 * that the page is recent.
 */
#include "proto/lease/freshness.h"

#include <stddef.h>

#include "proto/state/step.h"
#include "proto/wire/path.h"
#include "proto/wire/sent.h"

static void hear_path_echoes(struct step *step, struct peer *peer, const struct echo *echo)
{
	for (uint8_t i = 0; i < echo->path_count && i < PATHS_MAX; i++) {
		const struct path_echo *heard = &echo->paths[i];
		peer->paths[i].loss_out = heard->loss_percent;
		if (heard->age_us == UINT32_MAX || heard->seq_behind > echo->stamp.seq)
			continue;
		const struct sent *sent =
		    sent_find(&step->m->sent, echo->stamp.seq - heard->seq_behind);
		if (sent == NULL)
			continue;
		peer->paths[i].delivered_at = instant_later(peer->paths[i].delivered_at, sent->at);
		struct span there_and_back = instant_since(step->now, sent->at);
		path_round_trip(&peer->paths[i],
		                (struct span){there_and_back.ns - span_us(heard->age_us).ns});
	}
}

const struct echo *fresh_echo(const struct heartbeat *page, uint64_t member)
{
	for (uint8_t i = 0; i < page->echo_count; i++)
		if (page->echoes[i].member == member)
			return &page->echoes[i];
	return NULL;
}

/* Returns when this incarnation sent what the page echoes, or INSTANT_PAST if it did not. */
struct instant fresh_echoed_at(struct step *step, struct peer *peer, const struct heartbeat *page)
{
	struct member *m = step->m;
	const struct echo *echo = fresh_echo(page, m->self_id);
	if (echo == NULL || echo->stamp.incarnation != m->incarnation)
		return INSTANT_PAST;
	hear_path_echoes(step, peer, echo);
	const struct sent *sent = sent_find(&m->sent, echo->stamp.seq);
	return sent == NULL ? INSTANT_PAST : sent->at;
}

/*
 * A page is fresh for a lease from when this member sent what the page echoes, so a one-way link is
 * no link, and a replayed page proves nothing. It is also fresh for at most the sender's lease from
 * its arrival, because a member that is silent for its own lease counts as absent.
 *
 * If the two members' leases differ, the echo may be as old as the longer lease allows, since the
 * member with the long lease sends rarely. Safety does not depend on these lengths: a promise runs
 * from the receipt of a page and a lease from its sending, however long the page was in transit.
 * But if a sender counted as present for longer than its own lease, because this member has a
 * longer one, it would be waited for in vain.
 */
struct instant fresh_until_of(const struct step *step, const struct heartbeat *page,
                              struct instant echoed)
{
	struct span own = step->m->timing.lease, its = page->timing.lease;
	if (echoed.ns == INSTANT_PAST.ns)
		return INSTANT_PAST;
	return instant_earlier(instant_plus(step->now, its),
	                       instant_plus(echoed, own.ns > its.ns ? own : its));
}

/*
 * A holder that says `none` after it got this vote has released the vote, however long ago it last
 * heard this member: a deaf owner releases at the end of its lease, and says so on pages that are
 * no longer fresh. Such a page echoes a page that this member sent after the grant. That proves
 * that it was made after the grant, by the incarnation that got the vote. A replayed page of an
 * earlier time, or of an earlier incarnation with the same numbers, cannot have that echo.
 */
bool fresh_since_grant(const struct member *m, uint8_t r, const struct heartbeat *page)
{
	const struct echo *echo = fresh_echo(page, m->self_id);
	return echo != NULL && echo->stamp.incarnation == m->incarnation &&
	       echo->stamp.seq > m->roles[r].granted_at_seq && echo->stamp.seq <= m->seq;
}
