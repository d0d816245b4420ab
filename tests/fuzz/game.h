/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member among others that lie, as the fuzzer plays it: the bytes that decide everything, the one
 * member that is tested, and what the others say to it.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/member.h"

enum { GAME_MEMBERS = 4, GAME_NODES = 3, GAME_ROLES = 2 };

/* The clock of a host that was started a while ago. */
static const int64_t GAME_BEGIN_NS = INT64_C(1000000000000);

struct tape {
	const uint8_t *at;
	size_t left;
};

struct game {
	struct tape tape;
	struct setup setup;
	struct member *member;
	struct effects out;
	struct instant now;
	struct heartbeat said; /* the first page of its newest heartbeat */
	struct stamp stamps[GAME_MEMBERS];
	struct {
		bool starts, stops;
		uint64_t epoch;
	} roles[GAME_ROLES];
	bool fences[GAME_MEMBERS];
	uint32_t questions[GAME_MEMBERS]; /* the number of the last about each */
	uint32_t lives[GAME_MEMBERS];     /* as of the last order to switch it off */
	bool has_left;
	struct copy_status copy; /* the last that the driver said */
};

/* Three nodes and a witness with two roles; `bits`: 1 takes the vote of the second node, 2 lets the
 * second role fence; 64 to 95 give the first replicated data. */
void game_setup(struct setup *setup, uint8_t bits);
/* One step, and what follows from it. Aborts with a sentence where a rule is broken. */
void game_step(struct game *g, struct event event);
/* How many pages have entered the step function in this process. */
uint64_t game_pages(void);
/* A line for tests/fuzz/run, when the fuzzer ends. */
void game_tell(uint64_t count, const char *of_what);
/* Everything that can be asked of the member. */
void game_look(const struct game *g);

/* The next bytes of the tape as a number; 0 when it has ended. */
uint64_t game_take(struct game *g, unsigned bytes);
/* Any that a page can carry, mostly one that means something. */
struct span game_take_span(struct game *g);
/* What an honest member would say to the tested one now. */
void game_speak(struct game *g, uint8_t sender, struct heartbeat *page);
/* Changes a page in what whoever holds the key of a member can sign. */
void game_lie(struct game *g, struct heartbeat *page);
/* Of replicated data: game_copy.c. */
void game_hear_driver(struct game *g);
void game_lie_of_copies(struct game *g, struct role_report *report);
