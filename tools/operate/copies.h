/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Helpers for commands that show, wait for and replace the copies of replicated data. A `role` of
 * type cJSON is the role's object in the status document.
 */
#pragma once

#include <cjson/cJSON.h>

#include "tools/client/client.h"
#include "tools/client/paint.h"

/* Whether the copy is the primary, or a replica that keeps up with it. Accepts NULL. */
bool copy_is_well(const cJSON *copy);

/* Prints a table with a line for each role that has data copies. copies_overview_rows returns the
 * number of lines. */
void copies_print_overview(const cJSON *status, const struct paint *paint);
int copies_overview_rows(const cJSON *status);
void copies_print(const cJSON *role, const struct paint *paint);
/* Prints the warning of the primary's driver, which says what a move would lose. Also prints a line
 * for each role that runs with a replica of `role`. */
void copies_warn_of_move(const struct options *options, const char *role);
/* Prints a line for each role that cannot run without the copy on `node`. */
void copies_warn_of_last(const struct options *options, const char *node);

/* The progress line that was last printed for a data copy. */
struct copy_shown {
	char state[NAME_BYTES], text[2 * NAME_BYTES];
	struct instant at;
};

/* A request whose answer may have to wait for a driver, or for a copy to catch up. */
struct copy_request {
	const struct options *options;
	struct control_request request;
	/* when the request is abandoned, unless the node's copy makes progress */
	struct instant stuck_at;
	struct copy_shown shown;
};

/* Initializes a request. `node` may be NULL. */
void copy_request_make(struct copy_request *request, const struct options *options,
                       const char *action, const char *role, const char *node);
/* Receives the answer to request->request, like client_receive, and prints what it is waiting for.
 * Returns CODE_DENIED if it gives up. The daemon withdraws the request when the client closes. */
enum code copy_request_receive(struct copy_request *request, struct client *client, cJSON **answer,
                               struct error *error);
/* Sends a request and waits for the answer, which the caller frees. If there is no answer, prints a
 * message and returns an exit code other than EXIT_DONE. */
enum exit_code copies_fetch(const struct options *options, const char *action, const char *role,
                            const char *node, cJSON **answer);
/* Prints an answer from copies_fetch, and the driver's reason if the request failed. */
enum exit_code copies_print_answer(const struct options *options, const cJSON *answer,
                                   const char *role, const char *node);
/* Sends a request about replicated data, waits for the answer and prints it. */
enum exit_code copies_command(const struct options *options, const char *action, const char *role,
                              const char *node);

/* Waits until the role is up and enough of its data copies are in sync, and prints their progress.
 * If `node` is not NULL, also waits until that node's copy follows the primary. */
enum exit_code copies_await(const struct options *options, const char *role, const char *node);
/* For each role that has a data copy on `node`, waits until the role is up and that copy follows
 * the primary. */
bool copies_await_node(const struct options *options, const char *node);

/* --- seed.c */

/* Carries out `failoverd move --accept-data-loss` for a role that waits for a current data copy. */
enum exit_code seed_again(const struct options *options, const cJSON *status);
