/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A configuration in a second place. Knows none of its fields: what is not in use is all zero.
 */
#include <string.h>

#include "config/config.h"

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
