/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Explains an outage from the merged journals of the members: its cause, its steps, its length and
 * the attempts that failed. Pure, so members with the same journals give the same answer.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "daemon/cli/journal/outage.h"

enum { STEPS_MAX = 200 };

struct steps {
	unsigned count;
	const struct journal_entry *entries[STEPS_MAX]; /* borrowed */
	size_t left_out;                                /* between the two halves */
};

enum { WHY_SENTENCE_BYTES = 704 };

/* All pointers are borrowed. */
struct why_query {
	const char *role;
	const char *self;      /* the member that was asked */
	int64_t at_ms, now_ms; /* since 1970; the outage is the last that began until `at_ms` */
	bool is_running;       /* its daemon has answered, so its journal is up to date */
	bool is_majority;      /* most members have sent their journals, so none misses an owner */
	const char *owner;     /* where the status says that the role is up; NULL: it does not */
	bool is_unheard;       /* only the passive witness shows that owner */
};

/* A sentence that does not apply is "". */
struct why {
	char cause[WHY_SENTENCE_BYTES];
	int64_t time_ms; /* when the outage began, since 1970 */
	struct steps steps;
	char outage[WHY_SENTENCE_BYTES];     /* how long the role was down */
	char attempts[WHY_SENTENCE_BYTES];   /* which starts failed */
	char more[WHY_SENTENCE_BYTES];       /* whose journal is missing or too short */
	bool is_whole;                       /* the journals show the role up again */
	const char *role, *from, *to, *user; /* borrowed; "": none, or not known */
	int64_t ended_ms;                    /* since 1970; 0: the role is still down */
	bool is_planned;
	bool is_doubtful; /* its owner is only unreachable: there may have been no outage */
};

/* `entries`: of all members, oldest first by one clock; borrowed as long as *why is used. False:
 * the journals have no outage of the role. */
bool why_explain(const struct journal_entry *entries, size_t count,
                 const struct why_query *question, struct why *why);
/* The same for a measured outage. Of `query`, the role and the time are not used. */
void why_describe(const struct incident *incident, const struct why_query *query, struct why *why);
/* The text of a step without the name of the role, which every step would repeat. */
const char *why_step_text(const struct why *why, const struct journal_entry *step);
