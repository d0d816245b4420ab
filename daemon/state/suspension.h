/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the last `maintenance --cluster` command in the state directory. The members remind each
 * other of the command (proto/state/disarm.c), so the file matters only if all of them reboot.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "daemon/io/writer.h"
#include "proto/state/event.h"
#include "proto/wire/reports.h"

struct suspension {
	struct disarm_report command; /* `left_ms` counts from `saved_ms` */
	int64_t saved_ms;             /* by the wall clock */
	struct writer *writer;        /* owned */
};

/* Reads the file if it exists. Blocks. Returns CODE_TOO_LARGE if the path is too long. */
enum code suspension_open(struct suspension *suspension, uv_loop_t *loop, struct log *log,
                          const char *state_dir, struct error *error);
/* Records a command that the member has just adopted. Another thread writes the file. */
void suspension_note(struct suspension *suspension, const struct disarm_report *command);
/* Makes the event that repeats the stored command for its remaining time. The event borrows from
 * `suspension`. Returns false if no command was stored within the longest time of a suspension. */
bool suspension_recall(const struct suspension *suspension, struct event *event);
/* Closes the file. Accepts a zeroed struct. */
void suspension_close(struct suspension *suspension);
