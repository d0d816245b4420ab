/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Removes secrets from a program's output, even if a secret is split across several reads.
 */
#pragma once

#include <stddef.h>

enum {
	MASK_SECRETS_MAX = 5,
	MASK_SECRET_BYTES = 256, /* the size of the longest secret, including its NUL */
};

struct redact {
	size_t count;
	const char *secrets[MASK_SECRETS_MAX]; /* borrowed until redact_end */
	/* output held back because it may be the beginning of a secret */
	char held[MASK_SECRET_BYTES];
	size_t held_length;
	void (*pass)(void *context, const char *bytes, size_t length);
	void *context;
};

void redact_init(struct redact *mask, void (*pass)(void *context, const char *bytes, size_t length),
                 void *context);
/* Adds a secret to hide. The secret must not be empty, and must fit into MASK_SECRET_BYTES. */
void redact_hide(struct redact *mask, const char *secret);
/* Passes the output on to the `pass` callback, with *** in place of each secret. */
void redact_feed(struct redact *mask, const char *bytes, size_t length);
/* Marks the end of the output, and forgets the secrets. A partial secret at the end is hidden like
 * a whole one. */
void redact_end(struct redact *mask);
