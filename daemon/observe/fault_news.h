/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Exchanges fault reports in heartbeats, so that a fault which only one member can observe shows in
 * the status of all. A member without faults sends nothing. No rule reads these reports.
 */
#pragma once

#include "proto/wire/heartbeat.h"

/* Initially all zero. */
struct fault_news {
	struct fault_report own;
	struct instant changed_at, send_at;
	struct faults_heard {
		struct stamp stamp; /* of the page that had the report */
		struct instant until;
		struct fault_report report;
	} heard[MEMBERS_MAX];
};

/* Sets the report of this member. */
void fault_news_set(struct fault_news *news, const struct fault_report *own, struct instant now);
/* Adds that report to the page if it is due. The text is cut to the room that the page has. */
void fault_news_fill_page(struct fault_news *news, struct heartbeat *page, struct instant now);
/* Takes the report, if there is one, from an admitted page of that member. */
void fault_news_hear(struct fault_news *news, const struct heartbeat *page, uint8_t member,
                     struct instant now);
/* Returns the recent report of another member, which is borrowed, or NULL if it has no faults. */
const struct fault_report *fault_news_find(const struct fault_news *news, uint8_t member,
                                           struct instant now);
