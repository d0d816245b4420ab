/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The client of the control socket. Every call blocks until it has a reply or its time limit
 * expires.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdbool.h>

#include "daemon/base/control_request.h"
#include "daemon/main/options.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct client;

/* `limit` covers everything until client_close except the greeting: a hung daemon is detected
 * within two seconds (CODE_TIMEOUT) and receives no command. CODE_NOT_FOUND: no daemon runs.
 * CODE_DENIED: this user has no access, or the daemon refuses. */
enum code client_open(struct client **client, const char *run_dir, struct span limit,
                      struct error *error);

/* Whether the daemon admits this user to the socket for commands. Fails as client_open does. */
enum code client_check_commands(const char *run_dir, struct error *error);

/* Restarts the time limit. */
void client_extend(struct client *client, struct span limit);

enum code client_send(struct client *client, const struct control_request *request,
                      struct error *error);

/* The next answer, which the caller frees. CODE_TIMEOUT, CODE_NOT_FOUND (the daemon has gone). */
enum code client_receive(struct client *client, cJSON **answer, struct error *error);

/* Whether client_receive would block now. */
bool client_is_waiting(struct client *client);

/* Parses JSON that is embedded in a reply, and makes its strings safe for a terminal. The caller
 * frees it. NULL: not JSON. */
cJSON *client_parse(const char *text);

void client_close(struct client *client); /* accepts NULL */

/* Opens, sends one request, receives one reply, which the caller frees, and closes. */
enum code client_query(const char *run_dir, struct span limit,
                       const struct control_request *request, cJSON **answer, struct error *error);
/* The same for a command: any result but EXIT_DONE follows a message on stderr. */
enum exit_code client_fetch(const struct options *options, const struct control_request *request,
                            cJSON **answer);
/* The same for the status. Waits until a daemon that has just started has heard the others. */
enum exit_code client_status(const struct options *options, cJSON **status);
/* Waits, silently and for at most options->timeout, while the guard lives but no worker answers,
 * as in a reload. */
void client_await_worker(const struct options *options);
/* Sends a request that has one reply, prints that, and returns the exit code. */
enum exit_code client_request(const struct options *options, const struct control_request *request);
/* The same for a role or a node, with options->timeout. */
enum exit_code client_command(const struct options *options, const char *action, const char *role,
                              const char *node);
/* The local_digest of the configuration that the daemon here uses; `otherwise` if it does not say.
 * Unlike the digest in its facts, that one always covers private values. */
uint64_t client_local_digest(const char *run_dir, struct span limit, uint64_t otherwise);

/* The process id of the guard or of `cleanup`. 0: neither runs. -1: this user cannot tell, or it is
 * in another PID namespace. */
int64_t client_lock_holder(const char *run_dir);

/* The exit code and the message for a failure of the above. */
enum exit_code client_failed(const char *caller, const struct error *error);
/* Prints the message of a reply; EXIT_DONE if it says "ok". */
enum exit_code client_print(const char *caller, const cJSON *answer);

/* --- the status of this host's daemon as it changes */

enum {
	/* The pause before a failed connection is retried. */
	WATCH_RETRY_MS = 200,
};

/* Passes each status to `take`, which then owns it; one arrives at least every second. Blocks until
 * `take` returns false (CODE_OK) or the connection fails. */
enum code watch_status(const char *run_dir, bool (*take)(void *context, cJSON *status),
                       void *context, struct error *error);
