/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Removes secrets from a program's output, however that is split into pieces.
 */
#pragma once

#include <stddef.h>

enum {
	MASK_SECRETS_MAX = 5,
	MASK_SECRET_BYTES = 256, /* the longest, with its zero */
};

struct redact {
	size_t count;
	const char *secrets[MASK_SECRETS_MAX]; /* borrowed until redact_end */
	char held[MASK_SECRET_BYTES];          /* may be the beginning of a secret */
	size_t held_length;
	void (*pass)(void *context, const char *bytes, size_t length);
	void *context;
};

void redact_init(struct redact *mask, void (*pass)(void *context, const char *bytes, size_t length),
                 void *context);
/* Neither empty nor longer than the limit. */
void redact_hide(struct redact *mask, const char *secret);
/* Passes on what is harmless, and *** in place of each secret. */
void redact_feed(struct redact *mask, const char *bytes, size_t length);
/* End of output: a partial secret counts as a secret. Forgets the secrets. */
void redact_end(struct redact *mask);
