/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An answer between members has no room for text. The cause of a failure is taken from what the
 * owner reports of its resources.
 */
#include "daemon/control/restart.h"

#include <stdio.h>
#include <string.h>

#include "daemon/control/status_resource.h"
#include "daemon/control/status_sources.h"
#include "daemon/control/where.h"

/* Its name as the configuration has it, if the role has such a resource; else NULL. */
static const char *find_in(const struct config *config, uint8_t role, const char *name)
{
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const char *its = config->resources[config->roles[role].resources[i]].name;

		if (strcmp(its, name) == 0)
			return its;
	}
	return NULL;
}

/* A shared resource runs on the owner of each of its roles; this node goes first. */
static enum code resolve_resource(const struct status_sources *from, const char *name,
                                  struct answer_about *about, struct error *error)
{
	const struct setup *setup = &from->config->setup;
	uint8_t chosen = NO_MEMBER, other = NO_MEMBER;

	for (uint8_t r = 0; r < setup->role_count && chosen != setup->self; r++) {
		const char *resource = find_in(from->config, r, name);
		const uint8_t owner = where_look(from->member, r).owner;

		if (resource == NULL)
			continue;
		if (chosen == NO_MEMBER || owner == setup->self) {
			about->role = r;
			about->resource = resource;
			chosen = owner;
		} else if (owner != NO_MEMBER && owner != chosen) {
			other = owner;
		}
	}
	if (about->resource == NULL)
		return error_set(error, CODE_INVALID, "there is no %s %s",
		                 about->kind == REQUEST_RELOAD ? "resource" : "role or resource",
		                 name);
	if (other != NO_MEMBER && chosen != setup->self)
		return error_set(error, CODE_INVALID,
		                 "%s runs on %s and on %s; type this on the node that is meant",
		                 name, setup->members[chosen].name, setup->members[other].name);
	return CODE_OK;
}

enum code restart_resolve(const struct status_sources *from, const struct control_request *request,
                          struct answer_about *about, struct error *error)
{
	const struct setup *setup = &from->config->setup;

	about->kind = request->reloads ? REQUEST_RELOAD : REQUEST_RESTART;
	about->resource = NULL;
	/* A role hides a resource of the same name, but only a resource can be reloaded. */
	for (about->role = 0; !request->reloads && about->role < setup->role_count; about->role++) {
		const struct config_role *role = &from->config->roles[about->role];

		if (strcmp(setup->roles[about->role].name, request->role) != 0)
			continue;
		if (role->resource_count > 0)
			about->first = from->config->resources[role->resources[0]].name;
		return CODE_OK;
	}
	return resolve_resource(from, request->role, about, error);
}

void restart_cause(const struct status_sources *from, const struct answer_about *about,
                   uint8_t owner, char out[ANSWER_TEXT_BYTES])
{
	const struct config_role *role = &from->config->roles[about->role];

	out[0] = '\0';
	for (uint8_t i = 0; i < role->resource_count && owner != NO_MEMBER; i++) {
		const char *name = from->config->resources[role->resources[i]].name;
		struct resource_heard seen;

		if (!status_look_at(from, role->resources[i], owner, platform_now(), &seen) ||
		    seen.report.detail[0] == '\0')
			continue;
		if (about->kind == REQUEST_RELOAD ? strcmp(name, about->resource) == 0
		                                  : seen.report.state != RESOURCE_UP) {
			(void)snprintf(out, ANSWER_TEXT_BYTES, "%s: %s", name, seen.report.detail);
			return;
		}
	}
}

const char *restart_given_up(const struct status_sources *from, uint8_t role, uint8_t node)
{
	const struct config_role *config = &from->config->roles[role];

	if (node == NO_MEMBER || where_look(from->member, role).owner != node)
		return NULL;
	for (uint8_t i = 0; i < config->resource_count; i++) {
		struct resource_heard seen;

		if (status_look_at(from, config->resources[i], node, platform_now(), &seen) &&
		    seen.report.state == RESOURCE_FAILED)
			return from->config->resources[config->resources[i]].name;
	}
	return NULL;
}
