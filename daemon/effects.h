/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the member asks for, done: one function for each kind of effect. Decides nothing.
 */
#pragma once

#include <stdbool.h>

struct daemon;

/* Applies daemon->effects. Nothing here steps the member: answers come later, as events. */
void effects_apply(struct daemon *daemon);
/* Sends the heartbeat that waited for what was about to change, if there is one. Before the loop
 * sleeps. */
void effects_send(struct daemon *daemon);
/* Log and journal wait from the first effect until this, so that addresses and heartbeats do not.
 * Before the loop waits; and when it has ended, which is urgent. */
void effects_wake_writers(struct daemon *daemon, bool is_urgent);

/* Prepares the start of the roles for which this node has just requested votes. Called when the
 * requests have left and the loop is about to wait for the answers. */
void effects_prepare(struct daemon *daemon);
