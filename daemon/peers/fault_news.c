/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sends a fault report when it changes and then once a second. The end of the last fault is
 * repeated for a while; if all of those pages are lost, the earlier report expires.
 */
#include "daemon/peers/fault_news.h"

#include <stdio.h>
#include <string.h>

#include "proto/wire/wire.h"

enum { REPEAT_MS = 1000, EXPIRY_MS = 10 * 1000, LASTING_MS = 3 * FAULT_NEWS_FINDING_MS };

static bool has_faults(const struct fault_report *report)
{
	return report->problems > 0 || report->risks > 0;
}

void fault_news_set_finding(struct fault_news *news, const char *finding, struct instant now)
{
	if (news->finding_since.ns == 0 || (finding[0] == '\0') != (news->finding[0] == '\0'))
		news->finding_since = now;
	(void)snprintf(news->finding, sizeof news->finding, "%s", finding);
}

void fault_news_forget_finding(struct fault_news *news)
{
	news->finding_since = (struct instant){0};
}

static bool has_lasted(const struct fault_news *news, struct instant now)
{
	return news->finding_since.ns != 0 &&
	       instant_since(now, news->finding_since).ns >= span_ms(LASTING_MS).ns;
}

void fault_news_set(struct fault_news *news, const struct fault_report *own, struct instant now)
{
	struct fault_report next = *own;

	if (!has_faults(own) && has_lasted(news, now))
		memcpy(next.text, news->finding, sizeof next.text);
	if (next.problems == news->own.problems && next.risks == news->own.risks &&
	    strcmp(next.text, news->own.text) == 0)
		return;
	news->own = next;
	news->own.is_present = true;
	news->changed_at = news->send_at = now;
}

void fault_news_fill_page(struct fault_news *news, struct heartbeat *page, struct instant now)
{
	if (!news->own.is_present || page->fenced_count > 0 || instant_before(now, news->send_at))
		return;
	page->faults = news->own;
	const size_t bytes = wire_bytes(page), length = strlen(page->faults.text);
	const size_t excess = bytes > WIRE_BODY_BYTES ? bytes - WIRE_BODY_BYTES : 0;

	if (excess > length) {
		page->faults = (struct fault_report){0};
		return;
	}
	page->faults.text[length - excess] = '\0';
	/* A member that has just returned must not call the cluster healthy, so a problem goes into
	 * every heartbeat, unless it would leave no room for the other reports. */
	const bool is_urgent = news->own.problems > 0 && excess == 0;

	news->send_at = instant_plus(now, is_urgent ? span_us(1) : span_ms(REPEAT_MS));
	news->own.is_present = has_faults(&news->own) || news->own.text[0] != '\0' ||
	                       instant_since(now, news->changed_at).ns < span_ms(EXPIRY_MS).ns;
}

/* The first page of a new worker ends the faults of the previous one. */
void fault_news_hear(struct fault_news *news, const struct heartbeat *page, uint8_t member,
                     struct instant now)
{
	struct faults_heard *heard = &news->heard[member];
	const struct span lifetime = span_plus(span_ms(EXPIRY_MS), page->timing.lease);

	if (page->stamp.incarnation != heard->stamp.incarnation ||
	    (page->faults.is_present && stamp_newer(page->stamp, heard->stamp)))
		*heard =
		    (struct faults_heard){page->stamp, instant_plus(now, lifetime), page->faults};
}

const struct fault_report *fault_news_find(const struct fault_news *news, uint8_t member,
                                           struct instant now)
{
	const struct faults_heard *heard = &news->heard[member];

	return has_faults(&heard->report) && instant_before(now, heard->until) ? &heard->report
	                                                                       : NULL;
}

const char *fault_news_disagreement(const struct fault_news *news, uint8_t member,
                                    struct span lease, struct instant now)
{
	const struct faults_heard *heard = &news->heard[member];

	if (heard->report.text[0] == '\0' || instant_reached(now, heard->until))
		return NULL;
	return news->finding[0] == '\0' && has_lasted(news, instant_minus(now, lease))
	           ? heard->report.text
	           : NULL;
}
