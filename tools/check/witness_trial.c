/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each trial runs a private event loop until all its helpers have answered.
 */
#include "tools/check/witness_trial.h"

#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/witness.h"
#include "daemon/base/timer.h"
#include "daemon/platform/platform.h"
#include "daemon/vote_store/helper.h"

enum { RIVALS = 2, TIMES_MAX = 64, LIMIT_MS = 5000, VALUE_BYTES = 64 };

struct rival {
	struct trial *trial;
	struct helper *helper;
	struct store_message message; /* the request, then its answer */
};

struct trial {
	uv_loop_t loop;
	const struct config_member *witness; /* borrowed */
	struct timer *limit;
	struct rival rivals[RIVALS];
	unsigned count, waiting;
	struct instant asked_at;
	struct span took[TIMES_MAX];
	unsigned turns;
	enum code code;
	struct error *error;
};

static void on_answered(void *context, const struct store_message *answer)
{
	struct rival *rival = context;
	struct trial *trial = rival->trial;

	memcpy(&rival->message, answer, MESSAGE_HEAD_BYTES + answer->length);
	if (answer->what != CODE_OK)
		trial->code = error_set(trial->error, (enum code)answer->what, "%.*s",
		                        (int)answer->length, (const char *)answer->bytes);
	trial->waiting--;
}

static void on_ended(void *context, const char *why)
{
	struct trial *trial = ((struct rival *)context)->trial;

	trial->code = error_set(trial->error, CODE_SYSTEM, "%s", why);
}

static void on_limit(void *context)
{
	struct trial *trial = context;

	trial->code = error_set(
	    trial->error, CODE_TIMEOUT,
	    "%s: no answer within %d s: make sure that its server runs and that this host "
	    "can reach it%s",
	    witness_place(&trial->witness->store), LIMIT_MS / 1000,
	    trial->witness->type == WITNESS_DIRECTORY
		? ", and mount the share again if it still hangs"
		: "");
}

/* Sends each helper its request, and waits for all answers. */
static enum code take_turn(struct trial *trial)
{
	trial->asked_at = platform_now();
	trial->waiting = trial->count;
	timer_set(trial->limit, span_ms(LIMIT_MS));
	for (unsigned i = 0; i < trial->count && trial->code == CODE_OK; i++)
		trial->code =
		    helper_ask(trial->rivals[i].helper, &trial->rivals[i].message, trial->error);
	while (trial->waiting > 0 && trial->code == CODE_OK)
		(void)uv_run(&trial->loop, UV_RUN_ONCE);
	timer_stop(trial->limit);
	trial->took[trial->turns++ % TIMES_MAX] = instant_since(platform_now(), trial->asked_at);
	return trial->code;
}

