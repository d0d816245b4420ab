/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The record of why a role changed. The member that decides writes the sentence once; heartbeats,
 * journals, the status and notices all carry that sentence. No protocol rule reads a record.
 */
#pragma once

#include <stdint.h>

#include "proto/base/bytes.h"
#include "proto/base/clock.h"
#include "proto/base/setup.h"

/* These numbers are sent in heartbeats, so new codes go at the end. */
enum cause_code {
	CAUSE_UNKNOWN, /* the ownership has ended, and no record of it has arrived */
	CAUSE_SILENT,  /* a majority no longer heard the owner */
	/* The owner's next daemon found that its predecessor had ended with the role. */
	CAUSE_KILLED,
	CAUSE_POWER_LOST,
	CAUSE_WATCHDOG,
	CAUSE_REBOOTED,
	CAUSE_NOT_RUNNING,
	/* The owner's lease expired. */
	CAUSE_FROZEN,
	CAUSE_STALLED,
	CAUSE_TOO_LATE,
	CAUSE_SUPERSEDED,
	CAUSE_NO_QUORUM, /* the owner did not hear a majority */
	CAUSE_CUT_OFF,   /* nor did that majority hear the owner */
	CAUSE_NO_VOTES,  /* the owner heard a majority, and got too few votes */
	CAUSE_ONE_WAY,   /* that majority did not hear the owner */
	/* The owner decided to release the role. */
	CAUSE_MOVED,
	CAUSE_DRAINED,
	CAUSE_STOPPED,
	CAUSE_FAILBACK,
	CAUSE_RETIRED,
	CAUSE_SHUTDOWN,
	CAUSE_CRASH_LOOP,
	CAUSE_FAILED,
	CAUSE_UNFIT,
	CAUSE_NETWORK_LOST,
	CAUSE_CONSTRAINT,
	CAUSE_PENALTY,
	CAUSE_NOT_STARTED, /* the role was down before, as when it is acquired for a command */
	/* The role was interrupted, and kept its owner. */
	CAUSE_RESTARTED,
	CAUSE_EDITED,
	CAUSE_RESOURCE_FAILED,
	CAUSE_STOPPED_BY_HAND,
	CAUSE_RELOADED,
	/* The owner released the role because a file system was hung, full or broken. */
	CAUSE_DISK,
};
enum { CAUSE_CODES = CAUSE_DISK + 1 };

/* Who knows a cause, and how. Of two records about the same change, the later origin wins. */
enum cause_origin {
	ORIGIN_UNKNOWN,
	ORIGIN_OBSERVED,     /* another member saw it */
	ORIGIN_RECALLED,     /* the owner found it out afterwards */
	ORIGIN_EXPIRY,       /* the owner saw its lease expire */
	ORIGIN_RELEASE,      /* the owner decided it */
	ORIGIN_INTERRUPTION, /* the owner saw it, and the ownership continues */
};

struct cause_row {
	const char *word; /* for programs; no word ever changes its meaning */
	enum cause_origin origin;
	bool is_planned;
	const char *verb; /* the request that causes it, as the journal names it; may be nullptr */
};

enum {
	CAUSE_TEXT_BYTES = 256,
	/* A record is cut to fit into a page, but its text is not cut to less than this. */
	CAUSE_TEXT_LEAST = 48,
	CAUSE_HEAD_BYTES = 50, /* what an encoded record takes beside its text */
};

struct cause {
	uint64_t epoch; /* of the ownership that ended or was interrupted */
	/* Numbers the interruptions of an ownership. In the record of an ownership's end, it names
	 * the interruption that had not ended yet, or is 0. */
	uint64_t interruption;
	struct instant at; /* when it was decided or noticed, on this member's clock */
	enum cause_code code;
	uint8_t role;     /* an index in setup.roles */
	uint8_t owner;    /* an index in setup.members */
	uint8_t asked_on; /* the member on which an operator gave the command, or NO_MEMBER */
	uint8_t revision; /* counts what has been added to the record since */
	bool is_planned;  /* it is planned work, and nothing has failed in it on the owner */
	char text[CAUSE_TEXT_BYTES]; /* a clause, such as "it was moved by an operator, on w1" */
};

const struct cause_row *cause_row(enum cause_code code);
/* Returns false if no code has this word. */
bool cause_code_of(const char *word, enum cause_code *code);
/* Returns whether the code ends an ownership. */
bool cause_is_ending(enum cause_code code);
/* Of two records about the same change, the one with the greater rank is believed. */
uint32_t cause_rank(enum cause_code code, uint8_t revision, const char *text);
/* Orders the records of one role by the time of their changes; 0 means the same change. */
int cause_compare(const struct cause *a, const struct cause *b);

/* Appends to the record's text as much as fits. */
[[gnu::format(__printf__, 2, 3)]] void cause_append(struct cause *cause, const char *format, ...);

/* Appends the record with its age at `now`, and cuts its text to fit. Returns false, having
 * written nothing, if the writer has too little room. failoverd-protocol(7) has the layout. */
bool cause_put(struct writer *writer, const struct setup *setup, const struct cause *cause,
               struct instant now);
/* Reads the next record. Returns false if it is malformed, or names a role, an owner or a code that
 * is unknown here; the reader has then skipped it. */
bool cause_get(struct reader *reader, const struct setup *setup, struct instant now,
               struct cause *cause);
