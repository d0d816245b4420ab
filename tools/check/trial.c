/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs probes, status commands and the commands of matches once, with the user, directory and
 * environment that the daemon gives them. A probe fails by design while its resource is down, so
 * only its output can show that it would fail with the resource up, too.
 */
#include <stdio.h>
#include <string.h>

#include "config/command.h"
#include "config/health_port.h"
#include "config/match.h"
#include "config/print.h"
#include "config/probe.h"
#include "config/resource_type.h"
#include "config/text.h"
#include "daemon/child/account.h"
#include "daemon/child/program.h"
#include "daemon/io/certificate.h"
#include "daemon/platform/process.h"
#include "daemon/platform/service_check.h"
#include "daemon/readiness/match/digest.h"
#include "daemon/resource/probe/builtin.h"
#include "daemon/resource/probe/run.h"
#include "daemon/resource/task.h"
#include "tools/check/checks.h"
#include "tools/check/program.h"

enum {
	OUTPUT_BYTES = 4096,
	QUOTED_BYTES = 100,
	/* The time limit for the trial run of one command. It can be short, since what the sandbox
	 * refuses fails at once. */
	ONE_MS = 2000,
	DOMAIN_MS = 8000, /* the time limit for a domain login and several queries */
	/* The time limit for all trial runs, well within the minute that a whole check may take. */
	ALL_MS = 20000,
};

enum weight {
	WEIGHT_CERTAIN, /* the command would fail even with the resource up */
	/* a certain failure if the program needs a privilege, otherwise doubtful */
	WEIGHT_PRIVILEGED,
	WEIGHT_DOUBTFUL,
};

static const struct symptom {
	const char *words;
	enum weight weight;
} symptoms[] = {
    {"socket: Operation not permitted", WEIGHT_CERTAIN},
    {"error while loading shared libraries", WEIGHT_CERTAIN},
    {"\"no new privileges\" flag", WEIGHT_CERTAIN},
    {"effective uid is not 0", WEIGHT_CERTAIN},
    {"Operation not permitted", WEIGHT_PRIVILEGED},
    {"Permission denied", WEIGHT_DOUBTFUL},
    {"Read-only file system", WEIGHT_DOUBTFUL},
    {"Address family not supported", WEIGHT_DOUBTFUL},
};

/* Returns the first known symptom in the output, or NULL. Sets *line to the symptom's line, or to
 * the first line if there is no symptom. */
static const struct symptom *find_symptom(const char *output, const char **line)
{
	*line = output;
	for (size_t i = 0; i < sizeof symptoms / sizeof *symptoms; i++) {
		const char *at = strstr(output, symptoms[i].words);

		if (at == NULL)
			continue;
		while (at > output && at[-1] != '\n')
			at--;
		*line = at;
		return &symptoms[i];
	}
	return NULL;
}

static void describe(const struct check_subject *on, const struct given *given,
                     const struct program_result *result, const char *line, struct error *text)
{
	const struct child_end *end = &result->end.child;
	char how[CHILD_CAUSE_BYTES + 32], quote[QUOTED_BYTES + 1];

	(void)snprintf(quote, sizeof quote, "%.*s", (int)strcspn(line, "\r\n"), line);
	redact_output(given, quote);
	if (end->exited)
		(void)snprintf(how, sizeof how, "exited with status %d", end->status);
	else
		(void)snprintf(how, sizeof how, "was killed by %s", end->cause);
	(void)error_set(text, CODE_DENIED, "%s%s%s%s %s%s%s", given->command->words,
	                on->user != NULL ? " as user " : "", on->user != NULL ? on->user->name : "",
	                on->check->is_in_unit ? " in failoverd's systemd sandbox" : "", how,
	                quote[0] != '\0' ? ": " : "", quote);
}

/* Adds the row for a trial run. If `is_up`, the resource runs here and the command should have
 * succeeded. */
