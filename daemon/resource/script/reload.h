/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The `reload` command of a script, beside its way up and down.
 */
#pragma once

#include "daemon/resource/script/task.h"

/* All zero before the first use. */
struct script_reload {
	struct resource *resource;   /* borrowed */
	struct task *task;           /* owned; NULL: none runs */
	struct timer *limit;         /* owned; NULL: there never was one */
	struct reload_answer answer; /* `give` NULL: it was given */
	bool is_late;                /* it was killed for that, without its daemons */
};

/* As resource_ops.reload. Runs with the user, the variables and the time-out of `start`. */
void script_reload_begin(struct script_reload *reload, const struct script_task *start,
                         struct reload_answer answer);
/* The resource is being stopped: kills a reload that is under way, and answers it. */
void script_reload_cancel(struct script_reload *reload);
void script_reload_close(struct script_reload *reload);
