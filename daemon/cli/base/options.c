/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The option table and its parser. A value may follow its option as the next word or after '='.
 * What the options mean is up to the subcommands.
 */
#include "daemon/cli/base/options.h"

#include <stdio.h>
#include <string.h>

#include "config/value.h"
#include "daemon/platform/files.h"

struct option {
	const char *name;
	const char *value; /* as help shows it; NULL: the option takes none */
	/* NULL: the field at `at`, a text if the option takes a value, else a bool. */
	enum code (*set)(struct options *options, const char *value, struct error *error);
	const char *help;
	size_t at;
};

static enum code set_log_level(struct options *options, const char *value, struct error *error)
{
	static const char *const words[] = {
	    [LEVEL_ERROR] = "error",
	    [LEVEL_WARNING] = "warning",
	    [LEVEL_INFO] = "info",
	    [LEVEL_DEBUG] = "debug",
	};

	for (unsigned i = 0; i < sizeof words / sizeof words[0]; i++) {
		if (strcmp(words[i], value) == 0) {
			options->log_level = (enum note_level)i;
			options->log_word = words[i];
			return CODE_OK;
		}
	}
	return error_set(error, CODE_INVALID,
	                 "\"%s\" is not a log level; expected error, warning, info or debug",
	                 value);
}

static enum code set_ttl(struct options *options, const char *value, struct error *error)
{
	return value_span(value, &options->ttl, error);
}

static enum code set_timeout(struct options *options, const char *value, struct error *error)
{
	struct span timeout;
	enum code code = value_span(value, &timeout, error);

	if (code != CODE_OK)
		return code;
	if (timeout.ns < span_ms(1).ns || timeout.ns > span_ms(24 * 3600 * 1000).ns)
		return error_set(error, CODE_INVALID, "%s is out of range; expected 1ms to 24h",
		                 value);
	options->timeout = timeout;
	options->has_timeout = true;
	return CODE_OK;
}

static enum code set_for(struct options *options, const char *value, struct error *error)
{
	enum code code = value_span(value, &options->duration, error);

	if (code == CODE_OK && options->duration.ns > span_ms(24 * 3600 * 1000).ns)
		return error_set(error, CODE_INVALID, "%s is out of range; expected 0 to 24h",
		                 value);
	return code;
}

static enum code set_timing(struct options *options, const char *value, struct error *error)
{
	enum code code = value_span(value, &options->timing, error);

	options->has_timing = true;
	if (code == CODE_OK && options->timing.ns > span_ms(24 * 3600 * 1000).ns)
		return error_set(error, CODE_INVALID, "%s is out of range; expected 0 to 24h",
		                 value);
	return code;
}

static enum code set_hold(struct options *options, const char *value, struct error *error)
{
	return value_span(value, &options->hold, error);
}

