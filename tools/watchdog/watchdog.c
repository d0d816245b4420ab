/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The test lets the watchdog reset this host once, to learn how long that takes. It holds
 * the daemon's locks, so no role runs here or can arrive meanwhile.
 */
#include "tools/watchdog/watchdog.h"

#include <stdio.h>
#include <uv.h>

#include "config/text.h"
#include "config/value.h"
#include "config/watchdog.h"
#include "daemon/enforce/ledger.h"
#include "daemon/main/exclusion.h"
#include "daemon/main/host.h"
#include "daemon/platform/watchdog.h"
#include "tools/client/prompt.h"

static struct span whole_seconds_above(struct span span)
{
	const int64_t second = span_ms(1000).ns;

	return (struct span){(span.ns + second - 1) / second * second};
}

/* Names the lines of [cluster] with which a device that takes `shortest` fits. */
static enum code refuse_slow(const struct config *config, const struct watchdog_facts *facts,
                             struct span timeout, struct error *text)
{
	const struct span needed = whole_seconds_above(facts->shortest);
	const struct span lease =
	    whole_seconds_above(span_plus(needed, config->setup.timing.heartbeat));
	struct timing timing = config->setup.timing;
	char lines[ERROR_TEXT_BYTES] = "";

	if (timing.lease.ns < lease.ns) {
		timing.lease = lease;
		text_append(lines, sizeof lines, "`lease = %s` ", span_string(lease).text);
	}
	/* The lease is long enough now, so only the release can be in the way. */
	while (watchdog_fit(timing, needed, &(struct span){0}, NULL) != CODE_OK)
		timing.release = whole_seconds_above(span_plus(timing.release, span_ms(1)));
	if (timing.release.ns != config->setup.timing.release.ns)
		text_append(lines, sizeof lines, "`release = %s` ",
		            span_string(timing.release).text);
	if (config->watchdog_timeout.ns != 0)
		text_append(lines, sizeof lines, "`watchdog_timeout = %s` ",
		            span_string(needed).text);
	return error_set(text, CODE_INVALID,
	                 "%s (%s) needs at least %.1fs to reset this host, and only %s is allowed "
	                 "(%s): set %sin [cluster], or see failoverd-watchdog(7)",
	                 config->watchdog_device, facts->identity, (double)facts->shortest.ns / 1e9,
	                 span_string(timeout).text, facts->basis, lines);
}

enum code check_watchdog_device(const struct config *config, struct span timeout, bool *is_running,
                                struct error *text)
{
	struct watchdog_facts facts;
	const enum code code = platform_watchdog_query(config->watchdog_device, &facts, text);

	if (code != CODE_OK)
		return code;
	if (is_running != NULL)
		*is_running = facts.is_running;
	if (facts.shortest.ns > timeout.ns)
		return refuse_slow(config, &facts, timeout, text);
	return error_set(text, CODE_OK, "%s (%s) with %s; %s%s", config->watchdog_device,
	                 facts.identity, span_string(timeout).text, facts.basis,
	                 facts.trust == WATCHDOG_MEASURED
	                     ? ""
	                     : "; `failoverd check --fire-watchdog` measures it by a reset");
}

/* --- the test */

static enum code exclude_roles(const struct options *options, const struct config *config,
                               struct error *error)
{
	struct shared_memory *memory = NULL;
	enum code code = file_make_directory(options->run_dir, 0755, error);

	if (code == CODE_OK)
		code = exclusion_lock(options->run_dir, options->state_dir, config, error);
	if (code == CODE_EXISTS)
		return error_wrap(error,
		                  "the test resets this host, so first stop the daemon, which "
		                  "hands its roles over");
	if (code != CODE_OK)
		return code;
	const bool has_remains =
	    shared_memory_find(&memory, options->run_dir, &(struct error){0}) == CODE_OK &&
	    ledger_is_used(memory);

	shared_memory_close(memory);
	return has_remains || exclusion_worker_lives(options->run_dir)
	           ? error_set(error, CODE_EXISTS,
	                       "resources of a dead daemon may still run on this host: first run "
	                       "`failoverd cleanup`")
	           : CODE_OK;
}

static enum exit_code fire(const struct options *options, const struct config *config)
{
	struct error error;

	if (exclude_roles(options, config, &error) != CODE_OK)
		return command_fail(options, "%s", error.text);
	if (!options->force && uv_guess_handle(fileno(stdin)) != UV_TTY)
		return command_fail(options,
		                    "the test resets this host without a shutdown: run it at "
		                    "a terminal, or confirm it with --force");
	(void)printf("%s will RESET THIS HOST (%s) without a shutdown, like a power cut.\n"
	             "After the boot, `failoverd check` shows how long the device took.\n",
	             config->watchdog_device, config->setup.members[config->setup.self].name);
	(void)fflush(stdout);
	if (!options->force && !prompt_confirm("Reset this host now?"))
		return EXIT_REFUSED;
	(void)puts("waiting for the reset; do not switch this host off");
	(void)fflush(stdout);
	(void)platform_watchdog_fire(config->watchdog_device, &error);
	return command_fail(options, "%s", error.text);
}

enum exit_code check_fire_watchdog(const struct options *options)
{
	struct host *host = NULL;
	enum exit_code result = host_open(&host, options);

	if (result == EXIT_DONE)
		result = fire(options, &host->config);
	host_close(host);
	return result;
}
