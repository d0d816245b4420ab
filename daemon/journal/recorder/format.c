/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encodes and decodes recordings. One function for each kind of event describes its bytes for both
 * directions.
 */
#include "daemon/journal/recorder/format.h"

#include <sodium.h>
#include <string.h>

#include "proto/base/bytes.h"
#include "proto/base/count.h"
#include "proto/explain/decision.h"

/* --- chunks. The head is 8 bytes of magic, 4 of length, 4 that flag an image, and an 8-byte
 * checksum of those two fields and of the body. */

enum { MAGIC_BYTES = 8, CHECKED_FROM = MAGIC_BYTES, SUM_AT = 16 };

static const uint8_t MAGIC[MAGIC_BYTES] = {'F', 'O', 'V', 'D', 'R', 'E', 'C', 1};

/* Computes a chunk's checksum. It detects damage but not forgery, as there is no secret key. */
static void checksum(const uint8_t *chunk, size_t length, uint8_t sum[crypto_generichash_BYTES_MIN])
{
	crypto_generichash_state state;

	(void)crypto_generichash_init(&state, NULL, 0, crypto_generichash_BYTES_MIN);
	(void)crypto_generichash_update(&state, chunk + CHECKED_FROM, SUM_AT - CHECKED_FROM);
	(void)crypto_generichash_update(&state, chunk + CHUNK_HEAD_BYTES, length);
	(void)crypto_generichash_final(&state, sum, crypto_generichash_BYTES_MIN);
}

void chunk_seal(uint8_t *chunk, size_t length, bool has_image)
{
	struct writer writer = {chunk + MAGIC_BYTES, SUM_AT - MAGIC_BYTES, 0};
	uint8_t sum[crypto_generichash_BYTES_MIN];

	memcpy(chunk, MAGIC, sizeof MAGIC);
	writer_put(&writer, length, 4);
	writer_put(&writer, has_image, 4);
	checksum(chunk, length, sum);
	memcpy(chunk + SUM_AT, sum, CHUNK_HEAD_BYTES - SUM_AT);
}

static bool is_intact(const uint8_t *at, size_t left, struct chunk *chunk)
{
	struct reader reader = {at + MAGIC_BYTES, left < SUM_AT ? 0 : SUM_AT - MAGIC_BYTES, false};
	uint8_t sum[crypto_generichash_BYTES_MIN];

	if (left < CHUNK_HEAD_BYTES || memcmp(at, MAGIC, sizeof MAGIC) != 0)
		return false;
	chunk->length = (size_t)reader_take(&reader, 4);
	chunk->has_image = reader_take(&reader, 4) != 0;
	chunk->bytes = at + CHUNK_HEAD_BYTES;
	if (chunk->length > left - CHUNK_HEAD_BYTES)
		return false;
	checksum(at, chunk->length, sum);
	return memcmp(at + SUM_AT, sum, CHUNK_HEAD_BYTES - SUM_AT) == 0;
}

bool chunk_next(const uint8_t *bytes, size_t length, size_t *at, struct chunk *chunk)
{
	chunk->is_orphan = false;
	for (; *at < length; (*at)++) {
		if (is_intact(bytes + *at, length - *at, chunk)) {
			*at += CHUNK_HEAD_BYTES + chunk->length;
			return true;
		}
		chunk->is_orphan = true;
	}
	return false;
}

/* --- entries */

/* Added to the first byte of a step that ends with a digest of its effects. */
enum { WITH_EFFECTS = 0x80 };

static void pack_byte(struct codec *codec, uint8_t *value)
{
	varint_bytes(codec, value, 1);
}

static void pack_flag(struct codec *codec, bool *value)
{
	uint8_t byte = *value;

	pack_byte(codec, &byte);
	*value = byte != 0;
}

/* Packs a table index. When reading, an index of `count` or more fails the codec. */
static void pack_index(struct codec *codec, uint8_t *index, unsigned count)
{
	pack_byte(codec, index);
	if (*index >= count) {
		codec->has_failed = true;
		*index = 0;
	}
}