static void judge(const struct check_subject *on, const char *row, const struct given *given,
                  const struct program_result *result, bool is_up)
{
	const struct child_end *end = &result->end.child;
	const char *line = NULL;
	const struct symptom *symptom = find_symptom(result->text, &line);
	struct error text;

	if (result->end.problem[0] != '\0') {
		check_missing(on->check, row, "%s", result->end.problem);
		return;
	}
	if (end->exited && end->status == 0) {
		check_ok(on->check, row, "it succeeds");
		return;
	}
	describe(on, given, result, line, &text);
	if (symptom != NULL && (symptom->weight == WEIGHT_CERTAIN ||
	                        (symptom->weight == WEIGHT_PRIVILEGED && on->has_privileged)))
		check_missing(on->check, row, "%s", text.text);
	else if (symptom != NULL || !end->exited || is_up || on->has_privileged)
		check_warning(on->check, row, "%s", text.text);
	else
		check_ok(on->check, row,
		         "the command runs, and fails as it should while the resource is down");
}

static const char *role_of(const struct config *config, const struct config_resource *resource)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++)
			if (&config->resources[config->roles[r].resources[i]] == resource)
				return config->setup.roles[r].name;
	return "";
}

static enum code run(const struct check_subject *on, const struct config_resource *config,
                     const char *event, const struct command *command, struct span limit,
                     struct program_result *result, struct error *error)
{
	const struct setup *setup = &on->check->config->setup;
	struct resource_context context = {.node = setup->members[setup->self].name};
	const struct resource resource = {
	    .config = config, .context = &context, .role = role_of(on->check->config, config)};
	struct task_call call;
	struct user self;

	if (on->check->trials.ns >= span_ms(ALL_MS).ns)
		return error_set(error, CODE_TIMEOUT,
		                 "not run: the trial runs of other commands have used up the "
		                 "check's time limit");
	if (!subject_can_act(on))
		return error_set(error, CODE_DENIED,
		                 "not run: this check cannot switch to the command's user");
	if (on->user == NULL && platform_self(&self, NULL) == CODE_OK)
		context.self = &self;
	task_call_fill(&call, &resource, event, command, on->user);
	call.options.name = "trial";
	const struct span most = span_ms(config->type == RESOURCE_DNS ? DOMAIN_MS : ONE_MS);
	const struct instant began = platform_now();
	const enum code code =
	    program_run(&call.options, limit.ns < most.ns ? limit : most, result, error);
	on->check->trials = span_plus(on->check->trials, instant_since(platform_now(), began));
	return code;
}

/* Runs a probe or status command (`event`) as the daemon would, and reports a failure that a
 * stopped resource does not explain. Blocks for `limit` at most. */
static void subject_try(struct check_subject *on, const struct config_resource *resource,
                        const char *event, const struct command *command, struct span limit)
{
	char row[ROW_BYTES], output[OUTPUT_BYTES] = "";
	struct program_result result = {.text = output, .size = sizeof output - 1};
	struct check *check = on->check;
	struct error error;

	if (on->is_wanting)
		return;
	(void)snprintf(row, sizeof row, "%s %s trial", resource->name, event);
	const bool is_up = check_is_up(check, resource);
	/* Skip the trial if the daemon runs the command now: a second run might disturb the
	 * daemon's, and a status command must not overlap a start or a stop. A probe that keeps its
	 * resource from coming up is still tried. */
	const bool is_busy = strcmp(event, "status") == 0 ? !check_is_down(check, resource) : is_up;
	if (is_busy && (check->is_periodic || check_is_file_in_use(check)))
		check_ok(on->check, row,
		         "no trial run is needed: the daemon already runs this command here");
	else if (run(on, resource, event, command, limit, &result, &error) != CODE_OK)
		check_unknown(on->check, row, "%s", error.text);
	else
		judge(on, row, &(struct given){.resource = resource, .command = command}, &result,
		      is_up);
}

