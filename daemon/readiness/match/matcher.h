/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares what should be the same on all nodes of a role ([match NAME] in the configuration).
 * Sends digests of what this host has in the spare room of heartbeat pages, and keeps those of the
 * others. Where nodes disagree, log and status report it, and this host does not own the role if
 * the configuration asks for that. proto/wire/match.h decides which node is wrong.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/child/account.h"
#include "daemon/io/handover.h"
#include "daemon/io/log.h"
#include "daemon/platform/platform.h"
#include "daemon/readiness/match/digest.h"
#include "proto/member.h"
#include "proto/wire/admission.h"
#include "proto/wire/heartbeat.h"
#include "proto/wire/match.h"

/* What can be wrong with a match. */
enum match_trouble { TROUBLE_ODD, TROUBLE_MISSING, TROUBLE_UNREADABLE, TROUBLE_EXPIRES };
enum { MATCH_TROUBLES = TROUBLE_EXPIRES + 1, MATCH_SENTENCE_BYTES = 512 };

struct match_heard {
	struct instant at; /* when the report arrived; INSTANT_PAST if never */
	struct match_report report;
};

/* One match: what this host has, what the others reported, and what is wrong. */
struct match_item {
	struct matcher *matcher;
	const struct config_match *match;
	uint64_t id;
	bool is_ours; /* this host is one of the role's nodes */

	/* The following fields describe what this host has. */
	bool is_known;
	struct match_content content;
	bool is_key_checked;                /* this worker has checked the private key */
	char key_problem[ERROR_TEXT_BYTES]; /* what is wrong with the private key, or "" */
	struct poller *command;             /* owned; runs the command, or checks the private key */
	struct account account;             /* the account that runs the command */
	/* The scanner only notices that the file of a certificate changed; a child reads it. */
	struct {
		struct match_content file, content;
		bool has_content;
		struct poller *reader; /* owned */
	} certificate;
	struct match_report report;
	uint16_t recipients;    /* members that the report has a digest for */
	bool is_changed;        /* the report has changed since it was last sent */
	struct instant sent_at; /* when the report was last sent; INSTANT_PAST if never */

	struct match_heard heard[MEMBERS_MAX];

	/* The result of the last comparison. Its sets hold indexes into the role's node list. */
	struct match_verdict verdict;
	/* the nodes that agreed with the last owner; valid before `agreed_until` */
	uint16_t agreed;
	struct instant agreed_until;
	struct {
		uint16_t nodes;
		struct instant since, logged;
		/* `earlier` has the troubles from before the reload */
	} troubles[MATCH_TROUBLES], earlier[MATCH_TROUBLES];
};

struct matcher_settings {
	const struct config *config; /* all pointers are borrowed until closed */
	const struct member *member;
	const struct admission *admission;
	struct log *log;
	uv_loop_t *loop;
	void *context;
	/* Reports whether this host may own the role; `why` is NULL if it may. `is_last_resort`
	 * means that it would be allowed to if the nodes that agree with the owner were lost.
	 * Called from the loop only. */
	void (*fitness)(void *context, uint8_t role, const char *why, bool is_last_resort);
};

struct matcher;

/* *matcher is NULL if there are no matches; the other functions accept that. */
enum code matcher_open(struct matcher **matcher, const struct matcher_settings *settings,
                       struct error *error);
/* Takes the match reports from an admitted page sent by `member`. */
void matcher_receive(struct matcher *matcher, const struct heartbeat *page, uint8_t member,
                     struct instant now);
/* Adds the reports that are due to a page, as far as there is room. */
void matcher_fill_page(struct matcher *matcher, struct heartbeat *page, struct instant now);
/* Closes the matcher, and kills any running command. */
void matcher_close(struct matcher *matcher);

/* Returns the state of one of the configuration's matches, for the status. The item is borrowed
 * until the next call. */
const struct match_item *matcher_item(const struct matcher *matcher, uint8_t match);
/* Returns the report of a node, which may be this one, or NULL if there is no recent report. */
const struct match_report *matcher_report(const struct matcher *matcher, uint8_t match,
                                          uint8_t member, struct instant now);
/* Writes a sentence such as "match certs: beta differs from alpha". Returns false if the match does
 * not have this trouble. */
bool matcher_sentence(const struct matcher *matcher, uint8_t match, enum match_trouble trouble,
                      char out[MATCH_SENTENCE_BYTES]);

/* Saves or loads the time at which each trouble began, so that it survives a reload. Accepts
 * NULL. */
void matcher_carry(struct matcher *matcher, struct handover *record,
                   enum handover_direction direction);
