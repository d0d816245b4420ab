/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs the `notify` command for each notice, one at a time and in the order of the events. A notice
 * is kept in a file of the state directory until its command has succeeded, so it survives a
 * restart. A command may see a notice twice if the daemon exits while the command runs.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/io/handover.h"
#include "daemon/io/log.h"
#include "daemon/notify/notice.h"
#include "proto/base/error.h"
#include "proto/explain/decision.h"

struct notifier_backlog {
	unsigned count; /* the number of queued notices */
	unsigned lost;  /* the notices dropped for lack of room since the queue was last empty */
	bool is_half_full;
	const char *why; /* why the last command failed, or ""; borrowed */
};

struct notifier;

struct notifier_settings {
	uv_loop_t *loop;
	const struct config *config; /* all pointers are borrowed until closed */
	struct log *log;
	const struct causes *causes; /* may be NULL */
	const char *state_dir;
};

/* Resumes the queue of the previous daemon; blocks to read its file. *notifier is NULL if no
 * command is configured. */
enum code notifier_open(struct notifier **notifier, const struct notifier_settings *settings,
                        struct error *error);
/* Records, for the notices that follow, why the role starts or is released here and which node
 * owned it before. Both strings are borrowed until closed. Accepts NULL. */
void notifier_explain(struct notifier *notifier, uint8_t role, const char *reason,
                      const char *previous_owner);
/* Queues the notice for a decision, if it needs one. `text` is the log line. Does not block.
 * Accepts NULL. */
void notifier_send(struct notifier *notifier, const struct decision *decision, const char *text);
/* Queues the notice for a stray resource. Does not block. Accepts NULL. */
void notifier_send_stray(struct notifier *notifier, const struct stray_notice *stray);
/* Returns the state of the queue. Accepts NULL. */
struct notifier_backlog notifier_backlog(const struct notifier *notifier);
/* Frees the notifier once its queue file is written. Accepts NULL. */
void notifier_close(struct notifier *notifier);

/* Hands over which losses were reported, so that the next worker reports the recoveries. Accepts
 * NULL. */
void notifier_carry(struct notifier *notifier, struct handover *record,
                    enum handover_direction direction);
