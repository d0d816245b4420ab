/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The dialogue with the service control manager that started this process.
 */
#pragma once

#include <windows.h>

#include "daemon/platform/guard_host.h"

struct manager;

/* Whether it certainly is what started this process. */
bool manager_is_parent(void);

/* Sets the event `asked` when it wants this process to end, or the host shuts down. Blocks until
 * the manager answers, some milliseconds. *manager is NULL if it did not start this process.
 * After an error this process must exit, as nobody could stop it. Call it once. */
enum code manager_open(struct manager **manager, HANDLE asked, struct error *error);
void manager_notify(struct manager *manager, enum manager_word word); /* accepts NULL */
struct span manager_interval(const struct manager *manager);          /* accepts NULL */
/* Reports that the service has ended; this process must exit soon. Accepts NULL. */
void manager_close(struct manager *manager);
