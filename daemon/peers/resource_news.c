/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the last report sent and the last one received for each resource of the configuration.
 */
#include "daemon/peers/resource_news.h"

#include <stdio.h>
#include <string.h>

#include "proto/base/setup.h"
#include "proto/wire/wire.h"

enum {
	EXAMINED_MAX = 16, /* resources examined for one page, to bound the time */
};
/* Reports are repeated at this interval, which makes up for lost pages. */
static const struct span REPEAT = {1000000000LL};
static const struct span STALE = {10 * 1000000000LL};

static void list_everywhere(struct resource_news *news)
{
	const struct config *config = news->config;
	uint8_t count = 0;
	memset(news->column, EVERYWHERE_MAX, sizeof news->column);
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++) {
			const uint8_t index = config->roles[r].resources[i];
			if (!config->resources[index].everywhere || config->setup.roles[r].retired)
				continue;
			if (news->column[index] == EVERYWHERE_MAX)
				news->column[index] = count++;
			news->is_here[index] |=
			    setup_role_lists(&config->setup.roles[r], config->setup.self);
		}
}

static const struct resource_heard *last_heard(const struct resource_news *news, uint8_t resource,
                                               uint8_t member)
{
	const uint8_t column = news->column[resource];
	return column < EVERYWHERE_MAX ? &news->instances[member][column] : &news->heard[resource];
}

void resource_news_open(struct resource_news *news, const struct config *config)
{
	news->config = config;
	list_everywhere(news);
	memset(news->role_of, ROLES_MAX, sizeof news->role_of);
	for (uint8_t i = 0; i < config->resource_count; i++)
		news->ids[i] = name_id(config->resources[i].name);
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; i < config->roles[r].resource_count; i++)
			news->role_of[config->roles[r].resources[i]] = r;
	for (uint8_t r = 0; r < config->setup.role_count; r++) {
		news->ids[CONFIG_RESOURCES_MAX + r] = name_id("(unstopped)");
		news->role_of[CONFIG_RESOURCES_MAX + r] = r;
	}
}

uint32_t resource_news_seconds(const struct resource_view *view, struct instant now)
{
	if (!view->since_known)
		return UINT32_MAX;
	int64_t seconds = instant_since(now, view->since).ns / 1000000000;
	return seconds < 0 ? 0 : seconds < UINT32_MAX ? (uint32_t)seconds : UINT32_MAX - 1;
}

static bool is_due(const struct resource_sent *sent, const struct resource_report *report,
                   struct instant now)
{
	return !sent->is_known || sent->state != report->state ||
	       strcmp(sent->detail, report->detail) != 0 ||
	       sent->in_maintenance != (report->maintenance_s != 0) ||
	       strcmp(sent->reason, report->reason) != 0 ||
	       instant_since(now, sent->at).ns >= REPEAT.ns;
}

static bool is_of_node(enum resource_state state)
{
	return state == RESOURCE_UNFIT || state == RESOURCE_PENALTY || state == RESOURCE_COPY;
}

/* Adds the resource's report to the page if it is due. Returns false if it is due and does not
 * fit. */
static bool add_report(struct resource_news *news, uint8_t resource,
                       const struct resource_view *view, struct heartbeat *page, struct instant now)
{
	const uint8_t role = news->role_of[resource];
	struct resource_sent *sent = view->state == RESOURCE_COPY ? &news->copy_sent[role]
	                             : is_of_node(view->state)    ? &news->unfit_sent[role]
	                                                          : &news->sent[resource];
	struct resource_report *report = &page->resources[page->resource_count];
	memset(report, 0, sizeof *report);
	report->role = news->config->setup.roles[role].id;
	report->resource = news->ids[resource];
	report->state = view->state;
	report->seconds = resource_news_seconds(view, now);
	resource_view_text(view, report->detail, sizeof report->detail);
	report->maintenance_s = view->maintenance_s;
	memcpy(report->reason, view->reason, strnlen(view->reason, sizeof report->reason - 1));
	if (!is_due(sent, report, now))
		return true;
	page->resource_count++;
	if (wire_bytes(page) > WIRE_BODY_BYTES) {
		page->resource_count--;
		return false;
	}
	*sent = (struct resource_sent){.is_known = true, .at = now, .state = report->state};
	memcpy(sent->detail, report->detail, sizeof sent->detail);
	sent->in_maintenance = report->maintenance_s != 0;
	memcpy(sent->reason, report->reason, sizeof sent->reason);
	return true;
}

