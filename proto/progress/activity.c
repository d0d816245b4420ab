/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The resources are observed now and then, so a brief failure shows only in a count of restarts.
 */
#include "proto/progress/activity.h"

#include <string.h>

/* For so long a failure is the cause that is reported, whatever the node does next. */
constexpr int64_t FAILURE_SHOWN_MS = 10 * 60 * 1000;

static void copy_text(char *to, size_t size, const char *text)
{
	memset(to, 0, size);
	memcpy(to, text, strnlen(text, size - 1));
}

static struct activity_cause cause_of(const char *resource, const char *detail)
{
	struct activity_cause cause;

	copy_text(cause.resource, sizeof cause.resource, resource);
	copy_text(cause.detail, sizeof cause.detail, detail);
	return cause;
}

static bool is_left_down(const struct resource_facts *resource)
{
	return resource->is_failure_ignored || resource->state == RESOURCE_FAILED;
}

static void note_failures(struct own_activity *own, const struct resource_facts *resources,
                          size_t count, struct instant now)
{
	const struct resource_facts *restarted = nullptr, *abandoned = nullptr;
	uint32_t restarts = 0;
	uint64_t left_down = 0;

	for (size_t i = 0; i < count; i++) {
		const struct resource_facts *resource = &resources[i];

		restarts += resource->restarts;
		if (resource->restarts > 0 &&
		    (restarted == nullptr || instant_before(restarted->since, resource->since)))
			restarted = resource;
		if (!is_left_down(resource))
			continue;
		left_down |= UINT64_C(1) << i;
		if (!set_has(own->left_down, (uint8_t)i))
			abandoned = resource;
	}
	if (!own->now.is_known) {
		own->now.broke_at = INSTANT_PAST;
	} else if (restarted != nullptr && restarts > own->restarts) {
		own->now.broke_at = now;
		own->failure = cause_of(restarted->name, restarted->last_failure);
	} else if (abandoned != nullptr) {
		own->now.broke_at = now;
		own->failure = cause_of(abandoned->name, abandoned->detail);
	}
	own->restarts = restarts;
	own->left_down = left_down;
}

static void enter(struct activity *activity, enum activity_state state, bool is_busy,
                  const struct resource_facts *resource)
{
	activity->state = state;
	activity->is_busy = is_busy;
	activity->cause = cause_of(resource->name, resource->detail);
}

static bool is_changing(const struct resource_facts *resource)
{
	return resource->state == RESOURCE_STARTING || resource->state == RESOURCE_STOPPING;
}

/* A check that has neither passed nor failed in ACTIVITY_VERIFY_MS is given the benefit of the
 * doubt. */
static bool awaits_check(const struct resource_facts *resource, bool is_overdue)
{
	return resource->is_unverified && resource->check_in.ns < span_ms(ACTIVITY_VERIFY_MS).ns &&
	       (!is_overdue || resource->detail[0] != '\0');
}

static bool is_proven(const struct resource_facts *resource, struct instant now)
{
	const struct span up_for = instant_since(now, resource->since);

	return up_for.ns >= span_ms(ACTIVITY_SETTLE_MS).ns &&
	       !awaits_check(resource, up_for.ns >= span_ms(ACTIVITY_VERIFY_MS).ns);
}

static void judge_standby(struct activity *activity, const struct resource_facts *resources,
                          size_t count, struct instant now)
{
	activity->state = ACTIVITY_IDLE;
	for (size_t i = 0; i < count && activity->state != ACTIVITY_BROKEN; i++) {
		const struct resource_facts *resource = &resources[i];

		if (!resource->is_everywhere)
			continue;
		if (resource->state == RESOURCE_FAILED)
			enter(activity, ACTIVITY_BROKEN, false, resource);
		else if (is_changing(resource) ||
		         (resource->state == RESOURCE_UP && !is_proven(resource, now)))
			enter(activity, ACTIVITY_PREPARING, true, resource);
	}
}

