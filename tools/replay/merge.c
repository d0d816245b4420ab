/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Merges recordings: of the players that wait for no other, the one with the earliest next entry
 * takes its turn.
 */
#include "tools/replay/merge.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/io/file.h"
#include "daemon/journal/recorder/format.h"

/* Clock offsets are estimated as NTP does (RFC 5905, section 8): half the difference between the
 * quickest heartbeats in both directions, so that the transit time cancels out. */

/* How much of its end a recording may lack. A page from much later may come from another boot. */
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

/* Collects clock data from the player's last entry. Call this after each turn of each player. */
static void clocks_inspect(struct clocks *clocks, const struct player *player)
{
	if (player->entry.kind == ENTRY_IMAGE)
		note_offset(clocks, player);
	else if (player->entry.kind == ENTRY_STEP && player->entry.event.kind == EVENT_HEARTBEAT)
		note_heartbeat(clocks, player);
	else if (player->entry.kind == ENTRY_PAGE && clocks->offset_count > 0 && !clocks->is_full)
		clocks->offsets[clocks->offset_count - 1].until = player->entry.now;
}

/* Returns the shortest transit time of a heartbeat, by the clocks of both hosts, or INT64_MAX if
 * there was no heartbeat. */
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

/* Returns what to add to a time of `member` to compare it with those of `reference`; 0 if they
 * never heard each other. */
static int64_t clocks_shift(const struct clocks *clocks, uint64_t member, uint64_t reference)
{
	const int64_t there = quickest(clocks, member, reference);
	const int64_t back = quickest(clocks, reference, member);

	return there == INT64_MAX || back == INT64_MAX ? 0 : (there - back) / 2;
}

/* Returns how long after the incarnation's last recorded page `page` was made. Returns INT64_MAX if
 * `page` is from another incarnation, or from before the image. */
static int64_t distance_ns(const struct clocks_offset *offset, const struct heartbeat *page)
{
	if (offset->member != page->sender || offset->incarnation != page->stamp.incarnation ||
	    page->clock.ns < offset->since.ns)
		return INT64_MAX;
	return page->clock.ns > offset->until.ns ? page->clock.ns - offset->until.ns : 0;
}

/* A member that has lost its state may reuse an incarnation. If several images are equally near,
 * use the earliest: it cannot be later than the right one. */
/* Returns whether the sender's player has yet to reach the creation of `page`, or the end of a
 * recording that stops shortly before it. */
static bool clocks_is_unsent(const struct clocks *clocks, const struct heartbeat *page)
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

static enum code read_through(struct player *player, struct clocks *clocks, struct error *error)
{
	enum code code = CODE_OK;

	player->only_reads = true;
	while (code == CODE_OK && !player->has_ended) {
		code = player_turn(player, error);
		if (code == CODE_OK)
			clocks_inspect(clocks, player);
	}
	player->only_reads = false;
	return code;
}

static enum code compare_clocks(struct merge *merge, const char *const *paths, struct error *error)
{
	struct clocks *clocks = merge->clocks = calloc(1, sizeof *clocks);
	uint64_t *members = merge->members, clusters[MERGE_FILES_MAX];
	enum code code = clocks == NULL ? error_set(error, CODE_SYSTEM, "out of memory") : CODE_OK;

	for (unsigned i = 0; code == CODE_OK && i < merge->count; i++) {
		code = read_through(merge->players[i], clocks, error);
		members[i] = merge->players[i]->member.self_id;
		clusters[i] = merge->players[i]->setup.name_hash;
		if (code == CODE_OK && clusters[i] != clusters[0])
			code = error_set(error, CODE_INVALID,
			                 "%s and %s are recordings of different clusters", paths[0],
			                 paths[i]);
		if (code == CODE_OK)
			code = player_rewind(merge->players[i], error);
	}
	for (unsigned i = 0; code == CODE_OK && i < merge->count; i++)
		merge->shifts_ns[i] = clocks_shift(clocks, members[i], members[0]);
	return code;
}

static enum code open_file(struct player **player, const char *path, struct error *error)
{
	uint8_t *bytes = malloc(RECORDING_FILE_BYTES);
	size_t length;
	enum code code;

