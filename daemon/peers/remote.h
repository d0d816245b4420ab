/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Queries between members over the heartbeat port: a member fetches a document, such as the status
 * or the journal, from another one in encrypted pieces. Queries only read; none changes anything.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/base/buffer.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/wire/admission.h"
#include "proto/wire/query.h"

/* --- the server side */

struct timer;

/* A document of this member, which is kept while other members fetch it piece by piece. */
struct document {
	char *bytes;      /* owned; may be NULL */
	uint32_t length;  /* 0 if there is no document */
	uint64_t edition; /* changes with the bytes; 0: not made yet */
	uint64_t before;  /* as in the query for which it was made */
	uint8_t made_for; /* the member that sent that query */
	struct instant made_at, continued_at;
};

/* The member that has asked for a document, and the network path and the key for the answer. */
struct answers_way {
	uint8_t member;
	uint8_t path;
	uint8_t key; /* the number of the asking member's public key */
};

struct answers_waiting {
	struct stamp newest; /* the stamp of the newest accepted query */
	struct query question;
	uint16_t wanted; /* the pieces that have not been sent yet */
	struct answers_way way;
};

struct answers {
	uint64_t editions; /* the number of editions made so far */
	struct document documents[QUERY_SUBJECTS];
	struct answers_waiting waiting[MEMBERS_MAX];
	uint8_t last;           /* the member that was served last */
	struct instant next_at; /* the next pieces are not sent before this */
	struct timer *timer;    /* owned */
};

/* --- the client side: one document at a time from each member */

enum {
	/* The limit on concurrent fetches allows two commands to ask every member at once. */
	FETCHES_MAX = 2 * MEMBERS_MAX,
	FETCH_PIECES_MAX = REPLY_BYTES_MAX / REPLY_PIECE_BYTES + 1,
};

/* The outcome of one query to one member. */
struct fetch_result {
	uint8_t member;
	enum query_subject document;
	const char *text; /* the document with a NUL, borrowed for the call; if NULL, see `why` */
	size_t length;
	uint64_t edition;
	const char *why;
	struct span round_trip; /* the shortest round trip; 0 if not measured */
	int64_t ahead_us; /* how far the member's clock is ahead, to within half the round trip */
};

struct fetch {
	void *asker; /* borrowed; NULL: this slot is free */
	uint8_t member, document;
	bool is_asking; /* false while another document from the same member comes first */
	struct instant until;
	uint64_t known; /* the edition that the asker already has; see remote_poll */
	uint64_t before;

	char *bytes; /* owned */
	uint32_t length;
	uint64_t edition;
	/* the sequence number of the query that brought the edition's first piece */
	uint64_t edition_seq;
	size_t missing; /* the number of pieces still missing */
	bool has[FETCH_PIECES_MAX];

	uint64_t first_seq; /* the sequence number of the first query for this document */
	struct query asked; /* the last query sent */
	bool is_answered;   /* a piece has come in reply to the last query */
	struct instant asked_at;
	struct instant moved_at; /* when the last query was sent, or a piece came */
	struct span patience;
	unsigned turn; /* selects the path; advances after a query that brought nothing */
	struct span round_trip;
	int64_t ahead_us;
};

/* --- both */

/* What must be known of a member to query it. */
struct remote_peer {
	bool is_heard;
	bool is_leaving;   /* the member has announced its shutdown */
	bool is_reachable; /* the member is heard, and hears this member */
	/* the member is not reachable, but it is too early to know, so queries wait */
	bool is_expected;
	uint32_t incarnation;
};

struct remote_hooks {
	void *context; /* borrowed until closed */
	/* Returns what is known of a member, which may be this one. */
	struct remote_peer (*peer)(void *context, uint8_t member);
	void (*send)(void *context, uint8_t member, uint8_t path, const uint8_t *datagram,
	             size_t length);
	/* Appends a document to the empty `out`, or nothing if this member has none. Returns false
	 * if the document is not ready yet. `before` is as in struct query. */
	bool (*make)(void *context, enum query_subject document, uint64_t before,
	             struct buffer *out);
	/* Called once for each fetch that was begun and not forgotten. */
	void (*done)(void *context, void *asker, const struct fetch_result *result);
};

struct remote_settings {
	const struct config *config; /* `config` and `admission` are borrowed until closed */
	struct admission *admission; /* for its keys, and to count what is refused */
	uv_loop_t *loop;
	struct remote_hooks hooks;
};

struct remote {
	struct remote_settings settings;
	/* the state of each member's rate limit; see rate_limit.h */
	struct instant full_at[MEMBERS_MAX];
	uint64_t seq; /* the sequence number of the last query sent */
	struct answers answers;
	struct fetch fetches[FETCHES_MAX];
	struct timer *fetch_timer; /* owned */
};

enum code remote_open(struct remote *remote, const struct remote_settings *settings,
                      struct error *error);

/* Handles a query or a reply, and ignores other messages. */
void remote_receive(struct remote *remote, const struct message *message);

/* Fetches a document from a member, or from this one without datagrams, within `limit`. `done` is
 * called once, never from here, unless remote_forget comes first. On failure it is not called, and
 * *error says why the member cannot be asked. */
enum code remote_ask(struct remote *remote, void *asker, uint8_t member,
                     enum query_subject document, struct span limit, struct error *error);
/* As remote_ask, for the lines of a journal before the one with the number `before`. */
enum code remote_ask_before(struct remote *remote, void *asker, uint8_t member,
                            enum query_subject document, uint64_t before, struct span limit,
                            struct error *error);
/* Fetches a document from a member, unless the asker's edition `known` (0 for none) is still the
 * newest; then the fetch fails after one piece. The result is delivered as by remote_ask. */
enum code remote_poll(struct remote *remote, void *asker, uint8_t member,
                      enum query_subject document, uint64_t known, struct span limit,
                      struct error *error);
/* Cancels the fetches of `asker`, which is gone and gets no more results. */
void remote_forget(struct remote *remote, const void *asker);

void remote_close(struct remote *remote); /* accepts a remote that is not open */
