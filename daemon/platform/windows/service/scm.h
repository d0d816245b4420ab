/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Access to services through the service control manager. The configuration may add ".service" to a
 * name (config/service.h); names that are reported here lack that suffix.
 */
#pragma once

#include <stddef.h>
#include <windows.h>
#include <wchar.h>

#include "daemon/platform/service_manager.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { SCM_NAME_UNITS = 257 }; /* Windows allows 256 characters */

/* Converts a unit name to a Windows service name. Returns false on failure; GetLastError is
 * ERROR_INVALID_NAME if no service can have that name. */
bool scm_name_of(const char *unit, wchar_t name[SCM_NAME_UNITS]);
/* Returns whether the error means that there is no such service. Any other error leaves open
 * whether the service exists. */
bool scm_is_absent(DWORD reason);
bool scm_unit_of(const wchar_t *name, char unit[SERVICE_ID_BYTES]);

/* The path of a service's settings below HKEY_LOCAL_MACHINE. */
struct scm_key {
	wchar_t text[SCM_NAME_UNITS + 64];
};
struct scm_key scm_key_of(const wchar_t *name);
/* Reads a service's setting directly from the registry, so that a busy manager causes no delay.
 * `type` is as for RegGetValueW. Returns a Windows error code. */
DWORD scm_read_setting(const wchar_t *name, const wchar_t *value, DWORD type, void *out,
                       DWORD size);
/* Returns false on failure; see GetLastError. */
bool scm_set_start_type(SC_HANDLE service, DWORD type);

/* Returns whether the service is configured to share a process with other services. Does not ask
 * the manager. */
bool scm_is_shared(const wchar_t *name);
/* Returns whether the service runs as a protected process, which even an administrator can neither
 * kill nor put into a job. Does not ask the manager. */
bool scm_is_protected(const wchar_t *name);

/* The bar: the start type Disabled, where the daemon has set it and not an administrator. */

/* Returns whether the daemon has ever barred the service, so that it may enable it. Does not ask
 * the manager. */
bool scm_was_barred(const wchar_t *name);
/* Sets the start type to Manual if the service is barred. A failure shows at the start. */
void scm_lift_bar(SC_HANDLE manager, const wchar_t *name);

struct scm_entry {
	wchar_t name[SCM_NAME_UNITS];
	DWORD pid;
};

/* Lists at most DEPENDANTS_ROWS services in `state`, which is SERVICE_ACTIVE or SERVICE_STATE_ALL.
 * Windows omits services whose status this process may not query. The caller frees the list. On
 * failure, returns NULL with a count of 0; see GetLastError. */
struct scm_entry *scm_list(SC_HANDLE manager, DWORD state, DWORD *count);
/* Queries a service's status; the process ID of a stopped service is 0. On failure, zeroes `status`
 * and returns false; see GetLastError. */
bool scm_query(SC_HANDLE service, SERVICE_STATUS_PROCESS *status);
/* Returns true if the service is not stopped, and its process is not known to have ended. Windows
 * need not name the process of a service that is starting or stopping. */
bool scm_may_run(const SERVICE_STATUS_PROCESS *status);
/* Returns whether the service's process has ended, whatever state the manager reports. */
bool scm_has_died(const SERVICE_STATUS_PROCESS *status);
/* Opens the service's process. Returns NULL on failure; GetLastError is NO_ERROR if the service has
 * no process, or shares it with other services. */
HANDLE scm_process(SC_HANDLE service, const wchar_t *name, const SERVICE_STATUS_PROCESS *status,
                   DWORD access);

/* Which services must be stopped before a given service, and in which order. This part does no
 * I/O. */

enum { DEPENDANTS_ROWS = 4096 }; /* a host has some hundred services, and twenty more per session */

struct dependants_row {
	const wchar_t *name;
	/* the service's dependencies, as a double-NUL-terminated list; "+NAME" is a group */
	const wchar_t *needs;
};

/* Finds the rows that depend on `name`, directly or indirectly. Writes their indexes into `order`,
 * each before the rows that it depends on, and returns their number. `count` is at most
 * DEPENDANTS_ROWS. */
size_t dependants_of(const struct dependants_row *rows, size_t count, const wchar_t *name,
                     size_t order[]);

/* Calls `visit` for each service on this host that depends on `name`, in the order of
 * dependants_of, until a visit fails. `state` is SERVICE_ACTIVE or SERVICE_STATE_ALL. */
enum code dependants_each(SC_HANDLE manager, const wchar_t *name, DWORD state,
                          enum code (*visit)(SC_HANDLE manager, const wchar_t *name, void *context,
                                             struct error *error),
                          void *context, struct error *error);

/* The dependencies of a service, in both directions. */

/* Reports a service's dependencies as service_links does. A service that does not exist has
 * none. */
enum code service_links_ask(SC_HANDLE manager, const char *unit,
                            const struct service_link_sink *sink, struct service_traits *traits,
                            struct error *error);

/* Starting and stopping a service with its dependencies. */

/* Tracks the progress of the services that a start or stop waits for, one after the other.
 * Initialize it to zero. */
struct service_progress {
	void (*busy)(void *context); /* the callback of service_watch_jobs; may be NULL */
	void *context;
	SERVICE_STATUS_PROCESS last;
	struct instant until; /* when the service's wait hint expires */
	struct instant next;  /* the earliest time for the next call of `busy` */
};

/* Call this after each status query of a service that is being waited for. */
void service_progress_update(struct service_progress *progress,
                             const SERVICE_STATUS_PROCESS *status);

/* Starts a service after its dependencies, even if they are barred. Returns once the service has a
 * process, which may still be starting. */
enum code service_order_start(SC_HANDLE manager, const wchar_t *name, const char *const *parameters,
                              struct service_progress *progress, struct error *error);
/* Stops a service after its dependants, outermost first, and waits until all have stopped. */
enum code service_order_stop(SC_HANDLE manager, const wchar_t *name,
                             struct service_progress *progress, struct error *error);
/* Returns CODE_DENIED, with a message that says how to get the right to control the service. */
enum code service_order_denied(const wchar_t *name, struct error *error);
