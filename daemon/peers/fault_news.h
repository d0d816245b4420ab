/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Exchanges fault reports in heartbeats, so that a fault which only one member can observe shows in
 * the status of all. A member without faults sends nothing. No rule reads these reports.
 *
 * Most findings of the status follow from the heartbeats, so all members have them at the same
 * time. In case they do not, each member also sends its first such finding, in a report that counts
 * no faults. Another member shows it only if the two disagree for longer than news takes to arrive.
 */
#pragma once

#include "proto/wire/heartbeat.h"

/* The fault reports of this member and the others. Initialize the struct to zero. */
struct fault_news {
	struct fault_report own;
	struct instant changed_at, send_at;
	char finding[FAULT_TEXT_BYTES]; /* the first finding of this member's status, or "" */
	/* when the status last changed between having findings and having none; 0 if not known
	 * yet */
	struct instant finding_since;
	struct faults_heard {
		struct stamp stamp; /* the stamp of the page that carried the report */
		struct instant until;
		struct fault_report report;
	} heard[MEMBERS_MAX];
};

enum { FAULT_NEWS_FINDING_MS = 1000 };

/* Sets the first finding of this member's status, or "". Call it every FAULT_NEWS_FINDING_MS. */
void fault_news_set_finding(struct fault_news *news, const char *finding, struct instant now);
/* Call this instead of fault_news_set_finding while the status is not evaluated. */
void fault_news_forget_finding(struct fault_news *news);
/* Sets the report of this member. */
void fault_news_set(struct fault_news *news, const struct fault_report *own, struct instant now);
/* Adds this member's report to the page if it is due. The text is cut to the room that the page
 * has. */
void fault_news_fill_page(struct fault_news *news, struct heartbeat *page, struct instant now);
/* Takes the fault report, if there is one, from an admitted page sent by `member`. */
void fault_news_hear(struct fault_news *news, const struct heartbeat *page, uint8_t member,
                     struct instant now);
/* Returns the recent report of another member, which is borrowed, or NULL if it has no faults. */
const struct fault_report *fault_news_find(const struct fault_news *news, uint8_t member,
                                           struct instant now);
/* Returns a lasting finding of another member, which is borrowed, if this member has had none for
 * so long that the other must have caught up. Otherwise returns NULL. */
const char *fault_news_disagreement(const struct fault_news *news, uint8_t member,
                                    struct span lease, struct instant now);
