/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Prints struct config as INI text with every default spelled out. Loading that text gives the same
 * struct.
 */
#pragma once

#include <stddef.h>

#include "config/config.h"
#include "config/value.h"
#include "proto/base/error.h"

/* Receives text piece by piece. */
struct sink {
	void (*write)(void *context, const char *text, size_t length);
	void *context;
};

/* Prints the configuration into `out`. Returns CODE_TOO_LARGE if the text does not fit. *length
 * excludes the terminating zero. */
enum code config_print(const struct config *config, char *out, size_t size, size_t *length,
                       struct error *error);

/* Calls `take` for each printed line, without the newline, as people and other hosts may see it:
 * secrets (secret.h) are hidden, and their line ends in a keyed digest if there is a digest_key. */
void config_list_redacted(const struct config *config,
                          void (*take)(void *context, const char *line), void *context);

/* Returns true if the configuration has private values that other members cannot compare, for lack
 * of a digest_key. */
bool config_lacks_digest_key(const struct config *config);

/* Who may see the printed form. Digests FOR_OTHERS omit private values (private.h); FOR_READERS is
 * the form of config_list_redacted, and is not for digests. */
enum audience { FOR_THIS_HOST, FOR_OTHERS, FOR_READERS };

/* Hashes of the printed form, by which members notice that their files differ. Order of keys,
 * comments and blanks do not count. Neither do keys at their default, so a version that adds a key
 * computes the same digests for a file that does not use it. */
uint64_t digest_config(const struct config *config, enum audience audience);
/* Returns the digest of one role and its resources. */
uint32_t digest_role(const struct config *config, uint8_t role, enum audience audience);
