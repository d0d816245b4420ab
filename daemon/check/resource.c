/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether an agent is here, and what it says of its parameters and time-outs. It is asked for its
 * meta-data; what it says of itself is advice, for some agents say what is not so.
 */
#include "daemon/check/resource.h"

#include <stdio.h>
#include <string.h>

#include "config/nearest.h"
#include "config/print.h"
#include "daemon/check/program.h"
#include "daemon/check/report.h"
#include "daemon/platform/run_as.h"
#include "daemon/resource/kinds/dns.h"
#include "daemon/resource/kinds/ocf.h"
#include "daemon/resource/kinds/script.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/stop_time.h"
#include "daemon/run/account.h"
#include "daemon/run/output_lines.h"

/*
 * Whether a script can be brought down in the time that others wait for it, and what can tell that
 * it is. How long its `stop` takes nobody knows before it ran here, so nothing is run: the daemon
 * measures it.
 */

enum { ROW_BYTES = NAME_BYTES + 16, TEXT_BYTES = 512 };

void script_check_time(struct check *check, const struct config_resource *resource)
{
	const struct timing timing = check->config->setup.timing;
	const struct stop_time time = stop_time_find(check->run_dir, resource);
	char row[ROW_BYTES], text[TEXT_BYTES], longest[SPAN_TEXT_BYTES], release[SPAN_TEXT_BYTES];

	(void)snprintf(row, sizeof row, "%s stop time", resource->name);
	span_text(timing.release, release);
	span_text(span_ms(time.longest.ns / 1000000 + 1), longest);
	if (!time.is_known)
		(void)snprintf(text, sizeof text,
		               "not measured since this host booted; it should take at most half "
		               "of release (%s)",
		               release);
	else if (stop_time_is_long(&time, timing))
		(void)snprintf(text, sizeof text,
		               "took up to %s, more than half of release (%s): after a lost lease "
		               "another node may start it before it is down; set a longer release, "
		               "or escalate, watchdog or fence",
		               longest, release);
	else
		(void)snprintf(text, sizeof text, "took up to %s; release is %s", longest, release);
	if (stop_time_is_long(&time, timing))
		check_warn(check, row, text);
	else
		check_fine(row, text);
}

static bool has_word(const struct command *command, const char *wanted)
{
	const char *word = command->words;

	for (uint8_t i = 0; i < command->word_count; i++, word += strlen(word) + 1)
		if (strcmp(word, wanted) == 0)
			return true;
	return false;
}

/* `systemctl is-active` ends with 3 for a unit that is down and for one on its way down; only the
 * word that it writes tells them apart. */
static bool hides_the_word(const struct command *status)
{
	return has_word(status, "is-active") &&
	       (has_word(status, "--quiet") || has_word(status, "-q"));
}

static void check_stop(struct check *check, const struct config_resource *resource)
{
	char row[ROW_BYTES];

	(void)snprintf(row, sizeof row, "%s status", resource->name);
	script_check_time(check, resource);
	if (resource->status.word_count == 0)
		check_warn(check, row,
		           "without a status command only a stop that exits with 0 proves that it "
		           "is down");
	else if (hides_the_word(&resource->status))
		check_warn(check, row,
		           "with --quiet a unit that is still stopping seems to be down: remove it "
		           "from the status command");
}

void script_check(struct check *check, const struct config_resource *config)
{
	check_program(check, config, "start");
	(void)check_services(check, config);
	check_stop(check, config);
}

enum { LINE_BYTES = 160 };

/* What a resource is told. */
struct talk {
	struct check *check;
	const struct config_resource *resource;
	const struct user *user; /* NULL: that of the daemon */
	char row[ROW_BYTES];
	struct ocf_answer answer;
	struct ocf_metadata metadata;
};

/* Packages of Debian and Ubuntu. */
static const char *package_of(const char *agent)
{
	static const struct {
		const char *provider, *package;
	} rows[] = {{"ocf:heartbeat:", "resource-agents"},
	            {"ocf:pacemaker:", "pacemaker-resource-agents"},
	            {"ocf:linbit:", "drbd-utils"}};
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
		if (strncmp(agent, rows[i].provider, strlen(rows[i].provider)) == 0)
			return rows[i].package;
	return NULL;
}

