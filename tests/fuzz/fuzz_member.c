/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member among others that lie. Their pages are honest first and then changed in what the input
 * says: everything that whoever holds the key of a member can sign. Whatever they say, no assertion
 * is reached, no rule of the member's own state is broken, and what it says itself is legal.
 */
#include <assert.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/fuzz/game.h"

int LLVMFuzzerInitialize(int *argc, char ***argv);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

enum { ACTS_MOST = 400, LIES_MOST = 8 };

static uint64_t pages_with_lies;

static void tell(void)
{
	game_tell(game_pages(), "pages into the step");
	game_tell(pages_with_lies, "of them with lies");
}

int LLVMFuzzerInitialize(int *argc, char ***argv)
{
	(void)argc;
	(void)argv;
	return atexit(tell);
}

/* --- acts */

static void hear(struct game *g)
{
	static struct heartbeat page;
	uint8_t sender = (uint8_t)(1 + game_take(g, 1) % (GAME_MEMBERS - 1));
	game_speak(g, sender, &page);
	const uint64_t lies = game_take(g, 1) % LIES_MOST;
	for (uint64_t i = 0; i < lies; i++)
		game_lie(g, &page);
	if (heartbeat_check(&page, NULL) != CODE_OK)
		return;
	pages_with_lies += lies > 0;
	game_step(g, (struct event){.kind = EVENT_HEARTBEAT,
	                            .as.heartbeat = {.sender = sender, .page = &page}});
}

static void hear_everybody(struct game *g)
{
	static struct heartbeat page;
	for (uint8_t sender = 1; sender < GAME_MEMBERS; sender++) {
		game_speak(g, sender, &page);
		game_step(g, (struct event){.kind = EVENT_HEARTBEAT,
		                            .as.heartbeat = {.sender = sender, .page = &page}});
	}
}

static void wait_a_moment(struct game *g)
{
	g->now = instant_plus(g->now, game_take_span(g));
	game_step(g, (struct event){.kind = EVENT_DEADLINE});
}

static void wait_for_what_is_due(struct game *g)
{
	struct instant due = member_deadline(g->member);
	if (due.ns != INSTANT_NEVER.ns)
		g->now = instant_later(g->now, due);
	game_step(g, (struct event){.kind = EVENT_DEADLINE});
}

static void write_disk(struct game *g)
{
	static struct durable durable;
	uint64_t write_seq = member_durable(g->member, &durable);
	game_step(g, (struct event){.kind = EVENT_PERSISTED, .as.write_seq = write_seq});
}

static void end_a_start_or_stop(struct game *g)
{
	uint8_t role = (uint8_t)(game_take(g, 1) % GAME_ROLES);
	bool starts = g->roles[role].starts, stops = g->roles[role].stops;
	g->roles[role].starts = g->roles[role].stops = false;
	if (starts || stops)
		game_step(g, (struct event){
				 .kind = stops ? EVENT_RELEASED : EVENT_STARTED,
				 .as.resources = {.role = role, .epoch = g->roles[role].epoch}});
}

static void fail(struct game *g)
{
	uint8_t role = (uint8_t)(game_take(g, 1) % GAME_ROLES);
	game_step(g, (struct event){.kind = EVENT_FAILED,
	                            .as.resources = {.role = role, .epoch = g->roles[role].epoch}});
}

static void change_host(struct game *g)
{
	uint8_t bits = (uint8_t)game_take(g, 1);
	game_step(g, (struct event){.kind = EVENT_FITNESS,
	                            .as.fitness = {.role = (uint8_t)(bits % GAME_ROLES),
	                                           .effect = (bits & 2) != 0 ? ALLOWS : BARS}});
	game_step(g, (struct event){.kind = EVENT_STRAY, .as.is_stray = (bits & 4) != 0});
	const uint8_t role = bits % GAME_ROLES;
	if (bits / 8 % 4 != 0)
		game_step(g, (struct event){.kind = EVENT_MAINTENANCE,
		                            .as.maintenance = {role, g->roles[role].epoch,
		                                               (enum maintained)(bits / 8 % 4 - 1),
		                                               g->now}});
	if (bits >= 128)
		game_step(g, (struct event){.kind = EVENT_RESTARTED,
		                            .as.restarted = {role, VERDICT_FAILED}});
}

