/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the configuration would expose: settings that a first start refuses, and probes of servers
 * that cannot be verified.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/command.h"
#include "config/exposure.h"
#include "config/probe.h"
#include "daemon/child/program.h"
#include "daemon/platform/dns_client.h"
#include "daemon/resource/probe/builtin.h"
#include "daemon/resource/probe/run.h"
#include "daemon/state/inherited.h"
#include "tools/check/checks.h"

enum { HANDSHAKE_MS = 3000, ALL_HANDSHAKES_MS = 10000 };

/* Makes the tls probe that verifies a server as `probe` does, but sends no request. Returns false
 * if `probe` does not use TLS. */
static bool make_handshake(const struct config_probe *probe, struct config_probe *handshake)
{
	struct probe_question question;
	char place[PROBE_HOST_BYTES + sizeof "[]:65535"];

	*handshake = *probe;
	if (probe->kind != PROBE_HTTP)
		return probe->kind == PROBE_TLS;
	if (probe_read(probe, &question, &(struct error){0}) != CODE_OK ||
	    strncmp(question.url, "https:", strlen("https:")) != 0)
		return false;
	const bool is_long = strchr(question.host, ':') != NULL;
	(void)snprintf(place, sizeof place, "%s%s%s:%u", is_long ? "[" : "", question.host,
	               is_long ? "]" : "", question.port);
	*handshake = (struct config_probe){.resource = probe->resource, .kind = PROBE_TLS};
	command_add(&handshake->words, place);
	return true;
}

/* Returns the exit status of the handshake, or -1. It runs as the probe would, if that is possible,
 * because that account has to read probe_ca. */
static int shake_hands(const struct config *config, const struct config_probe *handshake,
                       struct program_result *result)
{
	static const char *const no_variables[] = {NULL};
	struct command command;
	struct account account;
	struct user self;

	probe_command_for(config, handshake, &command);
	account_choose(&account,
	               probe_user(&config->resources[handshake->resource], PROBE_TLS, true),
	               platform_self(&self, NULL) == CODE_OK ? &self : NULL);
	const struct child_options options = {
	    .command = &command,
	    .environment = no_variables,
	    .directory = "",
	    .user = account_can_run(&account) ? account_user(&account) : NULL,
	    .name = "trial",
	    .input = handshake->words.words,
	    .input_length = handshake->words.length};
	return program_run(&options, span_ms(HANDSHAKE_MS), result, &(struct error){0}) == CODE_OK
	           ? program_status(&result->end)
	           : -1;
}

static void check_server(struct check *check, const struct config_probe *probe)
{
	const struct config_resource *resource = &check->config->resources[probe->resource];
	const struct check_name row = check_name(resource->name, "probe");
	char output[ERROR_TEXT_BYTES] = "";
	struct program_result result = {.text = output, .size = sizeof output - 1};
	struct config_probe handshake;

	if (resource->probe_trusts_any || !make_handshake(probe, &handshake))
		return;
	const int status = shake_hands(check->config, &handshake, &result);
	output[strcspn(output, "\r\n")] = '\0';
	const char *cause = strstr(output, ": "); /* follows the probe's shorter advice */
	if (status == PROBE_EXIT_UNTRUSTED && cause != NULL)
		(probe->is_inherited ? check_warning : check_unsafe)(
		    check, row.text,
		    "cannot verify the certificate of %s%s; name its authority in probe_ca, or add "
		    "`probe_verify = no` to [resource %s]",
		    handshake.words.words, cause, resource->name);
	else if (status == PROBE_EXIT_CANNOT_RUN && resource->probe_ca[0] != '\0')
		check_unsafe(check, row.text, "probe_ca cannot be used: %s", output);
}

static void note_resource(struct check *check, const struct config_resource *resource, void *runs)
{
	((bool *)runs)[resource - check->config->resources] = true;
}

static void check_servers(struct check *check)
{
	const struct instant end = instant_plus(platform_now(), span_ms(ALL_HANDSHAKES_MS));
	bool runs_here[CONFIG_RESOURCES_MAX] = {0};
	struct config *marked = calloc(1, sizeof *marked);

	if (marked == NULL)
		return;
	config_copy(marked, check->config);
	inherited_mark_probes(check->options->state_dir, marked);
	check_each_resource(check, note_resource, runs_here);
	for (uint8_t i = 0; i < marked->probe_count && instant_before(platform_now(), end); i++)
		if (runs_here[marked->probes[i].resource])
			check_server(check, &marked->probes[i]);
	free(marked);
}

static void warn(void *check, const char *why)
{
	check_warning(check, "configuration", "%s", why);
}

void check_exposure(struct check *check)
{
	struct error why;

	/* A daemon that runs has started, and its probes report what they find. */
	if (check->is_periodic)
		return;
	if (inherited_refuses_first_start(check->options->state_dir, check->config, &why))
		check_unsafe(check, "configuration", "%s", why.text);
	else
		exposure_list_of_host(check->config, dns_client_exists(), warn, check);
	if (check->config->probe_count > 0)
		check_servers(check);
}