void resource_news_fill_page(struct resource_news *news, struct resource_source source,
                             const struct leases *leases, struct heartbeat *page,
                             struct instant now)
{
	const uint8_t count = news->config->resource_count;
	/* A page about fenced members carries nothing else. */
	for (uint8_t i = 0; i < count && i < EXAMINED_MAX && page->fenced_count == 0; i++) {
		const uint8_t resource = news->next < count ? news->next : 0;
		const uint8_t role = news->role_of[resource];
		bool is_ours = news->is_here[resource] ||
		               (role < leases->count && leases_has_claim(leases, role));
		struct resource_view view;
		const bool is_stray = source.find_stray(source.context, resource, &view);
		if (is_ours && !is_stray)
			source.recheck(source.context, resource, &view);
		if ((is_ours || is_stray) && (page->resource_count == RESOURCES_PER_PAGE ||
		                              !add_report(news, resource, &view, page, now)))
			return;
		if (!is_ours && !is_stray)
			news->sent[resource].is_known = false;
		news->next = (uint8_t)(resource + 1);
	}
}

/* The end of a fault is reported once; if that page is lost, the last report goes stale. */
void resource_news_add_faults(struct resource_news *news, uint8_t role, struct owner_faults faults,
                              struct heartbeat *page, struct instant now)
{
	const uint8_t subject = (uint8_t)(CONFIG_RESOURCES_MAX + role);
	const bool is_any = faults.unstopped[0] != '\0' || faults.unfencing[0] != '\0';
	if ((!is_any && news->sent[subject].state != RESOURCE_FAILED) || page->fenced_count != 0 ||
	    page->resource_count == RESOURCES_PER_PAGE)
		return;
	struct resource_view view = {.state = is_any ? RESOURCE_FAILED : RESOURCE_DOWN};
	(void)snprintf(view.detail, sizeof view.detail, "%s", faults.unstopped);
	(void)snprintf(view.reason, sizeof view.reason, "%s", faults.unfencing);
	(void)add_report(news, subject, &view, page, now);
}

struct owner_faults resource_news_faults(const struct resource_news *news, uint8_t role,
                                         uint8_t member, struct instant now)
{
	const struct resource_heard *heard =
	    resource_news_find(news, (uint8_t)(CONFIG_RESOURCES_MAX + role), member, now);
	return heard != NULL ? (struct owner_faults){heard->report.detail, heard->report.reason}
	                     : (struct owner_faults){"", ""};
}

static void add_of_node(struct resource_news *news, uint8_t role, enum resource_state state,
                        const char *why, struct heartbeat *page, struct instant now)
{
	/* When the text about a copy becomes empty, that is reported once. */
	const bool has_ended = state == RESOURCE_COPY && news->copy_sent[role].detail[0] != '\0';
	if ((why[0] == '\0' && !has_ended) || page->fenced_count != 0 ||
	    page->resource_count == RESOURCES_PER_PAGE)
		return;
	const int part = RESOURCE_DETAIL_BYTES - 1;
	struct resource_view view = {.state = state};
	(void)snprintf(view.detail, sizeof view.detail, "%.*s", part, why);
	(void)snprintf(view.reason, sizeof view.reason, "%.*s", part, why + strlen(view.detail));
	(void)add_report(news, (uint8_t)(CONFIG_RESOURCES_MAX + role), &view, page, now);
}

void resource_news_add_why(struct resource_news *news, uint8_t role, const char *why,
                           struct heartbeat *page, struct instant now)
{
	add_of_node(news, role, RESOURCE_UNFIT, why, page, now);
}

void resource_news_add_penalty(struct resource_news *news, uint8_t role, const char *why,
                               struct heartbeat *page, struct instant now)
{
	add_of_node(news, role, RESOURCE_PENALTY, why, page, now);
}

void resource_news_add_copy(struct resource_news *news, uint8_t role, const char *text,
                            struct heartbeat *page, struct instant now)
{
	add_of_node(news, role, RESOURCE_COPY, text, page, now);
}

static const char *text_of(const struct unfit_heard *heard, enum resource_state state,
                           struct instant now)
{
	return heard->state == state && instant_since(now, heard->at).ns < STALE.ns ? heard->why
	                                                                            : "";
}

const char *resource_news_why(const struct resource_news *news, uint8_t role, uint8_t member,
                              struct instant now)
{
	return text_of(&news->unfit[role][member], RESOURCE_UNFIT, now);
}

