/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs each probe in a process of its own, one run at a time.
 */
#include "daemon/resource/probe/run.h"

#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "config/probe.h"
#include "config/redact.h"
#include "config/text.h"
#include "daemon/child/poller.h"
#include "daemon/resource/orphan.h"
#include "daemon/resource/probe/builtin.h"
#include "daemon/resource/task.h"

static constexpr struct span FIRST_PAUSE = {100 * 1000000LL};

enum { REASON_BYTES = 192 };

static struct polling_rules rules_of(const void *context)
{
	const struct probe_run *run = context;
	const struct config_resource *config = run->set->resource->config;
	return (struct polling_rules){.pace = PACE_BOUNDED,
	                              .interval = config->probe_interval,
	                              .timeout = probe_time_limit(config)};
}

static void report_obstacle(const struct probe_set *set)
{
	const char *why = "";
	for (uint8_t i = 0; i < set->count && why[0] == '\0'; i++)
		why = set->runs[i].obstacle;
	resource_set_unmonitored(set->resource, MONITOR_PROBES, why);
}

/* Reports the result of a run to the owner. Call this last: the callback may stop or start all
 * probes. `excuse` says why a success proves less than it should, or is "". */
static void answer(struct probe_run *run, enum polling_result result, const char *reason,
                   const char *excuse)
{
	const struct probe_set *set = run->set;
	run->obstacle[0] = '\0';
	if (result == RUN_MISSED)
		text_append(run->obstacle, sizeof run->obstacle, "a probe cannot run: %s", reason);
	else
		text_append(run->obstacle, sizeof run->obstacle, "%s", excuse);
	report_obstacle(set);
	set->answered(set->resource, (uint8_t)(run - set->runs), result,
	              result == RUN_SUCCEEDED ? nullptr : reason);
}

/* Returns whether the probe could not be carried out. A built-in probe has a verdict only if it
 * exits with 0, 1 or PROBE_EXIT_UNTRUSTED. It exits with PROBE_EXIT_CANNOT_RUN if it could not ask,
 * and on Windows with other numbers if it aborts or cannot be loaded. */
static bool could_not_ask(const struct probe_run *run, struct task_end end)
{
	return end.could_not_run ||
	       (run->config->kind != PROBE_EXEC && end.exited && end.number != 0 &&
	        end.number != 1 && end.number != PROBE_EXIT_UNTRUSTED);
}

/* An inherited probe used to accept any certificate, and the file cannot get a key for it until all
 * members are upgraded. Its server has answered the handshake, so the role may stay and move. But
 * no request was sent, so the resource is reported as not monitored. */
static bool is_excused(const struct probe_run *run, struct task_end end)
{
	return run->config->is_inherited && probe_takes_input(run->config) && end.exited &&
	       end.number == PROBE_EXIT_UNTRUSTED;
}

static void on_ended(void *context, const char *problem)
{
	struct probe_run *run = context;
	const struct task_end end = task_end(run->task);
	const enum polling_result result = problem == nullptr || is_excused(run, end)
	                                       ? RUN_SUCCEEDED
	                                   : could_not_ask(run, end) ? RUN_MISSED
	                                                             : RUN_FAILED;
	/* The output of a built-in probe is the complete reason. */
	const bool is_plain =
	    run->config->kind != PROBE_EXEC && end.exited && end.last_line[0] != '\0';
	char reason[REASON_BYTES];
	if (!poller_answer(run->poller, result))
		return;
	(void)snprintf(reason, sizeof reason, "%s",
	               is_plain || problem == nullptr ? end.last_line : problem);
	task_kill(run->task); /* kills any processes that the probe left behind */
	answer(run, result, reason, is_excused(run, end) ? end.last_line : "");
}

static void on_gone(void *context)
{
	struct probe_run *run = context;
	struct resource *resource = run->set->resource;
	task_close(run->task);
	run->task = nullptr;
	poller_gone(run->poller);
	resource->listener->proceed(resource);
}

static void start(void *context)
{
	struct probe_run *run = context;
	const struct resource *resource = run->set->resource;
	const struct account *account = &run->set->accounts[run->config->kind];
	struct error error = account->error;
	struct command command;
	const struct config_probe *probe = run->config;
	probe_command_for(resource->context->config, probe, &command);
	const struct task_options options = {
	    .resource = resource,
	    .what = probe_parts[run - run->set->runs].what,
	    .event = "probe",
	    .command = &command,
	    .input = probe_takes_input(probe) ? &probe->words : NULL,
	    .user = account_user(account),
	    .is_quiet = true,
	    /* Built-in probes take absolute paths, and their account may have no access to the
	     * resource's directory. */
	    .ignores_directory = probe->kind != PROBE_EXEC,
	};
	const struct task_events events = {.context = run, .ended = on_ended, .gone = on_gone};
	if (error.code == CODE_OK && task_start(&run->task, &options, &events, &error) == CODE_OK)
		return;
	poller_finish(run->poller, RUN_MISSED);
	answer(run, RUN_MISSED, error.text, "");
}