static void pack_role(struct codec *codec, uint8_t *role)
{
	pack_index(codec, role, ROLES_MAX);
}

static void pack_difference(struct codec *codec, int64_t *value, int64_t *before)
{
	int64_t difference = (int64_t)((uint64_t)*value - (uint64_t)*before);

	varint_i64(codec, &difference);
	*value = *before = (int64_t)((uint64_t)*before + (uint64_t)difference);
}

static void pack_heartbeat(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	struct entry_body *before;
	/* One number holds both the path and the NAT flag, so that recordings from before NAT
	 * support stay readable. */
	uint8_t way = (uint8_t)(entry->event.as.heartbeat.path +
	                        (entry->event.as.heartbeat.is_translated ? PATHS_MAX : 0));

	pack_index(codec, &entry->event.as.heartbeat.sender, MEMBERS_MAX);
	pack_index(codec, &way, 2 * PATHS_MAX);
	entry->event.as.heartbeat.path = way % PATHS_MAX;
	entry->event.as.heartbeat.is_translated = way >= PATHS_MAX;
	varint_u64(codec, &entry->body_length);
	if (codec->has_failed || entry->body_length > WIRE_BODY_BYTES) {
		codec->has_failed = true;
		return;
	}
	before = &history->bodies[entry->event.as.heartbeat.sender];
	if (codec->is_reading)
		entry->body = before->bytes;
	varint_delta(codec, (uint8_t *)(uintptr_t)entry->body, before->bytes,
	             (size_t)entry->body_length);
	if (!codec->is_reading)
		memcpy(before->bytes, entry->body, (size_t)entry->body_length);
}

static void pack_twin(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	struct stamp *stamp = &entry->event.as.twin.stamp, *before;
	int64_t incarnation = stamp->incarnation, seq = (int64_t)stamp->seq;
	int64_t old_incarnation, old_seq;

	pack_index(codec, &entry->event.as.twin.sender, MEMBERS_MAX);
	pack_index(codec, &entry->event.as.twin.path, PATHS_MAX);
	before = &history->twins[entry->event.as.twin.sender];
	old_incarnation = before->incarnation;
	old_seq = (int64_t)before->seq;
	pack_difference(codec, &incarnation, &old_incarnation);
	pack_difference(codec, &seq, &old_seq);
	*stamp = *before = (struct stamp){(uint32_t)incarnation, (uint64_t)seq};
}

static void pack_resources(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	(void)history;
	pack_role(codec, &entry->event.as.resources.role);
	varint_u64(codec, &entry->event.as.resources.epoch);
	varint_instant(codec, &entry->event.as.resources.at);
}

static void pack_fitness(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	static const enum condition_effect effects[] = {
	    BARS,           ALLOWS,       BARS_AS_FOLLOWER, YIELDS,           BARS_BRIEFLY,
	    BARS_UNLISTED,  BARS_LEAVING, BARS_PAUSED,      BARS_UNTIL_RETRY, BARS_BY_PLACEMENT,
	    BARS_UNTIL_SYNC};
	struct event *event = &entry->event;
	uint64_t word = COUNT_OF(effects) - 1;

	(void)history;
	while (word > 0 && effects[word] != event->as.fitness.effect)
		word--;
	pack_role(codec, &event->as.fitness.role);
	varint_u64(codec, &word);
	event->as.fitness.effect = word < COUNT_OF(effects) ? effects[word] : BARS;
}

static void pack_stray(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	(void)history;
	pack_flag(codec, &entry->event.as.is_stray);
}

static void pack_watchdog(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	(void)history;
	pack_flag(codec, &entry->event.as.has_watchdog);
}

static void pack_persisted(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	(void)history;
	varint_u64(codec, &entry->event.as.write_seq);
}

