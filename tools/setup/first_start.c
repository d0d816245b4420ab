/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The first start after `init` or `join`, and the wait for a healthy cluster. A member that has not
 * started is as silent as one behind a firewall; a port is known to be closed only if a third
 * member hears the peer.
 */
#include "tools/setup/first_start.h"

#include <stdio.h>
#include <string.h>

#include "daemon/main/host.h"
#include "daemon/main/options.h"
#include "daemon/platform/files.h"
#include "daemon/platform/installation.h"
#include "daemon/platform/platform.h"
#include "daemon/state/versions.h"
#include "tools/client/await.h"
#include "tools/client/client.h"
#include "tools/client/document.h"
#include "tools/client/gather.h"
#include "tools/client/prompt.h"
#include "tools/client/settled.h"
#include "tools/client/transport.h"

const struct cli_option start_option = {.name = "--start",
                                        .help = "afterwards, check this host and start the daemon"};
const struct cli_option no_wait_option = {.name = "--no-wait",
                                          .help = "with --start: do not wait for the cluster"};
const struct cli_option name_option = {
    .name = "--name",
    .value = "NAME",
    .help = "name of this host in the cluster (default: its host name)"};
const struct cli_option address_option = {
    .name = "--address", .value = "ADDRESS,...", .help = "where the other members reach this host"};
const struct cli_option listen_option = {.name = "--listen-on",
                                         .value = "ADDRESS,...",
                                         .help = "local addresses to which a NAT maps --address"};

enum {
	LIMIT_MS = 60000,
	STARTUP_MS = 15000, /* the time for the other hosts to check themselves and start */
	ANSWER_MS = 2000,
};

struct wait {
	const struct options *options;
	const char *caller;
	const struct config *config;
	const struct status *status; /* borrowed; the status that is being reported on */
	struct instant advise_at;    /* when to name the members that are not heard */
	struct instant
	    content_at; /* when a settled cluster is accepted although it is incomplete */
};

static bool is_peer(const struct status_member *member)
{
	return member->state != STATUS_MEMBER_STATE_SELF && !view_is_passive(member);
}

/* Returns whether this member has a quorum and may vote. A member without state gives no vote
 * before it has heard enough of the others. */
static bool has_quorum(const struct status *status)
{
	return status->quorum.seen && !status->relearning;
}

static bool is_open(const struct status_member *member, const struct status_member_path *path)
{
	return member->state == STATUS_MEMBER_STATE_UP && path->heard;
}

static bool hears_all(const struct status *status)
{
	FOR_EACH (member, status->members) {
		FOR_EACH (path, member->paths) {
			if (is_peer(member) && !is_open(member, path))
				return false;
		}
	}
	return true;
}

/* Returns whether any answering member, this one included, has two-way contact with `name`. */
static bool is_up_anywhere(const struct gathered *answers, const char *name)
{
	FOR_EACH (answer, answers->members) {
		[[gnu::cleanup(cleanup_status)]] struct status *status =
		    status_read(answer->document);

		if (status_member_named(&status->members, name)->state == STATUS_MEMBER_STATE_UP)
			return true;
	}
	return false;
}

struct end {
	const char *name, *address;
};

static void print_closed(const struct wait *wait, struct end from, struct end to, bool is_running)
{
	const struct setup *setup = &wait->config->setup;
	const uint8_t index = setup_member_of(setup, name_id(to.name));

	(void)fprintf(stderr, "failoverd: %s: member %s does not hear %s: ", wait->caller, to.name,
	              from.name);
	if (!is_running)
		(void)fprintf(stderr,
		              "the daemon of %s is not running with this configuration yet, or ",
		              from.name);
	(void)fprintf(stderr,
	              "UDP port %u is closed from %s (%s) to %s (%s); open it both ways, in the "
	              "firewalls of both hosts and between them\n",
	              index == NO_MEMBER ? 0u : wait->config->members[index].port, from.name,
	              from.address, to.name, to.address);
}