static bool is_here(struct talk *talk)
{
	const char *package = package_of(talk->resource->agent);
	struct error error;
	if (platform_may_use(NULL, talk->resource->start.words, USE_EXECUTE, &error) !=
	    CODE_NOT_FOUND)
		return true;
	(void)error_set(&error, CODE_NOT_FOUND, "%s is not installed: there is no %s%s%s",
	                talk->resource->agent, talk->resource->start.words,
	                package == NULL ? "" : "; it is in the package ",
	                package == NULL ? "" : package);
	check_lack(talk->check, talk->row, &error);
	return false;
}

static bool is_set(const struct talk *talk, const char *wanted)
{
	const char *name = NULL, *value;
	while (option_next(&talk->resource->parameters, &name, &value))
		if (strcmp(name, wanted) == 0)
			return true;
	return false;
}

static bool is_known(const struct ocf_metadata *metadata, const char *name)
{
	for (unsigned i = 0; i < metadata->parameter_count; i++)
		if (strcmp(metadata->parameters[i].name, name) == 0)
			return true;
	return false;
}

static void check_parameters(struct talk *talk)
{
	const struct ocf_metadata *metadata = &talk->metadata;
	const char *name = NULL, *value;
	char text[TEXT_BYTES], sentence[GUESS_SENTENCE_BYTES];
	while (option_next(&talk->resource->parameters, &name, &value)) {
		struct guess guess = guess_of(name);
		if (is_known(metadata, name))
			continue;
		for (unsigned i = 0; i < metadata->parameter_count; i++)
			guess_offer(&guess, metadata->parameters[i].name);
		guess_sentence(&guess, sentence);
		(void)snprintf(text, sizeof text, "the agent does not know the parameter '%s'; %s",
		               name, sentence);
		check_warn(talk->check, talk->row, text);
	}
	for (unsigned i = 0; i < metadata->parameter_count; i++) {
		name = metadata->parameters[i].name;
		if (!metadata->parameters[i].is_required || is_set(talk, name))
			continue;
		(void)snprintf(text, sizeof text, "the agent requires a parameter '%s'", name);
		check_warn(talk->check, talk->row, text);
	}
}

static void check_time(struct talk *talk, const char *key, struct span is, struct span advised)
{
	char text[TEXT_BYTES], ours[SPAN_TEXT_BYTES], theirs[SPAN_TEXT_BYTES];
	if (is.ns == 0 || advised.ns <= is.ns)
		return;
	span_text(is, ours);
	span_text(advised, theirs);
	(void)snprintf(text, sizeof text, "the agent advises %s = %s; it is %s", key, theirs, ours);
	check_warn(talk->check, talk->row, text);
}

static void show_times(const struct talk *talk)
{
	const struct action_times times = times_of(talk->resource, &talk->metadata.advised);
	char text[TEXT_BYTES], start[SPAN_TEXT_BYTES], stop[SPAN_TEXT_BYTES];
	char status[SPAN_TEXT_BYTES], interval[SPAN_TEXT_BYTES];
	span_text(times.start, start);
	span_text(times.stop, stop);
	span_text(times.status, status);
	span_text(times.interval, interval);
	(void)snprintf(text, sizeof text, "start may take %s, stop %s, monitor %s every %s", start,
	               stop, status, interval);
	check_fine(talk->row, text);
}

/* Only a warning: meta-data does not tell whether an agent needs promotion or merely offers it.
 * Those that are known to need it are refused with the configuration. */
static void check_promotion(struct talk *talk)
{
	static const char *const can_do_without[] = {
	    "ocf:heartbeat:SAPInstance", "ocf:heartbeat:db2",   "ocf:heartbeat:mysql",
	    "ocf:heartbeat:pgsql",       "ocf:heartbeat:redis",
	};
	if (!talk->metadata.is_promotable)
		return;
	for (size_t i = 0; i < sizeof can_do_without / sizeof *can_do_without; i++)
		if (strcmp(talk->resource->agent, can_do_without[i]) == 0)
			return;
	check_warn(talk->check, talk->row,
	           "the agent has an action promote, which failoverd never runs: use it only if "
	           "start alone makes its service usable, and not a replica");
}

