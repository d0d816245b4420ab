/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether this host starts by itself what a role starts, or runs it already: then it would run on
 * two nodes. A service of the host that a role starts has to be disabled; that its package enables
 * it again with an upgrade is usual, so the question is worth asking again.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/service_manager.h"
#include "daemon/platform/services.h"
#include "daemon/platform/standin.h"
#include "daemon/resource/check/check.h"

struct row {
	struct check *check;
	const struct config_resource *resource;
	unsigned found;
	bool has_named;
	bool is_guess; /* what is asked about need not be here */
};

/* Why nothing of a role should run here. */
static const char *why_not(const struct check *check)
{
	return check->guard == 0 ? "the daemon does not" : "this host does not own its role";
}

static void judge(void *context, const struct service *found)
{
	struct service copy = *found, *service = &copy;
	struct row *row = context;
	char what[NAME_BYTES + 16];
	char remedy[SERVICE_REMEDY_BYTES];
	struct error error;
	(void)snprintf(what, sizeof what, "%s service", row->resource->name);
	if (service->is_absent && row->is_guess)
		return;
	row->found++;
	row->has_named |= service->is_named;
	if (service->is_named && !service->is_absent && !row->is_guess)
		check_dependencies(row->check, row->resource, service);
	if (service->is_absent) {
		(void)error_set(&error, CODE_NOT_FOUND, "there is no %s on this host",
		                service->name);
		check_lack(row->check, what, &error);
	} else if (service->wanted_by[0] != '\0') {
		(void)error_set(&error, CODE_EXISTS, "%s is also started by %s, on any node: %s",
		                service->name, service->wanted_by, service->remedy);
		check_lack(row->check, what, &error);
	} else if (service->is_active && row->check->is_down(row->check, row->resource)) {
		services_remedy(SERVICE_FAULT_RUNS, service->name, remedy);
		(void)error_set(&error, CODE_EXISTS, "%s runs although %s: %s", service->name,
		                why_not(row->check), remedy);
		check_warn(row->check, what, error.text);
	} else {
		(void)error_set(&error, CODE_OK, "only the daemon starts %s", service->name);
		check_fine(what, error.text);
	}
}

bool check_is_user(const struct config_resource *resource)
{
	struct user self;
	struct error error;
	return platform_self(&self, &error) == CODE_OK && strcmp(self.name, resource->user) == 0;
}

struct permission {
	const char *unit;
	enum code code;
	struct error error;
};

static void ask_manager(void *data)
{
	struct permission *permission = data;
	struct service_manager *manager = NULL;
	permission->code = service_manager_open(&manager, permission->unit, &permission->error);
	if (permission->code == CODE_OK)
		permission->code = service_may_order(manager, &permission->error);
	service_manager_close(manager);
}

/* Of a unit the manager can be asked, by the user who will give the orders. CODE_UNSUPPORTED: this
 * process cannot become that user, or the manager does not answer. */
static enum code ask_permission(const struct config_resource *resource, struct error *error)
{
	struct permission permission = {.unit = resource->unit};
	struct user user;
	const bool is_other = !check_is_user(resource);
	if (resource->unit[0] == '\0' ||
	    (is_other && platform_user(resource->user, &user, NULL) != CODE_OK) ||
	    !platform_as_user(is_other ? &user : NULL, ask_manager, &permission, sizeof permission))
		return CODE_UNSUPPORTED;
	*error = permission.error;
	return permission.code == CODE_OK || permission.code == CODE_DENIED ? permission.code
	                                                                    : CODE_UNSUPPORTED;
}

/* The manager of services obeys root. Others it asks for a password, unless a rule says not to. */
static void check_permission(struct check *check, const struct config_resource *resource)
{
	char what[NAME_BYTES + 16];
	struct error error;
	const bool has_user = resource->user[0] != '\0';
	const bool is_root = has_user ? strcmp(resource->user, "root") == 0 : !check->is_in_unit;
	if (is_root)
		return;
	(void)snprintf(what, sizeof what, "%s permission", resource->name);
	const enum code code = ask_permission(resource, &error);
	if (code == CODE_OK)
		check_fine(what, "polkit has a rule for it");
	else if (code == CODE_DENIED)
		check_lack(check, what, &error);
	if (code != CODE_UNSUPPORTED)
		return;
	(void)error_set(&error, CODE_DENIED,
	                "systemd lets user %s start no service, unless polkit has a rule for it: "
	                "set user = root",
	                has_user ? resource->user : "failoverd");
	check_warn(check, what, error.text);
}

bool check_services(struct check *check, const struct config_resource *resource)
{
	struct row row = {.check = check, .resource = resource};
	services_of(&resource->start, judge, &row);
	if (row.has_named)
		check_permission(check, resource);
	return row.found > 0;
}

void check_unit_of(struct check *check, const struct config_resource *resource, const char *unit)
{
	struct row row = {.check = check, .resource = resource, .is_guess = true};
	struct command command = {.word_count = 3};
	static const char start[] = "/usr/bin/systemctl\0start";
	memcpy(command.words, start, sizeof start);
	command.length = (uint16_t)(sizeof start + strlen(unit) + 1);
	assert(command.length <= sizeof command.words);
	memcpy(command.words + sizeof start, unit, strlen(unit) + 1);
	services_of(&command, judge, &row);
}

/* Whether the daemon runs the same command here for another resource. */
static bool is_of_another(struct check *check, const struct config_resource *resource)
{
	for (unsigned i = 0; i < check->config->resource_count; i++) {
		const struct config_resource *other = &check->config->resources[i];
		if (other != resource && other->start.length == resource->start.length &&
		    memcmp(other->start.words, resource->start.words, other->start.length) == 0 &&
		    !check->is_down(check, other))
			return true;
	}
	return false;
}

void check_running(struct check *check, const struct config_resource *resource)
{
	const int64_t process = services_process(&resource->start);
	char what[NAME_BYTES + 16];
	struct error error;
	if (process == 0 || !check->is_down(check, resource) || is_of_another(check, resource))
		return;
	(void)snprintf(what, sizeof what, "%s process", resource->name);
	(void)error_set(&error, CODE_EXISTS,
	                "process %" PRId64 " runs the same command although %s", process,
	                why_not(check));
	check_warn(check, what, error.text);
}
