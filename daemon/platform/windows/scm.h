/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Services as the service control manager has them, by the names of the configuration. These are
 * the same on every system: NAME.service, with \xNN for what such a name may not have, such as the
 * dollar sign of MSSQL$LEDGER (systemd.unit(5)).
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <windows.h>

#include "daemon/platform/service_manager.h"

enum { SCM_NAME_UNITS = 257 }; /* Windows allows 256 characters */

/* False: no service of Windows can have that name. */
bool scm_name_of(const char *unit, wchar_t name[SCM_NAME_UNITS]);
bool scm_unit_of(const wchar_t *name, char unit[SERVICE_ID_BYTES]);

bool scm_query(SC_HANDLE service, SERVICE_STATUS_PROCESS *status);
/* Its process has ended, whatever the manager says. */
bool scm_has_died(const SERVICE_STATUS_PROCESS *status);
/* The process of the service. NULL: there is none, or others have it as well. */
HANDLE scm_process(SC_HANDLE service, const SERVICE_STATUS_PROCESS *status, DWORD access);
/* The services that it depends on, each with its zero, and one more zero. The caller frees them.
 * NULL: out of memory. */
wchar_t *scm_copy_needs(const wchar_t *name);
