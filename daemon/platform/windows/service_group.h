/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The processes of a service: the one that the manager knows, and its descendants in a job.
 */
#pragma once

#include <stdbool.h>
#include <windows.h>

/* Puts the process into the job of the service, and what it has started until now. Each later child
 * is in it by itself. False: some may be outside; see GetLastError, and try again. */
bool service_group_take(const char *unit, HANDLE process);
/* The same without the costly search for children; gives the job to each keeper that lacks it. */
bool service_group_keep(const char *unit, HANDLE process);
/* Whether that job is empty; does not involve the manager. False: GetLastError is NO_ERROR, or says
 * why the job cannot be examined. */
bool service_group_is_empty(const char *unit);
