/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an entry keeps of the outcome of a step: enough to notice that a replay decides otherwise.
 */
#include "daemon/recorder/entry.h"

#include "proto/explain/note_word.h"

/* FNV-1a, one byte of it. */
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

/* Its word stays the same when a kind of note is added. */
static uint64_t mix_note(uint64_t digest, const struct note *note)
{
	const uint64_t values[] = {note->role,
	                           note->epoch,
	                           note->peer,
	                           note->other,
	                           note->detail,
	                           note->count,
	                           note->total,
	                           (uint64_t)note->span.ns,
	                           note->constraint.kind,
	                           note->constraint.role};

	digest = mix_text(mix_text(digest, note_word(note->kind)), note->text);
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

/* Field by field: the rest of the union is left over from earlier steps. */
static uint64_t mix_effect(uint64_t digest, const struct effect *effect)
{
	digest = mix(digest, effect->kind);
	switch (effect->kind) {
	case EFFECT_START:
	case EFFECT_RELEASE:
		return mix_resources(digest, effect);
	case EFFECT_ANSWER:
		return mix_answer(digest, effect->as.answer.handle, &effect->as.answer.answer);
	case EFFECT_NOTE:
		return mix_note(digest, &effect->as.note);
	case EFFECT_FENCE:
	case EFFECT_FENCE_CANCEL:
		digest = mix(mix(digest, effect->as.fence.member), effect->as.fence.role);
		return mix(digest, effect->as.fence.incarnation);
	case EFFECT_STATUS:
		return mix(mix(digest, effect->as.status.member), effect->as.status.number);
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
