/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The client of the control socket. Every call blocks until it has a reply or its time limit
 * expires.
 */
#pragma once

#include <cjson/cJSON.h>

#include "daemon/base/control_request.h"
#include "daemon/main/options.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "tools/status_types.h"

struct client;

/* Connects to the daemon. `limit` covers everything until client_close except the greeting: a hung
 * daemon is detected within two seconds (CODE_TIMEOUT) and receives no command. Returns
 * CODE_NOT_FOUND if no daemon runs, and CODE_DENIED if this user has no access or the daemon
 * refuses. */
enum code client_open(struct client **client, const char *run_dir, struct span limit,
                      struct error *error);

/* Checks that the daemon admits this user to the command socket. Fails as client_open does. */
enum code client_check_commands(const char *run_dir, struct error *error);

/* These restart the client's time limit. client_extend adds a margin, in which the daemon can
 * report its own timeout. */
void client_limit(struct client *client, struct span limit);
void client_extend(struct client *client, struct span limit);

enum code client_send(struct client *client, const struct control_request *request,
                      struct error *error);

/* Receives the next answer, which the caller frees. Returns CODE_TIMEOUT when the time limit
 * expires, and CODE_NOT_FOUND if the daemon has gone. */
enum code client_receive(struct client *client, cJSON **answer, struct error *error);

/* Whether client_receive would block now. */
bool client_is_waiting(struct client *client);

/* Parses JSON that is embedded in a reply, and makes its strings safe for a terminal. The caller
 * frees the result. Returns NULL if the text is not JSON. */
cJSON *client_parse(const char *text);

void client_close(struct client *client); /* accepts NULL */

/* Connects to the daemon, sends one request, receives one reply, and disconnects. The caller frees
 * the reply. */
enum code client_query(const char *run_dir, struct span limit,
                       const struct control_request *request, cJSON **answer, struct error *error);
/* Sends one request to the daemon and receives one reply, which the caller frees. On failure,
 * prints a message on stderr and returns the exit code for the command. */
enum exit_code client_fetch(const struct options *options, const struct control_request *request,
                            cJSON **answer);
/* Fetches the status; prints a message on failure. If the daemon has just started, waits until it
 * has heard the other members. Sets *status on failure too; free it with cleanup_status. */
enum exit_code client_status(const struct options *options, struct status **status);
/* Waits, silently and for at most options->timeout, while the guard lives but no worker answers,
 * as in a reload. Returns whether a worker answers. */
bool client_await_worker(const struct options *options);
/* Sends a request that has one reply, prints the reply, and returns the exit code. */
enum exit_code client_request(const struct options *options, const struct control_request *request);
/* Sends `action` for a role or a node, with options->timeout; prints the reply and returns the exit
 * code. */
enum exit_code client_command(const struct options *options, const char *action, const char *role,
                              const char *node);
/* Returns the local_digest of the configuration that the local daemon uses, or `otherwise` if the
 * daemon does not report it. Unlike the digest in the daemon's facts, local_digest always covers
 * private values. */
uint64_t client_local_digest(const char *run_dir, struct span limit, uint64_t otherwise);

/* Returns the process id of the guard or of `cleanup`, whichever holds the lock. Returns 0 if
 * neither runs, and -1 if this user cannot find out or the holder is in another PID namespace. */
int64_t client_lock_holder(const char *run_dir);

/* Prints the error of a failed client call on stderr, and returns the matching exit code. */
enum exit_code client_failed(const char *caller, const struct error *error);
/* Prints the message of a reply. Returns EXIT_DONE if the reply says "ok". */
enum exit_code client_print(const char *caller, const cJSON *answer);

/* --- the status of this host's daemon as it changes */

enum {
	/* The pause before a failed connection is retried. */
	WATCH_RETRY_MS = 200,
};

/* Passes each status document to `take`, which then owns it; a document arrives at least every
 * second. Blocks until `take` returns false (CODE_OK) or the connection fails. */
enum code watch_status(const char *run_dir, bool (*take)(void *context, struct status *status),
                       void *context, struct error *error);
