/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What `check` says about the dependencies of a unit that a resource starts.
 */
#include "daemon/resource/service/dependencies.h"

#include <stdio.h>
#include <string.h>

#include "config/needs.h"
#include "daemon/platform/services.h"
#include "daemon/resource/check/check.h"

enum { TEXT_BYTES = 1536, ROW_BYTES = NAME_BYTES + 16 };

struct report {
	struct check *check;
	const struct config_resource *resource;
	const char *unit;
	char row[ROW_BYTES];
};

/* Its place in the role; -1: the role does not list it. */
static int place_in(const struct config *config, uint8_t role, size_t resource)
{
	const struct config_role *of = &config->roles[role];
	const uint8_t *at = memchr(of->resources, (int)resource, of->resource_count);
	return at == NULL ? -1 : (int)(at - of->resources);
}

static const char *first_role(const struct config *config, uint8_t resource)
{
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (place_in(config, r, resource) >= 0)
			return config->setup.roles[r].name;
	return "";
}

/* Whether a role lists both, and need not have started the other one by then. */
static bool is_early(const struct report *report, uint8_t other)
{
	const struct config *config = report->check->config;
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		const int own = place_in(config, r, (size_t)(report->resource - config->resources));
		const int place = place_in(config, r, other);
		if (own >= 0 && place >= 0 && own != place &&
		    (needs_of(config, r, (uint8_t)own) >> place & 1) == 0)
			return true;
	}
	return false;
}

static void print(void *context, const struct dependency *dependency)
{
	static const char *const consequences[] = {
	    [DEPENDENCY_FOREIGN] =
		"which may be on another node: remove the dependency, or use one "
		"role or `with`",
	    [DEPENDENCY_TRIGGER] = "which stays active after a move and can start the role's "
				   "units: give it PartOf=",
	    [DEPENDENCY_BOUND] = "which may be on another node: either role can stop or fail the "
				 "other",
	    [DEPENDENCY_LEFT] = "which is in no role and stays active after a move: add it to the "
				"role, enable it, or give it PartOf=",
	    [DEPENDENCY_FOLLOWER] = "which stops with it",
	    [DEPENDENCY_LOCAL] = "which is on the same node",
	};
	struct report *report = context;
	const enum dependency_kind kind = dependency->kind;
	const struct managed_unit *managed = dependency->managed;
	const bool early = kind == DEPENDENCY_LOCAL && is_early(report, managed->resource);
	const bool is_direct = strcmp(dependency->from, report->unit) == 0;
	char text[TEXT_BYTES];
	struct error error;

	(void)snprintf(text, sizeof text, "%s %s %s (%s%s%s)%s%s, %s%s", report->unit,
	               kind == DEPENDENCY_BOUND ? "is tied to" : "pulls in", dependency->unit,
	               dependency->word, is_direct ? "" : " of ", is_direct ? "" : dependency->from,
	               managed == NULL ? "" : " of role ",
	               managed == NULL ? "" : first_role(report->check->config, managed->resource),
	               early ? "out of order: list that resource first" : consequences[kind],
	               kind == DEPENDENCY_TRIGGER || kind == DEPENDENCY_LEFT ? report->unit : "");
	if (kind == DEPENDENCY_FOREIGN || kind == DEPENDENCY_TRIGGER) {
		(void)error_set(&error, CODE_DENIED, "%s", text);
		check_lack(report->check, report->row, &error);
	} else if (kind == DEPENDENCY_BOUND || kind == DEPENDENCY_LEFT || early) {
		check_warn(report->check, report->row, text);
	} else {
		check_fine(report->row, text);
	}
}

/* Two resources of type service cannot get this far: see config/unit.c. */
static void find_namesake(struct report *report, const struct managed *managed)
{
	const struct managed_unit *own = managed_find(managed, report->unit);
	const struct config *config = report->check->config;
	struct error error;

	for (unsigned i = 0; own != NULL && i < managed->count; i++) {
		const struct managed_unit *other = &managed->units[i];

		if (other->digest != own->digest || !other->is_foreign)
			continue;
		(void)error_set(
		    &error, CODE_EXISTS,
		    "resource %s of role %s starts %s, too: keep one resource, and list "
		    "it in both roles",
		    config->resources[other->resource].name, first_role(config, other->resource),
		    report->unit);
		check_lack(report->check, report->row, &error);
	}
}

static void find_starter(struct dependencies *dependencies, struct service *service)
{
	bool by_role = false;
	const char *starter = dependencies_starter(dependencies, &by_role);

	if (starter == NULL && by_role && !service->is_automatic)
		service->wanted_by[0] = '\0';
	if (starter == NULL || strcmp(starter, service->wanted_by) == 0 || service->is_automatic)
		return;
	(void)snprintf(service->wanted_by, sizeof service->wanted_by, "%s", starter);
	(void)snprintf(service->remedy, sizeof service->remedy,
	               "disable that, or remove the dependency");
}

void check_dependencies(struct check *check, const struct config_resource *resource,
                        struct service *service)
{
	struct report report = {.check = check, .resource = resource, .unit = service->name};
	struct service_manager *manager = NULL;
	struct dependencies *dependencies = NULL;
	struct managed managed;
	struct error error;

	(void)snprintf(report.row, sizeof report.row, "%s dependency", resource->name);
	managed_list(&managed, check->config, resource);
	find_namesake(&report, &managed);
	/* A manager that does not answer is reported elsewhere. */
	if (service_manager_open(&manager, service->name, &error) != CODE_OK)
		return;
	const enum code code =
	    dependencies_open(&dependencies, manager, service->name, &managed, &error);
	if (code == CODE_OK) {
		dependencies_each(dependencies, print, &report);
		find_starter(dependencies, service);
	} else if (code == CODE_TOO_LARGE) {
		check_lack(check, report.row, &error);
	} else {
		check_warn(check, report.row, error.text);
	}
	dependencies_close(dependencies);
	service_manager_close(manager);
}
