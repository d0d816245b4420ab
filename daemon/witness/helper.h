/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The process that reads and writes the store of a passive witness, as another user and without any
 * right: a network file system may hang, and what hangs there can perhaps not even be killed. Then
 * another process takes its place. Knows nothing of votes.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/witness/message.h"
#include "proto/base/error.h"

struct helper;

struct helper_settings {
	uv_loop_t *loop;
	const struct config *config; /* borrowed */
	uint32_t trial;              /* of vote_store.h */
	uint8_t witness;             /* index of the member */
	struct span patience;        /* of vote_store.h */
	void *context;
	/* Called from the loop, never from inside a helper_ function. */
	void (*answered)(void *context, const struct store_message *answer);
	/* The process ended, and there is no answer to the last request. */
	void (*ended)(void *context, const char *why);
};

/* Looks up the user, which may block on the host's name service; without one each request fails.
 * Starts nothing yet. */
enum code helper_open(struct helper **helper, const struct helper_settings *settings,
                      struct error *error);
/* Passes a request on, and starts the process if there is none. One at a time: the one before was
 * answered or given up. Never blocks. */
enum code helper_ask(struct helper *helper, const struct store_message *request,
                     struct error *error);
/* Whether the process has not answered anything yet. */
bool helper_is_starting(const struct helper *helper);
/* Ends the process: it does not answer in time. */
void helper_give_up(struct helper *helper);
void helper_close(struct helper *helper); /* accepts NULL */