static void pack_reason(struct codec *codec, struct entry_history *history, const char **reason)
{
	if (!codec->is_reading) {
		memset(history->reason, 0, sizeof history->reason);
		memcpy(history->reason, *reason, strnlen(*reason, sizeof history->reason - 1));
	}
	varint_bytes(codec, history->reason, sizeof history->reason);
	history->reason[sizeof history->reason - 1] = '\0';
	if (codec->is_reading)
		*reason = history->reason;
}

static void pack_request(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	enum { KINDS = 32 }; /* the request kind shares a byte with the move purpose */
	uint8_t both =
	    (uint8_t)(entry->event.as.request.kind + KINDS * entry->event.as.request.purpose);

	pack_index(codec, &both, KINDS * MOVE_PURPOSES);
	const uint8_t kind = both % KINDS;

	if (kind >= REQUEST_KINDS || (both != kind && kind != REQUEST_MOVE))
		codec->has_failed = true;
	entry->event.as.request.kind = kind;
	entry->event.as.request.purpose = both / KINDS;
	pack_role(codec, &entry->event.as.request.role);
	pack_byte(codec, &entry->event.as.request.target);
	if (entry->event.as.request.target >= MEMBERS_MAX &&
	    entry->event.as.request.target != NO_MEMBER)
		codec->has_failed = true;
	varint_u64(codec, &entry->event.as.request.handle);
	varint_i64(codec, &entry->event.as.request.limit.ns);
	if (request_is_for_resources(entry->event.as.request.kind))
		varint_u64(codec, &entry->event.as.request.resource);
	if (kind != REQUEST_MAINTAIN)
		return;
	if (!codec->is_reading && entry->event.as.request.note == NULL)
		entry->event.as.request.note = "";
	pack_reason(codec, history, &entry->event.as.request.note);
}

static void pack_fenced(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	uint64_t incarnation = entry->event.as.fenced.incarnation;

	(void)history;
	pack_index(codec, &entry->event.as.fenced.member, MEMBERS_MAX);
	varint_u64(codec, &incarnation);
	entry->event.as.fenced.incarnation = (uint32_t)incarnation;
	pack_flag(codec, &entry->event.as.fenced.is_off);
}

static void pack_status(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	uint64_t number = entry->event.as.status.number;
	uint8_t power = (uint8_t)entry->event.as.status.power;

	(void)history;
	pack_index(codec, &entry->event.as.status.member, MEMBERS_MAX);
	varint_u64(codec, &number);
	entry->event.as.status.number = (uint32_t)number;
	pack_index(codec, &power, POWERS);
	entry->event.as.status.power = power;
}

static void pack_force(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	uint64_t voters = entry->event.as.force.voters;

	varint_u64(codec, &voters);
	entry->event.as.force.voters = (uint16_t)voters;
	pack_flag(codec, &entry->event.as.force.others_are_off);
	pack_reason(codec, history, &entry->event.as.force.reason);
	varint_u64(codec, &entry->event.as.force.wall_ms);
}

static void pack_disarm(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	pack_reason(codec, history, &entry->event.as.disarm.reason);
	varint_i64(codec, &entry->event.as.disarm.limit.ns);
	varint_u64(codec, &entry->event.as.disarm.wall_ms);
}

static void pack_witness(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	uint8_t answer = (uint8_t)entry->event.as.witness.answer;

	varint_u64(codec, &entry->event.as.witness.id);
	pack_index(codec, &answer, WITNESS_ANSWERS);
	entry->event.as.witness.answer = answer;
	if (answer != WITNESS_VOTES && answer != WITNESS_UNREADABLE)
		return;
	if (codec->is_reading)
		memset(&history->votes, 0, sizeof history->votes);
	else
		history->votes = *entry->event.as.witness.votes;
	if (answer == WITNESS_VOTES)
		witness_votes_pack(codec, &history->votes);
	else
		witness_mark_pack(codec, &history->votes.mark);
	entry->event.as.witness.votes = &history->votes;
}

static void pack_gates(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	(void)history;
	varint_u64(codec, &entry->event.as.gates);
}

static void pack_maintenance(struct codec *codec, struct entry_history *history,
                             struct entry *entry)
{
	uint8_t what = (uint8_t)entry->event.as.maintenance.what;

