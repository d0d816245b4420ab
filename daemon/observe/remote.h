/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The side that asks: which documents are on their way here, which pieces are missing, and when to
 * ask for them again. Of one member, one document at a time. Knows no key and no socket.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"
#include "proto/wire/admission.h"
#include "proto/wire/query.h"

/* --- documents:
 * What this member answers to the questions of others, kept while they fetch it piece by piece.
 * Knows no datagram and no member, and not what a document says.
 */

struct document {
	char *bytes;      /* owned, of cJSON; may be NULL */
	uint32_t length;  /* 0: there is none */
	uint64_t edition; /* 0: not made yet */
	struct instant made_at, continued_at;
};

struct documents {
	void *context; /* borrowed */
	/* The text, which cJSON_free frees; NULL: this member has no such document, or with
	 * *is_later not yet: call again soon. */
	char *(*make)(void *context, enum question_document document, bool *is_later);
	uint64_t editions;
	struct document documents[DOCUMENTS];
};

/* The document for a question about `edition`, made again at most once a second, and later if
 * others are still fetching it. NULL: there is none, or with *is_later not yet. Borrowed until
 * the next call. */
const struct document *documents_find(struct documents *documents, uint8_t document,
                                      uint64_t edition, struct instant now, bool *is_later);
/* Frees them all, also before the first question. Those that are asked for later are made again. */
void documents_forget(struct documents *documents);

/* --- answers:
 * The side that is asked: who waits for which pieces, and how many leave in one turn of the loop,
 * so that questions never delay a heartbeat by more than a moment. Knows no key and no socket.
 */

struct timer;

/* How a question came, and how its answer goes back. */
struct answers_way {
	uint8_t member;
	uint8_t path;
	uint8_t key; /* number of the other's public key */
};

struct answers_waiting {
	struct stamp newest; /* of the questions that counted */
	struct question question;
	uint16_t wanted; /* of its pieces: those that have not left yet */
	struct answers_way way;
};

struct answers {
	struct documents documents;
	void *context; /* borrowed */
	void (*send)(void *context, const struct answers_way *way, struct piece *piece);
	struct answers_waiting waiting[MEMBERS_MAX];
	uint8_t last;           /* member whose turn it was */
	struct instant next_at; /* not before, the next pieces leave */
	struct timer *timer;    /* owned */
};

/* `answers` has its hooks already. CODE_SYSTEM: no memory. */
enum code answers_open(struct answers *answers, uv_loop_t *loop, struct error *error);
/* Takes a question that is authentic and for this incarnation of the daemon. False: it is a replay.
 * A member that asks again before it was answered takes back what it asked before. */
bool answers_take(struct answers *answers, const struct answers_way *way,
                  const struct question *question);
void answers_close(struct answers *answers); /* accepts one that is not open */

struct timer;

enum {
	/* Two commands at once may ask every member. */
	FETCHES_MAX = 2 * MEMBERS_MAX,
	FETCH_PIECES_MAX = DOCUMENT_BYTES_MAX / QUESTION_PIECE_BYTES + 1,
};

/* What became of one question to one member. */
struct fetch_result {
	uint8_t member;
	uint8_t document;
	const char
	    *text; /* with a terminating zero, borrowed for the call; NULL: `why` says why not */
	size_t length;
	const char *why;
	struct span round_trip; /* the shortest; 0: not measured */
	int64_t ahead_us;       /* the clock there before the one here, give or take half of that */
};

struct fetch {
	void *asker; /* borrowed; NULL: this place is free */
	uint8_t member, document;
	bool is_asking; /* false: another document of the same member comes first */
	struct instant until;

	char *bytes; /* owned */
	uint32_t length;
	uint64_t edition;
	uint64_t edition_seq; /* of the question that brought its first piece */
	size_t missing;       /* pieces */
	bool has[FETCH_PIECES_MAX];

