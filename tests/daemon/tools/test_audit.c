/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An audit finds the overlap that a packet gate leaves when it falls away too late for a release.
 * It tells the answer to a stop from that to another command. The members are made by hand.
 */
#include "tools/replay/audit.h"

#include <stdlib.h>
#include <string.h>

#include "proto/lease/release.h"
#include "tests/suite.h"

enum { ALPHA, BETA, MEMBERS, START_MS = 1000, END_MS = 3000, RELEASE_MS = 500 };

struct scene {
	struct audit audit;
	struct player players[MEMBERS];
};

static bool step(struct scene *scene, unsigned member, int64_t ms, enum event_kind kind)
{
	struct player *player = &scene->players[member];

	player->member.now = (struct instant){span_ms(ms).ns};
	player->entry.event.kind = kind;
	if (kind == EVENT_GATES)
		gated_hear(&player->member, 0);
	const bool is_kept = audit_inspect(&scene->audit, player, span_ms(ms).ns);
	player->effects.count = 0;
	return is_kept;
}

static void start(struct scene *scene, unsigned member, int64_t ms)
{
	struct player *player = &scene->players[member];

	player->member.roles[0].claim =
	    (struct claim){.state = CLAIM_HOLDING,
	                   .lease_end = {span_ms(ms + END_MS - START_MS).ns},
	                   .release_limit = span_ms(RELEASE_MS),
	                   .is_gated = true};
	player->effects.count = 1;
	player->effects.items[0] =
	    (struct effect){.kind = EFFECT_START, .as.resources.epoch = member + 1};
	ck_assert(step(scene, member, ms, EVENT_DEADLINE));
}

/* Alpha has a gated lease until END_MS. */
static struct scene *owned(void)
{
	struct scene *scene = calloc(1, sizeof *scene);
	ck_assert_ptr_nonnull(scene);

	for (uint8_t i = 0; i < MEMBERS; i++) {
		struct player *player = &scene->players[i];

		player->setup = (struct setup){
		    .self = i,
		    .member_count = MEMBERS,
		    .members = {{.name = "alpha", .id = 1}, {.name = "beta", .id = 2}},
		    .role_count = 1,
		    .roles = {{.name = "web", .id = 77}}};
		player->entry.kind = ENTRY_STEP;
		player->member.setup = &player->setup;
		player->member.self_id = i + 1U;
	}
	start(scene, ALPHA, START_MS);
	return scene;
}

static void expect_two_owners(struct scene *scene)
{
	ck_assert(!step(scene, ALPHA, END_MS + 100, EVENT_RELEASED));
	ck_assert_ptr_nonnull(strstr(scene->audit.violation, "two owners: web started on beta"));
	free(scene);
}

START_TEST(a_role_that_is_up_behind_its_gate_is_no_second_owner)
{
	struct scene *scene = owned();

	start(scene, BETA, END_MS + 40);
	ck_assert(step(scene, ALPHA, END_MS + 100, EVENT_RELEASED));
	free(scene);
}
END_TEST

START_TEST(one_whose_gate_fell_just_before_is)
{
	struct scene *scene = owned();

	ck_assert(step(scene, ALPHA, END_MS - 10, EVENT_GATES));
	ck_assert(step(scene, ALPHA, END_MS, EVENT_DEADLINE));
	start(scene, BETA, END_MS + 40);
	expect_two_owners(scene);
}
END_TEST

START_TEST(so_is_one_whose_gate_falls_after_the_takeover)
{
	struct scene *scene = owned();

	start(scene, BETA, END_MS + 40);
	ck_assert(step(scene, ALPHA, END_MS + 50, EVENT_GATES));
	expect_two_owners(scene);
}
END_TEST

START_TEST(but_not_once_it_is_released_or_its_release_is_over)
{
	struct scene *scene = owned();

	ck_assert(step(scene, ALPHA, END_MS - 10, EVENT_GATES));
	if (_i == 0)
		ck_assert(step(scene, ALPHA, END_MS, EVENT_RELEASED));
	start(scene, BETA, _i == 0 ? END_MS + 40 : END_MS + RELEASE_MS);
	ck_assert(step(scene, ALPHA, END_MS + 2 * RELEASE_MS, EVENT_DEADLINE));
	free(scene);
}
END_TEST

/* On beta, and accepted at once. Each new worker counts its handles from 1. */
static void command(struct scene *scene, int64_t ms, enum request_kind kind, uint64_t handle)
{
	struct player *player = &scene->players[BETA];

	player->entry.event.as.request.kind = kind;
	player->entry.event.as.request.handle = handle;
	player->effects.count = 1;
	player->effects.items[0] =
	    (struct effect){.kind = EFFECT_ANSWER,
	                    .as.answer = {.handle = handle, .answer.verdict = VERDICT_ACCEPTED}};
	ck_assert(step(scene, BETA, ms, EVENT_REQUEST));
}

START_TEST(a_command_with_the_handle_of_an_old_stop_stops_nothing)
{
	enum { LATER_MS = 100 * 1000 };
	struct scene *scene = owned();

	command(scene, START_MS, REQUEST_STOP, 1);
	ck_assert(scene->audit.roles[0].is_stopped);
	command(scene, END_MS, REQUEST_START, 2);
	command(scene, LATER_MS, REQUEST_CLEAR, 1);
	start(scene, BETA, LATER_MS);
	free(scene);
}
END_TEST

/* A worker that is killed loses the end of its recording, and with it a `start`. In the second
 * round there was no such command, so the stop was lost. */
START_TEST(a_stop_binds_until_a_later_command_even_if_that_was_not_recorded)
{
	struct scene *scene = owned();
	struct player *alpha = &scene->players[ALPHA];
	const bool was_started = _i == 0;

	scene->players[BETA].member.roles[0].record =
	    (struct record){.counter = 4, .wanted = WANTED_STOPPED};
	command(scene, START_MS, REQUEST_STOP, 1);
	alpha->member.roles[0].record =
	    (struct record){.counter = was_started ? 5 : 3, .wanted = WANTED_STARTED};
	alpha->effects.count = 1;
	alpha->effects.items[0] = (struct effect){.kind = EFFECT_START, .as.resources.epoch = 2};
	ck_assert_int_eq(step(scene, ALPHA, END_MS, EVENT_DEADLINE), was_started);
	ck_assert(was_started || strstr(scene->audit.violation, "a command was lost") != NULL);
	free(scene);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_role_that_is_up_behind_its_gate_is_no_second_owner,
	    one_whose_gate_fell_just_before_is,
	    so_is_one_whose_gate_falls_after_the_takeover,
	    but_not_once_it_is_released_or_its_release_is_over,
	    a_command_with_the_handle_of_an_old_stop_stops_nothing,
	};
	const struct suite suite = {
	    .name = "audit",
	    .loops = {{but_not_once_it_is_released_or_its_release_is_over, 2},
	              {a_stop_binds_until_a_later_command_even_if_that_was_not_recorded, 2}},
	};
	return suite_run(&suite, tests);
}
