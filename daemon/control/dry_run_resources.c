/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a command would do to the resources on a node, judging by that node's last reports. A
 * restart is simulated on a scratch reconciler table, so that the rules exist only in the
 * reconciler.
 */
#include <stdlib.h>
#include <string.h>

#include "daemon/base/json.h"
#include "daemon/control/dry_run.h"
#include "daemon/resource/engine/table.h"
#include "daemon/status/status.h"
#include "proto/policy/scheduler.h"

static const struct config *config_of(const struct dry_run *run)
{
	return run->call->daemon->config;
}

static uint64_t roles_listing(const struct config *config, uint8_t resource)
{
	uint64_t roles = 0;

	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t l = 0; l < config->roles[r].resource_count; l++)
			roles |= config->roles[r].resources[l] == resource ? role_bit(r) : 0;
	return roles;
}

uint64_t dry_run_roles_on(const struct dry_run *run, uint8_t node)
{
	uint64_t roles = 0;
	struct role_view view;

	for (uint8_t r = 0; r < run->setup->role_count; r++) {
		member_view_role(run->member, r, run->now, &view);
		roles |= view.owner == node ? role_bit(r) : 0;
	}
	return roles;
}

static const char *first_of(const struct dry_run *run, uint64_t roles)
{
	return run->setup->roles[__builtin_ctzll(roles)].name;
}

/* A resource without a report counts as up. */
static struct resource_report report_of(const struct dry_run *run, uint8_t resource, uint8_t node)
{
	const struct status_sources sources = call_sources(run->call);
	struct resource_heard seen;

	return status_resource_report(&sources, resource, node, run->now, &seen)
	           ? seen.report
	           : (struct resource_report){.state = RESOURCE_UP};
}

static void add_name(struct buffer *list, const char *name)
{
	buffer_add(list, "%s%s", list->length > 0 ? ", " : "", name);
}

/* Adds a sentence that lists the resources, unless the list is empty, and clears the list. */
static void say_list(const struct dry_run *run, const char *verb, const char *where,
                     struct buffer *list)
{
	if (list->length > 0 && !list->has_failed)
		json_sentence(run->lines, "These resources would %s on %s: %s.", verb, where,
		              list->text);
	buffer_clear(list);
}

/* --- stop */

static uint64_t wanted_roles(const struct dry_run *run)
{
	uint64_t roles = 0;
	struct role_view view;

	for (uint8_t r = 0; r < run->setup->role_count; r++) {
		member_view_role(run->member, r, run->now, &view);
		roles |= view.wanted == WANTED_STARTED ? role_bit(r) : 0;
	}
	return roles;
}

void dry_run_stopped_resources(const struct dry_run *run, uint8_t role, uint8_t owner)
{
	const struct config *config = config_of(run);
	const uint64_t here = owner == NO_MEMBER ? 0 : dry_run_roles_on(run, owner);
	const uint64_t leaving = here & scheduler_family(run->setup, role);
	const uint64_t wanted = wanted_roles(run);
	struct buffer local = {0}, everywhere = {0};

	for (uint8_t i = 0; i < config->resource_count; i++) {
		const struct config_resource *resource = &config->resources[i];
		const uint64_t roles = roles_listing(config, i);
		const uint64_t stopped = resource->everywhere ? role_bit(role) : leaving;
		const uint64_t others = roles & (resource->everywhere ? wanted : here) & ~stopped;

		if ((roles & stopped) == 0 || resource->turn != 0)
			continue;
		if (others != 0)
			json_sentence(run->lines, "The resource %s would keep running for role %s.",
			              resource->name, first_of(run, others));
		else
			add_name(resource->everywhere ? &everywhere : &local, resource->name);
	}
	say_list(run, "stop", owner == NO_MEMBER ? "" : run->setup->members[owner].name, &local);
	say_list(run, "stop", "every node", &everywhere);
}

/* --- restart */

/* Fills the scratch table so that it matches the owner's table. */
static void fill_table(const struct dry_run *run, struct table *table, uint8_t owner)
{
	struct instances *instances = &table->instances;

	instances->active = instances->present = dry_run_roles_on(run, owner) & table->listed;
	instances->enabled = wanted_roles(run) & table->listed;
	for (uint8_t r = 0; r < instances->role_count; r++)
		if (roles_have(instances->active, r))
			instances->roles[r].phase = LOCAL_UP;
	for (uint16_t i = 0; i < instances->count; i++) {
		const enum resource_state state = report_of(run, (uint8_t)i, owner).state;
		struct instance *instance = &instances->all[i];

		if (instance_users(instances, instance) == 0)
			continue;
		if (state == RESOURCE_UP || state == RESOURCE_STARTING)
			instance->now.state = INSTANCE_UP;
		else if (state == RESOURCE_FAILED)
			instance->now.failure = FAILURE_FINAL;
	}
}

static struct instance_set try_restart(const struct dry_run *run, struct table *table, uint8_t role)
{
	const struct config_role *of = &table->config->roles[role];
	const struct scopes scopes = scopes_of(table->config, role, run->call->request->role);
	struct instance_set named = {0};

	for (uint8_t l = 0; l < of->resource_count; l++)
		if (set_has(scopes.slots, l))
			instance_set_add(&named, table->instance_of[of->resources[l]]);
	return reconcile_foresee_restart(&table->instances, role, scopes.is_role ? NULL : &named);
}

