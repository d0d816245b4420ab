/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encodes and decodes the state file. The checksum is verified first. Ranges are checked as well,
 * because a file can be made by hand.
 */
#include "daemon/state/state_file.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

#include "proto/base/bytes.h"

static const uint8_t magic[8] = {'f', 'a', 'i', 'l', 'o', 'v', 'e', 'r'};

/* The version of a state without long promises and drains, which allows a downgrade. */
enum { VERSION_PLAIN = 2 };
enum { FLAG_PAUSED = 1 };
enum { FLAG_UNSETTLED = 1, FLAG_JOINING = 2, FLAG_OTHERS_OFF = 4, FLAG_CONTESTED = 8 };
enum { SUCCESSION_FLAGS = 15 };

/* The succession of a cluster whose voters never changed. */
static const struct succession blank;

static unsigned version_for(const struct durable *durable)
{
	const bool is_plain = durable->long_promise.roles == 0 && durable->drain_count == 0;

	return is_plain ? VERSION_PLAIN : STATE_FILE_VERSION;
}

static void put_generation(struct writer *out, struct generation_id id)
{
	writer_put(out, id.force, 4);
	writer_put(out, id.tag, 4);
	writer_put(out, id.number, 4);
}

static void put_succession(struct writer *out, const struct succession *succession)
{
	const struct forcing *forcing = &succession->forcing;

	put_generation(out, succession->id);
	writer_put(out,
	           (succession->is_unsettled ? FLAG_UNSETTLED : 0U) |
	               (succession->is_contested ? FLAG_CONTESTED : 0U) |
	               (forcing->others_are_off ? FLAG_OTHERS_OFF : 0U),
	           1);
	writer_put(out, succession->promised, 8);
	writer_put(out, succession->accepted, 8);
	writer_put(out, succession->change.kind, 1);
	writer_put(out, succession->change.member, 8);
	writer_put(out, succession->change.state_id, 4);
	writer_put(out, forcing->maker, 8);
	put_generation(out, forcing->basis);
	writer_append(out, (const uint8_t *)forcing->reason, sizeof forcing->reason);
	writer_put(out, forcing->recovery, 4);
}

static void put_body(struct writer *out, const struct durable *durable)
{
	writer_put(out, durable->incarnation, 4);
	writer_put(out, durable->reserved_epoch, 8);
	writer_put(out, (uint64_t)durable->longest_promise.ns, 8);
	writer_put(out, durable->paused ? FLAG_PAUSED : 0U, 1);
	writer_put(out, durable->pause_counter, 4);
	writer_put(out, durable->voters.count, 1);
	for (uint8_t i = 0; i < durable->voters.count; i++) {
		writer_put(out, durable->voters.ids[i], 8);
		writer_put(out, durable->voters.state_ids[i], 4);
	}
	writer_put(out, durable->role_count, 1);
	for (uint8_t i = 0; i < durable->role_count; i++) {
		const struct durable_role *role = &durable->roles[i];

		writer_put(out, role->role, 8);
		writer_put(out, role->record.epoch, 8);
		writer_put(out, role->record.counter, 4);
		writer_put(out, role->record.wanted, 1);
		in_sync_put(out, &role->record.in_sync);
		writer_put(out, role->failures, 1);
		writer_put(out, role->vote.holder, 8);
		writer_put(out, role->vote.granted, 8);
		writer_put(out, role->vote.by.incarnation, 4);
		writer_put(out, role->vote.by.seq, 8);
	}
	writer_put(out, durable->witness_version, 8);
	writer_put(out, durable->state_id, 4);
	put_succession(out,
	               succession_is_blank(&durable->succession) ? &blank : &durable->succession);
	writer_put(out, durable->succession.cluster_id, 8);
	if (version_for(durable) == VERSION_PLAIN)
		return;
	writer_put(out, durable->long_promise.roles, 8);
	writer_put(out, durable->roles_id, 8);
	for (uint8_t r = 0; r < ROLES_MAX; r++)
		if ((durable->long_promise.roles >> r & 1) != 0)
			writer_put(out, (uint64_t)durable->long_promise.of[r].ns, 8);
	for (uint8_t i = 0; i < durable->drain_count; i++) {
		writer_put(out, durable->drains[i].member, 8);
		writer_put(out, durable->drains[i].counter, 4);
	}
}

size_t state_file_encode(const struct state_owner *owner, const struct durable *durable,
                         uint8_t bytes[STATE_FILE_BYTES])
{
	struct writer out = {bytes, STATE_FILE_BYTES, 0};

	assert(durable->voters.count <= MEMBERS_MAX);
	assert(durable->role_count <= ROLES_MAX);
	for (size_t i = 0; i < sizeof magic; i++)
		writer_put(&out, magic[i], 1);
	writer_put(&out, version_for(durable), 2);
	writer_put(&out, 0, 2); /* the body's length, which is patched in below */
	writer_put(&out, owner->cluster, 8);
	writer_put(&out, owner->member, 8);
	assert(out.used == STATE_FILE_HEAD_BYTES);
	put_body(&out, durable);
	writer_patch(&out, 10, out.used - STATE_FILE_HEAD_BYTES, 2);
	assert(out.used <= STATE_FILE_BYTES - STATE_FILE_SUM_BYTES);
	(void)crypto_generichash(bytes + out.used, STATE_FILE_SUM_BYTES, bytes, out.used, NULL, 0);
	return out.used + STATE_FILE_SUM_BYTES;
}

