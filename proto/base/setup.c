/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Identities from names, the length of a promise, and look-ups in the setup.
 *
 * An owner's lease runs from before the voter's promise began, and its resources are down a release
 * after that lease, both by the owner's clock. With a clock drift of at most d, that takes at most
 * (lease + release) / (1 - d) of real time, in which the voter's clock advances by at most 1 + d
 * times as much. That is the promise, so no vote is free while the resources may be up.
 */
#include "proto/base/setup.h"

#include <assert.h>
#include <sodium.h>
#include <stddef.h>
#include <string.h>

#include "proto/base/bytes.h"
#include "proto/base/quorum.h"

enum {
	/* libsodium hashes to no fewer bytes; the first eight are the identity. */
	HASH_BYTES = crypto_generichash_BYTES_MIN,
	ID_BYTES = 8,
};

/* Returns the first eight bytes of a hash, big-endian. The id 0 means "none" everywhere, so 0 is
 * replaced by 1. */
static uint64_t id_of_hash(const uint8_t hash[HASH_BYTES])
{
	uint64_t id = 0;
	for (size_t i = 0; i < ID_BYTES; i++)
		id = id << 8 | hash[i];
	return id == 0 ? 1 : id;
}

uint64_t hash_id(const uint8_t *bytes, size_t length)
{
	uint8_t hash[HASH_BYTES];
	int failed = crypto_generichash(hash, sizeof hash, bytes, length, NULL, 0);
	assert(failed == 0);
	(void)failed;
	return id_of_hash(hash);
}

uint64_t name_id(const char *name)
{
	return hash_id((const uint8_t *)name, strlen(name));
}

/* Even with an hour each for lease and release the product stays below 2^53, far from overflow. */
struct span timing_promise(struct timing timing)
{
	const int64_t slow = 1000 - DRIFT_PER_MILLE;
	const int64_t fast = 1000 + DRIFT_PER_MILLE;
	int64_t covered = timing.lease.ns + timing.release.ns;
	assert(covered >= 0);
	assert(covered <= INT64_MAX / (fast + slow));
	return (struct span){(covered * fast + slow - 1) / slow};
}

bool release_is_gated(struct span release)
{
	return release.ns > 0 && release.ns <= span_ms(GATED_RELEASE_MS).ns;
}

struct timing timing_with_release(struct timing timing, struct span release)
{
	if (release_is_gated(release) || release.ns > timing.release.ns)
		timing.release = release;
	return timing;
}

/* A passive witness also has to cover the lease during a change of the program. */
struct span setup_release(const struct setup *setup, struct timing timing, struct span wanted)
{
	if (wanted.ns <= timing.release.ns)
		return timing.release;
	struct span most = span_ms(TIMING_MAX_MS);
	if (setup_passive(setup) != NO_MEMBER) {
		const int64_t covered_s =
		    WITNESS_PROMISE_MS / 1000 * (1000 - DRIFT_PER_MILLE) / (1000 + DRIFT_PER_MILLE);
		const struct span lease = span_longer(timing.lease, span_ms(CHANGE_LEASE_MS));
		most.ns = span_ms(covered_s * 1000).ns - lease.ns;
	}
	return span_longer(timing.release, span_shorter(wanted, most));
}

struct span setup_gated_promise(const struct setup *setup)
{
	uint8_t voters = 0, passive = 0;
	for (uint8_t i = 0; i < setup->member_count; i++) {
		voters = (uint8_t)(voters + setup->members[i].votes);
		passive |= setup->members[i].votes && setup->members[i].is_passive;
	}
	const bool needs_passive = passive && voters - 2 < quorum_of(voters);
	return timing_promise(
	    timing_with_release(setup->timing, span_ms(needs_passive ? 0 : GATED_RELEASE_MS)));
}

struct span promise_capped(struct span promise)
{
	const struct span most = span_ms(TIMING_MAX_MS);
	const struct span cap = timing_promise((struct timing){.lease = most, .release = most});
	return promise.ns < cap.ns ? promise : cap;
}

