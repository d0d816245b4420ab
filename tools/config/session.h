/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A session brings the steps of a push to hosts that have no remote login such as ssh. It uses the
 * handshake of `join`: this host listens, and an administrator of each other member runs `failoverd
 * config accept` with a one-time token. No daemon takes part, and no trust outlasts the command.
 *
 * Steps and results are JSON objects:
 *
 *   {"words": [...], "input": TEXT, "limit_ms": N}   run `failoverd WORDS`
 *   {"code": N, "output": TEXT, "problems": TEXT}    the result
 *   {}                                               asks only for an empty result
 *   {"end": N}                                       the exit code of the whole command; no result
 */
#pragma once

#include "config/config.h"
#include "daemon/main/options.h"
#include "tools/client/transport.h"
#include "tools/status_types.h"

struct push_session;

/* Invites the members of `config`, except this one and those listed in --without. `status` comes
 * from the local daemon. Unless `is_by_hand`, the system's remote shell is tried first. Blocks
 * until all have connected, at most for --timeout if given, otherwise for JOIN_MINUTES. On failure,
 * prints a message and returns false. Call push_session_close afterwards, even on failure. */
bool push_session_open(struct push_session **session, const struct options *options,
                       const struct config *config, const struct status *status, bool is_by_hand);

/* Makes the member run `failoverd WORDS`, and waits; `words` is NULL-terminated. Returns the exit
 * code, 128 + N after signal N, or -1 if the step could not start or timed out. */
int push_session_run(struct push_session *session, const char *member, const char *const *words,
                     const struct transport_pipes *pipes, struct span limit);

/* Sends the result to the members, and blocks for some seconds at most. Accepts NULL. */
void push_session_close(struct push_session *session, enum exit_code result);