void check_program(struct check *check, const struct config_resource *resource, const char *key)
{
	struct check_subject on = {.check = check, .resource = resource->name};
	struct user user;

	check_commands(&on, resource, key, &user);
	/* Try a script's status command, since the daemon runs it on every node unless strays are
	 * ignored. */
	if (resource->type == RESOURCE_SCRIPT && resource->stray != STRAY_IGNORE &&
	    resource->status.word_count > 0)
		subject_try(&on, resource, "status", &resource->status,
		            times_of(resource, NULL).status);
}

void check_by_helper(struct check *check, const char *row, const struct config_resource *resource,
                     const struct command *command)
{
	char output[OUTPUT_BYTES] = "";
	struct program_result result = {.text = output, .size = sizeof output - 1};
	struct user user;
	const struct check_subject on = {.check = check,
	                                 .resource = resource->name,
	                                 .user = resource->user[0] != '\0' ? &user : NULL};
	struct error error;

	if ((on.user != NULL && account_find(resource->user, &user, &error) != CODE_OK) ||
	    run(&on, resource, "status", command, span_ms(DOMAIN_MS), &result, &error) != CODE_OK)
		check_unknown(check, row, "%s", error.text);
	else
		(program_status(&result.end) == 0 ? check_ok : check_warning)(
		    check, row, "%s%.*s", result.end.problem, (int)strcspn(output, "\r\n"), output);
}

/* Checks that the TCP port of a health_port resource is free. Another program on the port would
 * draw the clients to a node that does not own the role. */
void check_health_port(struct check *check, const struct config_resource *resource)
{
	const struct check_name row = check_name(resource->name, "port");
	char output[OUTPUT_BYTES] = "";
	struct program_result result = {.text = output, .size = sizeof output - 1};
	struct check_subject on = {.check = check, .resource = resource->name};
	struct command command;
	struct user user;
	struct error error;

	if (!check->is_periodic)
		check_firewall(check, check_name(resource->name, "firewall").text, PROGRAM_DAEMON,
		               true, resource->port);
	if (resource->user[0] != '\0' && !subject_user(&on, resource->user, &user))
		return;
	health_port_command(resource, "try", &command);
	if (run(&on, resource, "status", &command, span_ms(ONE_MS), &result, &error) != CODE_OK)
		check_unknown(check, row.text, "%s", error.text);
	else if (program_status(&result.end) == 0)
		check_ok(check, row.text, "TCP port %u is free", resource->port);
	else if (strstr(output, uv_strerror(UV_EADDRINUSE)) == NULL ||
	         check_is_down(check, resource))
		check_missing(check, row.text, "%s%.*s", result.end.problem,
		              (int)strcspn(output, "\r\n"), output);
	else if (check->is_periodic || check_is_file_in_use(check))
		check_ok(check, row.text,
		         "TCP port %u is open, as expected: this node runs the role",
		         resource->port);
	else
		check_unknown(
		    check, row.text,
		    "TCP port %u is in use, perhaps by the role's own health_port resource",
		    resource->port);
}

/* --- probes */

static void check_library(struct check *check, const struct config_resource *resource)
{
	char row[ROW_BYTES];
	struct error error;

	(void)snprintf(row, sizeof row, "%s probe", resource->name);
	if (probe_ask_is_possible(&error) != CODE_OK)
		check_missing(check, row, "%s", error.text);
}

/* Reports how long the probes may take to detect a failure. In the worst case one run has just
 * succeeded, and the next ones time out back to back. */
static void report_detection_time(struct check *check, const struct config_resource *resource)
{
	const struct span limit = span_plus(
	    resource->probe_interval, span_times(probe_time_limit(resource), resource->probe_fall));
	char row[ROW_BYTES], time[SPAN_TEXT_BYTES];

	(void)snprintf(row, sizeof row, "%s probes", resource->name);
	span_text(limit, time);
	if (!probe_is_of_node(resource))
		check_ok(check, row,
		         "a resource that does not answer its probes counts as failed within %s",
		         time);
	else
		check_ok(check, row, "if a probe gets no answer, this node %s within %s",
		         resource->probe_weight > 0 ? "has a penalty" : "is barred", time);
}

