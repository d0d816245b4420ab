/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Why a role moved or was down, as a short story from the journal of one member: the cause, what
 * happened in its order, how long it took, and who knows more. Pure; decides nothing, and claims no
 * more than that member can know.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "daemon/journal/incident.h"

enum {
	WHY_LINES_MAX = 40, /* older ones are left out */
	WHY_SENTENCE_BYTES = 640,
};

struct why_line {
	int64_t ms;                        /* since the first line */
	const struct journal_entry *entry; /* borrowed */
};

struct why {
	char cause[WHY_SENTENCE_BYTES];
	int64_t time_ms; /* of the first line, since 1970 */
	unsigned count;
	struct why_line lines[WHY_LINES_MAX];
	char outage[WHY_SENTENCE_BYTES]; /* how long the role was down; "": it is not known here */
	char more[WHY_SENTENCE_BYTES];   /* which member knows more; "": none */
	char asks[NAME_BYTES];           /* which may know the cause better; "": none */
	char from[NAME_BYTES];           /* the owner before; "": none is known */
	enum incident_kind kind;
	int64_t epoch; /* of the owner after; 0: there is none */
	/* Since 1970, the last successful probe and when the role was up again; 0: not known. */
	int64_t probed_ms, up_ms;
};

/* What the journal of another member tells of the incident that *known is about. The times of its
 * entries are those of the same clock as `at_ms`. False: it does not tell of it. */
bool why_tell_same(const struct journal_entry *entries, size_t count, const char *role,
                   int64_t at_ms, const struct why *known, struct why *why);

/* Takes from a result of why_tell_same what the other member knows better. */
void why_learn(struct why *why, const struct why *other);

/* The role that *why calls down has an owner, which only the passive witness shows. */
void why_add_unheard_owner(struct why *why, const char *role, const char *owner);

/* Explains what last happened to the role until `at_ms` (since 1970). `entries`: of one journal, in
 * their order, and perhaps the commands of other members among them; borrowed as long as *why is
 * used. False: nothing happened to it. */
bool why_tell(const struct journal_entry *entries, size_t count, const char *role, int64_t at_ms,
              struct why *why);
