/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Exchanges what members post about themselves in the spare room of heartbeat pages: their host,
 * matches, conditions, resources, activities and reach. No vote depends on a posting, so a full
 * page only delays it.
 *
 * A part of the daemon posts what is true now, as often as it likes. The bulletin sends a posting
 * when it has changed, and repeats it once a second for as long as it is posted, which makes up for
 * lost pages. The other members forget a posting that is no longer repeated.
 */
#pragma once

#include <stdint.h>

#include "proto/wire/heartbeat.h"

enum posting_kind {
	POSTING_HOST,
	POSTING_MATCH,
	POSTING_CONDITION,
	POSTING_RESOURCE,
	POSTING_ACTIVITY,
	POSTING_REACH
};
constexpr unsigned POSTING_KINDS = POSTING_REACH + 1;

struct posting {
	enum posting_kind kind;
	union {
		struct host_report host;
		struct match_report match;
		struct condition_report condition;
		struct resource_report resource;
		struct activity_report activity;
		struct reach_report reach;
	} as;
};

/* What a posting is about. A later posting with the same topic replaces it. */
struct topic {
	enum posting_kind kind;
	uint64_t role;    /* the id of the role of a condition, resource or activity; else 0 */
	uint64_t subject; /* identifies a match, resource, network or condition; else 0 */
};

struct posting_heard {
	struct posting posting;
	struct instant at;
};

/* The most postings that are kept for one member. No configuration needs as many. */
constexpr uint16_t BULLETIN_POSTINGS_MAX = 2048;

/* Initialize the struct to zero. It holds memory until bulletin_close. */
struct bulletin {
	unsigned ignored; /* the kinds that this member has no use for, one bit each */
	struct bulletin_list {
		struct bulletin_entry *entries; /* owned; in the order of their topics */
		uint16_t count, capacity;
		uint32_t incarnation; /* the incarnation of the member's last page */
	} own, heard[MEMBERS_MAX];
};

void bulletin_close(struct bulletin *bulletin);

/* Posts the present state of a topic. Without memory the posting is left out. */
void bulletin_post(struct bulletin *bulletin, const struct posting *posting, struct instant now);
/* Posts a condition of the role with that id, or with 0 of this member as a whole. A condition
 * without a text has ended; that is sent only if the others may still know of it. */
void bulletin_post_condition(struct bulletin *bulletin, uint64_t role,
                             const struct condition *condition, struct instant now);
/* Stops sending a topic, and leaves it to expire on the other members. */
void bulletin_withdraw(struct bulletin *bulletin, struct topic topic);
/* Adds the postings that are due to a page, as far as there is room. */
void bulletin_fill_page(struct bulletin *bulletin, struct heartbeat *page, struct instant now);

/* Takes the postings from an admitted page sent by `member`. Returns the kinds, one bit each, in
 * which something is new. */
unsigned bulletin_hear(struct bulletin *bulletin, const struct heartbeat *page, uint8_t member,
                       struct instant now);

/* The results of the next three functions are borrowed until the next page is heard. */

/* Returns the member's recent posting on the topic, or a null pointer. */
const struct posting_heard *bulletin_find(const struct bulletin *bulletin, uint8_t member,
                                          struct topic topic, struct instant now);
/* Returns the text of one of the member's conditions, or "" if it does not have that condition. */
const char *bulletin_condition(const struct bulletin *bulletin, uint8_t member, uint64_t role,
                               enum condition_code code, struct instant now);
/* Returns the text of the condition that best explains the member's bar from the role, or "". */
const char *bulletin_bar(const struct bulletin *bulletin, uint8_t member, uint64_t role,
                         struct instant now);
