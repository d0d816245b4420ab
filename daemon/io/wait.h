/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How a command waits for something that no event reports:
 *
 *   const struct instant until = wait_deadline(options->timeout);
 *
 *   while (!is_done() && wait_again(until, PAUSE_MS))
 */
#pragma once

#include "proto/base/clock.h"

/* The instant at which a time limit that begins now expires. */
struct instant wait_deadline(struct span limit);

/* Returns false at once if `until`, which may be INSTANT_NEVER, has been reached. Otherwise blocks
 * for the pause and returns true, so the caller's last attempt ends after the deadline. Not for
 * the event loop of the daemon. */
bool wait_again(struct instant until, unsigned pause_ms);
