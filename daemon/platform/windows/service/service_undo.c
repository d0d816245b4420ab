/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Saves and restores the start type, the recovery actions and the triggers of a service.
 * QueryServiceConfig2W returns each setting as one buffer with pointers into itself, and
 * ChangeServiceConfig2W takes the same structure. So the buffers are saved with their address, and
 * the pointers are moved when they are read again.
 */
#include "daemon/platform/service_undo.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <windows.h>

#include "daemon/platform/service_reserve.h"
#include "daemon/platform/windows/service/scm.h"
#include "daemon/platform/windows/system.h"

enum { SETTING_BYTES = 8 * 1024 /* the limit of QueryServiceConfig2W */ };

/* SERVICE_TRIGGER_SPECIFIC_DATA_ITEM, SERVICE_TRIGGER and SERVICE_TRIGGER_INFO, which mingw-w64
 * lacks. */
struct trigger_item {
	DWORD type, size;
	BYTE *data;
};
struct trigger {
	DWORD type, action;
	GUID *subtype;
	DWORD item_count;
	struct trigger_item *items;
};
struct trigger_list {
	DWORD count;
	struct trigger *triggers;
	BYTE *reserved;
};

struct setting {
	uintptr_t address; /* the address that `as` had when it was filled */
	union {
		QUERY_SERVICE_CONFIGW config;
		SERVICE_FAILURE_ACTIONSW recovery;
		struct trigger_list list;
		BYTE bytes[SETTING_BYTES];
	} as;
};

struct settings {
	DWORD start_type;
	SERVICE_DELAYED_AUTO_START_INFO delay;
	struct setting recovery, triggers;
};
static_assert(sizeof(struct settings) <= sizeof(uint64_t[SERVICE_SAVED_WORDS]),
              "the settings must fit");

struct opened {
	SC_HANDLE manager, service;
	wchar_t name[SCM_NAME_UNITS];
};

static enum code open_service(struct opened *opened, const char *name, DWORD access,
                              struct error *error)
{
	*opened = (struct opened){0};
	if (!scm_name_of(name, opened->name))
		return error_set(error, CODE_INVALID, "%s: invalid service name", name);
	opened->manager = OpenSCManagerW(NULL, NULL, SC_MANAGER_CONNECT);
	if (opened->manager != NULL)
		opened->service = OpenServiceW(opened->manager, opened->name, access);
	return opened->service != NULL
	           ? CODE_OK
	           : system_failure(error, GetLastError(), "%s: cannot open the service", name);
}

static void close_service(const struct opened *opened)
{
	if (opened->service != NULL)
		CloseServiceHandle(opened->service);
	if (opened->manager != NULL)
		CloseServiceHandle(opened->manager);
}

/* --- saving */

/* Reads one setting. If the system does not support the setting, it is saved as empty. */
static bool read_setting(SC_HANDLE service, DWORD level, struct setting *setting)
{
	DWORD size;

	setting->address = (uintptr_t)setting->as.bytes;
	if (QueryServiceConfig2W(service, level, setting->as.bytes, SETTING_BYTES, &size))
		return true;
	memset(&setting->as, 0, sizeof setting->as);
	return GetLastError() == ERROR_INVALID_LEVEL;
}

static bool read_settings(SC_HANDLE service, struct settings *settings, bool *runs)
{
	/* borrowed as scratch space */
	QUERY_SERVICE_CONFIGW *config = &settings->recovery.as.config;
	SERVICE_STATUS_PROCESS status;
	DWORD size;

	if (!scm_query(service, &status) ||
	    !QueryServiceConfigW(service, config, SETTING_BYTES, &size))
		return false;
	settings->start_type = config->dwStartType;
	*runs = status.dwCurrentState != SERVICE_STOPPED &&
	        status.dwCurrentState != SERVICE_STOP_PENDING;
	if (!QueryServiceConfig2W(service, SERVICE_CONFIG_DELAYED_AUTO_START_INFO,
	                          (BYTE *)&settings->delay, sizeof settings->delay, &size) &&
	    GetLastError() != ERROR_INVALID_LEVEL)
		return false;
	return read_setting(service, SERVICE_CONFIG_FAILURE_ACTIONS, &settings->recovery) &&
	       read_setting(service, SERVICE_CONFIG_TRIGGER_INFO, &settings->triggers);
}

enum code services_save(const char *name, struct service_saved *saved, struct error *error)
{
	struct settings settings = {0};
	bool runs = false;
	struct opened opened;
	enum code code =
	    open_service(&opened, name, SERVICE_QUERY_CONFIG | SERVICE_QUERY_STATUS, error);

