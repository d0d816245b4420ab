/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each of the two keys of a role falls back on that of the cluster.
 */
#include "config/hook.h"

const struct command *hook_command(const struct config *config, uint8_t role)
{
	const struct command *own = &config->roles[role].notify;
	return own->word_count > 0 ? own : &config->notify;
}

struct span hook_limit(const struct config *config, uint8_t role)
{
	const struct span own = config->roles[role].notify_wait;
	if (hook_command(config, role)->word_count == 0)
		return (struct span){0};
	return own.ns > 0 ? own : config->notify_wait;
}

bool hook_is_missing(const struct subject *on, struct evidence *evidence)
{
	const struct config *config = on->draft->config;
	(void)evidence;
	return config->roles[on->a->index].notify_wait.ns > 0 &&
	       hook_command(config, on->a->index)->word_count == 0;
}
