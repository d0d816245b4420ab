/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The transit time is part of both directions and cancels out.
 */
#include "daemon/recorder/clocks.h"

static void note_offset(struct clocks *clocks, const struct player *player)
{
	clocks->is_full = clocks->offset_count == CLOCKS_OFFSETS_MAX;
	if (clocks->is_full)
		return;
	clocks->offsets[clocks->offset_count++] = (struct clocks_offset){
	    .member = player->member.self_id,
	    .incarnation = player->member.incarnation,
	    .utc_less_clock = player->utc_ns - player->entry.now.ns,
	    .since = player->entry.now,
	    .until = player->entry.now,
	};
}

static void note_heartbeat(struct clocks *clocks, const struct player *player)
{
	const struct heartbeat *page = player->entry.event.as.heartbeat.page;
	const struct clocks_link heard = {
	    .from = page->sender,
	    .to = player->member.self_id,
	    .incarnation = page->stamp.incarnation,
	    .utc_less_clock = player->utc_ns - page->clock.ns,
	};

	if (!page->has_clock)
		return;
	for (unsigned i = 0; i < clocks->link_count; i++) {
		struct clocks_link *link = &clocks->links[i];

		if (link->from != heard.from || link->to != heard.to ||
		    link->incarnation != heard.incarnation)
			continue;
		if (heard.utc_less_clock < link->utc_less_clock)
			*link = heard;
		return;
	}
	if (clocks->link_count < CLOCKS_LINKS_MAX)
		clocks->links[clocks->link_count++] = heard;
}

void clocks_look(struct clocks *clocks, const struct player *player)
{
	if (player->entry.kind == ENTRY_IMAGE)
		note_offset(clocks, player);
	else if (player->entry.kind == ENTRY_STEP && player->entry.event.kind == EVENT_HEARTBEAT)
		note_heartbeat(clocks, player);
	else if (player->entry.kind == ENTRY_PAGE && clocks->offset_count > 0 && !clocks->is_full)
		clocks->offsets[clocks->offset_count - 1].until = player->entry.now;
}

/* How long the quickest heartbeat took by the clocks of both hosts; INT64_MAX: there was none. */
static int64_t quickest(const struct clocks *clocks, uint64_t from, uint64_t to)
{
	int64_t least = INT64_MAX;

	for (unsigned i = 0; i < clocks->link_count; i++) {
		const struct clocks_link *link = &clocks->links[i];

		for (unsigned j = 0; j < clocks->offset_count; j++) {
			const struct clocks_offset *offset = &clocks->offsets[j];
			const int64_t took = link->utc_less_clock - offset->utc_less_clock;

			if (link->from == from && link->to == to && offset->member == from &&
			    offset->incarnation == link->incarnation && took < least)
				least = took;
		}
	}
	return least;
}

int64_t clocks_shift(const struct clocks *clocks, uint64_t member, uint64_t reference)
{
	const int64_t there = quickest(clocks, member, reference);
	const int64_t back = quickest(clocks, reference, member);

	return there == INT64_MAX || back == INT64_MAX ? 0 : (there - back) / 2;
}

/* A member that has lost its state may reuse an incarnation. If several match, use the earliest
 * time, which is never later than the true one. */
bool clocks_sent(const struct clocks *clocks, const struct heartbeat *page, int64_t *utc_ns)
{
	bool is_found = false;

	for (unsigned i = 0; page->has_clock && i < clocks->offset_count; i++) {
		const struct clocks_offset *offset = &clocks->offsets[i];

		if (offset->member != page->sender ||
		    offset->incarnation != page->stamp.incarnation ||
		    page->clock.ns < offset->since.ns || page->clock.ns > offset->until.ns)
			continue;
		if (!is_found || offset->utc_less_clock + page->clock.ns < *utc_ns)
			*utc_ns = offset->utc_less_clock + page->clock.ns;
		is_found = true;
	}
	return is_found;
}