static enum code damaged(struct error *error, const char *how)
{
	return error_set(error, CODE_DAMAGED, "damaged: %s", how);
}

/* Checks the header and the checksum, and sets *body to the body. */
static enum code open_body(const uint8_t *bytes, size_t length, struct state_owner *owner,
                           uint64_t *version, struct reader *body, struct error *error)
{
	struct reader head = {bytes, length, false};
	uint8_t sum[STATE_FILE_SUM_BYTES];
	uint64_t body_length;

	if (length < STATE_FILE_HEAD_BYTES + STATE_FILE_SUM_BYTES)
		return damaged(error, "the state file is too short");
	if (memcmp(bytes, magic, sizeof magic) != 0)
		return damaged(error, "the file does not start like a failoverd state file");
	(void)reader_part(&head, sizeof magic);
	*version = reader_take(&head, 2);
	body_length = reader_take(&head, 2);
	owner->cluster = reader_take(&head, 8);
	owner->member = reader_take(&head, 8);
	/* In every version, the checksum covers everything before the last 32 bytes. */
	(void)crypto_generichash(sum, sizeof sum, bytes, length - sizeof sum, NULL, 0);
	if (sodium_memcmp(sum, bytes + length - sizeof sum, sizeof sum) != 0)
		return damaged(error, "the state file's checksum does not match its content");
	if (*version < STATE_FILE_OLDEST_VERSION || *version > STATE_FILE_VERSION)
		return error_set(error, CODE_UNSUPPORTED,
		                 "the state file was written by another failoverd version (file "
		                 "format %u; this version writes %u)",
		                 (unsigned)*version, (unsigned)STATE_FILE_VERSION);
	if (body_length != length - STATE_FILE_HEAD_BYTES - STATE_FILE_SUM_BYTES)
		return damaged(error, "the state file's length does not match its header");
	*body = (struct reader){head.bytes, (size_t)body_length, false};
	return CODE_OK;
}

/* Reads the voters. Their IDs must be nonzero and ascending, as voters_digest relies on that. */
static bool get_voters(struct reader *body, struct voters *voters)
{
	uint64_t last = 0;
	const uint64_t count = reader_take(body, 1);

	if (count > MEMBERS_MAX)
		return false;
	voters->count = (uint8_t)count;
	for (uint8_t i = 0; i < voters->count; i++) {
		voters->ids[i] = reader_take(body, 8);
		voters->state_ids[i] = (uint32_t)reader_take(body, 4);
		if (voters->ids[i] <= last)
			return false;
		last = voters->ids[i];
	}
	return true;
}

static bool get_vote(struct reader *body, struct stored_vote *vote)
{
	vote->holder = reader_take(body, 8);
	vote->granted = reader_take(body, 8);
	vote->by.incarnation = (uint32_t)reader_take(body, 4);
	vote->by.seq = reader_take(body, 8);
	return vote->holder == 0 ||
	       (vote->granted != 0 && vote->granted <= EPOCH_MAX && vote->by.incarnation != 0);
}

static bool get_roles(struct reader *body, struct durable *durable)
{
	const uint64_t count = reader_take(body, 1);

	if (count > ROLES_MAX)
		return false;
	durable->role_count = (uint8_t)count;
	for (uint8_t i = 0; i < durable->role_count; i++) {
		struct durable_role *role = &durable->roles[i];
		uint64_t wanted;

		role->role = reader_take(body, 8);
		role->record.epoch = reader_take(body, 8);
		role->record.counter = (uint32_t)reader_take(body, 4);
		wanted = reader_take(body, 1);
		if (!in_sync_get(body, &role->record.in_sync))
			return false;
		role->failures = (uint8_t)reader_take(body, 1);
		if (!get_vote(body, &role->vote) || role->role == 0 || wanted > WANTED_STOPPED)
			return false;
		role->record.wanted = (enum wanted)wanted;
		for (uint8_t j = 0; j < i; j++) {
			if (durable->roles[j].role == role->role)
				return false;
		}
	}
	return true;
}

static void get_generation(struct reader *body, struct generation_id *id)
{
	id->force = (uint32_t)reader_take(body, 4);
	id->tag = (uint32_t)reader_take(body, 4);
	id->number = (uint32_t)reader_take(body, 4);
}

/* Reads the cluster ID. Version 1 has none: its member counts as belonging to a cluster unless the
 * state shows no sign of membership at all. */
