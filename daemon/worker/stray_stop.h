/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One run of the `stop` command of a stray. It has a record like any other, so the next worker ends
 * it before it starts the resource. When it is run, and what proves its success, is standby.c's.
 */
#pragma once

#include "daemon/resource/script/task.h"

struct stray_stop {
	struct script_task command;
	struct timer *limit; /* owned; NULL: it does not run */
	struct instant began;
	struct span allowed;
	unsigned strikes;
	char problem[DETAIL_BYTES]; /* of the last run; "": it succeeded */
	void *context;
	void (*done)(void *context); /* from the loop, when nothing of the command is left */
};

/* The caller sets `context` and `done` before. `resource` and `user` (NULL: as the daemon) are
 * borrowed until `done`, which comes within about the resource's stop_timeout. False: it could not
 * begin, as `problem` says, and `done` is not called. `instead` as in struct script_task. */
bool stray_stop_begin(struct stray_stop *stop, struct resource *resource, const struct user *user,
                      const struct command *instead);
bool stray_stop_runs(const struct stray_stop *stop);
/* A command under way is left running. */
void stray_stop_close(struct stray_stop *stop);

/* systemd forgets a failed stop when the unit is reset, so a file in the run directory keeps it.
 * Both block for a file system in memory. */
void stray_stop_record_failure(const struct resource *unit, bool has_failed);
bool stray_stop_has_failed(const struct resource *unit);