static void judge_owner(struct activity *activity, const struct resource_facts *resources,
                        size_t count, struct instant up_since, struct instant now)
{
	for (size_t i = 0; i < count; i++) {
		if (is_left_down(&resources[i]))
			continue;
		if (resources[i].state != RESOURCE_UP) {
			enter(activity, ACTIVITY_INTERRUPTED, is_changing(&resources[i]),
			      &resources[i]);
			return;
		}
		up_since = instant_later(up_since, resources[i].since);
	}
	const bool is_overdue =
	    instant_reached(now, instant_plus(up_since, span_ms(ACTIVITY_VERIFY_MS)));

	for (size_t i = 0; i < count; i++) {
		if (awaits_check(&resources[i], is_overdue)) {
			enter(activity, ACTIVITY_UNVERIFIED, !is_overdue, &resources[i]);
			return;
		}
	}
	activity->is_busy =
	    instant_before(now, instant_plus(up_since, span_ms(ACTIVITY_SETTLE_MS)));
	activity->state = activity->is_busy ? ACTIVITY_SETTLING : ACTIVITY_SETTLED;
}

void activity_observe(struct own_activity *own, const struct member *m, uint8_t r,
                      const struct resource_facts *resources, size_t count, struct instant now)
{
	const struct role *role = &m->roles[r];
	const bool holds = role->claim.state == CLAIM_HOLDING;

	note_failures(own, resources, count, now);
	own->now = (struct activity){.is_known = true,
	                             .definition = m->setup->roles[r].definition,
	                             .has_left_down = holds && own->left_down != 0,
	                             .broke_at = own->now.broke_at};
	for (size_t i = count; i-- > 0;)
		if (holds && is_left_down(&resources[i]))
			own->now.cause = cause_of(resources[i].name, resources[i].detail);
	if (holds && role->phase == PHASE_UP)
		judge_owner(&own->now, resources, count, m->started_at, now);
	else
		judge_standby(&own->now, resources, count, now);
}

void activity_explain_failure(struct own_activity *own, const char *why)
{
	own->failure = cause_of("", why);
}

struct activity activity_of_self(const struct own_activity *own, const struct member *m,
                                 uint8_t role, struct instant now)
{
	struct activity activity = own->now;
	const struct instant failed_at = m->roles[role].failed_at;

	activity.failed_at = instant_before(failed_at, m->started_at) ? INSTANT_PAST : failed_at;
	if (instant_before(now, instant_plus(instant_later(activity.failed_at, activity.broke_at),
	                                     span_ms(FAILURE_SHOWN_MS))))
		activity.cause = own->failure;
	return activity;
}

static uint32_t ago_ms(struct instant then, struct instant now)
{
	const int64_t ms = instant_since(now, then).ns / span_ms(1).ns;

	return ms < UINT32_MAX ? (uint32_t)ms : UINT32_MAX;
}

static struct instant instant_of(uint32_t ago, struct instant now)
{
	return ago == UINT32_MAX ? INSTANT_PAST : instant_minus(now, span_ms(ago));
}

struct activity_report activity_to_report(const struct activity *activity, uint64_t role,
                                          struct instant now)
{
	return (struct activity_report){.role = role,
	                                .definition = activity->definition,
	                                .state = activity->state,
	                                .is_busy = activity->is_busy,
	                                .has_left_down = activity->has_left_down,
	                                .failed_ago_ms = ago_ms(activity->failed_at, now),
	                                .broke_ago_ms = ago_ms(activity->broke_at, now),
	                                .cause = activity->cause};
}

struct activity activity_from_report(const struct activity_report *report, struct instant now)
{
	return (struct activity){.is_known = true,
	                         .definition = report->definition,
	                         .state = report->state,
	                         .is_busy = report->is_busy,
	                         .has_left_down = report->has_left_down,
	                         .failed_at = instant_of(report->failed_ago_ms, now),
	                         .broke_at = instant_of(report->broke_ago_ms, now),
	                         .cause = report->cause};
}