static void say_restart(const struct dry_run *run, const struct table *table, uint8_t role,
                        const struct instance_set *restarted)
{
	const struct config *config = table->config;
	const bool is_role = strcmp(config->setup.roles[role].name, run->call->request->role) == 0;
	const char *where = config->setup.members[config->setup.self].name;
	uint64_t disturbed = 0;
	struct buffer list = {0};

	for (uint8_t i = 0; i < config->resource_count; i++) {
		const uint64_t users = instance_users(&table->instances, &table->instances.all[i]);

		if (!instance_set_has(restarted, i) || config->resources[i].turn != 0)
			continue;
		add_name(&list, config->resources[i].name);
		disturbed |= users & table->instances.active;
	}
	say_list(run, "restart", where, &list);
	for (uint8_t l = 0; is_role && l < config->roles[role].resource_count; l++) {
		const uint8_t i = config->roles[role].resources[l];

		if (!instance_set_has(restarted, i) && config->resources[i].turn == 0)
			json_sentence(run->lines, "The resource %s would keep running: %s.",
			              config->resources[i].name,
			              config->resources[i].everywhere
			                  ? "it is configured to run on every node"
			                  : "another role also uses the resource");
	}
	for (; disturbed != 0; disturbed &= disturbed - 1)
		json_sentence(run->lines, "Role %s would be interrupted by the restart.",
		              first_of(run, disturbed));
	json_sentence(run->lines,
	              "If a critical resource does not start again, its role may move.");
}

bool dry_run_restarted_resources(const struct dry_run *run, uint8_t role, uint8_t owner)
{
	struct config *config = malloc(sizeof *config);
	struct table table = {0};
	struct error error;
	bool restarts_any = true;

	if (config != NULL) {
		*config = *config_of(run);
		config->setup.self = owner;
	}
	if (config != NULL && table_open(&table, config, &error) == CODE_OK &&
	    roles_have(table.listed, role)) {
		fill_table(run, &table, owner);
		const struct instance_set restarted = try_restart(run, &table, role);

		restarts_any = instance_sets_meet(&restarted, &restarted);
		say_restart(run, &table, role, &restarted);
	} else {
		json_sentence(
		    run->lines,
		    "This member cannot work out which resources would restart on node %s.",
		    run->setup->members[owner].name);
	}
	table_close(&table);
	free(config);
	return restarts_any;
}

/* --- clear and maintenance */

void dry_run_retried_resources(const struct dry_run *run, uint8_t role, uint8_t node)
{
	const struct config *config = config_of(run);
	const bool owns = set_has(dry_run_roles_on(run, node), role);
	struct buffer list = {0};

	for (uint8_t l = 0; l < config->roles[role].resource_count; l++) {
		const uint8_t i = config->roles[role].resources[l];

		if ((owns || config->resources[i].everywhere) &&
		    report_of(run, i, node).state == RESOURCE_FAILED)
			add_name(&list, config->resources[i].name);
	}
	say_list(run, "be tried again", run->setup->members[node].name, &list);
}

static void say_end(const struct dry_run *run, uint8_t role, uint8_t owner, struct scopes scopes)
{
	const struct config *config = config_of(run);
	const char *name = run->call->request->role;
	struct role_view view;

	member_view_role(run->member, role, run->now, &view);
	if (scopes.is_role ? view.maintenance_left.ns == 0 : !view.in_maintenance) {
		json_sentence(run->lines, "%s %s.", name,
		              view.in_maintenance ? "is not itself in maintenance"
		                                  : "is not in maintenance");
		return;
	}
	if (!scopes.is_role && view.maintenance_left.ns > 0) {
		json_sentence(
		    run->lines,
		    "Role %s would still be in maintenance, which also covers resource %s.",
		    run->setup->roles[role].name, name);
		return;
	}
	json_sentence(run->lines,
	              "Maintenance would end, and failures of %s would be acted on again.", name);
	for (uint8_t l = 0; l < config->roles[role].resource_count; l++) {
		const uint8_t i = config->roles[role].resources[l];

		if ((scopes.is_role || set_has(scopes.slots, l)) &&
		    report_of(run, i, owner).state != RESOURCE_UP)
			json_sentence(
			    run->lines,
			    "The resource %s is not up: it would be restarted, or %s may move.",
			    config->resources[i].name, run->setup->roles[role].name);
	}
}

void dry_run_maintained_resources(const struct dry_run *run, uint8_t role, uint8_t owner)
{
	const struct config *config = config_of(run);
	const struct scopes scopes = scopes_of(config, role, run->call->request->role);
	const uint64_t others = dry_run_roles_on(run, owner) & ~role_bit(role);

	if (run->call->request->ends) {
		say_end(run, role, owner, scopes);
		return;
	}
	for (uint8_t l = 0; scopes.is_role && l < config->roles[role].resource_count; l++) {
		const uint8_t i = config->roles[role].resources[l];

		for (uint64_t left = roles_listing(config, i) & others; left != 0; left &= left - 1)
			json_sentence(
			    run->lines,
			    "Failures of the shared resource %s would be ignored for role %s, too.",
			    config->resources[i].name, first_of(run, left));
	}
}
