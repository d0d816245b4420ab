/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The object behind matcher.h, for its three parts: what this host has (matcher.c), what members
 * tell each other (exchange.c), and what comes of it (judge.c).
 */
#pragma once

#include "daemon/base/timer.h"
#include "daemon/match/item.h"
#include "daemon/match/looker.h"
#include "daemon/match/run.h"

enum { BINDING_WHY_BYTES = 160 };

struct matcher {
	struct matcher_settings settings;
	struct timer *rounds; /* owned, as is the next; rings every `pause` */
	struct timer *judges; /* rings when something new was heard */
	struct match_run run;
	uint8_t running; /* the item whose command runs */

	struct looker *looker; /* owned; NULL: there are no files */
	struct instant opened_at;
	struct span pause; /* a heartbeat, as a rule */

	uint8_t next;                           /* whose turn it is to be said */
	char why[ROLES_MAX][BINDING_WHY_BYTES]; /* this host cannot own the role; "": it can */
	uint64_t outranked;                     /* roles for which it is not even the last resort */
	uint8_t count;
	struct match_item items[]; /* of the matches of the configuration */
};

/* Makes the report of this host again if what it has, or who can read it, has changed. */
void matcher_make_report(struct matcher *matcher, struct match_item *item, struct instant now);
/* What was found in files since the last call. */
void matcher_take_files(struct matcher *matcher);
/* Compares, tells the log what is new, and the daemon what it may own. */
void matcher_judge(struct matcher *matcher, struct instant now);
