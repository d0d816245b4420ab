/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd config`: the table of its acts, and how other commands prepare a push.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/cli/client.h"
#include "daemon/cli/config_acts.h"
#include "daemon/cli/reload_plan.h"

static const struct act {
	const char *name;
	int least, most; /* operands behind the name */
	enum exit_code (*run)(const struct options *options);
} acts[] = {
    {"diff", 1, 1, config_diff_member},
    {"push", 1, OPERANDS_MAX, config_push},
    {"rollback", 0, OPERANDS_MAX, config_rollback},
    {"receive", 1, 1, config_receive},
    {"switch", 1, 2, config_switch},
    {"discard", 0, 0, config_discard},
    {"send", 0, 0, config_send},
};

enum exit_code command_config(const struct options *options)
{
	const int operands = options->operand_count - 1;

	for (size_t i = 0; i < sizeof acts / sizeof acts[0]; i++)
		if (strcmp(options->operands[0], acts[i].name) == 0 && operands >= acts[i].least &&
		    operands <= acts[i].most)
			return acts[i].run(options);
	(void)fputs(
	    "failoverd: config: expected diff MEMBER, push -- COMMAND WORD..., or rollback; "
	    "see `failoverd help config`\n",
	    stderr);
	return EXIT_USAGE;
}

enum exit_code config_prepare(const struct options *options, const char *verb,
                              struct config *config)
{
	struct options trial = *options;
	struct reload_plan plan;
	struct error error;
	const enum code code = reload_plan_make(&plan, options, config, &error);
	const bool is_current = plan.is_current;

	reload_plan_clear(&plan);
	if (code != CODE_OK)
		return client_failed(verb, &error);
	if (!is_current) {
		(void)fprintf(stderr,
		              "failoverd: %s: %s has changes that are not in use, and they would "
		              "reach all members: `failoverd config push` or `rollback` first\n",
		              verb, options->config);
		return EXIT_REFUSED;
	}
	(void)puts("Checking that every member can be reached");
	trial.dry_run = true;
	return config_push(&trial);
}
