/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The other end of the control socket: connect, ask, wait for lines. Blocks until an answer or its
 * limit; knows no verbs.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "daemon/base/control_request.h"
#include "daemon/cli/base/options.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct client;

/* `limit` is for everything until client_close, but for the greeting: a daemon that hangs is found
 * within two seconds (CODE_TIMEOUT), and gets no command. CODE_NOT_FOUND: no daemon runs.
 * CODE_DENIED: the socket is not for this user, or it refuses. */
enum code client_open(struct client **client, const char *run_dir, struct span limit,
                      struct error *error);

/* The limit counts from now on again. */
void client_extend(struct client *client, struct span limit);

enum code client_send(struct client *client, const struct control_request *request,
                      struct error *error);

/* The next answer, which the caller frees. CODE_TIMEOUT, CODE_NOT_FOUND (the daemon has gone). */
enum code client_receive(struct client *client, cJSON **answer, struct error *error);

/* The JSON text within an answer, made fit for a terminal like the answer; the caller frees it.
 * NULL: it is none. */
cJSON *client_parse(const char *text);

void client_close(struct client *client); /* accepts NULL */

/* Asks one question and takes one answer, which the caller frees; EXIT_DONE, or another code after
 * a message on stderr. */
enum exit_code client_fetch(const struct options *options, const struct control_request *request,
                            cJSON **answer);
/* The same for the status document. Waits for a daemon that has just started to hear the others. */
enum exit_code client_status(const struct options *options, cJSON **status);
/* Sends a request that has one reply, prints that, and returns the exit code. */
enum exit_code client_request(const struct options *options, const struct control_request *request);
/* The same for a role or a node, with options->timeout. */
enum exit_code client_command(const struct options *options, const char *verb, const char *role,
                              const char *node);

/* The exit code and the message for a failure of the above. */
enum exit_code client_failed(const char *verb, const struct error *error);
/* Prints the sentence of an answer; EXIT_DONE when it says "ok". */
enum exit_code client_print(const char *verb, const cJSON *answer);

/*
 * The status of this host's daemon as it changes. Blocks; knows nothing of what is done with it.
 */

enum {
	/* After which a connection that failed is worth another try. */
	WATCH_RETRY_MS = 200,
};

/* Calls `take`, which owns `status` from then on, for each document: one comes at least every
 * second. CODE_OK: `take` returned false, and wants no more. Else there are no more, and why. */
enum code watch_status(const char *run_dir, bool (*take)(void *context, cJSON *status),
                       void *context, struct error *error);
