/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Every ten seconds, compares the counters of refused datagrams with their last values, and logs
 * the increase.
 */
#include "daemon/worker/refused_log.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/io/log.h"

enum { EVERY_MS = 10000 };

/* For each reason, how many refusals in one interval are tolerated without a log line. */
static const uint64_t tolerated[REFUSALS] = {
    [REFUSAL_NONE] = UINT64_MAX,
    [REFUSAL_TWIN] = UINT64_MAX,
    /* During a key rotation, a member that has just started may try this member's other key. */
    [REFUSAL_WRONG_CLUSTER] = 4,
    /* A restart causes a few replayed datagrams, and so does a network that duplicates or
     * reorders. */
    [REFUSAL_REPLAY] = 19,
};

static void report(struct refused_log *refused_log, const char *whose, enum refusal refusal,
                   uint64_t count)
{
	bool details = refusal == REFUSAL_MALFORMED && refused_log->malformed[0] != '\0';

	log_write(refused_log->log, LEVEL_WARNING,
	          "%" PRIu64 " datagrams from %s refused: %s (%s%s%s)", count, whose,
	          refusal_word(refusal), refusal_advice(refusal), details ? ": " : "",
	          details ? refused_log->malformed : "");
}

static void compare(struct refused_log *refused_log, const char *whose,
                    const uint64_t counts[REFUSALS], uint64_t logged[REFUSALS])
{
	for (unsigned i = 0; i < REFUSALS; i++) {
		const uint64_t count = counts[i] - logged[i];

		logged[i] = counts[i];
		if (count > tolerated[i])
			report(refused_log, whose, (enum refusal)i, count);
	}
}

static void recheck(uv_timer_t *timer)
{
	struct refused_log *refused_log = timer->data;
	const struct admission *admission = refused_log->admission;

	for (uint8_t i = 0; i < refused_log->setup->member_count; i++)
		compare(refused_log, refused_log->setup->members[i].name,
		        admission->peers[i].refused, refused_log->logged[i]);
	compare(refused_log, "strangers", admission->refused_strangers,
	        refused_log->logged_strangers);
}

void refused_log_open(struct refused_log *refused_log, uv_loop_t *loop, struct log *log,
                      const struct setup *setup, const struct admission *admission)
{
	memset(refused_log, 0, sizeof *refused_log);
	refused_log->log = log;
	refused_log->setup = setup;
	refused_log->admission = admission;
	(void)uv_timer_init(loop, &refused_log->timer);
	refused_log->timer.data = refused_log;
	(void)uv_timer_start(&refused_log->timer, recheck, EVERY_MS, EVERY_MS);
}

void refused_log_malformed(struct refused_log *refused_log, const char *text)
{
	(void)snprintf(refused_log->malformed, sizeof refused_log->malformed, "%s", text);
}

void refused_log_close(struct refused_log *refused_log)
{
	uv_close((uv_handle_t *)&refused_log->timer, NULL);
}
