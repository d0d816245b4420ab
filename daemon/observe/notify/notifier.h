/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the command of `notify` for each notice, one after the other in the order of the events. A
 * notice stays until its command succeeded, also over a restart of the daemon: it is kept in a file
 * of the state directory. So a command may see a notice twice, if the daemon ends while it runs.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "daemon/observe/notify/notice.h"
#include "proto/base/error.h"
#include "proto/explain/note.h"

struct notifier_backlog {
	unsigned count; /* that wait */
	unsigned lost;  /* for want of room, since none waited */
	bool is_half_full;
	const char *why; /* what the last command said if it failed, else ""; borrowed */
};

struct notifier;

struct notifier_settings {
	uv_loop_t *loop;
	const struct config *config; /* this and the others: borrowed until closed */
	struct log *log;
	const char *state_dir;
};

/* Goes on with what an earlier incarnation of the daemon left. *notifier is NULL where nothing is
 * to be told. Blocks for reading a file. */
enum code notifier_open(struct notifier **notifier, const struct notifier_settings *settings,
                        struct error *error);
/* Why the role starts or is released here, and which node owned it before, for the notices that
 * follow. Both are borrowed until closed. Accepts NULL. */
void notifier_explain(struct notifier *notifier, uint8_t role, const char *reason,
                      const char *previous_owner);
/* `text`: the line of the log. Does not block. Accepts NULL. */
void notifier_tell(struct notifier *notifier, const struct note *note, const char *text);
/* Likewise. */
void notifier_tell_stray(struct notifier *notifier, const struct stray_notice *stray);
/* Accepts NULL. */
struct notifier_backlog notifier_backlog(const struct notifier *notifier);
/* Ends with the loop's next turns, once its file is written. Accepts NULL. */
void notifier_close(struct notifier *notifier);