static enum code open_trial(struct trial *trial, const struct config *config, uint8_t witness,
                            uint32_t number, struct error *error)
{
	trial->error = error;
	trial->witness = &config->members[witness];
	if (uv_loop_init(&trial->loop) != 0)
		return error_set(error, CODE_SYSTEM, "out of memory");
	trial->limit = timer_open(&trial->loop, on_limit, trial);
	if (trial->limit == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	for (unsigned i = 0; i < trial->count; i++) {
		const struct helper_settings settings = {
		    .loop = &trial->loop,
		    .config = config,
		    .trial = number,
		    .witness = witness,
		    .patience = span_ms(LIMIT_MS),
		    .context = &trial->rivals[i],
		    .answered = on_answered,
		    .ended = on_ended,
		};

		trial->rivals[i].trial = trial;
		if (helper_open(&trial->rivals[i].helper, &settings, error) != CODE_OK)
			return error->code;
	}
	return CODE_OK;
}

static void close_trial(struct trial *trial)
{
	for (unsigned i = 0; i < trial->count; i++)
		helper_close(trial->rivals[i].helper);
	timer_close(trial->limit);
	(void)uv_run(&trial->loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&trial->loop);
	free(trial);
}

static int by_length(const void *first, const void *second)
{
	const struct span *a = first, *b = second;

	return (a->ns > b->ns) - (a->ns < b->ns);
}

/* Returns the median and the longest time, without the first turn, which also started the
 * helpers. */
static struct trial_times times_of(struct trial *trial)
{
	const unsigned count = trial->turns - 1;

	qsort(trial->took + 1, count, sizeof *trial->took, by_length);
	return (struct trial_times){.usual = trial->took[1 + count / 2],
	                            .longest = trial->took[count]};
}

/* Sends one request and replaces it with the answer. `number` selects the value of a trial, or the
 * votes if it is 0. */
static enum code ask_once(const struct config *config, uint8_t witness, uint32_t number,
                          struct store_message *message, struct error *error)
{
	struct trial *trial = calloc(1, sizeof *trial);

	if (trial == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	trial->count = 1;
	enum code code = open_trial(trial, config, witness, number, error);
	if (code == CODE_OK) {
		trial->rivals[0].message = *message;
		code = take_turn(trial);
		*message = trial->rivals[0].message;
	}
	close_trial(trial);
	return code;
}

enum code trial_identify(struct config *config, uint8_t witness, bool *is_new, struct error *error)
{
	struct store_message message = {.what = ACT_IDENTIFY};
	char *id = config->members[witness].store.id;
	const enum code code = ask_once(config, witness, 0, &message, error);

	if (code != CODE_OK)
		return code;
	*is_new = message.mark.number != 0;
	(void)snprintf(id, CONFIG_WITNESS_ID_BYTES, "%.*s", (int)message.length,
	               (const char *)message.bytes);
	return CODE_OK;
}

void trial_disown(const struct config *config, uint8_t witness)
{
	struct store_message message = {.what = ACT_DISOWN};
	struct error error;

	(void)ask_once(config, witness, 0, &message, &error);
}

enum code trial_begin(const struct config *config, uint8_t witness, struct witness_votes *votes,
                      const struct secret_key *secret, struct error *error)
{
	struct store_message message = {.what = ACT_WRITE};

	message.length = (uint32_t)witness_seal(config, witness, 1, votes, secret, message.bytes);
	return ask_once(config, witness, 0, &message, error);
}

enum code trial_read(const struct config *config, uint8_t witness, unsigned times,
                     struct trial_times *took, struct store_message *newest, struct error *error)
{
	struct trial *trial = calloc(1, sizeof *trial);

	assert(times > 0 && times < TIMES_MAX);
	if (trial == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	trial->count = 1;
	enum code code = open_trial(trial, config, witness, 0, error);
	for (unsigned i = 0; code == CODE_OK && i <= times; i++) {
		trial->rivals[0].message = (struct store_message){.what = ACT_READ};
		code = take_turn(trial);
	}
	*newest = trial->rivals[0].message;
	if (code == CODE_OK)
		*took = times_of(trial);
	close_trial(trial);
	return code;
}

/* Runs one race, in which each helper tries to replace the same stored value with its own number.
 * Fails unless exactly one helper wins. */
static enum code race(struct trial *trial)
{
	const struct value_mark before = trial->rivals[0].message.mark;
	const struct store_message *answers[RIVALS];
	unsigned winners = 0;

	for (unsigned i = 0; i < RIVALS; i++) {
		struct store_message *message = &trial->rivals[i].message;

		*message = (struct store_message){
		    .mark = before, .what = ACT_WRITE, .length = VALUE_BYTES};
		memset(message->bytes, (int)i + 1, VALUE_BYTES);
		answers[i] = message;
	}
	if (take_turn(trial) != CODE_OK)
		return trial->code;
	for (unsigned i = 0; i < RIVALS; i++)
		winners += answers[i]->length == VALUE_BYTES && answers[i]->bytes[0] == i + 1;
	if (winners == 1 && answers[0]->mark.number == before.number + 1 &&
	    memcmp(&answers[0]->mark, &answers[1]->mark, sizeof answers[0]->mark) == 0)
		return CODE_OK;
	return error_set(
	    trial->error, CODE_INVALID,
	    "%u of two concurrent writes succeeded instead of exactly one: with this store as a "
	    "witness, two nodes could own a role at the same time; do not use it",
	    winners);
}

static enum code clear(struct trial *trial)
{
	trial->rivals[0].message = (struct store_message){.what = ACT_CLEAR};
	trial->count = 1;
	const enum code code = take_turn(trial);
	trial->count = RIVALS;
	trial->turns--;
	return code;
}

enum code trial_race(const struct config *config, uint8_t witness, unsigned times,
                     struct trial_times *took, struct error *error)
{
	struct trial *trial = calloc(1, sizeof *trial);

	assert(times > 0 && times < TIMES_MAX);
	if (trial == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	trial->count = RIVALS;
	const uint32_t number = randombytes_random() | 1;
	enum code code = open_trial(trial, config, witness, number, error);
	if (code == CODE_OK)
		code = clear(trial);
	for (unsigned i = 0; code == CODE_OK && i <= times; i++)
		code = race(trial);
	if (code == CODE_OK)
		*took = times_of(trial);
	/* Remove the test value even after a failed race, as long as the store answers. */
	if (trial->turns > 0 && trial->code == CODE_OK && clear(trial) != CODE_OK)
		code = trial->code;
	close_trial(trial);
	/* After a refusal, remove the test value with a new helper: a refusal ends a turn while the
	 * other helper may still be busy. */
	if (code == CODE_DENIED) {
		struct store_message message = {.what = ACT_CLEAR};
		struct error ignored;

		(void)ask_once(config, witness, number, &message, &ignored);
	}
	return code;
}