	if (bytes == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	code = file_read(path, bytes, RECORDING_FILE_BYTES, &length, error);
	if (code == CODE_OK && player_open(player, bytes, length, error) != CODE_OK)
		code = error_wrap(error, "%s", path);
	free(bytes);
	return code;
}

static bool is_same(const struct player *a, const struct player *b)
{
	return a->length == b->length && memcmp(a->bytes, b->bytes, a->length) == 0;
}

enum code merge_open(struct merge *merge, const char *const *paths, unsigned count,
                     struct error *error)
{
	enum code code = CODE_OK;

	*merge = (struct merge){0};
	if (count > MERGE_FILES_MAX)
		return error_set(error, CODE_TOO_LARGE,
		                 "too many files: at most %d recordings can be replayed at a time",
		                 MERGE_FILES_MAX);
	for (unsigned i = 0; code == CODE_OK && i < count; i++) {
		code = open_file(&merge->players[i], paths[i], error);
		merge->count += code == CODE_OK;
		for (unsigned j = 0; code == CODE_OK && j < i; j++)
			if (is_same(merge->players[j], merge->players[i]))
				code = error_set(error, CODE_INVALID,
				                 "%s and %s are the same recording", paths[j],
				                 paths[i]);
	}
	if (code == CODE_OK)
		code = compare_clocks(merge, paths, error);
	if (code != CODE_OK)
		merge_close(merge);
	return code;
}

static int64_t next_time(const struct merge *merge, unsigned i)
{
	return merge->players[i]->next_utc_ns + merge->shifts_ns[i];
}

/* Returns whether player `i` must wait for the sender of its next heartbeat, or for an earlier
 * recording of its own member. */
static bool waits(const struct merge *merge, unsigned i)
{
	const struct heartbeat *page = merge->players[i]->next_heard;

	for (unsigned j = 0; j < merge->count; j++)
		if (merge->members[j] == merge->members[i] && !merge->players[j]->has_ended &&
		    next_time(merge, j) < next_time(merge, i))
			return true;
	return page != NULL && clocks_is_unsent(merge->clocks, page);
}

/* Returns the index of the player with the earliest next entry, or merge->count if there is
 * none. */
static unsigned earliest(const struct merge *merge, bool may_wait)
{
	unsigned first = merge->count;

	for (unsigned i = 0; i < merge->count; i++) {
		if (merge->players[i]->has_ended ||
		    (first < merge->count && next_time(merge, i) >= next_time(merge, first)))
			continue;
		if (!may_wait || !waits(merge, i))
			first = i;
	}
	return first;
}

/*
 * Clocks drift, so no single shift fits a recording of hours, and a planned move leaves only a
 * millisecond between two owners. But the new owner has heard that the old one released the role.
 * So a member that is about to receive a heartbeat waits until it was sent, and then has its clock
 * put forward to that time (Lamport: Time, clocks, and the ordering of events in a distributed
 * system, 1978). That only restores the true order, and hides no violation.
 */
static void catch_up(struct merge *merge, unsigned next)
{
	const int64_t behind_ns = merge->now_ns - next_time(merge, next);

	for (unsigned i = 0; behind_ns > 0 && i < merge->count; i++)
		if (merge->members[i] == merge->members[next])
			merge->shifts_ns[i] += behind_ns;
	merge->now_ns = next_time(merge, next);
}

const struct player *merge_turn(struct merge *merge, struct error *error)
{
	unsigned next = earliest(merge, true);

	error->code = CODE_OK;
	/* All players wait for each other only if the recordings do not belong together. */
	if (next == merge->count)
		next = earliest(merge, false);
	if (next == merge->count)
		return NULL;
	catch_up(merge, next);
	return player_turn(merge->players[next], error) == CODE_OK ? merge->players[next] : NULL;
}

int64_t merge_time(const struct merge *merge, const struct player *player)
{
	for (unsigned i = 0; i < merge->count; i++)
		if (merge->players[i] == player)
			return player->utc_ns + merge->shifts_ns[i];
	return player->utc_ns;
}

void merge_close(struct merge *merge)
{
	for (unsigned i = 0; i < merge->count; i++)
		player_close(merge->players[i]);
	merge->count = 0;
	free(merge->clocks);
	merge->clocks = NULL;
}
