/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A thread that scans the files of matches, because a disk may hang and a large file takes long to
 * digest. Neither holds up the loop or the exit of this process.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "daemon/readiness/match/digest.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

struct scanner;

/* Starts scanning the matches whose bit is set in `which`; there must be at least one. Scans now,
 * when the system reports a change, and `pause` after the last scan, as not every change is
 * reported. */
enum code scanner_open(struct scanner **scanner, const struct config *config, uint32_t which,
                       struct span pause, struct error *error);
/* Calls `take` for each scanned match if there was a scan since the last call. Never waits. */
void scanner_take(struct scanner *scanner, void *context,
                  void (*take)(void *context, uint8_t match, const struct match_content *content));
/* Closes the scanner without waiting for its thread, which exits after its scan or with the
 * process. Accepts NULL. */
void scanner_close(struct scanner *scanner);
