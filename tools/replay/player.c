/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads a recording chunk by chunk, and applies its entries to a member.
 */
#include "tools/replay/player.h"

#include <stdlib.h>
#include <string.h>

#include "config/text.h"
#include "daemon/journal/recorder/format.h"
#include "proto/record/image.h"

/* A larger jump means that the clock was set: no time daemon slews this much between two images. */
enum { CLOCK_SET_NS = 1000000000 };

/* The largest accepted time, 146 years. Sums and differences of smaller times do not overflow. */
static const uint64_t TIME_MAX_NS = UINT64_C(1) << 62;

/* Returns whether the chunk belongs to a part in another format. A release that is installed again
 * after a later one may have appended such a part. */
static bool is_foreign(struct player *player, const struct chunk *chunk)
{
	char label[ENTRY_VERSION_BYTES];

	if (chunk->has_image &&
	    chunk_label(chunk->bytes - CHUNK_HEAD_BYTES, CHUNK_HEAD_BYTES + chunk->length, label)) {
		player->is_in_foreign_part = !label_is_readable(label);
		if (player->is_in_foreign_part) {
			plain_make(label);
			memcpy(player->foreign, label, sizeof label);
		}
	}
	return player->is_in_foreign_part;
}

/* Advances to the next usable chunk. Returns false if there is none. */
static bool next_chunk(struct player *player)
{
	size_t from = player->at;
	struct chunk chunk;

	while (chunk_next(player->bytes, player->length, &player->at, &chunk)) {
		if (is_foreign(player, &chunk)) {
			player->needs_image = true;
			from = player->at;
			continue;
		}
		player->needs_image |= chunk.is_orphan;
		if (chunk.has_image || !player->needs_image) {
			player->unread_bytes += player->at - from - CHUNK_HEAD_BYTES - chunk.length;
			player->is_after_gap = player->needs_image;
			player->needs_image = false;
			player->codec = varint_reader(chunk.bytes, chunk.length);
			player->codec.base = player->history.now;
			return true;
		}
		player->unread_bytes += player->at - from;
		from = player->at;
	}
	player->unread_bytes += player->length - from;
	return false;
}

/* Whether the host's time of day was set since the last entry. The lease clock cannot be set, and
 * starts at 0 at boot, so after a reboot at least as much time has passed as it shows. */
static bool is_clock_set(const struct player *player, const struct entry *image)
{
	const int64_t by_clock = image->now.ns - player->next_now.ns;
	const int64_t by_utc = (int64_t)image->utc_ns - player->next_utc_ns;

	return player->image_utc_ns != 0 && by_clock >= 0 && by_utc < image->now.ns &&
	       (by_utc < by_clock - CLOCK_SET_NS || by_utc > by_clock + CLOCK_SET_NS);
}

static enum code read_heard(struct player *player, struct error *error)
{
	struct entry *next = &player->next;
	struct heartbeat *page = &player->heard[player->heard_count % 2];

	if (next->kind != ENTRY_STEP || next->event.kind != EVENT_HEARTBEAT)
		return CODE_OK;
	if (wire_decode(next->body, (size_t)next->body_length, page, error) != CODE_OK)
		return error_wrap(error, "the recording is damaged");
	player->heard_count++;
	player->next_heard = page;
	return CODE_OK;
}

static enum code read_entry(struct player *player, struct error *error)
{
	struct entry *next = &player->next;

	player->next_heard = NULL;
	while (player->codec.at == player->codec.size) {
		if (!next_chunk(player)) {
			player->has_ended = true;
			return CODE_OK;
		}
	}
	entry_pack(&player->codec, &player->history, next);
	if (player->codec.has_failed || (uint64_t)player->history.now.ns >= TIME_MAX_NS ||
	    next->utc_ns >= TIME_MAX_NS)
		return error_set(error, CODE_INVALID, "the recording is damaged");
	/* Ignore an image's time of day if the clock was set. Otherwise the entries' times would
	 * jump, and with them their order among other members' entries. */
	if (next->kind == ENTRY_IMAGE && !is_clock_set(player, next)) {
		player->image_now = next->now;
		player->image_utc_ns = next->utc_ns;
	}
	player->next_now = next->kind == ENTRY_STEP ? next->event.now : player->history.now;
	player->next_utc_ns = (int64_t)(player->image_utc_ns + (uint64_t)player->next_now.ns -
	                                (uint64_t)player->image_now.ns);
	return read_heard(player, error);
}

bool player_is_before(const struct player *player, unsigned image, struct instant at)
{
	if (player->has_ended || player->image_count != image)
		return !player->has_ended && player->image_count < image;
	return player->next.kind != ENTRY_IMAGE && player->next_now.ns <= at.ns;
}

