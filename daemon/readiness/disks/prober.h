/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A prober is a helper process that probes file systems for the worker. It runs as the account of a
 * resource, because the worker may not reach the paths. It is a process because a thread that waits
 * for a hung disk would keep the worker from exiting.
 */
#pragma once

#include <uv.h>

#include "daemon/child/account.h"
#include "daemon/platform/child.h"
#include "daemon/platform/disks.h"

/* Each probe that runs at the same time has a number below this one. */
constexpr unsigned PROBER_SLOTS = 512;

/* --- in the helper process */

/* Answers the requests on standard input, and exits when that ends. */
[[noreturn]] void prober_serve(void);
/* Prints a line "USE PATH" for each path of a service. Blocks. */
enum code prober_print_service(const char *name, struct error *error);

/* --- in the worker; nothing blocks */

/* Returns the options, without a user, of a prober; or with a `service`, of prober_print_service.
 * They borrow `command`, which this function fills. */
struct child_options prober_options(struct command *command, const char *service);

/* These callbacks are called from the event loop, and must not close the prober. */
struct prober_events {
	void *context;
	void (*ready)(void *context);
	void (*answered)(void *context, unsigned slot, const struct disk_sample *sample);
	/* The process is gone, and its probes with it. */
	void (*ended)(void *context, const char *why);
};

struct prober;

/* Starts no process. `account` is borrowed until prober_close. Returns nullptr if out of memory. */
struct prober *prober_open(uv_loop_t *loop, const struct account *account,
                           const struct prober_events *events);
/* Kills the process, without waiting for it. Accepts nullptr. */
void prober_close(struct prober *prober);
/* Returns whether the prober takes requests. If it has no process, this starts one, unless the last
 * one has failed too recently; `ready` or `ended` follows. */
bool prober_prepare(struct prober *prober);
/* Starts a probe in a prepared prober. The slot must not be in use. */
void prober_ask(struct prober *prober, unsigned slot, const char *path, bool syncs);
/* Returns the process, or nullptr if there is none. */
const struct child_id *prober_process(const struct prober *prober);
/* Resumes a process that a signal has suspended, and returns whether it was. */
bool prober_resume(struct prober *prober);