static void print_member(const struct wait *wait, const struct status_member *member,
                         const struct gathered *answers)
{
	const char *name = member->name;

	if (member->state == STATUS_MEMBER_STATE_NEVER_HEARD &&
	    cJSON_GetArraySize(member->refused) > 0) {
		(void)fprintf(stderr,
		              "failoverd: %s: datagrams from member %s arrive, but are refused: "
		              "see `failoverd status %s`\n",
		              wait->caller, name, name);
		return;
	}
	FOR_EACH (path, member->paths) {
		const struct end here = {wait->status->self, text_or(path->here, "?")};
		const struct end there = {name, text_or(path->there, "?")};

		if (!path->heard)
			print_closed(wait, there, here,
			             member->state == STATUS_MEMBER_STATE_ONE_WAY ||
			                 is_up_anywhere(answers, name));
		else if (!is_open(member, path))
			print_closed(wait, here, there, true);
	}
}

static void print_unheard(const struct wait *wait)
{
	const struct gather_question question = {wait->caller, "status", NULL, span_ms(ANSWER_MS)};
	[[gnu::cleanup(cleanup_gathered)]] struct gathered *answers = nullptr;
	struct error error;

	(void)gather_quietly(wait->options->run_dir, &question, &answers, &error);
	FOR_EACH (member, wait->status->members) {
		if (is_peer(member))
			print_member(wait, member, answers);
	}
}

static bool is_complete(const struct status *status)
{
	return status_is_settled(status) && !status->degraded && hears_all(status);
}

static bool is_ready(void *context, const struct status *status)
{
	struct wait *wait = context;
	const struct instant now = platform_now();

	wait->status = status;
	if (status_is_settled(status)) {
		wait->content_at =
		    instant_earlier(wait->content_at, instant_plus(now, span_ms(STARTUP_MS)));
	} else if (!has_quorum(status) && instant_reached(now, wait->advise_at)) {
		print_unheard(wait);
		(void)fputs("Still waiting for a quorum; Ctrl-C leaves the daemon running\n",
		            stderr);
		wait->advise_at = INSTANT_NEVER;
	}
	return is_complete(status) || instant_reached(now, wait->content_at);
}

/* Waits until the cluster is complete or time runs out. */
static enum exit_code await_complete(struct wait *wait)
{
	const struct options *options = wait->options;
	struct await await = {.limit = options->has_timeout ? options->timeout : span_ms(LIMIT_MS),
	                      .is_limit_firm = true,
	                      .context = wait,
	                      .watch = is_ready};
	struct error error;

	wait->advise_at = instant_plus(platform_now(), span_ms(STARTUP_MS));
	wait->content_at = INSTANT_NEVER;
	return await_goals(options, &await, &error) == CODE_OK || await.is_expired
	           ? EXIT_DONE
	           : client_failed(wait->caller, &error);
}

static enum exit_code print_health(const struct wait *wait)
{
	const bool is_healthy = wait->status->healthy;
	const struct text_list *reasons =
	    is_healthy ? &wait->status->risks : &wait->status->problems;

	if (is_healthy && !wait->status->degraded) {
		(void)puts("The cluster is healthy; `failoverd status` shows it");
		return EXIT_DONE;
	}
	(void)fflush(stdout);
	for (size_t i = 0; i < reasons->count; i++)
		(void)fprintf(stderr, "failoverd: %s: %s\n", wait->caller, reasons->at[i]);
	(void)fprintf(stderr, "failoverd: %s: the cluster is %s: see `failoverd status`\n",
	              wait->caller, is_healthy ? "degraded" : "not healthy yet");
	return is_healthy ? EXIT_DONE : EXIT_UNHEALTHY;
}

static enum exit_code print_result(const struct wait *wait)
{
	const double heard = wait->status->quorum.voters_heard;
	const double total = wait->status->quorum.voters_total;

	if (!hears_all(wait->status))
		print_unheard(wait);
	if (has_quorum(wait->status)) {
		(void)printf("There is a quorum: %.0f of %.0f voters\n", heard, total);
		return print_health(wait);
	}
	(void)fprintf(stderr, "failoverd: %s: no quorum yet: ", wait->caller);
	if (!text_is_set(wait->status->generation.cluster_id))
		(void)fputs("this host has not been admitted to the cluster, and a new cluster "
		            "begins only when all its members reach each other",
		            stderr);
	else
		(void)fprintf(stderr, "%.0f of %.0f voters are reachable", heard, total);
	(void)fputs(". The daemon keeps trying: see `failoverd status`\n", stderr);
	return EXIT_UNHEALTHY;
}

