/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Copies a configuration, and resolves the hook of a role.
 */
#include "config/config.h"

#include <string.h>

enum { PIECE_BYTES = 256 };

void config_copy(struct config *to, const struct config *from)
{
	static const char zeroes[PIECE_BYTES];

	for (size_t at = 0; at < sizeof *from; at += PIECE_BYTES) {
		const size_t left = sizeof *from - at;
		const size_t size = left < PIECE_BYTES ? left : PIECE_BYTES;

		if (memcmp((const char *)from + at, zeroes, size) != 0)
			memcpy((char *)to + at, (const char *)from + at, size);
	}
}

const struct command *hook_command(const struct config *config, uint8_t role)
{
	const struct command *own = &config->roles[role].hook;
	return own->word_count > 0 || config->setup.roles[role].retired ? own : &config->hook;
}

struct span hook_limit(const struct config *config, uint8_t role)
{
	const struct span own = config->roles[role].hook_timeout;
	if (hook_command(config, role)->word_count == 0)
		return (struct span){0};
	return own.ns > 0 ? own : config->hook_timeout;
}
