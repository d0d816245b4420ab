/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A thread that looks at the files of matches: a disk may hang, and a large file takes long to
 * digest. Neither holds up the loop, or the end of this process.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "daemon/observe/match/digest.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct looker;

/* For the matches whose bit is set in `which`; there is at least one. Looks now, when the system
 * reports a change, and `pause` after the last look: not every change is reported. */
enum code looker_open(struct looker **looker, const struct config *config, uint32_t which,
                      struct span pause, struct error *error);
/* Calls `take` for each of these matches if there was a look since the last call. Never waits. */
void looker_take(struct looker *looker, void *context,
                 void (*take)(void *context, uint8_t match, const struct match_content *content));
/* Does not wait for the thread, which ends when it has looked, or with the process. Accepts
 * NULL. */
void looker_close(struct looker *looker);
