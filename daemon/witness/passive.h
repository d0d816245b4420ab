/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The passive witness in the worker: passes the member's requests to a store, and the answers back.
 * Votes are signed and verified here, so the helper needs no key.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/io/log.h"
#include "daemon/witness/helper.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/record/witness_votes.h"

/* Advice for votes that have neither a valid signature nor the stored digest. */
#define VERIFIED_REMEDY                                                                            \
	"if a key has left the configuration and was not stolen, list it again until the witness " \
	"votes: see REPLACE A DEAD MEMBER in failoverd-cookbook(7)"

struct verified;

/* The digest of the last votes whose signature this member verified, kept on disk: those votes stay
 * valid after their key has left the configuration. `loop` and `log` are needed only for writing.
 * NULL: out of memory. */
struct verified *verified_open(const char *state_dir, uv_loop_t *loop, struct log *log);
/* As witness_unseal. *needs_seal: the votes are good only because they were verified before. */
enum code verified_unseal(struct verified *verified, const struct config *config, uint8_t witness,
                          const struct store_message *value, struct witness_votes *votes,
                          bool *needs_seal, struct error *error);
/* A write that is under way is finished. Accepts NULL. */
void verified_close(struct verified *verified);

struct passive_witness;

struct passive_witness_settings {
	const struct config *config;     /* borrowed, as are the next two */
	const struct secret_key *secret; /* signs what is written */
	struct log *log;
	const char *state_dir;
	uv_loop_t *loop;
	void *context;
	/* Once for each request that no later one has replaced; called from the loop. `votes` is
	 * borrowed for the call. */
	void (*answered)(void *context, uint64_t id, enum witness_answer answer,
	                 const struct witness_votes *votes);
	/* passive_witness_refuses has changed; called from the loop. NULL: no trial writes. */
	void (*tried)(void *context);
};

/* *witness stays NULL where the cluster has no passive witness. */
enum code passive_witness_open(struct passive_witness **witness,
                               const struct passive_witness_settings *settings,
                               struct error *error);
/* Replaces an unanswered request. Never blocks; gives up after two leases. Accepts NULL, and then
 * never answers. */
void passive_witness_ask(struct passive_witness *witness, const struct witness_request *request);
/* Whether the store can be read, but refused the last trial write. One is made after the first read
 * and then about once in a lease, except while votes are being written. Accepts NULL. */
bool passive_witness_refuses(const struct passive_witness *witness);
void passive_witness_close(struct passive_witness *witness); /* accepts NULL */

/* --- status */

enum witness_health {
	HEALTH_UNKNOWN, /* it was not asked yet */
	HEALTH_GOOD,
	HEALTH_SLOW,      /* it answers too late too often for this lease */
	HEALTH_READ_ONLY, /* see passive_witness_refuses */
	HEALTH_UNMOUNTED, /* the directory has no identity */
	HEALTH_EMPTY,     /* the server has no votes of this cluster */
	HEALTH_OTHER,     /* it has another identity */
	HEALTH_UNREACHABLE,
};
enum { WITNESS_HEALTHS = HEALTH_UNREACHABLE + 1, WITNESS_WHY_BYTES = 256 };

struct passive_witness_view {
	enum witness_health health;
	const char *why; /* "": nothing is wrong; borrowed */
	bool is_refused; /* no member has signed its votes, or they are damaged */
	bool has_answered;
	struct instant answered_at;
	struct span took;    /* the last answer */
	struct span took_99; /* 99 of the last 100 took no longer */
};

void passive_witness_view(const struct passive_witness *witness, struct passive_witness_view *view);
const char *witness_health_word(enum witness_health health);
