/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each fault of a unit, and what to do about it. Whether somebody else starts it, and who may, is
 * asked for every type: check/twice.c.
 */
#include "daemon/resource/service/check.h"

#include <stdio.h>
#include <string.h>

#include "daemon/platform/service_manager.h"
#include "daemon/platform/services.h"
#include "daemon/resource/script/script.h"
#include "daemon/resource/service/check_times.h"
#include "daemon/resource/stop_time.h"

enum { ROW_BYTES = NAME_BYTES + 16 };

struct unit {
	struct check *check;
	const struct config_resource *resource;
	char row[ROW_BYTES];
};

/* The role cannot run here with such a unit. False: it can. */
static bool find_lack(const struct unit *unit, const struct service *service, struct error *error)
{
	const char *name = unit->resource->unit;
	char remedy[SERVICE_REMEDY_BYTES];

	services_remedy(service->is_masked ? SERVICE_FAULT_BARRED : SERVICE_FAULT_HOLLOW, name,
	                remedy);
	if (service->is_masked)
		return error_set(error, CODE_DENIED, "nothing can start %s: %s", name, remedy) !=
		       CODE_OK;
	if (strcmp(service->name, name) != 0)
		return error_set(error, CODE_INVALID, "%s is another name of %s: set unit = %s",
		                 name, service->name, service->name) != CODE_OK;
	if (service->is_hollow)
		return error_set(error, CODE_INVALID,
		                 "%s starts nothing itself; set unit to the instance that does, %s",
		                 name, remedy) != CODE_OK;
	return false;
}

static void check_shutdown(const struct unit *unit)
{
	struct service_manager *manager = NULL;
	struct error error;

	if (service_manager_open(&manager, unit->resource->unit, &error) == CODE_OK &&
	    service_outlast_daemon(manager, true, &error) != CODE_OK &&
	    (error.code != CODE_DENIED || check_is_user(unit->resource)))
		check_warn(unit->check, unit->row, error.text);
	service_manager_close(manager);
}

static void judge(void *context, const struct service *service)
{
	const struct unit *unit = context;
	const char *name = unit->resource->unit;
	char remedy[SERVICE_REMEDY_BYTES];
	struct error error;

	if (service->is_absent)
		return;
	if (find_lack(unit, service, &error)) {
		check_lack(unit->check, unit->row, &error);
		return;
	}
	check_shutdown(unit);
	if (service->is_outdated) {
		services_remedy(SERVICE_FAULT_OUTDATED, name, remedy);
		(void)error_set(&error, CODE_DAMAGED,
		                "the files of %s have changed and are not in effect: %s", name,
		                remedy);
		check_warn(unit->check, unit->row, error.text);
	}
	if (service->is_restarted) {
		services_remedy(SERVICE_FAULT_RESTARTED, name, remedy);
		(void)error_set(&error, CODE_EXISTS,
		                "the host restarts %s by itself, even where the role has ended: %s",
		                name, remedy);
		check_warn(unit->check, unit->row, error.text);
	}
}

void service_check(struct check *check, const struct config_resource *config)
{
	struct unit unit = {.check = check, .resource = config};
	char remedy[SERVICE_REMEDY_BYTES], text[SERVICE_REMEDY_BYTES + 80];

	(void)snprintf(unit.row, sizeof unit.row, "%s unit", config->name);
	if (check_services(check, config)) {
		services_of(&config->start, judge, &unit);
		service_check_times(check, config);
	} else {
		services_remedy(SERVICE_FAULT_SILENT, config->unit, remedy);
		(void)snprintf(text, sizeof text,
		               "the service manager of this host does not answer: %s", remedy);
		check_warn(check, unit.row, text);
	}
	/* Only of those that cannot be killed. */
	if (stop_time_find(check->run_dir, config).is_known)
		script_check_time(check, config);
}
