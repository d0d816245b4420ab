/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What one step of a member passes down: the member, the instant, and where the effects go. Private
 * to proto/. Every comparison with a moment to come goes through step_reached, which thereby also
 * schedules the wake-up for it: no deadline can be forgotten.
 */
#pragma once

#include <stdint.h>

#include "proto/base/quorum.h"
#include "proto/member.h"

struct step {
	struct member *m;
	struct instant now;
	struct effects *out;
	/* the records of one page cost only one write; see peer_limits.c */
	bool has_paid_for_records;
	uint64_t started; /* the roles with an EFFECT_START */
	bool is_renewal;  /* the step's page only renews a statement; see candidacy_is_unchanged */
	uint64_t skipped; /* the roles for which candidacy_is_unchanged was true */
	bool knows_claimed;
	uint64_t claimed; /* a bit for each role that a peer claims: see sharing.c */
	/* A cache of this step's ranks; see rank.c. */
	uint64_t ranked;   /* the roles for which the next three fields are valid */
	uint64_t waiting;  /* the roles for which rank_must_wait is true */
	uint64_t awaiting; /* the roles for which rank_awaits_node is true */
	uint8_t ranks[ROLES_MAX];
};

/* `member` was off at some moment after `off_after`, in this incarnation or a later one. */
struct fence_news {
	uint8_t member, reporter;
	uint32_t incarnation;
	struct instant off_after;
};

/* Returns whether the time `t` has come. If not, schedules a wake-up of the member at `t`. */
bool step_reached(struct step *step, struct instant t);

void step_log(struct step *step, struct decision decision);
/* Logs a decision that decision.peer, or a thief of its key, can provoke. The rate is limited to a
 * few hundred lines at once, then one a second. */
void step_log_limited(struct step *step, struct decision decision);
void step_start(struct step *step, uint8_t role);
void step_release(struct step *step, uint8_t role);
void step_restart(struct step *step, uint8_t role, const struct request *request);
void step_maintain(struct step *step, const struct request *request);
void step_clear(struct step *step, uint8_t role);
void step_answer(struct step *step, uint64_t handle, struct answer answer);
void step_left(struct step *step);
/* Emits a fencing effect; `kind` is EFFECT_FENCE or EFFECT_FENCE_CANCEL. */
void step_fence(struct step *step, enum effect_kind kind, uint8_t member, uint8_t role);
void step_status(struct step *step, uint8_t member);

/* Notes a change that the other members should hear at once. */
void step_changed(struct step *step);
/* Notes that the durable snapshot has changed, and returns the write_seq that holds the change. */
uint64_t step_persist(struct step *step);

/* Returns a pseudo-random span in [0, limit). */
struct span step_jitter(struct step *step, struct span limit);
