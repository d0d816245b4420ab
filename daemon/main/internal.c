/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd internal`: what the daemon runs as a child process, because it may block or needs
 * another account.
 */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/dns.h"
#include "config/probe.h"
#include "config/value.h"
#include "daemon/io/certificate.h"
#include "daemon/main/commands.h"
#include "daemon/platform/process.h"
#include "daemon/readiness/disks/prober.h"
#include "daemon/resource/kinds/dns.h"
#include "daemon/resource/kinds/health_port.h"
#include "daemon/resource/kinds/service_action.h"
#include "daemon/resource/kinds/service_sweep.h"
#include "daemon/resource/probe/builtin.h"
#include "daemon/vote_store/helper.h"

static const struct cli_option server_option = {
    .name = "--server", .value = "LIST", .help = "name servers, as ADDRESS[:PORT],...; required"};
static const struct cli_option ttl_option = {.name = "--ttl",
                                             .value = "TIME",
                                             .help = "how long resolvers may cache the DNS record",
                                             .fallback = "30s",
                                             .check = option_check_span};
static const struct cli_option tsig_key_option = {
    .name = "--tsig-key", .value = "FILE", .help = "the TSIG key that signs DNS updates"};
static const struct cli_option keytab_option = {
    .name = "--keytab", .value = "FILE", .help = "the Kerberos keytab that signs DNS updates"};

static const struct cli_option ca_option = {
    .name = "--ca",
    .value = "FILE",
    .help = "the certificate authorities to trust, as in probe_ca"};
static const struct cli_option no_verify_option = {
    .name = "--no-verify", .help = "accept any certificate, as with probe_verify = no"};

/* --- unit */

static enum exit_code run_unit(const struct options *options)
{
	static const struct {
		const char *word;
		enum service_result (*action)(const char *name);
	} actions[] = {{"stop", service_stop},       {"confirm", service_confirm},
	               {"clear", service_clear},     {"reload", service_reload},
	               {"status", service_status},   {"find", service_find},
	               {"standby", service_standby}, {"observe", service_observe},
	               {"follow", service_follow},   {"sweep", service_sweep}};
	const struct service_title title = service_title(options->operands[1]);
	const char *word = options->operands[0], *name = title.text;
	const char *parameters[OPERANDS_MAX] = {NULL};

	for (int i = 2; i < options->operand_count; i++)
		parameters[i - 2] = options->operands[i];
	if (strcmp(word, "start") == 0)
		return (enum exit_code)service_start(name, parameters);
	if (strcmp(word, "await") == 0)
		return (enum exit_code)service_await(name, parameters);
	if (strcmp(word, "watch") == 0)
		return (enum exit_code)service_watch(name, option_is_set(options, &option_timeout)
		                                               ? options->timeout
		                                               : (struct span){0});
	for (size_t i = 0; i < sizeof actions / sizeof *actions; i++)
		if (strcmp(word, actions[i].word) == 0)
			return (enum exit_code)actions[i].action(name);
	(void)fprintf(stderr,
	              "failoverd: unit: expected start, await, stop, confirm, clear, reload, "
	              "status, find, sweep, standby, observe, follow or watch, not %s\n",
	              word);
	return EXIT_USAGE;
}

/* --- dns */

static enum exit_code run_dns(const struct options *options)
{
	static const struct {
		const char *word;
		bool (*action)(const struct dns_name *name);
	} actions[] = {{"start", dns_start},
	               {"stop", dns_stop},
	               {"status", dns_status},
	               {"watch", dns_watch},
	               {"try", dns_try}};
	char record[CONFIG_HOST_BYTES], target[CONFIG_HOST_BYTES] = "";
	struct dns_name name = {.record = record,
	                        .target = target,
	                        .ttl = option_span(options, &ttl_option),
	                        .tsig_key = option_text(options, &tsig_key_option),
	                        .keytab = option_text(options, &keytab_option)};
	struct error error;

	enum code code = dns_host(options->operands[1], record, &error);
	if (code == CODE_OK)
		code = dns_targets(options->operands[2], target, &error);
	if (code == CODE_OK && option_text(options, &server_option) == NULL)
		code = error_set(&error, CODE_INVALID, "--server is missing");
	if (code == CODE_OK)
		code =
		    dns_servers_read(option_text(options, &server_option), &name.servers, &error);
	for (size_t i = 0; code == CODE_OK && i < sizeof actions / sizeof *actions; i++)
		if (strcmp(options->operands[0], actions[i].word) == 0)
			return actions[i].action(&name) ? EXIT_DONE : EXIT_REFUSED;
	if (code == CODE_OK)
		(void)error_set(&error, CODE_INVALID,
		                "expected the action start, stop, status, watch or try, not %s",
		                options->operands[0]);
	(void)fprintf(stderr, "failoverd: dns: %s\n", error.text);
	return EXIT_USAGE;
}

static enum exit_code run_spn(const struct options *options)
{
	return dns_try_spn(options->operands[0], options->operands[1]) ? EXIT_DONE : EXIT_REFUSED;
}

/* --- health-port */

static enum exit_code run_health_port(const struct options *options)
{
	const bool is_trial = strcmp(options->operands[0], "try") == 0;
	struct error error;
	uint32_t port = 0;
	if ((is_trial || strcmp(options->operands[0], "serve") == 0
	         ? value_number(options->operands[1], 1, UINT16_MAX, &port, &error)
	         : error_set(&error, CODE_INVALID, "expected the action serve or try, not %s",
	                     options->operands[0])) != CODE_OK) {
		(void)fprintf(stderr, "failoverd: health-port: %s\n", error.text);
		return EXIT_USAGE;
	}
	const enum code code = health_port_serve((uint16_t)port, is_trial, &error);
	(void)printf("%s\n", code == CODE_OK ? "ok" : error.text);
	return code == CODE_OK ? EXIT_DONE : EXIT_REFUSED;
}

/* --- probe */

static_assert((int)OPERANDS_MAX > (int)PROBE_WORDS_MAX,
              "the kind and all words of a probe are operands");

/* Reads the words of a probe from standard input; see probe_takes_input. */
static enum code read_words(struct command *words, struct error *error)
{
	words->length = (uint16_t)fread(words->words, 1, sizeof words->words, stdin);
	if (words->length == 0 || words->words[words->length - 1] != '\0' || getchar() != EOF)
		return error_set(error, CODE_INVALID,
		                 "expected the words on standard input, each with a zero byte");
	for (uint16_t i = 0; i < words->length && words->word_count < UINT8_MAX; i++)
		if (words->words[i] == '\0')
			words->word_count++;
	return CODE_OK;
}

static enum code take_words(const struct options *options, struct command *words,
                            struct error *error)
{
	if (options->operand_count == 2 && strcmp(options->operands[1], "-") == 0)
		return read_words(words, error);
	for (int i = 1; i < options->operand_count; i++) {
		const size_t size = strlen(options->operands[i]) + 1;
		if (words->length + size > sizeof words->words)
			return error_set(error, CODE_TOO_LARGE,
			                 "the arguments of the probe are too long");
		memcpy(words->words + words->length, options->operands[i], size);
		words->length = (uint16_t)(words->length + size);
		words->word_count++;
	}
	return CODE_OK;
}

static enum exit_code run_probe(const struct options *options)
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
	question.ca = option_text(options, &ca_option);
	question.trusts_any = option_is_set(options, &no_verify_option);
	code = probe_ask(probe.kind, &question, &error);
	(void)printf("%s\n", code == CODE_OK ? "ok" : error.text);
	if (code == CODE_UNSUPPORTED)
		return (enum exit_code)PROBE_EXIT_CANNOT_RUN;
	if (code == CODE_DENIED && probe_takes_input(&probe))
		return (enum exit_code)PROBE_EXIT_UNTRUSTED;
	return code == CODE_OK ? EXIT_DONE : EXIT_REFUSED;
}

/* --- disks */

static enum exit_code run_disks(const struct options *options)
{
	struct error error;

	if (options->operand_count == 1 && strcmp(options->operands[0], "probe") == 0)
		prober_serve();
	if (options->operand_count != 2 || strcmp(options->operands[0], "list") != 0) {
		(void)fputs("failoverd: disks: expected probe, or list and a unit\n", stderr);
		return EXIT_USAGE;
	}
	if (prober_print_service(options->operands[1], &error) == CODE_OK)
		return EXIT_DONE;
	(void)fprintf(stderr, "failoverd: disks: %s\n", error.text);
	return EXIT_REFUSED;
}

/* --- witness-store */

static enum exit_code run_witness_store(const struct options *options)
{
	(void)options;
	if (sodium_init() < 0) {
		(void)fputs("failoverd: witness-store: libsodium cannot be initialized\n", stderr);
		return EXIT_REFUSED;
	}
	message_serve();
	return EXIT_DONE;
}

static enum exit_code run_certificate(const struct options *options)
{
	const uint8_t compare = (uint8_t)strtoul(options->operands[1], NULL, 10);
	char hex[2 * CERTIFICATE_DIGEST_BYTES + 1];
	struct certificate certificate;
	struct error error;

	platform_no_core_dumps(); /* the private key may be in the certificate's file */
	if (certificate_read(options->operands[0], compare, &certificate, &error) != CODE_OK) {
		(void)printf("%s\n", error.text);
		return error.code == CODE_NOT_FOUND ? (enum exit_code)CERTIFICATE_EXIT_MISSING
		                                    : EXIT_REFUSED;
	}
	(void)sodium_bin2hex(hex, sizeof hex, certificate.digest, sizeof certificate.digest);
	(void)printf("%s %" PRId64 "\n", hex, certificate.ends_ms);
	return EXIT_DONE;
}

const struct subcommand command_certificate = {
    .name = "internal certificate",
    .operands = "FILE PARTS",
    .least = 2,
    .most = 2,
    .run = run_certificate,
    .summary = "print the digest and the expiry of a certificate",
    .details = "For [match] sections. PARTS is 0 for the fingerprint, or a sum of 2 (subject), 4 "
	       "(issuer) and 8 (public key). The expiry is in milliseconds since 1970.\n"
	       "Exit code 3: there is no such certificate.",
};

const struct subcommand command_unit = {
    .name = "internal unit",
    .operands = "ACTION UNIT [WORD...]",
    .least = 2,
    .most = OPERANDS_MAX,
    .options = {&option_timeout},
    .run = run_unit,
    .summary = "start, stop, watch or query a service",
    .details = "For resources of type service. ACTION is start, await, stop, confirm, clear, "
	       "reload, status, find, sweep, standby or watch; none consults the cluster. WORDs "
	       "are start parameters. With watch, "
	       "--timeout is how long the unit may be down while others restart it.\nExit code 0: "
	       "done, and it is up; 1: not done; 3: it is down; 4: the service manager does not "
	       "answer; 5: its stop command failed, and it may still run.",
};

const struct subcommand command_dns = {
    .name = "internal dns",
    .operands = "ACTION NAME TARGET",
    .least = 3,
    .most = 3,
    .options = {&server_option, &ttl_option, &tsig_key_option, &keytab_option},
    .run = run_dns,
    .summary = "set or query a name in the DNS",
    .details = "For resources of type dns. ACTION is start, which points NAME to TARGET; watch, "
	       "which does so if it points elsewhere; status, which only queries; try, which "
	       "sends an update that changes nothing; or stop, which "
	       "does nothing.\nExit code 0: NAME points to TARGET; 1: it does not, or no server "
	       "answers.",
};

const struct subcommand command_spn = {
    .name = "internal spn",
    .operands = "NAME KEYTAB",
    .least = 2,
    .most = 2,
    .run = run_spn,
    .summary = "test a service principal name",
    .details = "Gets a Kerberos ticket for NAME. Exit code 0: KEYTAB decrypts it; 1: it does not, "
	       "or there is none.",
};

const struct subcommand command_health_port = {
    .name = "internal health-port",
    .operands = "ACTION PORT",
    .least = 2,
    .most = 2,
    .run = run_health_port,
    .summary = "answer the health probes of a load balancer",
    .details = "For resources of type health_port. ACTION is serve, which does not consult the "
	       "cluster; or try, which only finds out whether the TCP port can be opened.\nExit "
	       "code 1: it cannot.",
};

const struct subcommand command_probe = {
    .name = "internal probe",
    .operands = "KIND WORD...",
    .least = 1,
    .most = OPERANDS_MAX,
    .options = {&ca_option, &no_verify_option},
    .run = run_probe,
    .summary = "run one probe",
    .details =
	"Takes the words of the key 'probe' in the configuration, except for exec, whose command "
	"can be run directly. The word - reads them from standard input, each with a zero byte. "
	"Prints the result. Exit code 0: it succeeded; 1: it failed; 5: the certificate of another "
	"host cannot be verified.",
};

const struct subcommand command_witness_store = {
    .name = "internal witness-store",
    .operands = "PLACE",
    .least = 1,
    .most = 1,
    .run = run_witness_store,
    .summary = "serve the store of a passive witness",
    .details = "Answers the daemon's requests on standard input. PLACE only identifies the process "
	       "in listings.",
};

const struct subcommand command_disks = {
    .name = "internal disks",
    .operands = "ACTION [UNIT]",
    .least = 1,
    .most = 2,
    .run = run_disks,
    .summary = "probe file systems",
    .details = "ACTION is probe, which answers the daemon's requests on standard input; or list, "
	       "which prints the paths that UNIT names.",
};
