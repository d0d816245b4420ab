/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The processes of a service: the main process, which the manager knows, and its descendants,
 * grouped in a job.
 */
#pragma once

#include <windows.h>

/* Puts the process and its existing descendants into the service's job; later children join
 * automatically. Returns false if some may still be outside: see GetLastError, and try again. */
bool service_group_take(const char *unit, HANDLE process);
/* Works like service_group_take without the costly search for children, and gives the job to each
 * keeper that lacks it. */
bool service_group_keep(const char *unit, HANDLE process);
/* Returns whether the service's job is empty, without asking the manager. After false, GetLastError
 * is NO_ERROR, or says why the job cannot be examined. */
bool service_group_is_empty(const char *unit);
