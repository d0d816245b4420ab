/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One thing that is compared: what this host has, what the others said of it, and what is wrong.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/base/timer.h"
#include "daemon/io/log.h"
#include "daemon/observe/match/digest.h"
#include "daemon/observe/match/scanner.h"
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

/* --- matcher_state:
 * The object behind matcher.h, for its three parts: what this host has (matcher.c), what members
 * tell each other (matcher.c), and what comes of it.
 */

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

/* --- matcher:
 * Compares what should be the same on all nodes of a role ([match NAME] of the configuration):
 * looks at what this host has, sends digests of it in the space that is left on pages, and keeps
 * those of the others. Where nodes do not agree, the log and the status say so, and this host does
 * not own the role if the configuration asks for that. Which node is wrong, proto/wire/match.h
 * decides.
 */

struct matcher;

/* *matcher is NULL where nothing is to be compared; all others accept that. */
enum code matcher_open(struct matcher **matcher, const struct matcher_settings *settings,
                       struct error *error);
/* Of a page that was let in, from that member. */
void matcher_hear(struct matcher *matcher, const struct heartbeat *page, uint8_t member,
                  struct instant now);
/* Adds to a page what is due, as far as there is room. */
void matcher_say(struct matcher *matcher, struct heartbeat *page, struct instant now);
/* Kills what runs. */
void matcher_close(struct matcher *matcher);

/* For the status: one for each match of the configuration. Borrowed until the next call. */
const struct match_item *matcher_item(const struct matcher *matcher, uint8_t match);
/* What a node said of it, itself included; NULL: nothing lately. */
const struct match_report *matcher_report(const struct matcher *matcher, uint8_t match,
                                          uint8_t member, struct instant now);
/* "match certs: beta differs from alpha"; false: there is no such trouble. */
bool matcher_sentence(const struct matcher *matcher, uint8_t match, enum match_trouble trouble,
                      char out[MATCH_SENTENCE_BYTES]);
