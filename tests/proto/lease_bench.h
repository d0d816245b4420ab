/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One member in the middle of a step, for tests that prepare its memory and call one function of
 * proto/lease/. It is the first member; member i has the id i + 1. All are nodes and voters. The
 * heartbeat is 200 ms, the lease 2000 ms and the release 500 ms. Moments are milliseconds since
 * its start.
 */
#pragma once

#include "proto/state/step.h"

/* The role under test is the last of two. */
enum { BENCH_ROLE = 1, BENCH_EPOCH = 7 };

struct bench {
	struct setup setup;
	struct member m;
	struct effects out;
	struct step step;
	struct role *role;   /* BENCH_ROLE, */
	struct claim *claim; /* and the claim to it */
};

/* In a step at 0. Its state is on disk, it may vote, and nobody was heard. Free it with free(). */
struct bench *bench_new(uint8_t members);
/* Begins another step. */
struct step *bench_step(struct bench *b, int64_t ms);

struct instant bench_at(int64_t ms);
/* The reverse; fails unless that is exact. */
int64_t bench_ms(struct instant t);

/* Gives the member a claim at BENCH_EPOCH. */
void bench_claim(struct bench *b, enum claim_state state, int64_t lease_end_ms);
/* As if `peer` had just reported this claim on a fresh page. */
struct peer_role_report *bench_report(struct bench *b, uint8_t peer, enum claim_state state,
                                      uint64_t epoch);
void bench_remove_voter(struct bench *b, uint8_t member);
/* How often the present step has logged this. */
unsigned bench_logged(const struct bench *b, enum decision_kind kind);