static void kill_run(void *context)
{
	const struct probe_run *run = context;
	task_kill(run->task);
}

static void on_timed_out(void *context, bool is_stuck)
{
	char reason[REASON_BYTES];
	(void)snprintf(reason, sizeof reason,
	               is_stuck ? "killed, but still running after %s" : "no answer within %s",
	               span_string(rules_of(context).timeout).text);
	answer(context, RUN_FAILED, reason, "");
}

void probe_set_begin(struct probe_set *set, bool is_up)
{
	const struct span none = {0};
	const struct instant first =
	    instant_plus(platform_now(), is_up ? none : set->resource->config->probe_delay);
	for (uint8_t i = 0; i < set->count; i++)
		poller_begin(set->runs[i].poller, first, is_up ? none : FIRST_PAUSE);
}

void probe_set_end(struct probe_set *set)
{
	for (uint8_t i = 0; i < set->count; i++) {
		set->runs[i].obstacle[0] = '\0';
		poller_discard(set->runs[i].poller, INSTANT_NEVER);
	}
	report_obstacle(set);
}

bool probe_set_is_busy(const struct probe_set *set)
{
	for (uint8_t i = 0; i < set->count; i++)
		if (poller_is_busy(set->runs[i].poller))
			return true;
	return false;
}

struct instant probe_run_began(const struct probe_run *run)
{
	return poller_state(run->poller)->began;
}

enum code probe_set_open(struct probe_set *set, struct error *error)
{
	const struct resource *resource = set->resource;
	const struct config *config = resource->context->config;
	const uint8_t index = (uint8_t)(resource->config - config->resources);
	for (const struct config_probe *probe = probe_next(config, index, nullptr);
	     probe != nullptr; probe = probe_next(config, index, probe)) {
		struct probe_run *run = &set->runs[set->count++];
		const struct poller_settings settings = {.context = run,
		                                         .rules = rules_of,
		                                         .start = start,
		                                         .kill = kill_run,
		                                         .timed_out = on_timed_out};
		*run =
		    (struct probe_run){.set = set,
		                       .config = probe,
		                       .count = {.rise = (uint8_t)resource->config->probe_rise,
		                                 .fall = (uint8_t)resource->config->probe_fall,
		                                 .is_up = true},
		                       .poller = poller_open(resource->context->loop, &settings)};
		if (run->poller == nullptr)
			return error_set(error, CODE_SYSTEM, "out of memory");
		(void)probe_account(&set->accounts[probe->kind], resource, probe->kind);
	}
	return CODE_OK;
}

void probe_set_close(struct probe_set *set)
{
	for (uint8_t i = 0; i < set->count; i++) {
		task_close(set->runs[i].task);
		poller_close(set->runs[i].poller);
	}
}

static bool asks_network(enum probe_kind kind)
{
	return kind != PROBE_EXEC && kind != PROBE_FILE && kind != PROBE_KEY;
}

bool probe_has_spare_account(enum probe_kind kind)
{
	return asks_network(kind) && platform_spare_account()[0] != '\0';
}

/* Returns the account that runs a probe. Network probes get the unprivileged common account, since
 * they read untrusted input. A key probe runs as the resource's user, who must be able to use the
 * private key. */
const char *probe_user(const struct config_resource *resource, enum probe_kind kind,
                       bool has_common)
{
	const char *name = kind == PROBE_KEY                    ? resource->user
	                   : !asks_network(kind) || !has_common ? account_of_probe(resource)
	                                                        : "";
	return name[0] != '\0' ? name : account_common();
}

const struct account *probe_account(struct account *account, const struct resource *resource,
                                    enum probe_kind kind)
{
	const struct user *self = resource->context->self;
	account_choose(account, probe_user(resource->config, kind, true), self);
	if (account_can_run(account))
		return account;
	if (probe_has_spare_account(kind))
		account_choose(account, platform_spare_account(), self);
	else
		account_choose(account, probe_user(resource->config, kind, false), self);
	return account;
}

struct excerpt probe_name(const struct config_probe *probe)
{
	char text_bytes[CONFIG_LINE_BYTES];
	struct text text = text_begin(text_bytes, sizeof text_bytes);
	(void)redact_probe(probe, &text);
	return excerpt_of(text.bytes);
}