	(void)history;
	pack_role(codec, &entry->event.as.maintenance.role);
	varint_u64(codec, &entry->event.as.maintenance.epoch);
	pack_index(codec, &what, MAINTAINED_ROLE + 1);
	entry->event.as.maintenance.what = what;
	varint_instant(codec, &entry->event.as.maintenance.until);
}

static void pack_restarted(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	uint8_t verdict = (uint8_t)entry->event.as.restarted.verdict;

	(void)history;
	pack_role(codec, &entry->event.as.restarted.role);
	pack_index(codec, &verdict, VERDICTS);
	entry->event.as.restarted.verdict = verdict;
}

static void pack_writes(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	(void)history;
	pack_flag(codec, &entry->event.as.writes.disk_fails);
	pack_flag(codec, &entry->event.as.writes.witness_fails);
	pack_flag(codec, &entry->event.as.writes.lacks_guard);
}

static_assert((int)PENALTY_WHY_BYTES <= (int)ENTRY_REASON_BYTES, "it is recorded whole");

static void pack_penalty(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	enum { HAS_WAITS = UINT16_MAX + 1 }; /* a flag that older recordings never set */
	struct penalty_waits *waits = &entry->event.as.penalty.waits;
	uint64_t sum = entry->event.as.penalty.sum | (waits->longest.ns != 0 ? HAS_WAITS : 0u);

	pack_role(codec, &entry->event.as.penalty.role);
	varint_u64(codec, &sum);
	entry->event.as.penalty.sum = (uint16_t)sum;
	pack_reason(codec, history, &entry->event.as.penalty.why);
	if ((sum & HAS_WAITS) == 0) {
		*waits = (struct penalty_waits){0};
		return;
	}
	varint_i64(codec, &waits->shortest.ns);
	varint_i64(codec, &waits->longest.ns);
}

static uint64_t pack_number(struct codec *codec, uint64_t value, uint64_t max)
{
	varint_u64(codec, &value);
	codec->has_failed |= value > max;
	return value > max ? 0 : value;
}

static void pack_release(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	(void)history;
	pack_role(codec, &entry->event.as.release.role);
	varint_i64(codec, &entry->event.as.release.needed.ns);
}

static void pack_reach(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	(void)history;
	pack_role(codec, &entry->event.as.reach.role);
	varint_bytes(codec, &entry->event.as.reach.better, sizeof entry->event.as.reach.better);
}

static void pack_side(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	uint8_t side = (uint8_t)entry->event.as.side;

	(void)history;
	pack_index(codec, &side, SIDES);
	entry->event.as.side = (enum side)side;
}

static void pack_disks(struct codec *codec, struct entry_history *, struct entry *entry)
{
	struct role_disks *found = &entry->event.as.disks.found;

	pack_role(codec, &entry->event.as.disks.role);
	found->state = (enum disk_state)pack_number(codec, found->state, DISKS_HUNG);
	varint_i64(codec, &found->since.ns);
	codec->has_failed |= found->since.ns < 0 || found->since.ns > CLOCK_MAX_NS;
}

