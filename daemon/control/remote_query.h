/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The verb `ask`: a client wants a document of some members, and gets one line for each. Knows no
 * datagram, and not what the documents say.
 */
#pragma once

#include "daemon/base/control_request.h"
#include "daemon/control/control.h"
#include "daemon/observe/remote.h"

struct config;

/* Asks the members that the request names, and always this one; without names, all. Answers
 * {"ok": true, "cluster": NAME, "self": NAME, "members": [NAME, ...]} at once. A line for each
 * of these members follows, in any order: {"ok": true, "member": NAME, "text": DOCUMENT, ...} or
 * {"ok": false, "member": NAME, "error": SENTENCE}. */
void ask_members(const struct config *config, struct remote *remote, struct control_client *client,
                 const struct control_request *request);

/* `done` of remote_hooks, but for its context. */
void ask_done(const struct config *config, struct control_client *client,
              const struct fetch_result *result);
