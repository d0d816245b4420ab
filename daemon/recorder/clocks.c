/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The transit time is part of both directions and cancels out.
 */
#include "daemon/recorder/clocks.h"

/* A recording may lack its last seconds. A page from much later may stem from another boot. */
static const int64_t UNRECORDED_MAX_NS = 10 * INT64_C(1000000000);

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
	    .player = player,
	    .image = player->image_count,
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

/* How long after the last page behind that image the page was made; INT64_MAX: in another
 * incarnation, or before the image. */
static int64_t distance_ns(const struct clocks_offset *offset, const struct heartbeat *page)
{
	if (offset->member != page->sender || offset->incarnation != page->stamp.incarnation ||
	    page->clock.ns < offset->since.ns)
		return INT64_MAX;
	return page->clock.ns > offset->until.ns ? page->clock.ns - offset->until.ns : 0;
}

/* A member that has lost its state may reuse an incarnation. If several images are equally near,
 * use the earliest: it cannot be later than the right one. */
bool clocks_is_unsent(const struct clocks *clocks, const struct heartbeat *page)
{
	int64_t nearest_ns = UNRECORDED_MAX_NS;
	bool is_unsent = false;

	for (unsigned i = 0; page->has_clock && i < clocks->offset_count; i++) {
		const struct clocks_offset *offset = &clocks->offsets[i];
		const int64_t distance = distance_ns(offset, page);

		if (distance > nearest_ns)
			continue;
		is_unsent = (is_unsent || distance < nearest_ns) &&
		            player_is_before(offset->player, offset->image, page->clock);
		nearest_ns = distance;
	}
	return is_unsent;
}