const char *resource_news_penalty(const struct resource_news *news, uint8_t role, uint8_t member,
                                  struct instant now)
{
	return text_of(&news->unfit[role][member], RESOURCE_PENALTY, now);
}

const char *resource_news_copy(const struct resource_news *news, uint8_t role, uint8_t member,
                               struct instant now)
{
	return text_of(&news->copies[role][member], RESOURCE_COPY, now);
}

static bool is_about(const struct resource_news *news, uint8_t resource,
                     const struct resource_report *report)
{
	const uint8_t role = news->role_of[resource];
	return role < ROLES_MAX && news->ids[resource] == report->resource &&
	       news->config->setup.roles[role].id == report->role;
}

static bool is_fresh(const struct resource_heard *heard, struct instant now)
{
	return heard->is_known && instant_since(now, heard->at).ns < STALE.ns;
}

/* Returns the slot for a stray: its own, else a free one, else that of a stray that is gone.
 * Returns NULL if there is no room. */
static struct resource_heard *place_of(struct resource_heard *strays,
                                       const struct resource_heard *heard)
{
	struct resource_heard *unused = NULL, *gone = NULL;
	for (struct resource_heard *at = strays; at < strays + STRAYS_HEARD_MAX; at++) {
		if (at->is_known && at->resource == heard->resource)
			return at;
		if (!is_fresh(at, heard->at))
			unused = unused != NULL ? unused : at;
		else if (at->report.state == RESOURCE_WAS_STRAY)
			gone = at;
	}
	return unused != NULL ? unused : gone;
}

static void keep(struct resource_news *news, const struct resource_heard *heard)
{
	const enum resource_state state = heard->report.state;
	struct resource_heard *stray = place_of(news->strays[heard->member], heard);
	if (is_of_node(state)) {
		const uint8_t role = news->role_of[heard->resource];
		struct unfit_heard *unfit = state == RESOURCE_COPY
		                                ? &news->copies[role][heard->member]
		                                : &news->unfit[role][heard->member];
		unfit->at = heard->at;
		unfit->state = state;
		(void)snprintf(unfit->why, sizeof unfit->why, "%s%s", heard->report.detail,
		               heard->report.reason);
		return;
	}
	if (state == RESOURCE_STRAY || state == RESOURCE_WAS_STRAY) {
		if (stray != NULL)
			*stray = *heard;
		return;
	}
	*(struct resource_heard *)last_heard(news, heard->resource, heard->member) = *heard;
	if (stray != NULL && stray->is_known && stray->resource == heard->resource)
		stray->is_known = false;
}

void resource_news_hear(struct resource_news *news, const struct heartbeat *page, uint8_t member,
                        struct instant now)
{
	for (uint8_t i = 0; i < page->resource_count; i++) {
		const struct resource_report *report = &page->resources[i];
		for (uint8_t r = 0; r < CONFIG_RESOURCES_MAX + news->config->setup.role_count; r++)
			if (is_about(news, r, report))
				keep(news, &(struct resource_heard){.is_known = true,
				                                    .resource = r,
				                                    .member = member,
				                                    .at = now,
				                                    .report = *report});
	}
}

uint64_t resource_news_interrupted(const struct resource_news *news, uint64_t roles, uint8_t member)
{
	const struct config *config = news->config;
	uint64_t interrupted = 0;
	for (uint8_t r = 0; r < config->setup.role_count; r++)
		for (uint8_t i = 0; (roles >> r & 1) != 0 && i < config->roles[r].resource_count;
		     i++) {
			const struct resource_heard *heard =
			    last_heard(news, config->roles[r].resources[i], member);
			const enum resource_state state = heard->report.state;
			if ((state == RESOURCE_FAILED || state == RESOURCE_STOPPED) &&
			    heard->member == member && config_is_critical(config, r, i))
				interrupted |= UINT64_C(1) << r;
		}
	return interrupted;
}

const struct resource_heard *resource_news_find(const struct resource_news *news, uint8_t resource,
                                                uint8_t member, struct instant now)
{
	const struct resource_heard *heard = last_heard(news, resource, member);
	return is_fresh(heard, now) && heard->member == member ? heard : NULL;
}

const struct resource_heard *resource_news_stray(const struct resource_news *news, uint8_t member,
                                                 uint8_t place, struct instant now)
{
	const struct resource_heard *heard = &news->strays[member][place];
	return is_fresh(heard, now) ? heard : NULL;
}
