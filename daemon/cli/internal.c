/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd dns`: one act on a name in the DNS. The daemon runs it for resources of type `dns`.
 */
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "config/dns.h"
#include "config/probe.h"
#include "daemon/cli/commands.h"
#include "daemon/resource/kinds/dns.h"
#include "daemon/resource/kinds/service_action.h"
#include "daemon/resource/probe/builtin.h"
#include "daemon/witness/helper.h"

/*
 * `failoverd unit`: one act on a service of this host's own manager. The daemon runs it for
 * resources of type `service`.
 */

enum exit_code command_unit(const struct options *options)
{
	static const struct {
		const char *word;
		enum service_result (*act)(const char *name);
	} acts[] = {
	    {"start", service_start},     {"await", service_await}, {"stop", service_stop},
	    {"confirm", service_confirm}, {"clear", service_clear}, {"reload", service_reload},
	    {"status", service_status},   {"find", service_find},   {"standby", service_standby}};
	const char *word = options->operands[0], *name = options->operands[1];

	if (strcmp(word, "watch") == 0)
		return (enum exit_code)service_watch(name, options->timeout);
	for (size_t i = 0; i < sizeof acts / sizeof *acts; i++)
		if (strcmp(word, acts[i].word) == 0)
			return (enum exit_code)acts[i].act(name);
	(void)fprintf(stderr,
	              "failoverd: unit: expected start, await, stop, confirm, clear, reload, "
	              "status, find, standby or watch, not %s\n",
	              word);
	return EXIT_USAGE;
}

enum exit_code command_dns(const struct options *options)
{
	static const struct {
		const char *word;
		bool (*act)(const struct dns_name *name);
	} acts[] = {
	    {"start", dns_start}, {"stop", dns_stop}, {"status", dns_status}, {"watch", dns_watch}};
	char record[CONFIG_HOST_BYTES], target[CONFIG_HOST_BYTES] = "";
	struct dns_name name = {.record = record,
	                        .target = target,
	                        .ttl = options->ttl,
	                        .tsig_key = options->tsig_key,
	                        .keytab = options->keytab};
	struct error error;

	enum code code = dns_host(options->operands[1], record, &error);
	if (code == CODE_OK)
		code = dns_targets(options->operands[2], target, &error);
	if (code == CODE_OK && options->server == NULL)
		code = error_set(&error, CODE_INVALID, "--server is missing");
	if (code == CODE_OK)
		code = dns_server(options->server, &name.server, &name.port, &error);
	for (size_t i = 0; code == CODE_OK && i < sizeof acts / sizeof *acts; i++)
		if (strcmp(options->operands[0], acts[i].word) == 0)
			return acts[i].act(&name) ? EXIT_DONE : EXIT_REFUSED;
	if (code == CODE_OK)
		(void)error_set(&error, CODE_INVALID,
		                "expected start, stop, status or watch, not %s",
		                options->operands[0]);
	(void)fprintf(stderr, "failoverd: dns: %s\n", error.text);
	return EXIT_USAGE;
}

/*
 * `failoverd probe`: runs one probe, with the words that it has in the configuration. The daemon
 * runs it for resources; people try a probe with it.
 */

static_assert((int)OPERANDS_MAX > (int)PROBE_WORDS_MAX,
              "the kind and all words of a probe are operands");

static enum code take_words(const struct options *options, struct command *words,
                            struct error *error)
{
	for (int i = 1; i < options->operand_count; i++) {
		const size_t size = strlen(options->operands[i]) + 1;
		if (words->length + size > sizeof words->words)
			return error_set(error, CODE_TOO_LARGE, "the probe is too long");
		memcpy(words->words + words->length, options->operands[i], size);
		words->length = (uint16_t)(words->length + size);
		words->word_count++;
	}
	return CODE_OK;
}

enum exit_code command_probe(const struct options *options)
{
	struct config_probe probe;
	struct probe_question question;
	struct error error;
	memset(&probe, 0, sizeof probe);
	enum code code = probe_find(options->operands[0], &probe.kind, &error);
	if (code == CODE_OK)
		code = take_words(options, &probe.words, &error);
	if (code == CODE_OK)
		code = probe_read(&probe, &question, &error);
	if (code != CODE_OK) {
		(void)fprintf(stderr, "failoverd: probe: %s\n", error.text);
		return EXIT_USAGE;
	}
	code = probe_ask(probe.kind, &question, &error);
	(void)printf("%s\n", code == CODE_OK ? "ok" : error.text);
	return code == CODE_OK ? EXIT_DONE : EXIT_REFUSED;
}

/*
 * `failoverd witness-store`: the process in which the daemon reads and writes the store of a
 * passive witness.
 */

enum exit_code command_witness_store(const struct options *options)
{
	(void)options;
	if (sodium_init() < 0) {
		(void)fputs("failoverd: witness-store: libsodium cannot be initialized\n", stderr);
		return EXIT_REFUSED;
	}
	message_serve();
	return EXIT_DONE;
}
