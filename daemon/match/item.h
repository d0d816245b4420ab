/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One thing that is compared: what this host has, what the others said of it, and what is wrong.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "daemon/match/look.h"
#include "daemon/platform/platform.h"
#include "proto/member.h"
#include "proto/wire/admission.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/match.h"

/* What can be wrong with a match, each with the nodes that it is true of. */
enum match_trouble { TROUBLE_ODD, TROUBLE_MISSING, TROUBLE_UNREADABLE, TROUBLE_ENDS };
enum { MATCH_TROUBLES = TROUBLE_ENDS + 1, MATCH_SENTENCE_BYTES = 512 };

struct match_heard {
	struct instant at; /* INSTANT_PAST: never */
	struct match_report report;
};

struct match_item {
	const struct config_match *match;
	uint64_t id;
	bool is_ours; /* this host is one of the nodes */

	/* Of this host. */
	bool is_known;
	struct match_content content;
	char key_problem[ERROR_TEXT_BYTES]; /* of the private key; "": none */
	struct instant due;                 /* the next run of a command */
	struct user user;                   /* as whom it runs; without a name, as this process */
	struct error no_user;
	struct match_report report;
	uint16_t told;          /* members that the report has a digest for */
	bool is_changed;        /* since it was last said */
	struct instant said_at; /* INSTANT_PAST: never */

	struct match_heard heard[MEMBERS_MAX];

	/* As of the last judgement; sets of places in the nodes of the role. */
	struct match_verdict verdict;
	uint16_t agreed; /* with the last owner; valid before `agreed_until` */
	struct instant agreed_until;
	struct {
		uint16_t nodes;
		struct instant since, logged;
	} troubles[MATCH_TROUBLES];
};

struct matcher_settings {
	const struct config *config; /* this and the others: borrowed until closed */
	const struct member *member;
	const struct admission *admission;
	struct log *log;
	uv_loop_t *loop;
	void *context;
	/* Whether this host may own the role; `why` NULL: yes. `is_last_resort`: it would if the
	 * nodes that agree with the owner were lost. Called from the loop only. */
	void (*fitness)(void *context, uint8_t role, const char *why, bool is_last_resort);
};
