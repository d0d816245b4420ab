/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The helper process that reads and writes the store of a passive witness, as another user and
 * without privileges. A network file system may hang so that the helper cannot even be killed; then
 * another helper replaces it.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/platform/child.h"
#include "daemon/vote_store/vote_store.h"
#include "proto/base/error.h"

/* --- messages; both ends are the same program, so a message is a struct, cut after its last
 * byte */

/* The answer to ACT_IDENTIFY has the identity as its bytes, and the number 1 if it is new.
 * ACT_TAKE is ACT_WRITE after a rescan. */
enum message_action { ACT_READ, ACT_WRITE, ACT_TAKE, ACT_CLEAR, ACT_IDENTIFY, ACT_DISOWN, ACT_TRY };

struct store_message {
	uint64_t id;                 /* identifies the request, and is repeated in the answer */
	struct value_mark mark;      /* the value to replace; in an answer, the newest value */
	uint32_t what;               /* enum message_action, or the enum code of the answer */
	uint32_t length;             /* the number of bytes used in `bytes` */
	uint8_t bytes[SEALED_BYTES]; /* a value, or the error text */
};

enum { MESSAGE_HEAD_BYTES = offsetof(struct store_message, bytes) };

/* Returns whether the request asks to replace the stored value. */
static inline bool message_writes(const struct store_message *request)
{
	return request->what == ACT_WRITE || request->what == ACT_TAKE;
}

/* The helper's main loop: reads a struct store_place from standard input, then answers requests
 * until the input ends. May block forever. */
void message_serve(void);

struct helper;

struct helper_settings {
	uv_loop_t *loop;
	const struct config *config; /* borrowed */
	uint32_t trial;              /* see store_place.trial */
	uint8_t witness;             /* the witness's member index */
	struct span patience;        /* see store_place.patience */
	void *context;
	/* Delivers the helper's answer. Called from the loop, never from inside a helper_
	 * function. */
	void (*answered)(void *context, const struct store_message *answer);
	/* Reports that the helper process has exited without answering the last request. */
	void (*ended)(void *context, const char *why);
};

/* How the helper process is started, except for its user. The struct points into itself, and must
 * not be moved. */
struct helper_call {
	struct store_place place;
	struct command command;
	char variable[64];
	const char *environment[3];
	struct child_options options;
};
void helper_call_fill(struct helper_call *call, const struct config *config, uint8_t witness);

/* Creates the helper without starting its process. Looks up the user, which may block on the host's
 * name service. If the user does not exist, every request fails. */
enum code helper_open(struct helper **helper, const struct helper_settings *settings,
                      struct error *error);
/* Sends a request to the helper, and starts the process if there is none. The previous request must
 * have been answered or given up. Never blocks. */
enum code helper_ask(struct helper *helper, const struct store_message *request,
                     struct error *error);
/* Returns whether the helper process has not answered anything yet. */
bool helper_is_starting(const struct helper *helper);
/* Kills a helper that does not answer in time. */
void helper_give_up(struct helper *helper);
void helper_close(struct helper *helper); /* accepts NULL */