	if (code == CODE_OK && !read_settings(opened.service, &settings, &runs))
		code = system_failure(error, GetLastError(),
		                      "%s: cannot read the service's settings", name);
	close_service(&opened);
	memset(saved, 0, sizeof *saved);
	(void)snprintf(saved->name, sizeof saved->name, "%s", name);
	saved->runs = runs;
	memcpy(saved->opaque, &settings, sizeof settings);
	return code;
}

/* --- restoring */

/* Translates a saved array pointer to the buffer's present address. Returns NULL if the array is
 * empty, or is not inside the buffer. */
static void *moved(struct setting *setting, const void *pointer, size_t count, size_t size)
{
	const uintptr_t offset = (uintptr_t)pointer - setting->address;

	return count > 0 && offset < SETTING_BYTES && count <= (SETTING_BYTES - offset) / size
	           ? setting->as.bytes + offset
	           : NULL;
}

static bool move_trigger(struct setting *setting, struct trigger *trigger)
{
	trigger->subtype = moved(setting, trigger->subtype, 1, sizeof *trigger->subtype);
	trigger->items =
	    moved(setting, trigger->items, trigger->item_count, sizeof *trigger->items);
	if (trigger->items == NULL)
		return trigger->item_count == 0;
	for (DWORD i = 0; i < trigger->item_count; i++) {
		struct trigger_item *item = &trigger->items[i];

		item->data = moved(setting, item->data, item->size, 1);
		if (item->data == NULL && item->size > 0)
			return false;
	}
	return true;
}

/* Relocates all pointers in the saved settings. The recovery command and reboot message become
 * NULL, which leaves them unchanged: `service fix` does not touch them. */
static bool move_pointers(struct settings *settings)
{
	SERVICE_FAILURE_ACTIONSW *recovery = &settings->recovery.as.recovery;
	struct trigger_list *list = &settings->triggers.as.list;

	recovery->lpRebootMsg = recovery->lpCommand = NULL;
	recovery->lpsaActions = moved(&settings->recovery, recovery->lpsaActions,
	                              recovery->cActions, sizeof(SC_ACTION));
	list->reserved = NULL;
	list->triggers =
	    moved(&settings->triggers, list->triggers, list->count, sizeof *list->triggers);
	if ((recovery->lpsaActions == NULL && recovery->cActions > 0) ||
	    (list->triggers == NULL && list->count > 0))
		return false;
	for (DWORD i = 0; i < list->count; i++)
		if (!move_trigger(&settings->triggers, &list->triggers[i]))
			return false;
	return true;
}

/* Writes the saved settings, and returns the last Windows error. An action that restarts the
 * service needs the right to start it, and one that restarts the host needs the shutdown privilege
 * (ChangeServiceConfig2W). */
static DWORD write_settings(SC_HANDLE service, struct settings *settings)
{
	DWORD failed = NO_ERROR;

	(void)privilege_take("SeShutdownPrivilege");
	if (!scm_set_start_type(service, settings->start_type))
		failed = GetLastError();
	if (settings->delay.fDelayedAutostart && settings->start_type == SERVICE_AUTO_START &&
	    !ChangeServiceConfig2W(service, SERVICE_CONFIG_DELAYED_AUTO_START_INFO,
	                           &settings->delay))
		failed = GetLastError();
	if (settings->recovery.as.recovery.cActions > 0 &&
	    !ChangeServiceConfig2W(service, SERVICE_CONFIG_FAILURE_ACTIONS, &settings->recovery.as))
		failed = GetLastError();
	if (settings->triggers.as.list.count > 0 &&
	    !ChangeServiceConfig2W(service, SERVICE_CONFIG_TRIGGER_INFO, &settings->triggers.as))
		failed = GetLastError();
	return failed;
}

/* Starts the service before restoring its settings, because it may have been disabled while it
 * ran. */
enum code services_restore(const struct service_saved *saved, struct error *error)
{
	struct settings settings;
	struct opened opened;

	memcpy(&settings, saved->opaque, sizeof settings);
	if (saved->name[sizeof saved->name - 1] != '\0' || !move_pointers(&settings))
		return error_set(
		    error, CODE_DAMAGED,
		    "cannot restore a service's settings: the saved settings are damaged");
	service_bar(saved->name, false);
	enum code code =
	    open_service(&opened, saved->name, SERVICE_CHANGE_CONFIG | SERVICE_START, error);
	if (code == CODE_OK) {
		if (saved->runs && !StartServiceW(opened.service, 0, NULL) &&
		    GetLastError() != ERROR_SERVICE_ALREADY_RUNNING)
			code = system_failure(error, GetLastError(),
			                      "%s: cannot start the service again", saved->name);
		const DWORD failed = write_settings(opened.service, &settings);
		if (failed != NO_ERROR)
			code = system_failure(error, failed,
			                      "%s: cannot restore the service's original settings",
			                      saved->name);
	}
	close_service(&opened);
	return code;
}
