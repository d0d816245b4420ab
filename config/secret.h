/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The one definition of a secret, by which output is masked and commands are judged:
 *
 *   - the value of a variable, option or key with a name such as "password" or "api_token", unless
 *     the value only says where the secret is, or switches something on or off;
 *   - the value of a short option that takes a password, such as the -a of redis-cli;
 *   - in a URL: the password, a random token, and the path of a webhook;
 *   - the credentials of an HTTP header.
 *
 * The contents of secret files are secrets too, but only the daemon can read them (child/mask.h).
 */
#pragma once

#include <stddef.h>

#include "config/config.h"

/* Receives each secret as a part of the text that is searched. The parts may overlap. */
struct secret_finder {
	void (*found)(void *context, const char *secret, size_t length);
	void *context;
};

/* Searches text that may be prose, in which only NAME=VALUE, headers and URLs are recognizable. */
void secrets_in_text(const char *text, struct secret_finder finder);
/* Searches the value of the variable, parameter or option `name`. The value may be a command. */
void secrets_in_value(const char *name, size_t name_length, const char *value,
                      struct secret_finder finder);
/* Searches the words of a command, including scripts that it passes to a shell. */
void secrets_in_command(const struct command *command, struct secret_finder finder);
/* Searches a list of "NAME=value" words. */
void secrets_in_variables(const struct command *variables, struct secret_finder finder);
void secrets_in_options(const struct agent_options *options, struct secret_finder finder);
/* Searches everything that the configuration gives to the programs of a resource. */
void secrets_in_resource(const struct config_resource *resource, struct secret_finder finder);
void secrets_in_probes(const struct config *config, struct secret_finder finder);
void secrets_in_config(const struct config *config, struct secret_finder finder);

bool secret_is_in_command(const struct command *command);
