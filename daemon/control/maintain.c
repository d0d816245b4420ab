/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Only the owner knows how the resources are. A resource that several roles share is spared in all
 * of them that this node owns.
 */
#include "daemon/control/maintain.h"

#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "proto/member.h"

/* What the name means for this role, a bit for each scope. A role hides a resource of the same
 * name; a list of addresses has a place for each. */
static uint32_t scopes_of(const struct config *config, uint8_t role, const char *name)
{
	uint32_t scopes = 0;

	for (uint8_t r = 0; r < config->setup.role_count; r++)
		if (strcmp(config->setup.roles[r].name, name) == 0)
			return r == role ? 1U << MAINTENANCE_ROLE : 0;
	for (uint8_t i = 0; i < config->roles[role].resource_count; i++) {
		const struct config_resource *one =
		    &config->resources[config->roles[role].resources[i]];

		if (strcmp(one->name, name) == 0 ||
		    (one->turn != 0 && strcmp(config->resources[one->whole].name, name) == 0))
			scopes |= 1U << i;
	}
	return scopes;
}

static void answer(const struct setup *setup, uint8_t owner, struct control_client *client,
                   const struct control_request *request)
{
	char text[ERROR_TEXT_BYTES], limit[SPAN_TEXT_BYTES];

	if (owner != setup->self) {
		(void)snprintf(text, sizeof text, "%s is not up on this node: %s%s", request->role,
		               owner == NO_MEMBER ? "it is not started on any node"
		                                  : "ask its owner, ",
		               owner == NO_MEMBER ? "" : setup->members[owner].name);
		control_refuse(client, text);
		return;
	}
	span_text(request->limit, limit);
	(void)snprintf(text, sizeof text,
	               request->limit.ns > span_ms(1).ns
	                   ? "failures of %s have no consequences for %s"
	                   : "the maintenance of %s ends now",
	               request->role, limit);
	control_done(client, text);
}

void maintain_request(const struct config *config, const struct member *member,
                      struct maintain_hooks hooks, struct control_client *client,
                      const struct control_request *request)
{
	const struct setup *setup = &config->setup;
	struct maintenance maintenance = {.until = instant_plus(platform_now(), request->limit)};
	char text[ERROR_TEXT_BYTES];
	uint8_t nearest = NO_MEMBER;
	bool is_known = false;

	(void)snprintf(maintenance.note, sizeof maintenance.note, "%.*s",
	               MAINTENANCE_NOTE_BYTES - 1, request->note);
	for (uint8_t r = 0; r < setup->role_count; r++) {
		const uint32_t scopes = scopes_of(config, r, request->role);

		if (scopes == 0)
			continue;
		struct role_view view;

		member_view_role(member, r, platform_now(), &view);
		/* Until its resources start, the runner has no epoch for the maintenance. */
		const bool waits = view.owner == setup->self && view.owner_phase == PHASE_DOWN;
		const uint8_t owner = waits ? NO_MEMBER : view.owner;
		is_known = true;
		if (owner == setup->self || nearest == NO_MEMBER)
			nearest = owner;
		for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++)
			if (owner == setup->self && (scopes >> scope & 1) != 0)
				hooks.maintain(hooks.context, r, scope, &maintenance);
	}
	if (is_known) {
		answer(setup, nearest, client, request);
		return;
	}
	(void)snprintf(text, sizeof text, "unknown role or resource %s", request->role);
	control_refuse(client, text);
}
