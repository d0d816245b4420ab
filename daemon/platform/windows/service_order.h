/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Start and stop of a service with all that this takes.
 */
#pragma once

#include <windows.h>

#include "proto/error.h"

/* The manager starts what it needs. Returns when it has a process, which may still be starting. */
enum code service_order_start(SC_HANDLE manager, const wchar_t *name, struct error *error);
/* What needs it is stopped before, those first that nobody needs. Waits for all. */
enum code service_order_stop(SC_HANDLE manager, const wchar_t *name, struct error *error);
/* CODE_DENIED, with what would help. */
enum code service_order_denied(const wchar_t *name, struct error *error);