static const struct option table[OPTIONS] = {
    [OPTION_CONFIG] = {"--config", "FILE", NULL, "configuration", offsetof(struct options, config)},
    [OPTION_KEY] = {"--key", "FILE", NULL, "secret key of this host",
                    offsetof(struct options, key)},
    [OPTION_STATE_DIR] = {"--state-dir", "DIR", NULL, "the state that survives a reboot",
                          offsetof(struct options, state_dir)},
    [OPTION_RUN_DIR] = {"--run-dir", "DIR", NULL, "control socket and lock",
                        offsetof(struct options, run_dir)},
    [OPTION_LOG_LEVEL] = {"--log-level", "LEVEL", set_log_level,
                          "error, warning, info or debug (info)", 0},
    [OPTION_OUT] = {"--out", "FILE", NULL, "where the new secret key goes",
                    offsetof(struct options, out)},
    [OPTION_JSON] = {"--json", NULL, NULL, "print JSON, as failoverd-status(5) describes",
                     offsetof(struct options, json)},
    [OPTION_ALL] = {"--all", NULL, NULL, "check: every member; timeline: every line",
                    offsetof(struct options, all)},
    [OPTION_WATCH] = {"--watch", NULL, NULL, "follow the changes until interrupted",
                      offsetof(struct options, watch)},
    [OPTION_WAIT] = {"--wait", NULL, NULL, "wait until the role is up on the target",
                     offsetof(struct options, wait)},
    [OPTION_TIMEOUT] = {"--timeout", "TIME", set_timeout, "give up after this time (30s)", 0},
    [OPTION_BINARY] = {"--binary", NULL, NULL, "has no effect; earlier versions need it",
                       offsetof(struct options, binary)},
    [OPTION_EXPIRED] = {"--expired", NULL, NULL, "only roles whose lease has expired",
                        offsetof(struct options, expired)},
    [OPTION_DRY_RUN] = {"--dry-run", NULL, NULL, "only print what would happen",
                        offsetof(struct options, dry_run)},
    [OPTION_RELOAD] = {"--reload", NULL, NULL, "only have the resource reread its files",
                       offsetof(struct options, reload)},
    [OPTION_FAILBACK] = {"--failback", NULL, NULL, "then move back the roles that prefer it",
                         offsetof(struct options, failback)},
    [OPTION_HOME] = {"--home", NULL, NULL, "to the node that the role lists first",
                     offsetof(struct options, home)},
    [OPTION_FOR] = {"--for", "TIME", set_for, "for how long (30m); 0 ends it now", 0},
    [OPTION_NOTE] = {"--note", "TEXT", NULL, "why, for others who look at the status",
                     offsetof(struct options, note)},
    [OPTION_HOLD] = {"--hold", "TIME", set_hold, "how long the role stays on each node (0)", 0},
    [OPTION_HOLDS] = {"--hold", NULL, NULL, "an owner that loses quorum keeps its roles",
                      offsetof(struct options, holds)},
    [OPTION_CONNECT] = {"--connect", "ADDRESS:PORT", NULL,
                        "measure how long a client could not connect there",
                        offsetof(struct options, connect)},
    [OPTION_SERVER] = {"--server", "ADDRESS", NULL, "the name server, or ADDRESS:PORT",
                       offsetof(struct options, server)},
    [OPTION_TTL] = {"--ttl", "TIME", set_ttl, "how long others may cache the record (30s)", 0},
    [OPTION_TSIG_KEY] = {"--tsig-key", "FILE", NULL, "the key that signs updates",
                         offsetof(struct options, tsig_key)},
    [OPTION_KEYTAB] = {"--keytab", "FILE", NULL, "the same with Kerberos",
                       offsetof(struct options, keytab)},
    [OPTION_USER] = {"--user", "NAME", NULL, "run the service as this user",
                     offsetof(struct options, user)},
    [OPTION_FIX_START_TYPE] = {"--fix-start-type", NULL, NULL,
                               "only roles start the services that they have",
                               offsetof(struct options, fix_start_type)},
    [OPTION_TIMING] = {"--timing", "TIME", set_timing,
                       "how short a lease can be, measured so long (60s); 0: so far", 0},
    [OPTION_SINCE] = {"--since", "TIME", NULL, "only what happened since then: 10m, 03:12",
                      offsetof(struct options, moment)},
    [OPTION_AT] = {"--at", "TIME", NULL, "the last one before that: 10m, 03:12",
                   offsetof(struct options, moment)},
    [OPTION_LISTEN] = {"--listen", "ADDRESS:PORT", NULL, "where to serve (127.0.0.1:7361)",
                       offsetof(struct options, listen)},
    [OPTION_CLUSTER] = {"--cluster", "NAME", NULL, "of the new cluster",
                        offsetof(struct options, cluster)},
    [OPTION_NAME] = {"--name", "NAME", NULL, "of this host in the cluster (its host name)",
                     offsetof(struct options, name)},
    [OPTION_ADDRESS] = {"--address", "ADDRESS,...", NULL, "where the others reach this host",
                        offsetof(struct options, address)},
    [OPTION_MEMBERS] = {"--members", "NUMBER", NULL, "of hosts, this one and witnesses included",
                        offsetof(struct options, members)},
    [OPTION_PRESET] = {"--timing", "PRESET", NULL, "lan, fast, ultra or wan (lan)",
                       offsetof(struct options, preset)},
    [OPTION_ROLE] = {"--role", "NAME", NULL, "of the first role (web)",
                     offsetof(struct options, role)},
    [OPTION_VIRTUAL_ADDRESS] = {"--virtual-address", "ADDRESS/PREFIX", NULL, "that role has it",
                                offsetof(struct options, virtual_address)},
    [OPTION_INTERFACE] = {"--interface", "NAME", NULL, "where the virtual address belongs",
                          offsetof(struct options, interface)},
    [OPTION_WITHOUT] = {"--without", "MEMBER,...", NULL, "leave these members out",
                        offsetof(struct options, without)},
    [OPTION_WITNESS] = {"--witness", NULL, NULL, "this host only votes",
                        offsetof(struct options, witness)},
    [OPTION_START] = {"--start", NULL, NULL, "then check this host and start the daemon",
                      offsetof(struct options, start)},
    [OPTION_NO_WAIT] = {"--no-wait", NULL, NULL, "with --start: do not wait for a quorum",
                        offsetof(struct options, no_wait)},
    [OPTION_HTML] = {"--html", NULL, NULL, "with --all: print a page for a browser",
                     offsetof(struct options, html)},
    [OPTION_ABOUT] = {"--role", "NAME", NULL, "only decisions about this role",
                      offsetof(struct options, role)},
    [OPTION_UNTIL] = {"--until", "TIME", NULL, "only what happened until then: 10m, 03:12",
                      offsetof(struct options, until)},
    [OPTION_STEP] = {"--step", NULL, NULL, "wait for Enter after each decision",
                     offsetof(struct options, step)},
    [OPTION_SCENARIO] = {"--scenario", NULL, NULL, "print what happened as a test scenario",
                         offsetof(struct options, scenario)},
    [OPTION_FORCE] = {"--force", NULL, NULL, "override a refusal that suggests this option",
                      offsetof(struct options, force)},
    [OPTION_STORE_USER] = {"--user", "NAME", NULL, "who reads and writes it (failoverd-services)",
                           offsetof(struct options, user)},
    [OPTION_CLUSTERS] = {"--clusters", "DIR", NULL,
                         "be a witness of each cluster that has a file there",
                         offsetof(struct options, clusters)},
    [OPTION_OF_CLUSTER] = {"--cluster", "NAME", NULL,
                           "which cluster, if this host is a witness of many",
                           offsetof(struct options, cluster)},
    [OPTION_WHAT_IF] = {"--what-if", NULL, NULL, "only the table of failures",
                        offsetof(struct options, what_if)},
    [OPTION_JOIN] = {"--join", NULL, NULL, "give no vote until the other voters are heard",
                     offsetof(struct options, join)},
    [OPTION_VOTERS] = {"--voters", "MEMBER,...", NULL, "the members that are to vote",
                       offsetof(struct options, members)},
    [OPTION_REASON] = {"--reason", "TEXT", NULL, "why, for the log of every member",
                       offsetof(struct options, note)},
    [OPTION_OTHERS_ARE_OFF] = {"--others-are-off", NULL, NULL, "you have made sure of that",
                               offsetof(struct options, others_are_off)},
    [OPTION_HELP] = {"--help", NULL, NULL, "print this", offsetof(struct options, help)},
};

