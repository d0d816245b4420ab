/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The player whose next entry is the earliest has its turn.
 */
#include "daemon/recorder/merge.h"

#include <stdlib.h>

#include "daemon/file.h"
#include "daemon/recorder/chunk.h"

static enum code read_through(struct player *player, struct clocks *clocks, struct error *error)
{
	enum code code = CODE_OK;

	player->only_reads = true;
	while (code == CODE_OK && !player->has_ended) {
		code = player_turn(player, error);
		if (code == CODE_OK)
			clocks_look(clocks, player);
	}
	player->only_reads = false;
	if (code != CODE_OK && !player->is_of_this_version)
		return error_set(error, code,
		                 "failoverd %s cannot read what failoverd %s recorded: use that "
		                 "version",
		                 FAILOVERD_VERSION, player->version);
	return code;
}

static enum code compare_clocks(struct merge *merge, struct error *error)
{
	struct clocks *clocks = merge->clocks = calloc(1, sizeof *clocks);
	uint64_t *members = merge->members;
	enum code code = clocks == NULL ? error_set(error, CODE_SYSTEM, "out of memory") : CODE_OK;

	for (unsigned i = 0; code == CODE_OK && i < merge->count; i++) {
		code = read_through(merge->players[i], clocks, error);
		members[i] = merge->players[i]->member.self_id;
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

enum code merge_open(struct merge *merge, const char *const *paths, unsigned count,
                     struct error *error)
{
	enum code code = CODE_OK;

	*merge = (struct merge){0};
	if (count > MERGE_FILES_MAX)
		return error_set(error, CODE_TOO_LARGE, "at most %d recordings at a time",
		                 MERGE_FILES_MAX);
	for (unsigned i = 0; code == CODE_OK && i < count; i++) {
		code = open_file(&merge->players[i], paths[i], error);
		merge->count += code == CODE_OK;
	}
	if (code == CODE_OK)
		code = compare_clocks(merge, error);
	if (code != CODE_OK)
		merge_close(merge);
	return code;
}

/*
 * Clocks drift, so no single shift fits a recording of hours, and a planned move leaves only a
 * millisecond between two owners. But the new owner has heard that the old one let go. So a member
 * that hears a heartbeat before it was sent has its clock put forward (Lamport: Time, clocks, and
 * the ordering of events in a distributed system, 1978). That only restores the true order, and
 * hides no violation.
 */
static void keep_causes_first(struct merge *merge, const struct player *player)
{
	const struct event *event = &player->entry.event;
	int64_t sent_ns = 0;
	unsigned sender = 0;

	if (player->entry.kind != ENTRY_STEP || event->kind != EVENT_HEARTBEAT ||
	    !clocks_sent(merge->clocks, event->as.heartbeat.page, &sent_ns))
		return;
	while (sender < merge->count && merge->members[sender] != event->as.heartbeat.page->sender)
		sender++;
	if (sender == merge->count)
		return;
	const int64_t early_ns = sent_ns + merge->shifts_ns[sender] - merge_time(merge, player);
	for (unsigned i = 0; early_ns > 0 && i < merge->count; i++)
		if (merge->members[i] == player->member.self_id)
			merge->shifts_ns[i] += early_ns;
}

const struct player *merge_turn(struct merge *merge, struct error *error)
{
	struct player *first = NULL;
	int64_t first_ns = 0;

	error->code = CODE_OK;
	for (unsigned i = 0; i < merge->count; i++) {
		struct player *player = merge->players[i];
		const int64_t at = player->next_utc_ns + merge->shifts_ns[i];

		if (player->has_ended || (first != NULL && at >= first_ns))
			continue;
		first = player;
		first_ns = at;
	}
	if (first == NULL || player_turn(first, error) != CODE_OK)
		return NULL;
	keep_causes_first(merge, first);
	return first;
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