static void type_a_command(struct game *g)
{
	uint8_t bits = (uint8_t)game_take(g, 1);
	uint8_t kind = (uint8_t)(game_take(g, 1) % REQUEST_KINDS);
	uint8_t target = (uint8_t)(bits / 4 % GAME_MEMBERS);
	bool chooses = kind == REQUEST_MOVE && (bits & 1) != 0;
	game_step(g, (struct event){.kind = EVENT_REQUEST,
	                            .as.request = {.kind = (enum request_kind)kind,
	                                           .role = (uint8_t)(bits / 2 % GAME_ROLES),
	                                           .target = chooses ? NO_MEMBER : target,
	                                           .handle = bits,
	                                           .limit = span_ms(5000)}});
}

static void end_fencing(struct game *g)
{
	uint8_t bits = (uint8_t)game_take(g, 1), member = bits % GAME_MEMBERS;
	if (!g->fences[member]) {
		const enum power power = (enum power)(bits / 64 % POWERS);
		game_step(g, (struct event){.kind = EVENT_STATUS,
		                            .as.status = {member, g->questions[member], power}});
		return;
	}
	g->fences[member] = false;
	game_step(g, (struct event){.kind = EVENT_FENCED,
	                            .as.fenced = {member, g->lives[member], bits >= 128}});
}

static void leave_or_force(struct game *g)
{
	const uint8_t bits = (uint8_t)game_take(g, 1);
	if (bits == 1)
		game_step(g, (struct event){.kind = EVENT_LEAVE});
	if (bits >= 192)
		game_step(g, (struct event){
				 .kind = EVENT_FORCE,
				 .as.force = {bits % (1u << GAME_MEMBERS), bits >= 224, "x", 0}});
}

/* The process ends, or with it the host. */
static void begin_anew(struct game *g)
{
	static struct durable durable;
	static struct kept kept;
	uint8_t bits = (uint8_t)game_take(g, 1);
	if (bits % 8 > 1)
		return;
	(void)member_durable(g->member, &durable);
	member_keep(g->member, &kept);
	memset(g->member, 0, sizeof *g->member);
	memset(g->roles, 0, sizeof g->roles);
	memset(g->fences, 0, sizeof g->fences);
	g->has_left = false;
	member_init(g->member, &g->setup, bits % 8 == 1 && bits >= 200 ? NULL : &durable,
	            bits % 8 == 0 ? &kept : NULL, bits, g->now);
	write_disk(g);
}

static void (*const acts[])(struct game *g) = {
    hear,           hear,
    hear,           hear_everybody,
    wait_a_moment,  wait_for_what_is_due,
    write_disk,     end_a_start_or_stop,
    fail,           change_host,
    type_a_command, end_fencing,
    leave_or_force, begin_anew,
};
enum { ACTS = sizeof acts / sizeof *acts };

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static struct game game;
	static struct member member;
	struct game *g = &game;
	*g = (struct game){.tape = {data, size}, .member = &member, .now = {GAME_BEGIN_NS}};
	memset(&member, 0, sizeof member);
	for (uint8_t i = 0; i < GAME_MEMBERS; i++)
		g->stamps[i] = (struct stamp){1, 1000};
	uint8_t bits = (uint8_t)game_take(g, 1);
	game_setup(&g->setup, bits);
	member_init(g->member, &g->setup, NULL, NULL, bits, g->now);
	write_disk(g);
	for (unsigned i = 0; i < ACTS_MOST && g->tape.left > 0 && !g->has_left; i++) {
		const uint64_t pick = game_take(g, 1);
		(g->setup.roles[0].copies > 0 && pick >= 192 ? game_hear_driver
		                                             : acts[pick % ACTS])(g);
	}
	game_look(g);
	return 0;
}
