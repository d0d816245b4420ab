/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Mapping and the two slots.
 */
#include "daemon/guard/shared_memory.h"

#include <sodium.h>
#include <stddef.h>
#include <string.h>

#include "daemon/io/file.h"
#include "daemon/platform/shared.h"

static const char MAGIC[8] = "FOVDMEM";
enum { LAYOUT_VERSION = 7 };

static uint64_t layout(void)
{
	return (uint64_t)sizeof(struct shared_memory) << 16 | LAYOUT_VERSION;
}

/* Only the roles and peers that are there: a step costs what it must. */
static void checksum(const struct kept *kept, uint64_t generation, uint8_t out[16])
{
	crypto_generichash_state state;
	size_t head = offsetof(struct kept, roles);
	crypto_generichash_init(&state, NULL, 0, 16);
	crypto_generichash_update(&state, (const uint8_t *)&generation, sizeof generation);
	crypto_generichash_update(&state, (const uint8_t *)kept, head);
	crypto_generichash_update(&state, (const uint8_t *)kept->roles,
	                          kept->role_count * sizeof kept->roles[0]);
	crypto_generichash_final(&state, out, 16);
}

static bool is_whole(const struct memory_slot *slot)
{
	uint8_t expected[16];
	if (slot->generation == 0 || slot->kept.role_count > ROLES_MAX ||
	    slot->kept.peer_count > MEMBERS_MAX)
		return false;
	checksum(&slot->kept, slot->generation, expected);
	return sodium_memcmp(expected, slot->checksum, sizeof expected) == 0;
}

static bool is_of_boot(const struct shared_memory *memory, const struct boot *boot)
{
	return memcmp(memory->magic, MAGIC, sizeof MAGIC) == 0 &&
	       memcmp(&memory->boot, boot, sizeof *boot) == 0;
}

static bool is_ours(const struct shared_memory *memory, const struct boot *boot)
{
	return is_of_boot(memory, boot) && memory->layout == layout();
}

static void make_new(struct shared_memory *memory, const struct boot *boot)
{
	memory->boot = *boot;
	memory->layout = layout();
	atomic_thread_fence(memory_order_release);
	memcpy(memory->magic, MAGIC, sizeof MAGIC);
}

/* `is_cut`: something is missing at its end, and of what is left nobody can say how old it is. */
static enum code map_file(const char *path, struct shared_memory **memory, bool *is_cut,
                          struct error *error)
{
	void *mapped = NULL;
	enum code code = platform_shared_open(path, sizeof **memory, &mapped, is_cut, error);
	*memory = mapped;
	return code;
}

/* A file of its own: the worker of another version, which may still run, goes on writing to the one
 * it has. Who that is, is taken over: two must not be the same member. */
static enum code replace_file(const char *path, struct shared_memory **memory,
                              const struct boot *boot, struct error *error)
{
	struct shared_memory *old = *memory;
	bool has_worker = is_of_boot(old, boot);
	int64_t pid = has_worker ? atomic_load(&old->worker_pid) : 0;
	uint64_t started = has_worker ? atomic_load(&old->worker_started) : 0;
	shared_memory_close(old);
	bool is_cut;
	enum code code = platform_shared_forget(path, error);
	if (code == CODE_OK)
		code = map_file(path, memory, &is_cut, error);
	if (code != CODE_OK)
		return code;
	atomic_store(&(*memory)->worker_pid, pid);
	atomic_store(&(*memory)->worker_started, started);
	make_new(*memory, boot);
	return CODE_OK;
}

enum code shared_memory_open(struct shared_memory **memory, const char *run_dir, bool *fresh,
                             struct error *error)
{
	char path[FILE_PATH_BYTES];
	struct boot boot;
	struct shared_memory *mapped = NULL;
	bool is_cut = false;
	enum code code = platform_boot(&boot, error);
	if (code == CODE_OK)
		code = file_path(path, run_dir, "memory", error);
	if (code == CODE_OK)
		code = map_file(path, &mapped, &is_cut, error);
	if (code != CODE_OK)
		return code;
	*fresh = is_cut || !is_ours(mapped, &boot);
	if (*fresh)
		code = replace_file(path, &mapped, &boot, error);
	if (code == CODE_OK)
		*memory = mapped;
	return code;
}

enum code shared_memory_find(struct shared_memory **memory, const char *run_dir,
                             struct error *error)
{
	char path[FILE_PATH_BYTES];
	struct boot boot;
	void *mapped = NULL;
	enum code code = platform_boot(&boot, error);
	if (code == CODE_OK)
		code = file_path(path, run_dir, "memory", error);
	if (code == CODE_OK)
		code = platform_shared_find(path, sizeof **memory, &mapped, error);
	if (code != CODE_OK)
		return code;
	if (!is_ours(mapped, &boot)) {
		shared_memory_close(mapped);
		return error_set(error, CODE_NOT_FOUND, "%s: not usable", path);
	}
	*memory = mapped;
	return CODE_OK;
}

void shared_memory_close(struct shared_memory *memory)
{
	platform_shared_close(memory, sizeof *memory);
}

void shared_memory_keep(struct shared_memory *memory, const struct kept *kept)
{
	struct memory_slot *a = &memory->slots[0], *b = &memory->slots[1];
	struct memory_slot *older = a->generation <= b->generation ? a : b;
	uint64_t newest = a->generation > b->generation ? a->generation : b->generation;
	/* Until it has its new generation, the checksum is not that of this slot. */
	memcpy(&older->kept, kept, offsetof(struct kept, roles));
	memcpy(older->kept.roles, kept->roles, kept->role_count * sizeof kept->roles[0]);
	checksum(kept, newest + 1, older->checksum);
	atomic_thread_fence(memory_order_release);
	older->generation = newest + 1;
}

bool shared_memory_follow(struct shared_memory *memory, const struct kept *kept,
                          const struct memory_lease *leases, size_t count)
{
	bool wakes = false;
	shared_memory_keep(memory, kept);
	for (size_t i = 0; i < count; i++)
		wakes |= shared_memory_set_lease(memory, leases[i].role, leases[i].end,
		                                 leases[i].release);
	return wakes;
}

bool shared_memory_kept(const struct shared_memory *memory, struct kept *kept)
{
	const struct memory_slot *best = NULL;
	for (size_t i = 0; i < 2; i++) {
		const struct memory_slot *slot = &memory->slots[i];
		if (is_whole(slot) && (best == NULL || slot->generation > best->generation))
			best = slot;
	}
	if (best == NULL)
		return false;
	*kept = best->kept;
	return true;
}

/* No other worker writes here when this one begins, so what is half written stays so. */
void shared_memory_claim(struct shared_memory *memory, struct memory_owner owner)
{
	bool is_same =
	    memory->owner.cluster == owner.cluster && memory->owner.member == owner.member;
	/* A generation that is not to be believed would make the whole slot look like the older. */
	for (size_t i = 0; i < 2; i++)
		if (!is_same || !is_whole(&memory->slots[i]))
			memory->slots[i].generation = 0;
	memory->owner = owner;
	for (size_t i = 0; i < LEDGER_ENTRIES; i++)
		if (atomic_load(&memory->entries[i].state) == LEDGER_WRITING)
			atomic_store(&memory->entries[i].state, LEDGER_FREE);
}