static void check_metadata(struct talk *talk)
{
	const struct config_resource *resource = talk->resource;
	const struct ocf_metadata *metadata = &talk->metadata;
	struct error error;
	if (ocf_ask(resource, "meta-data", talk->user, &talk->answer, &error) != CODE_OK) {
		check_warn(talk->check, talk->row, error.text);
		return;
	}
	ocf_metadata_read(talk->answer.text, talk->answer.length, resource->status_depth,
	                  &talk->metadata);
	check_promotion(talk);
	if (metadata->parameter_count == 0 && metadata->advised.start.ns == 0) {
		check_warn(talk->check, talk->row, "the agent has no meta-data");
		return;
	}
	check_parameters(talk);
	check_time(talk, "start_timeout", resource->start_timeout, metadata->advised.start);
	check_time(talk, "stop_timeout", resource->stop_timeout, metadata->advised.stop);
	check_time(talk, "status_timeout", resource->status_timeout, metadata->advised.status);
}

static void ignore_line(void *context, const char *line, uint64_t left_out)
{
	(void)context;
	(void)line;
	(void)left_out;
}

/* Where the files that it looks for come with the role, a node that does not own it lacks them. */
static void check_validation(struct talk *talk)
{
	const struct config_resource *resource = talk->resource;
	const char *(*meaning)(int) = ocf_ops.dialect->meanings[COMMAND_START];
	enum { NOT_SUPPORTED = 3 };
	char text[TEXT_BYTES];
	struct output_lines lines;
	struct error error;
	if (resource->user[0] != '\0' && talk->user == NULL)
		return; /* told already */
	if (ocf_ask(resource, "validate-all", talk->user, &talk->answer, &error) != CODE_OK ||
	    !talk->answer.end.exited)
		return;
	const int status = talk->answer.end.status;
	if (meaning(status) == NULL || status == NOT_SUPPORTED)
		return;
	output_lines_init(&lines, ignore_line, NULL);
	output_lines_feed(&lines, talk->answer.text, talk->answer.length, platform_now());
	output_lines_end(&lines, platform_now());
	(void)snprintf(
	    text, sizeof text,
	    "validate-all exited with status %d (%s): %.160s; ignore this if the agent works, "
	    "or what it misses is there only with the role",
	    status, *meaning(status) == '\0' ? "unknown" : meaning(status), lines.last);
	check_warn(talk->check, talk->row, text);
}

/* Of a disk that moves, two hosts that both mount it when they boot destroy the data. */
static void check_boot(struct talk *talk)
{
	const char *name = NULL, *value, *directory = "";
	char line[LINE_BYTES * 4], place[LINE_BYTES], options[LINE_BYTES];
	struct error error;
	if (strcmp(talk->resource->agent, "ocf:heartbeat:Filesystem") != 0)
		return;
	while (option_next(&talk->resource->parameters, &name, &value))
		if (strcmp(name, "directory") == 0)
			directory = value;
	FILE *table = fopen("/etc/fstab", "re");
	while (table != NULL && fgets(line, sizeof line, table) != NULL) {
		if (sscanf(line, " %*[^# \t] %159s %*s %159s", place, options) != 2 ||
		    strcmp(place, directory) != 0 || strstr(options, "noauto") != NULL)
			continue;
		(void)error_set(&error, CODE_EXISTS,
		                "/etc/fstab mounts %s when this host boots, even if another node "
		                "owns the role: add noauto to its options",
		                directory);
		check_lack(talk->check, talk->row, &error);
	}
	if (table != NULL)
		(void)fclose(table);
}