static uint64_t get_cluster_id(struct reader *body, uint64_t version, const struct durable *durable)
{
	if (version > 1)
		return reader_take(body, 8);
	const bool is_new = durable->state_id == STATE_ID_UNKNOWN && durable->role_count == 0 &&
	                    succession_is_blank(&durable->succession);
	return is_new ? CLUSTER_ID_NONE : CLUSTER_ID_LEGACY;
}

static bool get_succession(struct reader *body, uint64_t version, struct durable *durable)
{
	struct succession *succession = &durable->succession;
	struct forcing *forcing = &succession->forcing;
	uint64_t flags, kind;

	get_generation(body, &succession->id);
	flags = reader_take(body, 1);
	succession->promised = reader_take(body, 8);
	succession->accepted = reader_take(body, 8);
	kind = reader_take(body, 1);
	succession->change.member = reader_take(body, 8);
	succession->change.state_id = (uint32_t)reader_take(body, 4);
	forcing->maker = reader_take(body, 8);
	get_generation(body, &forcing->basis);
	for (size_t i = 0; i < sizeof forcing->reason; i++)
		forcing->reason[i] = (char)reader_take(body, 1);
	forcing->recovery = version > 1 ? (uint32_t)reader_take(body, 4) : 0;
	if (flags > SUCCESSION_FLAGS || (version > 1 && (flags & FLAG_JOINING) != 0) ||
	    kind >= CHANGE_KINDS)
		return false;
	succession->is_unsettled = (flags & FLAG_UNSETTLED) != 0;
	succession->is_contested = (flags & FLAG_CONTESTED) != 0;
	forcing->others_are_off = (flags & FLAG_OTHERS_OFF) != 0;
	succession->change.kind = (enum change_kind)kind;
	if (succession_is_blank(succession) && memcmp(succession, &blank, sizeof blank) != 0)
		return false;
	succession->cluster_id = get_cluster_id(body, version, durable);
	/* A member that was started with `run --join` counts as having lost its state. */
	if ((flags & FLAG_JOINING) != 0)
		durable->state_id = STATE_ID_UNKNOWN;
	return succession_is_blank(succession) || succession_is_sound(succession, &durable->voters);
}

static bool get_long_promise(struct reader *body, uint64_t version, struct durable *durable)
{
	if (version <= VERSION_PLAIN)
		return true;
	struct long_promise *bounds = &durable->long_promise;
	bounds->roles = reader_take(body, 8);
	durable->roles_id = reader_take(body, 8);
	for (uint8_t r = 0; r < ROLES_MAX; r++) {
		const uint64_t span = (bounds->roles >> r & 1) != 0 ? reader_take(body, 8) : 0;
		if (span > INT64_MAX / 4)
			return false;
		bounds->of[r].ns = (int64_t)span;
	}
	return true;
}

/* Reads the drains, which take up the rest of the body. */
static bool get_drains(struct reader *body, uint64_t version, struct durable *durable)
{
	while (version > VERSION_PLAIN && body->left > 0 && !body->truncated) {
		if (durable->drain_count == MEMBERS_MAX)
			return false;
		struct drain *drain = &durable->drains[durable->drain_count++];

		drain->member = reader_take(body, 8);
		drain->counter = (uint32_t)reader_take(body, 4);
		drain->paused = true;
	}
	return version <= VERSION_PLAIN || version_for(durable) == version;
}

enum code state_file_decode(const uint8_t *bytes, size_t length, struct state_owner *owner,
                            struct durable *durable, struct error *error)
{
	struct durable found;
	struct state_owner whose;
	struct reader body;
	uint64_t version = 0, promise, flags;
	bool good;
	enum code code = open_body(bytes, length, &whose, &version, &body, error);

	if (code != CODE_OK)
		return code;
	memset(&found, 0, sizeof found);
	found.incarnation = (uint32_t)reader_take(&body, 4);
	found.reserved_epoch = reader_take(&body, 8);
	promise = reader_take(&body, 8);
	flags = reader_take(&body, 1);
	found.pause_counter = (uint32_t)reader_take(&body, 4);
	good = get_voters(&body, &found.voters) && get_roles(&body, &found);
	found.witness_version = reader_take(&body, 8);
	found.state_id = (uint32_t)reader_take(&body, 4);
	good = good && get_succession(&body, version, &found) &&
	       get_long_promise(&body, version, &found) && get_drains(&body, version, &found) &&
	       found.incarnation != 0 && promise <= INT64_MAX / 4 &&
	       (flags & ~(uint64_t)FLAG_PAUSED) == 0 && !body.truncated && body.left == 0;
	if (!good)
		return damaged(error, "a value in the state file is out of range");
	found.longest_promise = (struct span){(int64_t)promise};
	found.paused = (flags & FLAG_PAUSED) != 0;
	*owner = whose;
	*durable = found;
	return CODE_OK;
}
