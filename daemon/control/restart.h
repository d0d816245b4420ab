/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the verbs `restart` and `clear` need to know of resources. Sends and answers nothing.
 */
#pragma once

#include "daemon/control/request.h"
#include "daemon/control/verdict_text.h"
#include "proto/base/error.h"

struct status_sources;

/* Fills in kind, role and resource of `about` from the name in request->role. CODE_INVALID with a
 * sentence for the client: the name is unknown, or ambiguous here. */
enum code restart_resolve(const struct status_sources *from, const struct control_request *request,
                          struct answer_about *about, struct error *error);
/* What `owner` last reported as the cause of a failed restart or reload; "" for nothing. */
void restart_cause(const struct status_sources *from, const struct answer_about *about,
                   uint8_t owner, char out[ANSWER_TEXT_BYTES]);
/* The name of a resource of the role that `node` owns and has given up; NULL: none is known. */
const char *restart_given_up(const struct status_sources *from, uint8_t role, uint8_t node);