/* Index of the option that `word` names up to its '=' or end; OPTIONS when there is none. Of two
 * with one name, that of this command. */
static unsigned find_option(const char *word, uint64_t accepts)
{
	size_t length = strcspn(word, "=");
	unsigned found = OPTIONS;

	for (unsigned i = 0; i < OPTIONS; i++) {
		if (strlen(table[i].name) != length || strncmp(table[i].name, word, length) != 0)
			continue;
		if ((accepts & option_bit(i)) != 0)
			return i;
		found = i;
	}
	return found;
}

static enum code take(const struct option *option, struct options *options, const char *value,
                      struct error *error)
{
	char *field = (char *)options + option->at;

	if (option->set != NULL)
		return option->set(options, value, error);
	if (value != NULL)
		memcpy(field, &value, sizeof value);
	else
		*(bool *)(void *)field = true;
	return CODE_OK;
}

/* What the option means where no value follows it; NULL: it needs one, or takes none. */
static const char *implied_value(unsigned option)
{
	return option == OPTION_TIMING ? "60s" : NULL;
}

/* Applies the option at argv[*at]; *at moves on to a value that stands in the next word. */
static enum code apply(int argc, char **argv, int *at, uint64_t accepts, struct options *options,
                       struct error *error)
{
	const char *word = argv[*at];
	unsigned found = find_option(word, accepts);
	const char *value = strchr(word, '=');

