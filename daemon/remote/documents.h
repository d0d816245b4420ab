/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What this member answers to the questions of others, kept while they fetch it piece by piece.
 * Knows no datagram and no member, and not what a document says.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/wire/query.h"

struct document {
	char *bytes;      /* owned, of cJSON; may be NULL */
	uint32_t length;  /* 0: there is none */
	uint64_t edition; /* 0: not made yet */
	struct instant made_at, continued_at;
};

struct documents {
	void *context; /* borrowed */
	/* The text, which cJSON_free frees; NULL: this member has no such document, or with
	 * *is_later not yet: call again soon. */
	char *(*make)(void *context, enum question_document document, bool *is_later);
	uint64_t editions;
	struct document documents[DOCUMENTS];
};

/* The document for a question about `edition`, made again at most once a second, and later if
 * others are still fetching it. NULL: there is none, or with *is_later not yet. Borrowed until
 * the next call. */
const struct document *documents_find(struct documents *documents, uint8_t document,
                                      uint64_t edition, struct instant now, bool *is_later);
/* Frees them all, also before the first question. Those that are asked for later are made again. */
void documents_forget(struct documents *documents);