static void check_probe_user(struct check_subject *on, const struct config_resource *resource,
                             struct user *user)
{
	const char *name = account_of_probe(resource);

	if (name[0] == '\0' && platform_check_right(0, RIGHT_USERS, NULL) == CODE_OK)
		name = platform_common_account();
	if (name[0] == '\0')
		return;
	/* Report the probe's user only if it differs from the resource's user, which already has a
	 * row. */
	if (strcmp(name, resource->user) != 0)
		(void)subject_user(on, name, user);
	else if (account_find(name, user, NULL) == CODE_OK)
		on->user = user;
	else
		on->is_wanting = true;
}

/* Checks that the probe's user can enter the working directory. The resource's own user was checked
 * earlier. */
static void check_directory(struct check_subject *on, const struct config_resource *resource)
{
	const char *path = resource->directory;
	struct error error;

	if (on->is_wanting || path[0] == '\0' ||
	    platform_may_use(on->user, path, USE_EXECUTE, &error) == CODE_OK)
		return;
	if (error.code == CODE_DENIED && on->user != NULL &&
	    strcmp(on->user->name, resource->user) != 0)
		subject_refuse(on, "probe directory", path, USE_EXECUTE, &error);
	on->is_wanting = true;
}

/* Tries a ping probe. Its result does not depend on the resource, so a failure is always worth a
 * warning. */
static void try_ping(struct check *check, const struct config_resource *resource,
                     const struct config_probe *probe)
{
	const struct check_name row = check_name(resource->name, "ping");
	char output[OUTPUT_BYTES] = "";
	struct program_result result = {.text = output, .size = sizeof output - 1};
	struct check_subject on = {.check = check, .resource = resource->name};
	struct config_resource anywhere = *resource;
	char words_bytes[CONFIG_LINE_BYTES];
	struct text words = text_begin(words_bytes, sizeof words_bytes);
	struct command command;
	struct user user;
	struct error error;
	const char *line;

	if (account_common()[0] != '\0' && account_find(account_common(), &user, NULL) == CODE_OK)
		on.user = &user;
	anywhere.directory[0] = '\0';
	probe_command(probe, &command);
	probe_format(probe, &words);
	const enum code code =
	    run(&on, &anywhere, "probe", &command, span_ms(ONE_MS), &result, &error);
	output[strcspn(output, "\r\n")] = '\0';
	if (result.end.is_late)
		check_warning(check, row.text, "%s: no answer", words.bytes);
	else if (code != CODE_OK)
		check_unknown(check, row.text, "%s", error.text);
	else if (program_status(&result.end) == 0)
		check_ok(check, row.text, "%s succeeds", words.bytes);
	else
		(find_symptom(output, &line) != NULL ? check_missing : check_warning)(
		    check, row.text, "%s%s", result.end.problem, output);
}

static bool all_have_spare_account(const struct config *config, uint8_t resource)
{
	for (const struct config_probe *probe = NULL;
	     (probe = probe_next(config, resource, probe)) != NULL;)
		if (!probe_has_spare_account(probe->kind))
			return false;
	return true;
}

void check_probes(struct check *check, const struct config_resource *resource)
{
	const uint8_t index = (uint8_t)(resource - check->config->resources);
	const struct config_probe *probe = NULL;
	struct check_subject on = {.check = check, .resource = resource->name};
	struct user user;
	bool needs_library = false;

	if (probe_next(check->config, index, NULL) == NULL)
		return;
	if (!all_have_spare_account(check->config, index))
		check_probe_user(&on, resource, &user);
	while ((probe = probe_next(check->config, index, probe)) != NULL) {
		needs_library |= probe->kind == PROBE_HTTP || probe->kind == PROBE_TLS;
		if (probe->kind == PROBE_PING && !check->is_periodic)
			try_ping(check, resource, probe);
		if (probe->kind != PROBE_EXEC)
			continue;
		check_directory(&on, resource);
		check_command(&on, "probe", &probe->words);
		subject_try(&on, resource, "probe", &probe->words, probe_time_limit(resource));
	}
	if (needs_library)
		check_library(check, resource);
	report_detection_time(check, resource);
}

