/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Privilege separation. Before it reads anything but configuration and key, the worker forks the
 * starter, which keeps the daemon's rights, and then confines itself. From then on the platform
 * functions that start or signal a process ask the starter, which trusts nothing in a request.
 * Worker and starter each die with the other, so the guard sees one worker.
 */
#pragma once

#include "daemon/platform/child.h"
#include "daemon/platform/permits.h"
#include "proto/base/error.h"

/* If false, the worker on this system keeps its rights, and starter_open fails. */
extern const bool STARTER_EXISTS;

/* The starter has its own copy of these settings, as they were at starter_open. No field except
 * `argv` may point into the command line. */
struct starter_settings {
	struct permits *permits;
	char *const *argv; /* the arguments of a replacement guard; NULL if none may be started */
	/* Returns whether a command may run. Called in the new process, where it may block. `user`
	 * is options->user as the worker claims it, and must be corrected. */
	bool (*allows)(const void *context, const struct child_options *options, struct user *user);
	const void *context;
};

/* Forks the starter, and irreversibly confines this process, which must have no threads yet. The
 * caller must close its permits. */
enum code starter_open(const struct starter_settings *settings, struct error *error);

/* Unless this confined process runs as the administrator, forbids it to load more programs into the
 * kernel, where they could read all memory. Call this before reading from the network. */
enum code confine_finish(struct error *error);
/* Returns whether this process is no longer able to load programs into the kernel: see
 * confine_finish. */
bool confine_is_finished(void);
