/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Takes and drops real-time priority. Low wake-up latency costs power, so only an owner requests
 * it.
 */
#include "daemon/worker/realtime.h"

#include "daemon/io/log.h"
#include "daemon/platform/loop.h"
#include "daemon/platform/process.h"

enum { ORDINARY_FOR_MS = 60000 };

static void hold_again(uv_timer_t *timer)
{
	struct error error;

	(void)timer;
	/* An error is ignored, because the same call has succeeded before. */
	(void)platform_hold_processor(HOLD_WORKER, &error);
}

static void yield(void *context, enum host_request request)
{
	struct realtime *realtime = context;

	(void)request;
	platform_let_processor_go();
	log_write(realtime->log, LEVEL_WARNING,
	          "this process used a full second of CPU without yielding: dropping real-time "
	          "priority for %d s; is its port being flooded?",
	          ORDINARY_FOR_MS / 1000);
	(void)uv_timer_start(&realtime->again, hold_again, ORDINARY_FOR_MS, 0);
}

static void apply_config(struct realtime *realtime, const struct config *config)
{
	const uint64_t cpus = config->members[config->setup.self].cpus;

	realtime->has_short_lease =
	    config->setup.timing.lease.ns < span_ms(REALTIME_SHORT_LEASE_MS).ns;
	if (cpus != 0)
		realtime->choice.code = platform_choose_processors(cpus, &realtime->choice);
}

void realtime_begin(struct realtime *realtime, const struct config *config)
{
	if (config != NULL)
		apply_config(realtime, config);
	realtime->memory.code = platform_hold_memory(&realtime->memory);
	realtime->processor.code = platform_hold_processor(HOLD_WORKER, &realtime->processor);
}

static void report(struct log *log, const struct error *lacking)
{
	if (lacking->code != CODE_OK)
		log_write(log, LEVEL_WARNING, "this process lacks permissions: %s", lacking->text);
}

void realtime_open(struct realtime *realtime, uv_loop_t *loop, struct log *log)
{
	struct error error;

	realtime->log = log;
	report(log, &realtime->memory);
	report(log, &realtime->processor);
	if (realtime->choice.code != CODE_OK)
		log_write(log, LEVEL_WARNING, "this process: %s", realtime->choice.text);
	if (realtime->has_short_lease)
		platform_load_program();
	realtime->loop = loop;
	(void)uv_timer_init(loop, &realtime->again);
	realtime->again.data = realtime;
	if (host_requests_open(&realtime->requests, loop, HOST_YIELD, yield, realtime, &error) !=
	    CODE_OK)
		log_write(log, LEVEL_WARNING, "%s", error.text);
}

static void hold_latency(struct realtime *realtime)
{
	const enum code before = realtime->slow.code;

	realtime->slow.code = latency_hold(&realtime->latency, realtime->loop, &realtime->slow);
	if (realtime->slow.code != CODE_OK && before == CODE_OK)
		log_write(realtime->log, LEVEL_INFO,
		          "cannot get the low wake-up latency that the short lease needs: %s",
		          realtime->slow.text);
}

void realtime_update(struct realtime *realtime, const struct leases *leases)
{
	bool is_owner = false;

	for (uint8_t r = 0; r < leases->count && realtime->has_short_lease; r++)
		is_owner = is_owner || leases_has_claim(leases, r);
	if (is_owner == realtime->is_owner)
		return;
	realtime->is_owner = is_owner;
	if (is_owner) {
		hold_latency(realtime);
	} else {
		latency_release(realtime->latency);
		realtime->latency = NULL;
	}
}

void realtime_close(struct realtime *realtime)
{
	latency_release(realtime->latency);
	host_requests_close(realtime->requests);
	uv_close((uv_handle_t *)&realtime->again, NULL);
}
