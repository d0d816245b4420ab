/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Communication with the service control manager that started this process.
 */
#pragma once

#include <windows.h>

#include "daemon/platform/guard_host.h"

struct manager;

/* Returns true only if the service control manager is known to have started this process. */
bool manager_is_parent(void);

/* Connects to the manager, which takes some milliseconds; call this once. The event `asked` is set
 * when the manager wants this process to stop, or the host shuts down. *manager is NULL if the
 * manager did not start this process. After an error this process must exit, as nothing could stop
 * it. */
enum code manager_open(struct manager **manager, HANDLE asked, struct error *error);
void manager_notify(struct manager *manager, enum manager_word word); /* accepts NULL */
struct span manager_interval(const struct manager *manager);          /* accepts NULL */
/* Reports that the service has ended; this process must exit soon. Accepts NULL. */
void manager_close(struct manager *manager);
