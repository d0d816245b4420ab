/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Helpers for commands that show, wait for and replace the copies of replicated data.
 */
#pragma once

#include <cjson/cJSON.h>

#include "tools/client/await.h"
#include "tools/client/client.h"
#include "tools/client/paint.h"

/* Whether the copy is the primary, or a replica that keeps up with it. */
bool copy_is_well(const struct status_role_replication_copy *copy);

/* Prints a table with a line for each role that has data copies. copies_overview_rows returns the
 * number of lines. */
void copies_print_overview(const struct status *status, const struct paint *paint);
int copies_overview_rows(const struct status *status);
void copies_print(const struct status_role *role, const struct paint *paint);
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

/* Returns a request whose answer may have to wait for a driver, or for a copy to catch up. `node`
 * may be NULL. The daemon withdraws the request when the client closes. */
struct control_request copies_request(const struct options *options, const char *action,
                                      const char *role, const char *node);
/* Prints the copy that an unanswered command waits for, once it has waited for a moment. */
void copies_print_wait(const struct options *options, const struct await *await,
                       struct copy_shown *shown);
/* Prints why a wait has ended without an answer, under the command name `caller`. */
enum exit_code copies_give_up(const struct options *options, const char *caller,
                              const struct await *await, const struct error *error);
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
enum exit_code seed_again(const struct options *options, const struct status *status);