static void pack_copy(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	struct copy_status *status = &history->copy;

	if (!codec->is_reading)
		*status = *entry->event.as.copy.status;
	entry->event.as.copy.status = status;
	pack_role(codec, &entry->event.as.copy.role);
	status->verb = (enum copy_verb)pack_number(codec, status->verb, COPY_VERBS - 1);
	varint_u64(codec, &status->epoch);
	pack_flag(codec, &status->has_failed);
	varint_instant(codec, &status->asked_at);
	status->wall_s = (uint32_t)pack_number(codec, status->wall_s, UINT32_MAX);
	status->state = (enum copy_state)pack_number(codec, status->state, COPY_STATES - 1);
	pack_flag(codec, &status->is_async);
	pack_flag(codec, &status->has_kept);
	pack_flag(codec, &status->is_requested);
	pack_flag(codec, &status->can_reload);
	pack_flag(codec, &status->has_pending_restart);
	/* The byte was a flag in 0.10.0, whose recordings stay readable. */
	const uint64_t both =
	    pack_number(codec, status->rewinds_at_start + 2u * status->user_data, 5);

	status->rewinds_at_start = both % 2 != 0;
	status->user_data = (enum user_data)(both / 2);
	pack_flag(codec, &status->counts_transactions);
	status->data = (uint32_t)pack_number(codec, status->data, UINT32_MAX);
	varint_u64(codec, &status->position);
	varint_u64(codec, &status->durable);
	pack_byte(codec, &status->follows);
	status->waits_for = (uint16_t)pack_number(codec, status->waits_for, UINT16_MAX);
	status->connected = (uint16_t)pack_number(codec, status->connected, UINT16_MAX);
	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		status->confirmed[i] = set_has(status->connected, i)
		                           ? pack_number(codec, status->confirmed[i], UINT64_MAX)
		                           : 0;
	codec->has_failed |= status->state == COPY_UNKNOWN ||
	                     (status->follows >= MEMBERS_MAX && status->follows != NO_MEMBER);
}

static void pack_nothing(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	(void)codec;
	(void)history;
	(void)entry;
}

typedef void pack_event(struct codec *codec, struct entry_history *history, struct entry *entry);

static pack_event *const events[] = {
    [EVENT_DEADLINE] = pack_nothing,    [EVENT_HEARTBEAT] = pack_heartbeat,
    [EVENT_TWIN] = pack_twin,           [EVENT_STARTED] = pack_resources,
    [EVENT_DROPPED] = pack_resources,   [EVENT_RELEASED] = pack_resources,
    [EVENT_FAILED] = pack_resources,    [EVENT_WORKS] = pack_resources,
    [EVENT_FITNESS] = pack_fitness,     [EVENT_STRAY] = pack_stray,
    [EVENT_PERSISTED] = pack_persisted, [EVENT_REQUEST] = pack_request,
    [EVENT_LEAVE] = pack_nothing,       [EVENT_GIVE_UP] = pack_nothing,
    [EVENT_FENCED] = pack_fenced,       [EVENT_DISARM] = pack_disarm,
    [EVENT_WITNESS] = pack_witness,     [EVENT_STATUS] = pack_status,
    [EVENT_WATCHDOG] = pack_watchdog,   [EVENT_GATES] = pack_gates,
    [EVENT_FORCE] = pack_force,         [EVENT_MAINTENANCE] = pack_maintenance,
    [EVENT_RESTARTED] = pack_restarted, [EVENT_STOP_FAILED] = pack_resources,
    [EVENT_WRITES] = pack_writes,       [EVENT_PENALTY] = pack_penalty,
    [EVENT_COPY] = pack_copy,           [EVENT_RELEASE] = pack_release,
    [EVENT_REACH] = pack_reach,         [EVENT_SIDE] = pack_side,
    [EVENT_DISKS] = pack_disks,
};
enum { EVENT_KINDS = sizeof events / sizeof events[0] };

static void pack_moment(struct codec *codec, struct entry_history *history, struct instant *now)
{
	pack_difference(codec, &now->ns, &history->now.ns);
	codec->base = history->now;
}

static void pack_step(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	struct event *event = &entry->event;
	int64_t minute = event->minute, minute_before = history->minute;

	pack_moment(codec, history, &event->now);
	pack_difference(codec, &event->behind.ns, &history->behind.ns);
	pack_difference(codec, &minute, &minute_before);
	event->minute = history->minute = (uint16_t)minute;
	events[event->kind](codec, history, entry);
	pack_byte(codec, &entry->outcome);
	if (entry->has_effects)
		varint_u64(codec, &entry->effects);
}

static void pack_label(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	memset(history, 0, sizeof *history);
	codec->base = (struct instant){0};
	pack_moment(codec, history, &entry->now);
	varint_u64(codec, &entry->utc_ns);
	varint_bytes(codec, entry->version, sizeof entry->version);
	entry->version[sizeof entry->version - 1] = '\0';
}

