/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The requests that begin or end a maintenance. Only the owner knows the resources, and spares a
 * shared one in all its roles.
 */
#include <stdio.h>
#include <string.h>

#include "config/print.h"
#include "config/text.h"
#include "daemon/base/wall_clock.h"
#include "daemon/control/call.h"
#include "daemon/control/dry_run.h"
#include "daemon/control/requests.h"
#include "daemon/platform/platform.h"
#include "daemon/status/status.h"
#include "proto/policy/maintenance.h"

/* What a maintenance request has found in the roles that the requested name refers to. */
struct maintenance_survey {
	bool is_known; /* there is such a role or resource */
	bool is_here;  /* the role or resource is up on this node */
	bool was_on;   /* the role or resource was in maintenance */
	/* the resource's role, or a resource of the role, that stays in maintenance; or nullptr */
	const char *remains;
	uint16_t owners;     /* the other nodes that own one of the matching roles */
	uint8_t role;        /* a matching role that another node owns */
	const char *why_not; /* why the role or resource is not up on any node */
};

static bool is_in_maintenance(const struct call *call, uint8_t role, uint8_t scope)
{
	return instant_before(platform_now(),
	                      runner_maintenance(call_sources(call).runner, role, scope)->until);
}

static void maintain_here(const struct call *call, uint8_t r, struct scopes scopes,
                          struct maintenance_survey *found)
{
	const struct control_request *request = call->request;
	const struct config *config = call->daemon->config;
	const bool is_role = scopes.is_role;
	/* Each maintenance replaces the previous one, so --end sets a maintenance of 1 ms. */
	struct maintenance maintenance = {
	    .until = instant_plus(platform_now(), request->ends ? span_ms(1) : request->limit)};

	(void)snprintf(maintenance.reason, sizeof maintenance.reason, "%.*s",
	               MAINTENANCE_REASON_BYTES - 1, request->reason);
	found->is_here = true;
	for (uint8_t scope = 0; scope < MAINTENANCE_SCOPES; scope++) {
		if (scope == MAINTENANCE_ROLE ? !is_role : !set_has(scopes.slots, scope))
			continue;
		const bool was_on = is_in_maintenance(call, r, scope);

		found->was_on |= was_on;
		if ((was_on || !request->ends) && !request->is_dry_run)
			call->daemon->hooks.maintain(call->daemon->hooks.context, r, scope,
			                             &maintenance);
	}
	if (!is_role && is_in_maintenance(call, r, MAINTENANCE_ROLE))
		found->remains = config->setup.roles[r].name;
	for (uint8_t i = 0; is_role && i < config->roles[r].resource_count; i++)
		if (is_in_maintenance(call, r, i))
			found->remains = config->resources[config->roles[r].resources[i]].name;
}

static const char *why_not_up(const struct call *call, const struct role_view *view)
{
	struct member_view self;

	member_view(call->daemon->member, platform_now(), &self);
	if (view->owner != NO_MEMBER)
		return "its resources have not been started yet";
	return self.quorum ? "no node owns the role" : "its owner is unknown: no quorum here";
}

static void reply_maintenance(const struct call *call, const struct maintenance_survey *found)
{
	const struct control_request *request = call->request;
	char text[ERROR_TEXT_BYTES];
	const bool remains = request->ends && found->remains != nullptr;

	if (!request->ends)
		(void)snprintf(text, sizeof text,
		               "in maintenance: failures of %s are ignored for %s", request->role,
		               span_string(request->limit).text);
	else if (found->was_on)
		(void)snprintf(text, sizeof text, "the maintenance of %s ends now", request->role);
	else
		(void)snprintf(text, sizeof text, "%s %s", request->role,
		               remains ? "is not itself in maintenance" : "is not in maintenance");
	if (remains)
		text_append(text, sizeof text,
		            "; the maintenance of %s lasts until `failoverd maintenance %s --end`",
		            found->remains, found->remains);
	if (remains && !found->was_on)
		control_refuse(call->client, text);
	else
		control_done(call->client, text);
}

/* Applies the maintenance request to the roles that are up here. Does not use the client. */
static struct maintenance_survey maintain_all(const struct call *call)
{
	const char *name = call->request->role;
	struct maintenance_survey found = {0};

	for (uint8_t r = 0; r < call->setup->role_count; r++) {
		const struct scopes scopes = scopes_of(call->daemon->config, r, name);
		struct role_view view;

		if (!scopes.is_role && scopes.slots == 0)
			continue;
		member_view_role(call->daemon->member, r, platform_now(), &view);
		/* Until the role's resources start, the runner has no epoch for the maintenance. */
		if (view.owner == call->setup->self && view.owner_phase != PHASE_DOWN) {
			maintain_here(call, r, scopes, &found);
		} else if (view.owner != call->setup->self && view.owner != NO_MEMBER) {
			found.owners |= member_bit(view.owner);
			found.role = r;
		} else {
			found.why_not = why_not_up(call, &view);
		}
		found.is_known = true;
	}
	return found;
}

