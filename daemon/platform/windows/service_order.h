/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Start and stop of a service with all that this takes.
 */
#pragma once

#include <windows.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"

/* Of the services that an order waits for, one after the other. Begins as all zero. */
struct service_progress {
	void (*busy)(void *context); /* as for service_follow_orders; may be NULL */
	void *context;
	SERVICE_STATUS_PROCESS last;
	struct instant until; /* its wait hint is over */
	struct instant next;  /* `busy` is not called again before */
};

/* After each look at a service that is waited for. */
void service_progress_follow(struct service_progress *progress,
                             const SERVICE_STATUS_PROCESS *status);

/* The manager starts what it needs. Returns when it has a process, which may still be starting. */
enum code service_order_start(SC_HANDLE manager, const wchar_t *name,
                              struct service_progress *progress, struct error *error);
/* What needs it is stopped before, those first that nobody needs. Waits for all. */
enum code service_order_stop(SC_HANDLE manager, const wchar_t *name,
                             struct service_progress *progress, struct error *error);
/* CODE_DENIED, with what would help. */
enum code service_order_denied(const wchar_t *name, struct error *error);