/* Packages enable their services, and the agent finds one that runs and is content. */
static void check_service(const struct talk *talk)
{
	static const struct {
		const char *agent, *unit;
	} rows[] = {
	    {"apache", "apache2.service"},       {"dhcpd", "isc-dhcp-server.service"},
	    {"mysql", "mariadb.service"},        {"named", "named.service"},
	    {"nfsserver", "nfs-server.service"}, {"nginx", "nginx.service"},
	    {"pgsql", "postgresql.service"},     {"postfix", "postfix.service"},
	    {"redis", "redis-server.service"},   {"slapd", "slapd.service"},
	    {"squid", "squid.service"},          {"varnish", "varnish.service"},
	    {"vsftpd", "vsftpd.service"},
	};
	const char *agent = strrchr(talk->resource->agent, ':') + 1;
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
		if (strcmp(agent, rows[i].agent) == 0)
			check_unit_of(talk->check, talk->resource, rows[i].unit);
}

void ocf_check(struct check *check, const struct config_resource *resource)
{
	struct talk talk = {.check = check, .resource = resource};
	struct user user;
	(void)snprintf(talk.row, sizeof talk.row, "%s agent", resource->name);
	if (resource->user[0] != '\0' && platform_user(resource->user, &user, NULL) == CODE_OK)
		talk.user = &user;
	if (!is_here(&talk))
		return;
	check_program(check, resource, "agent");
	if (strcmp(resource->user, "root") == 0 && platform_root_is_limited(check->guard))
		check_warn(
		    check, talk.row,
		    "most agents need all rights of root, which the unit denies: install its "
		    "drop-in ocf.conf, see failoverd-security(7)");
	script_check_time(check, resource);
	check_boot(&talk);
	check_service(&talk);
	check_metadata(&talk);
	show_times(&talk);
	check_validation(&talk);
}

/*
 * The programs, the key, and the server. Whether that accepts an update is known only after one,
 * and a question changes nothing.
 */

static void check_key(struct check_subject *on, const char *key, const char *path)
{
	struct error error;
	if (path[0] == '\0')
		return;
	if (platform_may_use(on->user, path, USE_READ, &error) != CODE_OK)
		subject_refuse(on, key, path, USE_READ, &error);
	else
		subject_place(on, key, path);
}

static void check_server(struct check *check, const struct config_resource *config,
                         const struct dns_name *name)
{
	char row[ROW_BYTES], is[DNS_TEXT_BYTES], text[DNS_TEXT_BYTES + CONFIG_HOST_BYTES + 16];
	struct dns_records found;
	struct error error;
	(void)snprintf(row, sizeof row, "%s server", config->name);
	const enum code code = dns_ask(name, &found, &error);
	if (code == CODE_OK) {
		dns_records_text(&found, is);
		(void)snprintf(text, sizeof text, "%s leads to %s", config->record, is);
		check_fine(row, text);
	} else if (code == CODE_INVALID) {
		check_lack(check, row, &error);
	} else {
		check_warn(check, row, error.text); /* the role runs without it */
	}
}

/* With their keys. False: one of the programs is missing. */
static bool check_programs(struct check_subject *on, const struct config_resource *config)
{
	static const char *const programs[] = {"dig", "nsupdate"};
	bool has_programs = true;
	for (size_t i = 0; i < sizeof programs / sizeof *programs; i++) {
		if (subject_looks_up(on, programs[i]))
			continue;
		subject_miss(on, "program", programs[i],
		             "not installed; it is in the package bind9-dnsutils");
		has_programs = false;
	}
	check_key(on, "tsig_key", config->tsig_key);
	check_key(on, "keytab", config->keytab);
	return has_programs;
}

void dns_check(struct check *check, const struct config_resource *config)
{
	const struct dns_name name = {.record = config->record,
	                              .server = config->server,
	                              .port = config->server_port,
	                              .tsig_key =
	                                  config->tsig_key[0] == '\0' ? NULL : config->tsig_key};
	struct check_subject on = {.check = check, .resource = config->name};
	struct user user;
	struct error error;

	if (config->user[0] != '\0' && account_find(config->user, &user, &error) != CODE_OK) {
		subject_lacks_user(&on, config->user, &error);
		return;
	}
	on.user = config->user[0] != '\0' ? &user : NULL;
	if (!dns_needs_programs(&name) || check_programs(&on, config))
		check_server(check, config, &name);
}
