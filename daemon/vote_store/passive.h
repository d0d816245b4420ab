/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The passive witness in the worker: passes the member's requests to a store, and the answers back.
 * Votes are signed and verified here, so the helper needs no key.
 */
#pragma once

#include <uv.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "daemon/vote_store/helper.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/record/witness_votes.h"

/* Advice for votes that have neither a valid signature nor the stored digest. */
#define VERIFIED_REMEDY                                                                            \
	"if a key has left the configuration and was not stolen, list it again until the witness " \
	"votes: see REPLACE A DEAD MEMBER in failoverd-cookbook(7)"

struct verified;

/* Opens the digest of the last votes whose signature this member verified, which is kept on disk:
 * those votes stay valid after their key has left the configuration. `loop` and `log` are needed
 * only for writing. Returns NULL if memory runs out. */
struct verified *verified_open(const char *state_dir, uv_loop_t *loop, struct log *log);
/* Verifies and decodes the witness's signed votes, and also accepts votes that were verified
 * before. Sets *needs_seal if they are valid only for that reason. */
enum code verified_unseal(struct verified *verified, const struct config *config, uint8_t witness,
                          const struct store_message *value, struct witness_votes *votes,
                          bool *needs_seal, struct error *error);
/* Closes the digest file; a write in progress is finished. Accepts NULL. */
void verified_close(struct verified *verified);

struct passive_witness;

struct passive_witness_settings {
	const struct config *config;     /* `config`, `secret` and `log` are borrowed */
	const struct secret_key *secret; /* signs the votes that are written */
	struct log *log;
	const char *state_dir;
	uv_loop_t *loop;
	void *context;
	/* Called from the loop, once for each request that no later request has replaced. `votes`
	 * is borrowed for the call. */
	void (*answered)(void *context, uint64_t id, enum witness_answer answer,
	                 const struct witness_votes *votes);
	/* Called from the loop when the result of passive_witness_refuses has changed. If this hook
	 * is NULL, no trial writes are made. */
	void (*tried)(void *context);
};

/* Opens the passive witness. *witness stays NULL if the cluster has none. */
enum code passive_witness_open(struct passive_witness **witness,
                               const struct passive_witness_settings *settings,
                               struct error *error);
/* Sends a request to the store, replacing any unanswered request. Never blocks, and gives up after
 * two leases. Accepts a NULL witness, which never answers. */
void passive_witness_ask(struct passive_witness *witness, const struct witness_request *request);
/* Returns whether the store can be read, but refused the last trial write. A trial is made after
 * the first read and then about once per lease, except while votes are being written. Accepts
 * NULL. */
bool passive_witness_refuses(const struct passive_witness *witness);
void passive_witness_close(struct passive_witness *witness); /* accepts NULL */

/* --- status */

enum witness_health {
	HEALTH_UNKNOWN, /* the store has not been asked yet */
	HEALTH_GOOD,
	HEALTH_SLOW,      /* the store too often answers too late for this lease */
	HEALTH_READ_ONLY, /* see passive_witness_refuses */
	HEALTH_UNMOUNTED, /* the directory has no identity */
	HEALTH_EMPTY,     /* the server has no votes of this cluster */
	HEALTH_OTHER,     /* the store has another identity */
	HEALTH_UNREACHABLE,
};
enum { WITNESS_HEALTHS = HEALTH_UNREACHABLE + 1, WITNESS_WHY_BYTES = 256 };

struct passive_witness_view {
	enum witness_health health;
	const char *why; /* what is wrong, or ""; borrowed */
	bool is_refused; /* the stored votes are damaged, or signed by no member */
	bool has_answered;
	struct instant answered_at;
	struct span took;    /* how long the last answer took */
	struct span took_99; /* the 99th percentile of the last 100 response times */
};

void passive_witness_view(const struct passive_witness *witness, struct passive_witness_view *view);
const char *witness_health_word(enum witness_health health);
