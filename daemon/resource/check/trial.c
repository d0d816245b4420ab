/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One real run of a probe or of a status command, with the user, directory and environment that the
 * daemon gives it. Where the resource is down such a command fails by design, so only its words can
 * tell that it would fail with the resource up, too.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/resource/check/subject.h"
#include "daemon/resource/task.h"
#include "daemon/run/program.h"

enum {
	ROW_BYTES = NAME_BYTES + 24,
	OUTPUT_BYTES = 4096,
	QUOTED_BYTES = 100,
	/* What the sandbox refuses fails at once. */
	ONE_MS = 2000,
	/* Well within the minute that a whole check may take. */
	ALL_MS = 20000,
};

enum weight {
	WEIGHT_CERTAIN,    /* no running resource would change that */
	WEIGHT_PRIVILEGED, /* likewise, of a program that needs a privilege; else doubtful */
	WEIGHT_DOUBTFUL,
};

static const struct sign {
	const char *words;
	enum weight weight;
} signs[] = {
    {"socket: Operation not permitted", WEIGHT_CERTAIN},
    {"error while loading shared libraries", WEIGHT_CERTAIN},
    {"\"no new privileges\" flag", WEIGHT_CERTAIN},
    {"effective uid is not 0", WEIGHT_CERTAIN},
    {"Operation not permitted", WEIGHT_PRIVILEGED},
    {"Permission denied", WEIGHT_DOUBTFUL},
    {"Read-only file system", WEIGHT_DOUBTFUL},
    {"Address family not supported", WEIGHT_DOUBTFUL},
};

/* NULL: none. *line: where its line begins, else the first line. */
static const struct sign *find_sign(const char *output, const char **line)
{
	*line = output;
	for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
		const char *at = strstr(output, signs[i].words);

		if (at == NULL)
			continue;
		while (at > output && at[-1] != '\n')
			at--;
		*line = at;
		return &signs[i];
	}
	return NULL;
}

static void describe(const struct subject *on, const char *program,
                     const struct program_result *result, const char *line, struct error *text)
{
	const struct child_end *end = &result->end.child;
	const size_t length = strcspn(line, "\r\n");
	char how[CHILD_CAUSE_BYTES + 32];

	if (end->exited)
		(void)snprintf(how, sizeof how, "exited with status %d", end->status);
	else
		(void)snprintf(how, sizeof how, "was killed by %s", end->cause);
	(void)error_set(text, CODE_DENIED, "%s%s%s%s %s%s%.*s", program,
	                on->user != NULL ? " as user " : "", on->user != NULL ? on->user->name : "",
	                on->check->is_in_unit ? " in the sandbox of the unit" : "", how,
	                length > 0 ? ": " : "", length < QUOTED_BYTES ? (int)length : QUOTED_BYTES,
	                line);
}

/* `is_up`: the resource runs here, so the command should have succeeded. */
static void judge(const struct subject *on, const char *row, const char *program,
                  const struct program_result *result, bool is_up)
{
	const struct child_end *end = &result->end.child;
	const char *line = NULL;
	const struct sign *sign = find_sign(result->text, &line);
	struct error text;

	if (result->end.problem[0] != '\0') {
		(void)error_set(&text, CODE_DENIED, "%s", result->end.problem);
		check_lack(on->check, row, &text);
		return;
	}
	if (end->exited && end->status == 0) {
		check_fine(row, "it succeeds");
		return;
	}
	describe(on, program, result, line, &text);
	if (sign != NULL && (sign->weight == WEIGHT_CERTAIN ||
	                     (sign->weight == WEIGHT_PRIVILEGED && on->has_privileged)))
		check_lack(on->check, row, &text);
	else if (sign != NULL || !end->exited || is_up || on->has_privileged)
		check_warn(on->check, row, text.text);
	else
		check_fine(row, "it runs, and fails as it should while the resource is down");
}

static const char *role_of(const struct config *config, const struct config_resource *resource)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++)
			if (&config->resources[config->roles[r].resources[i]] == resource)
				return config->setup.roles[r].name;
	return "";
}

static enum code run(const struct subject *on, const struct config_resource *config,
                     const char *event, struct child_options options, struct span limit,
                     struct program_result *result, struct error *error)
{
	const struct setup *setup = &on->check->config->setup;
	const struct resource_site site = {.node = setup->members[setup->self].name};
	const struct resource resource = {
	    .config = config, .site = &site, .role = role_of(on->check->config, config)};
	struct task_environment environment;
	struct user self;

	if (on->check->trials.ns >= span_ms(ALL_MS).ns)
		return error_set(error, CODE_TIMEOUT, "not run: other commands took too long");
	if (!subject_can_act(on))
		return error_set(error, CODE_DENIED, "not run: this check cannot become its user");
	const bool is_self = on->user == NULL && platform_self(&self, NULL) == CODE_OK;
	task_environment_fill(&environment, &resource, event, is_self ? &self : on->user);
	options.environment = environment.words;
	const struct instant began = platform_now();
	const enum code code = program_run(
	    &options, limit.ns < span_ms(ONE_MS).ns ? limit : span_ms(ONE_MS), result, error);
	on->check->trials = span_plus(on->check->trials, instant_since(platform_now(), began));
	return code;
}

void subject_try(struct subject *on, const struct config_resource *resource, const char *event,
                 const struct command *command, struct span limit)
{
	const struct child_options options = {.command = command,
	                                      .directory = resource->directory,
	                                      .user = on->user,
	                                      .name = "trial"};
	char row[ROW_BYTES], output[OUTPUT_BYTES] = "";
	struct program_result result = {.text = output, .size = sizeof output - 1};
	struct check *check = on->check;
	struct error error;

	if (on->is_wanting)
		return;
	(void)snprintf(row, sizeof row, "%s %s trial", resource->name, event);
	const bool is_up = check->is_up(check, resource);
	/* A second run might disturb that of the daemon, and a status must not overlap a start or
	 * a stop. A probe that keeps its resource from coming up is still tried. */
	const bool is_busy =
	    strcmp(event, "status") == 0 ? !check->is_down(check, resource) : is_up;
	if (is_busy && (check->is_periodic || check->is_file_in_use(check)))
		check_fine(row, "the daemon runs it here");
	else if (run(on, resource, event, options, limit, &result, &error) != CODE_OK)
		check_unknown(row, error.text);
	else
		judge(on, row, command->words, &result, is_up);
}
