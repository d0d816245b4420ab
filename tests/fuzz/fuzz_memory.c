/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The memory that guard and worker share, with any bytes in it: what the guard reads there can be
 * used as it is, and every question ends. The input is places and what is written to them.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/enforce/ledger.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length);

enum { PLACE_BYTES = 3, WRITE_BYTES = 32 };

static void scribble(struct shared_memory *memory, const uint8_t *bytes, size_t length)
{
	while (length > PLACE_BYTES) {
		const size_t place =
		    (size_t)bytes[0] | (size_t)bytes[1] << 8 | (size_t)bytes[2] << 16;
		const size_t at = place % (sizeof *memory - WRITE_BYTES);
		bytes += PLACE_BYTES;
		length -= PLACE_BYTES;
		const size_t count = length < WRITE_BYTES ? length : WRITE_BYTES;
		memcpy((uint8_t *)memory + at, bytes, count);
		bytes += count;
		length -= count;
	}
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t length)
{
	static struct shared_memory memory;
	static struct kept kept;
	const struct instant now = {1000000000};
	struct ledger_entry entry;
	memset(&memory, 0, sizeof memory);
	/* Something is up in each place, so that every byte of it counts. */
	for (size_t i = 0; i < LEDGER_ENTRIES; i++)
		atomic_store(&memory.entries[i].state, LEDGER_UP);
	scribble(&memory, bytes, length);
	for (size_t i = 0; i < LEDGER_ENTRIES; i++) {
		if (!ledger_read(&memory, i, &entry))
			continue;
		assert(strnlen(entry.resource, sizeof entry.resource) < sizeof entry.resource);
		assert(strnlen(entry.child.group, sizeof entry.child.group) <
		       sizeof entry.child.group);
		assert(strnlen(entry.address.interface, sizeof entry.address.interface) <
		       sizeof entry.address.interface);
		(void)shared_memory_end(&memory, entry.role, (enum ledger_kind)entry.kind);
		(void)ledger_release(&memory, i, &entry);
	}
	(void)shared_memory_next_end(&memory, now);
	(void)shared_memory_guard_sleeps(&memory, now, INSTANT_NEVER);
	if (shared_memory_kept(&memory, &kept))
		assert(kept.role_count <= ROLES_MAX && kept.peer_count <= MEMBERS_MAX);
	shared_memory_claim(&memory, (struct memory_owner){1, 2});
	return 0;
}
