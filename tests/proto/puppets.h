/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One real member among five, whose peers say whatever a test puts into their mouths: for schedules
 * that real members would hardly ever come to. Member i has the id i + 1; the last is a witness.
 * Sets of members are a bit for each.
 */
#pragma once

#include "proto/explain/voters_view.h"

enum { A, B, C, D, W, PUPPETS };
enum { SET_A = 1, SET_B = 2, SET_C = 4, SET_D = 8, SET_W = 16 };
enum { SET_AB = 3, SET_ABC = 7, SET_ABCD = 15, SET_ALL = 31 };

/* In heartbeats: a little more than a promise, and than it takes to hear and answer something. */
enum { A_PROMISE = 14, A_MOMENT = 4 };

struct puppet {
	bool is_silent, relearning, abstaining;
	bool grants;           /* whatever the real member claims */
	uint32_t state_id;     /* 0: the initial one, or none while it is relearning */
	uint32_t echoes_ahead; /* by so many incarnations */
	struct span longest_promise;
	struct generation_report said;
	struct role_report role;
	uint64_t seq;
};

struct puppets {
	struct setup setup;
	struct member member;
	struct instant now;
	struct durable disk;
	bool disk_hangs;
	struct puppet of[PUPPETS];
	struct heartbeat page;            /* the last that the real member sent */
	struct generation_report section; /* of its last heartbeat; all zero: it had none */
	bool decided[DECISIONS];
	struct effects out;
};

struct voters puppets_voters(unsigned members);
struct change puppets_change(enum change_kind kind, uint8_t member);

/* All are in the first generation with these voters, and have `file` in their files. The real
 * member is paused, and has not booted. Free it with free(). */
struct puppets *puppets_new(uint8_t self, unsigned voters, unsigned file);
/* From its disk, or without one, and without kept memory. */
void puppets_boot(struct puppets *p, bool has_disk);
/* Both, and until it may vote. */
struct puppets *puppets_running(uint8_t self, unsigned voters, unsigned file);

void puppets_step(struct puppets *p, struct event event);
void puppets_beat(struct puppets *p, unsigned heartbeats);

/* What these puppets say from now on. */
void puppets_enter(struct puppets *p, unsigned members, struct succession succession,
                   unsigned voters);
void puppets_wish(struct puppets *p, unsigned members, struct change desired);
void puppets_silence(struct puppets *p, unsigned members, bool is_silent);
void puppets_claim(struct puppets *p, uint8_t member, enum claim_state claim, uint64_t epoch);

/* The successor of the first generation, and the first forced one, both just entered. */
struct succession succession_second(void);
struct succession succession_forced(uint8_t maker, bool others_are_off);