bool chunk_label(const uint8_t *bytes, size_t length, char label[ENTRY_VERSION_BYTES])
{
	constexpr size_t head_bytes = CHUNK_HEAD_BYTES + 1;
	uint8_t head[CHUNK_LABEL_BYTES] = {};
	struct entry_history history;
	struct entry entry = {};

	length = length < sizeof head ? length : sizeof head;
	memcpy(head, bytes, length);
	if (length < head_bytes || memcmp(head, MAGIC, sizeof MAGIC) != 0 ||
	    head[CHUNK_HEAD_BYTES] != ENTRY_IMAGE)
		return false;
	struct codec codec = varint_reader(head + head_bytes, length - head_bytes);

	pack_label(&codec, &history, &entry);
	memcpy(label, entry.version, ENTRY_VERSION_BYTES);
	return !codec.has_failed;
}

bool label_is_readable(const char *label)
{
	const char *format = strrchr(label, '+');

	return format != nullptr && strcmp(format, RECORDING_FORMAT) == 0;
}

static void pack_image(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	pack_label(codec, history, entry);
	varint_u64(codec, &entry->image_length);
	if (codec->has_failed || entry->image_length > codec->size - codec->at) {
		codec->has_failed = true;
		return;
	}
	if (codec->is_reading)
		entry->image = codec->bytes + codec->at;
	else
		memmove(codec->bytes + codec->at, entry->image, (size_t)entry->image_length);
	codec->at += (size_t)entry->image_length;
}

void entry_pack(struct codec *codec, struct entry_history *history, struct entry *entry)
{
	/* Both directions read each field, and events share a union: what the previous entry left
	 * there may be an invalid value for this one. */
	if (codec->is_reading)
		memset(entry, 0, sizeof *entry);
	/* Most entries are steps, so the kind of event is in the same byte. */
	uint8_t code =
	    (uint8_t)(entry->kind == ENTRY_STEP ? ENTRY_STEP + (unsigned)entry->event.kind
	                                        : entry->kind);

	code = (uint8_t)(code + (entry->has_effects ? WITH_EFFECTS : 0));
	pack_byte(codec, &code);
	entry->has_effects = code >= WITH_EFFECTS;
	code %= WITH_EFFECTS;
	if (code >= ENTRY_STEP + EVENT_KINDS || (entry->has_effects && code < ENTRY_STEP))
		codec->has_failed = true;
	if (codec->has_failed)
		return;
	entry->kind = code < ENTRY_STEP ? code : ENTRY_STEP;
	entry->event.kind = code < ENTRY_STEP ? EVENT_DEADLINE : code - ENTRY_STEP;
	switch (entry->kind) {
	case ENTRY_IMAGE:
		pack_image(codec, history, entry);
		return;
	case ENTRY_PAGE:
		pack_moment(codec, history, &entry->now);
		pack_byte(codec, &entry->outcome);
		return;
	case ENTRY_TIMING:
		varint_i64(codec, &entry->timing.heartbeat.ns);
		varint_i64(codec, &entry->timing.lease.ns);
		varint_i64(codec, &entry->timing.release.ns);
		return;
	case ENTRY_PROLONG:
		varint_i64(codec, &entry->lease.ns);
		return;
	case ENTRY_STEP:
		pack_step(codec, history, entry);
		return;
	}
}

/* --- digests of the outcome of a step: enough to detect a replay that decides differently */

/* Mixes a value into an FNV-1a digest. */
static uint64_t mix(uint64_t digest, uint64_t value)
{
	for (unsigned i = 0; i < sizeof value; i++)
		digest = (digest ^ (value >> 8 * i & 0xff)) * UINT64_C(0x100000001b3);
	return digest;
}

uint8_t entry_step_outcome(struct instant deadline, const struct effects *effects)
{
	uint64_t digest = mix(0, (uint64_t)deadline.ns);

	digest = mix(digest, (uint64_t)effects->count << 2 | (uint64_t)effects->send << 1 |
	                         (uint64_t)effects->persist | (uint64_t)effects->ask_witness << 63);
	return (uint8_t)(digest >> 32);
}

