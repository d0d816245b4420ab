/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the worker and the process that reads and writes a store say to each other. Both are the
 * same program on the same host, so a message is a struct, without the bytes behind its end.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/witness/vote_store.h"

/* The answer to ACT_IDENTIFY has the identity as its bytes, and the number 1 if it is new. */
enum message_act { ACT_READ, ACT_WRITE, ACT_CLEAR, ACT_IDENTIFY, ACT_DISOWN, ACT_TRY };

struct store_message {
	uint64_t id;                 /* of the request; repeated by its answer */
	struct value_mark mark;      /* of the value that is to be replaced, or of the newest */
	uint32_t what;               /* enum message_act, or the enum code of the answer */
	uint32_t length;             /* of the bytes */
	uint8_t bytes[SEALED_BYTES]; /* a value; with another code than CODE_OK a sentence */
};

enum { MESSAGE_HEAD_BYTES = offsetof(struct store_message, bytes) };

/* Answers requests on standard input until that ends. A struct store_place precedes them. Blocks,
 * perhaps for ever. */
void message_serve(void);