/* Returns the name of the resource with this `id` (see struct maintenance_order), or nullptr. */
static const char *resource_named(const struct config *config, uint32_t id)
{
	for (uint8_t i = 0; i < config->resource_count; i++)
		if ((uint32_t)name_id(config->resources[i].name) == id)
			return config->resources[i].name;
	return nullptr;
}

/* Handles a `maintenance` request. Returns ROLES_MAX if it has replied. Otherwise the caller has to
 * pass the request on to the owner of the returned role. *resource is then a name in the
 * configuration, or nullptr for the whole role. A dry run that would change something is left to
 * the caller, too. */
static uint8_t maintain_or_locate(const struct call *call, const char **resource)
{
	const char *name = call->request->role;
	const struct maintenance_survey found = maintain_all(call);
	const bool is_role = setup_role_of(call->setup, name_id(name)) < call->setup->role_count;

	*resource =
	    is_role ? nullptr : resource_named(call->daemon->config, (uint32_t)name_id(name));
	if (found.is_here && call->request->is_dry_run && (found.was_on || !call->request->ends))
		return found.role;
	if (found.is_here)
		reply_maintenance(call, &found);
	else if (!found.is_known)
		call_refuse(call, "unknown role or resource %s", name);
	else if (found.owners == 0)
		call_refuse(call, "%s is not up: %s", name, found.why_not);
	else if ((found.owners & (found.owners - 1)) != 0)
		call_refuse(call, "%s runs on several nodes; run this on the node that you mean",
		            name);
	else
		return found.role;
	return ROLES_MAX;
}

void maintenance_for_peer(const struct dispatcher_settings *daemon, const struct request *request)
{
	const struct setup *setup = &daemon->config->setup;
	const struct maintenance_order order = maintenance_order_of(request->target);
	char reason[REQUEST_NOTE_BYTES];
	const struct control_request typed = {
	    .role = order.resource == 0 ? setup->roles[setup_role_of(setup, request->role)].name
	                                : resource_named(daemon->config, order.resource),
	    .limit = span_ms(order.duration_ms),
	    .ends = order.duration_ms == 0,
	    .reason = reason};

	memcpy(reason, request->note, sizeof reason);
	plain_make(reason);
	if (typed.role != nullptr)
		(void)maintain_all(
		    &(struct call){.daemon = daemon, .setup = setup, .request = &typed});
}

static void handle_disarm(const struct call *call)
{
	const struct control_request *request = call->request;
	const bool disarms = strcmp(request->action, "disarm") == 0;
	struct event event = {.kind = EVENT_DISARM};
	char text[ERROR_TEXT_BYTES], limit[SPAN_TEXT_BYTES];

	if (strlen(request->reason) >= DISARM_REASON_BYTES) {
		call_refuse(call,
		            "the reason has %zu bytes, and at most %d are allowed; non-ASCII "
		            "characters take two or more",
		            strlen(request->reason), DISARM_REASON_BYTES - 1);
		return;
	}
	event.as.disarm.limit = disarms ? request->limit : (struct span){0};
	event.as.disarm.reason = request->reason;
	event.as.disarm.wall_ms = (uint64_t)wall_clock_ms();
	call->daemon->hooks.step(call->daemon->hooks.context, &event);
	span_text(request->limit, limit);
	(void)snprintf(text, sizeof text, "%s%s", disarms ? "no failover for " : "failover is on",
	               disarms ? limit : "");
	control_done(call->client, text);
}

/* In a maintenance request, `limit` is the length of the maintenance. The timeout is derived from
 * the lease instead: a reachable owner answers well within two leases. */
static void submit_maintenance(const struct call *call)
{
	struct answer_about about = {
	    .kind = REQUEST_MAINTAIN,
	    .target = NO_MEMBER,
	    .limit = span_plus(span_times(call->setup->timing.lease, 2), span_ms(1000)),
	    .duration = call->request->ends ? span_ms(0) : call->request->limit};

	(void)snprintf(about.note, sizeof about.note, "%s", call->request->reason);
	about.role = maintain_or_locate(call, &about.resource);
	if (about.role != ROLES_MAX)
		requests_submit(call, &about);
}

static void disarm_or_try(const struct call *call)
{
	(call->request->is_dry_run ? dry_run_disarm : handle_disarm)(call);
}

const struct route maintenance_routes[] = {
    {.name = "maintenance",
     .needs = NEEDS_ADMIN | NEEDS_ROLE | HAS_DRY_RUN,
     .handle = submit_maintenance},
    {.name = "disarm",
     .needs = NEEDS_ADMIN | HAS_DRY_RUN,
     .handle = disarm_or_try,
     .typed = "maintenance --cluster"},
    {.name = "arm",
     .needs = NEEDS_ADMIN | HAS_DRY_RUN,
     .handle = disarm_or_try,
     .typed = "maintenance --cluster --end"},
    {},
};