static uint64_t mix_all(uint64_t digest, const uint64_t *values, size_t count)
{
	for (size_t i = 0; i < count; i++)
		digest = mix(digest, values[i]);
	return digest;
}

static uint64_t mix_text(uint64_t digest, const char *text)
{
	for (; text != NULL && *text != '\0'; text++)
		digest = mix(digest, (uint8_t)*text);
	return digest;
}

/* Mixes a decision into the digest. Its kind is digested as a word, which does not change when a
 * kind is added. */
static uint64_t mix_decision(uint64_t digest, const struct decision *decision)
{
	const uint64_t values[] = {decision->role,
	                           decision->epoch,
	                           decision->peer,
	                           decision->other,
	                           decision->detail,
	                           decision->count,
	                           decision->total,
	                           (uint64_t)decision->span.ns,
	                           decision->constraint.kind,
	                           decision->constraint.role};

	digest = mix_text(mix_text(digest, decision_word(decision->kind)), decision->text);
	return mix_all(digest, values, sizeof values / sizeof *values);
}

static uint64_t mix_resources(uint64_t digest, const struct effect *effect)
{
	const uint64_t values[] = {effect->as.resources.role, effect->as.resources.epoch,
	                           effect->as.resources.forced, effect->as.resources.previous,
	                           (uint64_t)effect->as.resources.limit.ns};

	digest = mix_text(digest, effect->as.resources.cause);
	return mix_all(digest, values, sizeof values / sizeof *values);
}

static uint64_t mix_answer(uint64_t digest, uint64_t handle, const struct answer *answer)
{
	const uint64_t values[] = {handle,          answer->requester, answer->request,
	                           answer->verdict, answer->detail,    answer->target};

	return mix_all(digest, values, sizeof values / sizeof *values);
}

/* Mixes an effect into the digest field by field, because the rest of the union is left over from
 * earlier steps. */
static uint64_t mix_effect(uint64_t digest, const struct effect *effect)
{
	digest = mix(digest, effect->kind);
	switch (effect->kind) {
	case EFFECT_START:
	case EFFECT_RELEASE:
		return mix_resources(digest, effect);
	case EFFECT_ANSWER:
		return mix_answer(digest, effect->as.answer.handle, &effect->as.answer.answer);
	case EFFECT_DECISION:
		return mix_decision(digest, &effect->as.decision);
	case EFFECT_FENCE:
	case EFFECT_FENCE_CANCEL:
		digest = mix(mix(digest, effect->as.fence.member), effect->as.fence.role);
		return mix(digest, effect->as.fence.incarnation);
	case EFFECT_STATUS:
		return mix(mix(digest, effect->as.status.member), effect->as.status.number);
	case EFFECT_MAINTAIN:
		return mix(mix(digest, effect->as.maintain->role), effect->as.maintain->target);
	case EFFECT_RESTART:
		digest = mix(mix(digest, effect->as.restart.role), effect->as.restart.reloads);
		return mix(digest, effect->as.restart.resource);
	case EFFECT_CLEAR:
		return mix(digest, effect->as.resources.role);
	case EFFECT_LEFT:
		break;
	}
	return digest;
}

uint64_t entry_effects_digest(const struct effects *effects)
{
	uint64_t digest = 0;

	for (uint16_t i = 0; i < effects->count; i++)
		digest = mix_effect(digest, &effects->items[i]);
	return digest;
}

uint8_t entry_page_outcome(const struct heartbeat *page)
{
	uint64_t digest = mix(0, page == NULL ? 0 : page->stamp.seq);

	for (uint8_t r = 0; page != NULL && r < page->role_count; r++)
		digest = mix(digest, page->roles[r].claim_epoch ^ page->roles[r].granted << 8 ^
		                         (uint64_t)page->roles[r].claim << 56);
	return (uint8_t)(digest >> 32);
}
