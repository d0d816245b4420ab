/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The commands that go through the cluster.
 */
#pragma once

#include "daemon/control/call.h"
#include "daemon/control/verdict_text.h"

/* Passes the command to the member, or replies to its dry run. */
void requests_submit(const struct call *call, const struct answer_about *about);
/* Withdraws the moves and seeds whose client has gone. A move may wait minutes for a copy, and must
 * not happen long after its command was interrupted. `context` is the dispatcher. */
void requests_withdraw_abandoned(void *context);