/* --- matches: whether the daemon can read them; `status` shows whether the nodes agree */

/* Runs the match's command as the daemon does. Returns false if the command cannot be started. */
static bool run_once(const struct config_match *match, struct match_content *content)
{
	struct match_run run;
	char output[sizeof run.said];
	struct program_result result = {.text = output, .size = sizeof output};
	struct user user;
	struct error error;
	const bool is_other = platform_check_right(0, RIGHT_USERS, NULL) == CODE_OK &&
	                      platform_user(match->user, &user, NULL) == CODE_OK;

	match_run_prepare(&run, match, false, is_other ? &user : nullptr);
	if (program_run(&run.options, MATCH_TIME_LIMIT, &result, &error) != CODE_OK &&
	    !result.end.is_late)
		return false;
	match_run_add(&run, output, result.length);
	*content = match_run_end(&run, &result.end);
	return true;
}

static void report(struct check *check, const char *what, const struct match_content *content)
{
	if (content->state == MATCH_READ)
		check_ok(check, what, "can be compared%s%s",
		         content->outline[0] != '\0' ? "; " : "", content->outline);
	else
		check_warning(check, what, "%s", content->problem);
}

static void try_command(struct check *check, const char *what, const struct config_match *match)
{
	struct match_content content = {0};

	if (run_once(match, &content))
		report(check, what, &content);
	else
		check_unknown(check, what,
		              "the command was not tested: no process could be created for it");
}

static void check_files(struct check *check, const char *what, const struct config_match *match)
{
	struct match_sample sample = {.match = match};
	struct certificate certificate;
	struct error error;

	if (match_in_store(match->certificate) != NULL)
		sample.content.state = MATCH_READ;
	else
		match_take_sample(&sample);
	if (sample.content.state == MATCH_READ && match->certificate[0] != '\0' &&
	    certificate_read(match->certificate, 0, &certificate, &error) != CODE_OK)
		check_warning(check, what, "%s", error.text);
	else if (sample.content.state == MATCH_READ && match->private_key[0] != '\0')
		try_command(check, what, match);
	else
		report(check, what, &sample.content);
}

/* Checks a match's command in the same way as a resource's command, and then tries it. */
static void check_output(struct check *check, const char *what, const struct config_match *match)
{
	struct config_resource as = {.type = RESOURCE_PROCESS, .start = match->command};
	const unsigned lacks = check->missing;

	(void)snprintf(as.name, sizeof as.name, "%.*s", NAME_BYTES - 1, what);
	(void)snprintf(as.user, sizeof as.user, "%s", match->user);
	if (match->version[0] != '\0')
		command_add(&as.start, match->version);
	check_program(check, &as, match->version[0] != '\0' ? "version" : "command");
	if (check->missing == lacks)
		try_command(check, what, match);
}

void check_matches(struct check *check)
{
	const struct config *config = check->config;

	for (uint8_t i = 0; i < config->match_count; i++) {
		const struct config_match *match = &config->matches[i];
		const struct setup_role *role = &config->setup.roles[match->role];
		char what[ROW_BYTES];

		if (!setup_role_lists(role, config->setup.self) ||
		    (match_is_of_windows(match) && !platform_has_registry()))
			continue;
		(void)snprintf(what, sizeof what, "match %s", match->name);
		if (match->command.word_count > 0 || match->version[0] != '\0')
			check_output(check, what, match);
		else
			check_files(check, what, match);
	}
}