enum code player_rewind(struct player *player, struct error *error)
{
	enum code code;

	player->at = 0;
	player->image_count = 0;
	player->unread_bytes = 0;
	player->image_utc_ns = 0;
	player->codec = varint_reader(player->bytes, 0);
	player->needs_image = true;
	player->has_ended = player->is_in_foreign_part = false;
	code = read_entry(player, error);
	player->is_after_gap = false;
	return code;
}

enum code player_open(struct player **player, const uint8_t *bytes, size_t length,
                      struct error *error)
{
	struct player *made = calloc(1, sizeof *made);
	enum code code;

	if (made != NULL)
		made->bytes = malloc(length + 1);
	if (made == NULL || made->bytes == NULL) {
		free(made);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	memcpy(made->bytes, bytes, length);
	made->length = length;
	code = player_rewind(made, error);
	if (code == CODE_OK && made->has_ended && made->foreign[0] != '\0')
		code = error_set(
		    error, CODE_UNSUPPORTED,
		    "failoverd %s made this recording, and this is %s: replay it with the "
		    "release that made it",
		    made->foreign, RECORDING_LABEL);
	else if (code == CODE_OK && made->has_ended)
		code = error_set(error, CODE_INVALID,
		                 "this file is not a recording of failoverd's decisions");
	if (code != CODE_OK) {
		player_close(made);
		return code;
	}
	*player = made;
	return CODE_OK;
}

/* Returns whether the effects differ from the recorded ones. Only this version's recordings are
 * compared, since another version may give other evidence for the same decisions. */
static bool has_other_effects(const struct player *player)
{
	return player->entry.has_effects && player->is_of_this_version &&
	       entry_effects_digest(&player->effects) != player->entry.effects;
}

static void compare(struct player *player, uint8_t outcome)
{
	player->differs = (outcome != player->entry.outcome || has_other_effects(player)) &&
	                  !player->has_differed;
	player->has_differed |= player->differs;
}

static enum code play_image(struct player *player, struct error *error)
{
	memset(&player->setup, 0, sizeof player->setup);
	memset(&player->member, 0, sizeof player->member);
	memcpy(player->version, player->entry.version, sizeof player->version);
	plain_make(player->version);
	player->is_of_this_version = strcmp(player->version, RECORDING_LABEL) == 0;
	player->has_differed = false;
	player->image_count++;
	const enum code code = image_read(player->entry.image, (size_t)player->entry.image_length,
	                                  &player->setup, &player->member, error);
	/* Sanitize the names: the recording may come from another host, and they reach a
	 * terminal. */
	for (uint8_t i = 0; code == CODE_OK && i < player->setup.member_count; i++)
		plain_make(player->setup.members[i].name);
	for (uint8_t i = 0; code == CODE_OK && i < player->setup.role_count; i++)
		plain_make(player->setup.roles[i].name);
	return code;
}

static void play_page(struct player *player)
{
	const bool is_made = member_next_page(&player->member, player->entry.now, &player->page);

	compare(player, entry_page_outcome(is_made ? &player->page : NULL));
}

/* Applies changes to the member other than steps. */
static void play_other(struct player *player)
{
	if (player->entry.kind == ENTRY_PAGE)
		play_page(player);
	else if (player->entry.kind == ENTRY_TIMING)
		member_set_timing(&player->member, player->entry.timing);
	else
		member_prolong(&player->member, player->entry.lease);
}

static void play_step(struct player *player)
{
	struct event *event = &player->entry.event;

	if (event->kind == EVENT_HEARTBEAT)
		event->as.heartbeat.page = player->next_heard;
	if (player->only_reads)
		return;
	/* Another version may have written its state more often than this one does. */
	if (event->kind == EVENT_PERSISTED && event->as.write_seq > player->member.write_seq)
		event->as.write_seq = player->member.write_seq;
	member_step(&player->member, event, &player->effects);
	compare(player, entry_step_outcome(member_deadline(&player->member), &player->effects));
}

enum code player_turn(struct player *player, struct error *error)
{
	enum code code = CODE_OK;

	player->differs = false;
	player->entry = player->next;
	player->utc_ns = player->next_utc_ns;
	player->has_gap = player->is_after_gap;
	player->is_after_gap = false;
	switch (player->entry.kind) {
	case ENTRY_IMAGE:
		code = play_image(player, error);
		break;
	case ENTRY_PAGE:
	case ENTRY_TIMING:
	case ENTRY_PROLONG:
		if (!player->only_reads)
			play_other(player);
		break;
	case ENTRY_STEP:
		play_step(player);
		break;
	}
	return code == CODE_OK ? read_entry(player, error) : code;
}

void player_close(struct player *player)
{
	if (player != NULL)
		free(player->bytes);
	free(player);
}
