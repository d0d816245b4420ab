/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A recording from elsewhere: whatever stands in it, it is refused or read. It is not played: a
 * member that cannot be ends `replay` by an assertion. The input is one chunk without its head.
 */
#include <stdlib.h>
#include <string.h>

#include "daemon/journal/recorder/format.h"
#include "tools/replay/player.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static uint8_t file[CHUNK_BYTES_MAX];
	struct player *player;
	struct error error;
	if (length > sizeof file - CHUNK_HEAD_BYTES)
		return 0;
	memcpy(file + CHUNK_HEAD_BYTES, bytes, length);
	chunk_seal(file, length, true);
	if (player_open(&player, file, CHUNK_HEAD_BYTES + length, &error) != CODE_OK)
		return 0;
	player->only_reads = true;
	while (!player->has_ended && player_turn(player, &error) == CODE_OK)
		;
	player_close(player);
	return 0;
}
