/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What one member knows of why its roles changed. The member records the causes of its own
 * decisions (judge.c), and passes on every record that it has (causes.c). This state lies beside
 * struct member and only reads it, so no decision can depend on it.
 */
#pragma once

#include "proto/cause/cause.h"
#include "proto/member.h"

/* The records that are kept for each role. The journals have the older ones. */
enum { CAUSES_KEPT = 8 };

/* How the previous daemon of this member ended. */
enum last_exit {
	EXIT_WAS_NONE, /* this is the first daemon */
	EXIT_WAS_ORDERLY,
	EXIT_WAS_REBOOT,
	EXIT_WAS_KILL,
	EXIT_WAS_CRASH_LOOP, /* this daemon starts only to hand the roles over */
	EXIT_WAS_POWER_LOSS,
	EXIT_WAS_WATCHDOG,
};

/* What only the shell knows. */
struct cause_host {
	enum last_exit last_exit;
	const void *context;
	/* Returns the end of the sentence for CAUSE_FAILED, CAUSE_PENALTY, CAUSE_DISK or an unfit
	 * node, such as "eth0 has no carrier", or "". The text is borrowed until the next call. */
	const char *(*detail)(const void *context, uint8_t role, enum cause_code code);
};

struct held_cause {
	struct cause cause;
	bool is_new;            /* causes_take_new has not returned this revision yet */
	struct instant news_at; /* since when some member may lack the record */
	struct instant send_at; /* when it is sent next; INSTANT_PAST until it has been sent */
};

/* The last ownership of a role by another node, as this member saw it. */
struct watched_owner {
	uint64_t epoch;
	uint8_t node;
	bool is_open;            /* the owner was heard, and its end has not been noticed */
	bool had_quorum;         /* this member has had a quorum ever since `heard_at` */
	struct instant heard_at; /* when the owner last said that it holds the role */
	/* The passive witness's vote as last read, and whether it was freed since `heard_at`. */
	uint64_t witness_holder, witness_top;
	bool has_freed_witness;
};

struct role_causes {
	struct watched_owner watched;
	uint64_t interrupted_epoch, interruption; /* the interruption that has not ended, or 0 */
	uint64_t failed_resource, failed_epoch;   /* the last failure of a critical resource here */
	bool has_failed_again;                    /* that resource had already failed before */
	uint8_t stopped_on;                       /* where the last `stop` was given */
	uint64_t stopped_epoch;
	bool has_started; /* as of the previous step */
	uint8_t count;
};

struct causes {
	const struct member *member; /* borrowed */
	struct cause_host host;
	uint16_t interruptions; /* counts those of this incarnation */
	uint8_t paused_on;      /* where this node's drain was given; NO_MEMBER if unknown */
	/* The last time that this process did not run, or that its clock stopped. */
	struct instant frozen_at;
	struct decision frozen;
	/* The last gap that was too short to be noticed, but long enough to delay votes. */
	struct instant delayed_at;
	struct span delay;
	bool has_new;
	struct instant send_at;     /* no record is due before this */
	struct instant repeated_at; /* the time of the last heartbeat with a record */
	struct {
		uint32_t incarnation;
		struct instant since, heard_at; /* when that incarnation was first and last heard */
		struct instant full_at;         /* limits its new records; see rate_limit.h */
	} peers[MEMBERS_MAX];
	struct role_causes roles[ROLES_MAX];
	/* The oldest record comes first. A role without changes leaves its memory untouched. */
	struct held_cause held[ROLES_MAX][CAUSES_KEPT];
};

/* --- judge.c */

/* Initializes memory that is all zero. Call it before the member's first step. */
void causes_init(struct causes *causes, const struct member *member, struct cause_host host);
/* Call this right after each member_step, and before the step's heartbeat is sent. */
void causes_step(struct causes *causes, const struct event *event, const struct effects *effects);
/* Reports that the previous daemon ended while it held the role at `epoch`. */
void causes_recall(struct causes *causes, uint8_t role, uint64_t epoch);

/* A critical resource of a role that was up has stopped serving. */
struct interruption {
	enum cause_code code; /* of ORIGIN_INTERRUPTION */
	bool is_for_other;    /* it is stopped for the sake of a leader or a role that shares it */
	bool is_maintained;   /* an operator has announced work on it */
	const char *text;
};
void causes_interrupt(struct causes *causes, uint8_t role, const struct interruption *interruption,
                      struct instant now);
void causes_restore(struct causes *causes, uint8_t role);
/* Reports that a critical resource has failed; `resource` is the name_id of its name. */
void causes_note_failure(struct causes *causes, uint8_t role, uint64_t resource);
/* Returns whether a majority still voted for the lease that has just expired, but too late. */
bool causes_votes_were_late(const struct member *member, uint8_t role, uint64_t epoch);

/* --- causes.c */

/* Stores a record, unless a better one about the same change is known. Returns whether it did. */
bool causes_add(struct causes *causes, const struct cause *cause);
/* Stores a record that an earlier daemon had, and has written to the journal. */
void causes_keep(struct causes *causes, const struct cause *cause);
void causes_forget(struct causes *causes);
/* Takes the records from a page that the member has just processed. */
void causes_hear(struct causes *causes, uint8_t sender, const struct heartbeat *page);
/* Adds the records that are due to a page, as far as it has room. */
void causes_fill_page(struct causes *causes, struct heartbeat *page, struct instant now);

/* Each of these returns a record that is borrowed until the next change, or nullptr. */
/* Returns the next record that is new or revised, once. */
const struct cause *causes_take_new(struct causes *causes);
/* Returns the record of the role's last change. */
const struct cause *causes_last(const struct causes *causes, uint8_t role);
/* Returns why the role's ownership at `epoch` ended. */
const struct cause *causes_ending(const struct causes *causes, uint8_t role, uint64_t epoch);

enum { CAUSES_SAVED_BYTES = 8 + (CAUSES_KEPT * (CAUSE_HEAD_BYTES + CAUSE_TEXT_BYTES)) };

/* These write and read the records of one role for the next daemon on this boot. */
size_t causes_save(const struct causes *causes, uint8_t role, uint8_t bytes[CAUSES_SAVED_BYTES]);
void causes_load(struct causes *causes, const uint8_t *bytes, size_t length);
