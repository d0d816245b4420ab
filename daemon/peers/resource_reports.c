/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Makes a report from the view of a resource, and picks among the reports of the members.
 */
#include "daemon/peers/resource_reports.h"

#include <string.h>

#include "proto/base/setup.h"

/* This many resources are examined for one page, to bound the time. */
constexpr uint8_t EXAMINED_MAX = 16;

void resource_reports_open(struct resource_reports *reports, const struct config *config,
                           struct bulletin *bulletin)
{
	const struct setup *setup = &config->setup;

	*reports = (struct resource_reports){.config = config, .bulletin = bulletin};
	memset(reports->role_of, ROLES_MAX, sizeof reports->role_of);
	for (uint8_t r = 0; r < setup->role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
			const uint8_t index = config->roles[r].resources[i];
			const struct config_resource *resource = &config->resources[index];

			reports->role_of[index] = r;
			reports->topics[index] = (struct topic){
			    POSTING_RESOURCE, setup->roles[r].id, name_id(resource->name)};
			reports->is_here[index] |= resource->everywhere &&
			                           !setup->roles[r].retired &&
			                           setup_role_lists(&setup->roles[r], setup->self);
		}
}

uint32_t resource_reports_seconds(const struct resource_view *view, struct instant now)
{
	if (!view->since_known)
		return UINT32_MAX;
	const int64_t seconds = instant_since(now, view->since).ns / 1'000'000'000;

	return seconds < 0 ? 0 : seconds < UINT32_MAX ? (uint32_t)seconds : UINT32_MAX - 1;
}

static void post_view(struct bulletin *bulletin, struct topic topic,
                      const struct resource_view *view, struct instant now)
{
	struct posting posting = {POSTING_RESOURCE,
	                          .as.resource = {.role = topic.role,
	                                          .resource = topic.subject,
	                                          .state = view->state,
	                                          .seconds = resource_reports_seconds(view, now),
	                                          .maintenance_s = view->maintenance_s}};
	struct resource_report *report = &posting.as.resource;

	resource_view_text(view, report->detail, sizeof report->detail);
	memcpy(report->reason, view->reason, strnlen(view->reason, sizeof report->reason - 1));
	bulletin_post(bulletin, &posting, now);
}

static void examine(const struct resource_reports *reports, uint8_t resource,
                    struct resource_source source, const struct leases *leases, struct instant now)
{
	const uint8_t role = reports->role_of[resource];
	struct resource_view view;

	if (role == ROLES_MAX)
		return;
	if (!source.find_stray(source.context, resource, &view)) {
		if (!reports->is_here[resource] &&
		    (role >= leases->count || !leases_has_claim(leases, role))) {
			bulletin_withdraw(reports->bulletin, reports->topics[resource]);
			return;
		}
		source.recheck(source.context, resource, &view);
	}
	post_view(reports->bulletin, reports->topics[resource], &view, now);
}

void resource_reports_post(struct resource_reports *reports, struct resource_source source,
                           const struct leases *leases, struct instant now)
{
	const uint8_t count = reports->config->resource_count;

	for (uint8_t i = 0; i < count && i < EXAMINED_MAX; i++) {
		examine(reports, reports->next, source, leases, now);
		reports->next = (uint8_t)((reports->next + 1) % count);
	}
}

static const struct posting_heard *last_heard(const struct resource_reports *reports,
                                              uint8_t resource, uint8_t member, bool of_stray,
                                              struct instant now)
{
	const struct posting_heard *heard =
	    reports->role_of[resource] == ROLES_MAX
		? nullptr
		: bulletin_find(reports->bulletin, member, reports->topics[resource], now);

	if (heard == nullptr)
		return nullptr;
	const enum resource_state state = heard->posting.as.resource.state;

	return (state == RESOURCE_STRAY || state == RESOURCE_WAS_STRAY) == of_stray ? heard
	                                                                            : nullptr;
}

/* A resource that has one owner has moved on once another member has reported on it. */
static bool is_superseded(const struct resource_reports *reports, uint8_t resource,
                          const struct posting_heard *heard, struct instant now)
{
	if (reports->config->resources[resource].everywhere)
		return false;
	for (uint8_t i = 0; i < reports->config->setup.member_count; i++) {
		const struct posting_heard *other = last_heard(reports, resource, i, false, now);

		if (other != nullptr && instant_before(heard->at, other->at))
			return true;
	}
	return false;
}

const struct posting_heard *resource_reports_find(const struct resource_reports *reports,
                                                  uint8_t resource, uint8_t member,
                                                  struct instant now)
{
	const struct posting_heard *last =
	    member < MEMBERS_MAX ? last_heard(reports, resource, member, false, now) : nullptr;

	return last != nullptr && !is_superseded(reports, resource, last, now) ? last : nullptr;
}

const struct resource_report *resource_reports_stray(const struct resource_reports *reports,
                                                     uint8_t resource, uint8_t member,
                                                     struct instant now)
{
	const struct posting_heard *heard = last_heard(reports, resource, member, true, now);

	return heard != nullptr ? &heard->posting.as.resource : nullptr;
}

static bool is_interrupted(const struct resource_reports *reports, uint8_t resource, uint8_t member,
                           struct instant now)
{
	const struct posting_heard *heard = last_heard(reports, resource, member, false, now);

	if (heard == nullptr)
		return false;
	const enum resource_state state = heard->posting.as.resource.state;

	return (state == RESOURCE_FAILED || state == RESOURCE_STOPPED) &&
	       !is_superseded(reports, resource, heard, now);
}

uint64_t resource_reports_interrupted(const struct resource_reports *reports, uint64_t roles,
                                      uint8_t member, struct instant now)
{
	const struct config *config = reports->config;
	uint64_t interrupted = 0;

	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; (roles >> r & 1) != 0 && i < config->roles[r].resource_count;
		     i++)
			if (is_interrupted(reports, config->roles[r].resources[i], member, now) &&
			    config_is_critical(config, r, i))
				interrupted |= UINT64_C(1) << r;
	return interrupted;
}