	if (found == OPTIONS)
		return error_set(error, CODE_INVALID, "unknown option %s", word);
	if ((accepts & option_bit(found)) == 0)
		return error_set(error, CODE_INVALID, "%s is not valid for this command",
		                 table[found].name);
	if (value != NULL)
		value++;
	if (table[found].value == NULL && value != NULL)
		return error_set(error, CODE_INVALID, "%s takes no value", table[found].name);
	if (value == NULL && (*at + 1 == argc || argv[*at + 1][0] == '-'))
		value = implied_value(found);
	if (table[found].value != NULL && value == NULL) {
		if (*at + 1 == argc)
			return error_set(error, CODE_INVALID, "%s needs a %s", table[found].name,
			                 table[found].value);
		value = argv[++*at];
	}
	if (value != NULL && value[0] == '\0')
		return error_set(error, CODE_INVALID, "%s needs a %s, not an empty word",
		                 table[found].name, table[found].value);
	if (take(&table[found], options, value, error) != CODE_OK)
		return error_wrap(error, "%s", table[found].name);
	return CODE_OK;
}

/* A key that the service manager hands over is the daemon's alone, and so comes first. */
static const char *default_key(struct options *options)
{
	return platform_secret_handed("node.key", options->handed_key, sizeof options->handed_key)
	           ? options->handed_key
	           : platform_places()->key;
}

enum code options_parse(int argc, char **argv, uint64_t accepts, struct options *options,
                        struct error *error)
{
	const struct platform_places *places = platform_places();
	bool only_operands = false;

	*options = (struct options){
	    .config = places->config,
	    .state_dir = places->state_dir,
	    .run_dir = places->run_dir,
	    .out = places->key,
	    .log_level = LEVEL_INFO,
	    .log_word = "info",
	    .timeout = span_ms(30000),
	    .duration = span_ms(30 * 60 * 1000),
	    .ttl = span_ms(30000),
	    .listen = "127.0.0.1:7361",
	};
	for (int i = 0; i < argc; i++) {
		if (!only_operands && strcmp(argv[i], "--") == 0) {
			only_operands = true;
		} else if (!only_operands && argv[i][0] == '-' && argv[i][1] != '\0') {
			enum code code = apply(argc, argv, &i, accepts | option_bit(OPTION_HELP),
			                       options, error);
			if (code != CODE_OK)
				return code;
		} else if (options->operand_count == OPERANDS_MAX) {
			return error_set(error, CODE_INVALID, "unexpected argument: %s", argv[i]);
		} else {
			options->operands[options->operand_count++] = argv[i];
		}
	}
	if (options->key == NULL)
		options->key = default_key(options);
	return CODE_OK;
}

/* The default that depends on the system; NULL: there is none. */
static const char *place_of(unsigned option)
{
	const struct platform_places *places = platform_places();

	switch (option) {
	case OPTION_CONFIG:
		return places->config;
	case OPTION_KEY:
	case OPTION_OUT:
		return places->key;
	case OPTION_STATE_DIR:
		return places->state_dir;
	case OPTION_RUN_DIR:
		return places->run_dir;
	default:
		return NULL;
	}
}

struct option_words options_words(enum option_kind kind)
{
	return (struct option_words){table[kind].name, table[kind].value, table[kind].help};
}

void options_print(uint64_t accepts)
{
	for (unsigned i = 0; i < OPTIONS; i++) {
		const char *place = place_of(i);
		char left[32];

		if ((accepts & option_bit(i)) == 0)
			continue;
		(void)snprintf(left, sizeof left, "%s %s", table[i].name,
		               table[i].value != NULL ? table[i].value : "");
		(void)printf("  %-18s  %s%s%s%s\n", left, table[i].help, place != NULL ? " (" : "",
		             place != NULL ? place : "", place != NULL ? ")" : "");
	}
}
