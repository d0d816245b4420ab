/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One member that takes no step by itself: a test prepares its memory and calls a single function.
 * It is A of five nodes that all vote. Its three roles list A, B and C, and have one resource each.
 */
#pragma once

#include "proto/state/step.h"

enum { A, B, C, D, E, SOLO_MEMBERS };
enum { LAST_ROLE = 2, SOLO_ROLES };
/* Ids; add the index of the member or role. */
enum { MEMBER_ID = 1, ROLE_ID = 100, RESOURCE_ID = 200 };
enum { HEARTBEAT_MS = 200, LEASE_MS = 2000, RELEASE_MS = 500 };
enum { CLAIM_ROLE = 1, CLAIM_EPOCH = 7 };

struct solo {
	struct setup setup;
	struct member m;
	struct instant now;
	struct durable disk;
	struct kept kept;
	struct step step;
	struct effects out;
	struct role *role;   /* CLAIM_ROLE, */
	struct claim *claim; /* and the claim to it */
};

/* Its first write is done, it may vote, and it has heard no peer. Free it with free(). */
struct solo *solo_new(void);
/* The same with only the first `members`, with CLAIM_ROLE as the last role, and with a past: an
 * earlier incarnation, earlier pages, and peers that are known to have its voters. */
struct solo *solo_among(uint8_t members);
/* Either argument may be NULL, as for member_init. */
void solo_boot(struct solo *s, const struct durable *disk, const struct kept *kept);

/* A new step at s->now, without effects, changes or wake-up so far. */
struct step *solo_step(struct solo *s);
/* Decisions of this kind in the last step. */
unsigned solo_logged(const struct solo *s, enum decision_kind kind);
struct instant solo_after(const struct solo *s, int64_t ms);
void solo_wait(struct solo *s, int64_t ms);

/* Moments in milliseconds since it was made. solo_ms fails unless that is exact. */
struct instant solo_at(int64_t ms);
int64_t solo_ms(struct instant t);
struct step *solo_step_at(struct solo *s, int64_t ms);

/* Gives it a claim to CLAIM_ROLE at CLAIM_EPOCH. */
void solo_claim(struct solo *s, enum claim_state state, int64_t lease_end_ms);
/* From the setup too; the id of the voters stays. */
void solo_remove_voter(struct solo *s, uint8_t member);

/* Members are named by their letters, in order: "ABD". */
void solo_set_voters(struct solo *s, const char *members);
/* A fresh page of each has just arrived, from the same generation. */
void solo_hear(struct solo *s, const char *members);
/* E becomes a passive witness that has just answered. */
void solo_hear_passive(struct solo *s);
/* Stores a fresh report of a peer. */
struct peer_role_report *solo_hear_role(struct solo *s, uint8_t peer, uint8_t role,
                                        struct role_report report);
/* As if `peer` had just reported this claim to CLAIM_ROLE on a fresh page. */
struct peer_role_report *solo_hear_claim(struct solo *s, uint8_t peer, enum claim_state state,
                                         uint64_t epoch);
