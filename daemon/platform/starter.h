/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Privilege separation. Before it reads anything but configuration and key, the worker forks the
 * starter, which keeps the daemon's rights, and then confines itself. From then on the functions of
 * the platform that start or signal a process ask the starter, which trusts nothing in a request.
 * Each of the two dies with the other, so the guard sees one worker.
 */
#pragma once

#include <stdbool.h>

#include "daemon/platform/child.h"
#include "daemon/platform/permits.h"
#include "proto/base/error.h"

/* False: the worker of this system keeps its rights, and starter_open fails. */
extern const bool STARTER_EXISTS;

/* The starter has its own copy of all this, as it was at starter_open. It must not point into the
 * command line, except for `argv`. */
struct starter_settings {
	struct permits *permits;
	char *const *argv; /* of a guard that replaces a dead one; NULL: none may be started */
	/* Whether this may run. Called in the new process, where it may block. `user` is
	 * options->user as the worker claims it, and must be corrected. */
	bool (*allows)(const void *context, const struct child_options *options, struct user *user);
	const void *context;
};

/* Forks the starter, and irreversibly confines this process, which must have no threads yet. The
 * caller must close its permits. */
enum code starter_open(const struct starter_settings *settings, struct error *error);

/* For a confined process, before it reads the network: unless it is the administrator's, it can
 * load no more programs into the kernel, where they could read all memory. */
enum code confine_finish(struct error *error);
/* Whether that is so. */
bool confine_is_finished(void);
