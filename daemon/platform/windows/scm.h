/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Services as the service control manager has them. The configuration may add ".service" to a name
 * (config/service.h); what is reported here lacks that.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <windows.h>
#include <wchar.h>

#include "daemon/platform/service_manager.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { SCM_NAME_UNITS = 257 }; /* Windows allows 256 characters */

/* False: see GetLastError, which is ERROR_INVALID_NAME if no service can have that name. */
bool scm_name_of(const char *unit, wchar_t name[SCM_NAME_UNITS]);
/* Whether this error says that there is no such service. Any other error says nothing about it. */
bool scm_is_absent(DWORD reason);
bool scm_unit_of(const wchar_t *name, char unit[SERVICE_ID_BYTES]);

/* It is set up to run in a process with other services. Does not ask the manager. */
bool scm_is_shared(const wchar_t *name);

struct scm_entry {
	wchar_t name[SCM_NAME_UNITS];
	DWORD pid;
};

/* The services in `state`, SERVICE_ACTIVE or SERVICE_STATE_ALL; at most DEPENDANTS_ROWS. Windows
 * leaves out those whose status this process may not query. The caller frees them. NULL, with a
 * count of 0: see GetLastError. */
struct scm_entry *scm_list(SC_HANDLE manager, DWORD state, DWORD *count);
/* The process number of a stopped service is 0. False, with a status of zeros: see GetLastError. */
bool scm_query(SC_HANDLE service, SERVICE_STATUS_PROCESS *status);
/* The service is not stopped, and its process is not known to have ended. Windows need not name the
 * process of a service that is starting or stopping. */
bool scm_may_run(const SERVICE_STATUS_PROCESS *status);
/* Its process has ended, whatever the manager reports. */
bool scm_has_died(const SERVICE_STATUS_PROCESS *status);
/* The process of the service. NULL: see GetLastError, which is NO_ERROR if the service has no
 * process, or shares it with others. */
HANDLE scm_process(SC_HANDLE service, const wchar_t *name, const SERVICE_STATUS_PROCESS *status,
                   DWORD access);

/* What must be stopped before a service, and in which order. Pure. */

enum { DEPENDANTS_ROWS = 4096 }; /* a host has some hundreds, and twenty more for each session */

struct dependants_row {
	const wchar_t *name;
	const wchar_t *needs; /* names, each with its zero, and one more zero; "+NAME" is a group */
};

/* Writes the places of those rows that need `name`, directly or by others, into `order`, each
 * before what it needs; returns how many. At most DEPENDANTS_ROWS rows. */
size_t dependants_of(const struct dependants_row *rows, size_t count, const wchar_t *name,
                     size_t order[]);

/* Visits them on this host, in that order, until a visit fails. `state` as for scm_list. */
enum code dependants_each(SC_HANDLE manager, const wchar_t *name, DWORD state,
                          enum code (*visit)(SC_HANDLE manager, const wchar_t *name, void *context,
                                             struct error *error),
                          void *context, struct error *error);

/* The dependencies of a service, in both directions. */

/* As service_links; a service that does not exist has none. */
enum code service_links_ask(SC_HANDLE manager, const char *unit,
                            const struct service_link_sink *sink, struct service_traits *traits,
                            struct error *error);

/* Starting and stopping a service with its dependencies. */

/* Of the services that an order waits for, one after the other. Begins as all zero. */
struct service_progress {
	void (*busy)(void *context); /* as for service_watch_jobs; may be NULL */
	void *context;
	SERVICE_STATUS_PROCESS last;
	struct instant until; /* its wait hint is over */
	struct instant next;  /* `busy` is not called again before */
};

/* After each look at a service that is waited for. */
void service_progress_update(struct service_progress *progress,
                             const SERVICE_STATUS_PROCESS *status);

/* The manager starts what it needs. Returns when it has a process, which may still be starting. */
enum code service_order_start(SC_HANDLE manager, const wchar_t *name, const char *const *parameters,
                              struct service_progress *progress, struct error *error);
/* Stops its dependants first, leaves before the rest. Waits for all. */
enum code service_order_stop(SC_HANDLE manager, const wchar_t *name,
                             struct service_progress *progress, struct error *error);
/* CODE_DENIED, with what would help. */
enum code service_order_denied(const wchar_t *name, struct error *error);