uint8_t setup_member_of(const struct setup *setup, uint64_t id)
{
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (setup->members[i].id == id)
			return i;
	return NO_MEMBER;
}

uint8_t setup_role_of(const struct setup *setup, uint64_t id)
{
	uint8_t role = 0;
	while (role < setup->role_count && setup->roles[role].id != id)
		role++;
	return role;
}

bool setup_role_lists(const struct setup_role *role, uint8_t member)
{
	return memchr(role->nodes, member, role->node_count) != NULL;
}

struct span setup_pair_takeover(const struct setup *setup)
{
	const struct span a = setup->members[0].fence_limit, b = setup->members[1].fence_limit;
	const struct span wait =
	    span_plus(setup->timing.heartbeat, span_times(setup->fence_delay, 2));
	return span_plus(span_plus(timing_promise(setup->timing), wait), a.ns > b.ns ? a : b);
}

bool setup_role_uses_agents(const struct setup_role *role)
{
	return role->fences || role->on_proof;
}

uint8_t setup_passive(const struct setup *setup)
{
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (setup->members[i].is_passive)
			return i;
	return NO_MEMBER;
}

/* A change of voters needs a majority without the passive witness. Among four voters, the witness
 * and one silent voter leave no such majority. */
uint8_t setup_min_voters(const struct setup *setup)
{
	enum { PASSIVE_MIN_VOTERS = 4 };
	const bool is_raised =
	    setup_passive(setup) != NO_MEMBER && setup->min_voters < PASSIVE_MIN_VOTERS;
	return is_raised ? PASSIVE_MIN_VOTERS : setup->min_voters;
}

struct voters setup_voters(const struct setup *setup)
{
	struct voters voters = {0};
	for (uint8_t i = 0; i < setup->member_count; i++) {
		if (!setup->members[i].votes)
			continue;
		uint64_t id = setup->members[i].id;
		uint8_t at = voters.count++;
		for (; at > 0 && voters.ids[at - 1] > id; at--)
			voters.ids[at] = voters.ids[at - 1];
		voters.ids[at] = id;
	}
	return voters;
}

bool voters_contain(const struct voters *voters, uint64_t id)
{
	for (uint8_t i = 0; i < voters->count; i++)
		if (voters->ids[i] == id)
			return true;
	return false;
}

/* The prefix "voters" keeps the digest of a set distinct from the id of any name. */
uint64_t voters_digest(const struct voters *voters)
{
	static const char word[] = "voters";
	uint8_t bytes[sizeof word + MEMBERS_MAX * ID_BYTES];
	size_t length = sizeof word;
	assert(voters->count <= MEMBERS_MAX);
	memcpy(bytes, word, sizeof word);
	for (uint8_t i = 0; i < voters->count; i++)
		for (unsigned shift = 8 * ID_BYTES; shift > 0; shift -= 8)
			bytes[length++] = (uint8_t)(voters->ids[i] >> (shift - 8));
	return hash_id(bytes, length);
}

uint64_t roles_digest(const struct setup *setup)
{
	static const char word[] = "roles";
	enum { ROLE_BYTES = ID_BYTES + 4 + 1 + IDENTITIES_MAX * 4, GATED = 0x80 };
	uint8_t bytes[sizeof word + ROLES_MAX * ROLE_BYTES + ID_BYTES];
	struct writer writer = {bytes, sizeof bytes, sizeof word};
	bool is_own = false;
	memcpy(bytes, word, sizeof word);
	for (uint8_t r = 0; r < setup->role_count; r++) {
		const struct setup_role *role = &setup->roles[r];
		is_own |= role->retired;
		writer_put(&writer, role->id, ID_BYTES);
		writer_put(&writer, role->definition, 4);
		writer_put(&writer, role->identities.count ^ (role->is_gated ? GATED : 0u), 1);
		for (uint8_t i = 0; i < role->identities.count; i++)
			writer_put(&writer, role->identities.ids[i], 4);
	}
	if (is_own)
		writer_put(&writer, setup->members[setup->self].id, ID_BYTES);
	return hash_id(bytes, writer.used);
}