/* Blocks until the cluster is healthy and this member hears all others on every path; only briefly
 * if it is merely degraded, and never longer than --timeout or a minute. Names each port that seems
 * closed. EXIT_UNHEALTHY: there is no quorum, or a role is not up. `caller` is for messages. */
static enum exit_code await_cluster(const struct options *options, const char *caller)
{
	struct options quiet = *options;
	struct wait wait = {.options = options, .caller = caller};
	struct host *host = NULL;
	[[gnu::cleanup(cleanup_status)]] struct status *status = nullptr;

	quiet.only_errors = true;
	enum exit_code result = host_open(&host, &quiet);
	if (result == EXIT_DONE) {
		(void)puts("The daemon is running; waiting until the cluster is healthy");
		(void)fflush(stdout);
		wait.config = &host->config;
		result = await_complete(&wait);
	}
	if (result == EXIT_DONE)
		result = client_status(options, &status);
	wait.status = status;
	if (result == EXIT_DONE)
		result = print_result(&wait);
	host_close(host);
	return result;
}

/* --- the two commands that an administrator would run, with their output */

enum code first_start_is_possible(const struct options *options, struct error *error)
{
	const struct platform_places *places = platform_places();

	if (option_is_set(options, &start_option) &&
	    (strcmp(options->config, places->config) != 0 ||
	     strcmp(options->key, places->key) != 0))
		return error_set(error, CODE_INVALID,
		                 "--start works only with the default paths, since the service "
		                 "reads %s and %s; omit --config and --key",
		                 places->config, places->key);
	return config_file_is_missing(options->config, error);
}

enum code first_start_listen(const struct options *options, struct join_guest *self,
                             struct error *error)
{
	const char *text = option_text(options, &listen_option);
	struct join_guest local;

	if (text == NULL)
		return CODE_OK;
	const enum code code = answer_addresses(text, &local, error);

	if (code != CODE_OK)
		return code;
	if (local.address_count != self->address_count)
		return error_set(error, CODE_INVALID,
		                 "--listen-on needs --address, with the same number of addresses");
	self->listen_count = local.address_count;
	memcpy(self->listen, local.addresses, local.address_count * sizeof *self->listen);
	return CODE_OK;
}

bool first_start_is_witness_only(const struct options *options)
{
	return strcmp(options->config, platform_places()->config) == 0 &&
	       platform_is_witness_only();
}

static bool run_start_command(const char *caller)
{
	char line[FILE_PATH_BYTES];
	const char *words[OPERANDS_MAX];
	struct transport transport = {caller, words, 0};

	(void)snprintf(line, sizeof line, "%s", PLATFORM_START);
	for (char *word = line; word != NULL && transport.count < OPERANDS_MAX;) {
		words[transport.count++] = word;
		word = strchr(word, ' ');
		if (word != NULL)
			*word++ = '\0';
	}
	return transport_run(&transport, "this host", NULL, NULL, (struct span){0}) == 0;
}

static bool start(const struct options *options, const char *caller)
{
	struct error error;
	const enum code code = platform_start_service(options->timeout, &error);

	if (code == CODE_UNSUPPORTED)
		return run_start_command(caller);
	if (code != CODE_OK)
		(void)fprintf(stderr, "failoverd: %s: %s\n", caller, error.text);
	return code == CODE_OK;
}

enum exit_code first_start(const struct options *options, const char *caller, const char *when)
{
	const char *const check[] = {"check", NULL};

	if (!option_is_set(options, &start_option)) {
		(void)printf("%s: failoverd check%s%s\n", when, PLATFORM_THEN, PLATFORM_START);
		return EXIT_DONE;
	}
	if (transport_run_self(options, options->config, check, NULL, (struct span){0}) ==
	        EXIT_DONE &&
	    start(options, caller)) {
		if (!option_is_set(options, &no_wait_option))
			return await_cluster(options, caller);
		(void)puts("The daemon is running; `failoverd status` shows the cluster");
		return EXIT_DONE;
	}
	(void)fprintf(stderr,
	              "failoverd: %s: this host is a member, but its daemon was not started; fix "
	              "what is reported above, then: failoverd check%s%s\n",
	              caller, PLATFORM_THEN, PLATFORM_START);
	return EXIT_REFUSED;
}
