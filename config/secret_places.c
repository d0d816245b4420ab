/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The places of a configuration that can hold a secret.
 */
#include "config/secret.h"

#include <string.h>

#include "config/command.h"
#include "config/option.h"

static void report_whole(const char *secret, struct secret_finder finder)
{
	if (secret[0] != '\0')
		finder.found(finder.context, secret, strlen(secret));
}

void secrets_in_variables(const struct command *variables, struct secret_finder finder)
{
	const char *word = variables->words;
	for (uint8_t i = 0; i < variables->word_count; i++, word += strlen(word) + 1)
		secrets_in_value(word, strcspn(word, "="), assignment_value(word), finder);
}

void secrets_in_options(const struct agent_options *options, struct secret_finder finder)
{
	const char *name = NULL, *value;
	while (option_next(options, &name, &value))
		secrets_in_value(name, strlen(name), value, finder);
}

void secrets_in_resource(const struct config_resource *resource, struct secret_finder finder)
{
	const struct command *const commands[] = {&resource->start,   &resource->stop,
	                                          &resource->status,  &resource->reload,
	                                          &resource->standby, &resource->start_parameters};
	for (size_t i = 0; i < sizeof commands / sizeof *commands; i++)
		secrets_in_command(commands[i], finder);
	secrets_in_variables(&resource->environment, finder);
	secrets_in_options(&resource->parameters, finder);
	report_whole(resource->peers.secret, finder);
}

void secrets_in_probes(const struct config *config, struct secret_finder finder)
{
	for (uint8_t i = 0; i < config->probe_count; i++)
		secrets_in_command(&config->probes[i].words, finder);
}

void secrets_in_config(const struct config *config, struct secret_finder finder)
{
	report_whole(config->digest_key, finder);
	secrets_in_command(&config->notify, finder);
	secrets_in_command(&config->hook, finder);
	for (uint8_t i = 0; i < config->setup.role_count; i++) {
		secrets_in_command(&config->roles[i].notify, finder);
		secrets_in_command(&config->roles[i].notify_state, finder);
		secrets_in_command(&config->roles[i].hook, finder);
	}
	for (uint8_t i = 0; i < config->resource_count; i++)
		secrets_in_resource(&config->resources[i], finder);
	secrets_in_probes(config, finder);
	for (uint8_t i = 0; i < config->fence_count; i++)
		secrets_in_options(&config->fences[i].options, finder);
	for (uint8_t i = 0; i < config->match_count; i++)
		secrets_in_command(&config->matches[i].command, finder);
}
