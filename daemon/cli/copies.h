/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replicated data in the commands: showing its copies, waiting for them, and replacing them. `role`
 * is the object of a role in the status document, where it is no name.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "daemon/cli/base/client.h"
#include "daemon/cli/base/paint.h"

/* Whether the copy is the primary, or a replica that keeps up with it. Accepts NULL. */
bool copy_is_well(const cJSON *copy);

/* A table with a line for each role that has copies, and how many lines that is. */
void copies_print_overview(const cJSON *status, const struct paint *paint);
int copies_overview_rows(const cJSON *status);
void copies_print(const cJSON *role, const struct paint *paint);
/* Prints the warning of the primary's driver, which says what a move would lose, and a line for
 * each role that runs with a replica of this one. */
void copies_warn_of_move(const struct options *options, const char *role);
/* Prints a line for each role that cannot run without the copy on `node`. */
void copies_warn_of_last(const struct options *options, const char *node);

/* What was last printed of a copy. */
struct copy_shown {
	char state[NAME_BYTES], text[2 * NAME_BYTES];
	struct instant at;
};

/* A request whose answer may have to wait for a driver, or for a copy to catch up. */
struct copy_request {
	const struct options *options;
	struct control_request request;
	struct instant stuck_at; /* it is given up then, unless the copy of its node gets on */
	struct copy_shown shown;
};

/* `node` may be NULL. */
void copy_request_make(struct copy_request *request, const struct options *options,
                       const char *action, const char *role, const char *node);
/* As client_receive, after request->request was sent; prints what it is waiting for. CODE_DENIED:
 * it has given up. The daemon withdraws the request when the client closes. */
enum code copy_request_receive(struct copy_request *request, struct client *client, cJSON **answer,
                               struct error *error);
/* Makes a request and waits for its answer, which the caller frees. Any result but EXIT_DONE means
 * that there is no answer, and follows a message. */
enum exit_code copies_fetch(const struct options *options, const char *action, const char *role,
                            const char *node, cJSON **answer);
/* Prints that answer, and the driver's reason for a failure. */
enum exit_code copies_print_answer(const struct options *options, const cJSON *answer,
                                   const char *role, const char *node);
/* Does both. */
enum exit_code copies_command(const struct options *options, const char *action, const char *role,
                              const char *node);

/* Waits until the role is up and enough of its copies are in sync, and prints how they get on.
 * `node`, unless NULL, has to follow the primary by then, too. */
enum exit_code copies_await(const struct options *options, const char *role, const char *node);
/* The same for each role that has a copy on `node`. */
bool copies_await_node(const struct options *options, const char *node);

/* --- seed.c */

/* `failoverd move --accept-data-loss` for a role that waits for a current copy. */
enum exit_code seed_again(const struct options *options, const cJSON *status);