	uint64_t first_seq;    /* of the questions for this document */
	struct question asked; /* last */
	bool is_answered;      /* by a piece */
	struct instant asked_at;
	struct instant moved_at; /* the last question left, or a piece came after it */
	struct span patience;
	unsigned turn; /* which path: the next one after a question that brought nothing */
	struct span round_trip;
	int64_t ahead_us;
};

struct fetches {
	void *context; /* borrowed */
	/* Fails with the reason if the member cannot answer any more, which ends its fetches. */
	enum code (*check)(void *context, uint8_t member, struct error *error);
	/* Stamps the question and sends it. Each turn takes another path, if there are several. */
	void (*ask)(void *context, uint8_t member, unsigned turn, struct question *question);
	/* Called once for each fetch that was begun and not forgotten. */
	void (*done)(void *context, void *asker, const struct fetch_result *result);
	struct fetch fetches[FETCHES_MAX];
	struct timer *timer; /* owned */
};

/* `fetches` has its hooks already. CODE_SYSTEM: no memory. */
enum code fetches_open(struct fetches *fetches, uv_loop_t *loop, struct error *error);
/* Asks the member, for `limit` at most. CODE_TOO_LARGE: too many questions are under way. */
enum code fetches_begin(struct fetches *fetches, void *asker, uint8_t member,
                        enum question_document document, struct span limit, struct error *error);
/* Takes an authentic piece; those that nobody waits for change nothing. */
void fetches_take(struct fetches *fetches, uint8_t member, const struct piece *piece,
                  struct instant now);
/* `asker` is gone: it gets no results any more. */
void fetches_forget(struct fetches *fetches, const void *asker);
void fetches_close(struct fetches *fetches); /* accepts one that is not open */

/* --- remote:
 * Questions between members over the heartbeat port: who may ask whom, the keys, and the way of
 * both datagrams. Only for reading: no question changes anything. Knows neither what documents say
 * nor who wants them.
 */

/* What has to be known of a member to ask it. */
struct remote_peer {
	bool is_heard;
	bool is_reachable; /* heard, and it hears this member */
	bool is_expected;  /* not reachable, but it is too early to tell: questions wait */
	uint8_t minor;     /* version of the protocol that it speaks */
	uint32_t incarnation;
};

struct remote_hooks {
	void *context; /* borrowed until closed */
	/* Of any member, also this one. */
	struct remote_peer (*peer)(void *context, uint8_t member);
	void (*send)(void *context, uint8_t member, uint8_t path, const uint8_t *datagram,
	             size_t length);
	/* See remote.h and remote.h. */
	char *(*make)(void *context, enum question_document document, bool *is_later);
	void (*done)(void *context, void *asker, const struct fetch_result *result);
};

struct remote_settings {
	const struct config *config; /* this and the next: borrowed until closed */
	struct admission *admission; /* for its keys, and to count what is refused */
	uv_loop_t *loop;
	struct remote_hooks hooks;
};

struct remote_keys {
	struct tag_key to[SEAL_KEYS_MAX], from[SEAL_KEYS_MAX];
	struct instant full_at; /* credit for datagrams that are decrypted */
};

struct remote {
	struct remote_settings settings;
	struct remote_keys keys[MEMBERS_MAX];
	uint64_t seq; /* of the last question from here */
	struct answers answers;
	struct fetches fetches;
};

enum code remote_open(struct remote *remote, const struct remote_settings *settings,
                      struct error *error);

/* Takes what arrived. False: it is something else than a question or an answer. */
bool remote_receive(struct remote *remote, struct arrival arrival, const uint8_t *datagram,
                    size_t length);

/* Asks a member; this one, too, which takes no datagrams. `done` is called once, never from
 * here, unless remote_forget comes first. On failure it is not called: *error says why the
 * member cannot be asked. */
enum code remote_ask(struct remote *remote, void *asker, uint8_t member,
                     enum question_document document, struct span limit, struct error *error);
void remote_forget(struct remote *remote, const void *asker);

void remote_close(struct remote *remote); /* accepts one that is not open */
