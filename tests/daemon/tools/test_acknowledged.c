/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An audit finds each kind of acknowledged command that is lost. No real member loses one, so the
 * members here are made by hand.
 */
#include <stdlib.h>
#include <string.h>

#include "tests/suite.h"
#include "tools/replay/audit.h"

enum { ALPHA, BETA, MEMBERS, WEB = 77, FOLLOWS = 4, LEASE_MS = 200 };

struct scene {
	struct audit audit;
	struct player players[MEMBERS];
	int64_t now_ns;
};

/* More than a lease after the step before. */
static bool step(struct scene *scene, unsigned member)
{
	scene->now_ns += span_ms(2 * LEASE_MS).ns;
	return audit_inspect(&scene->audit, &scene->players[member], scene->now_ns);
}

/* Typed on alpha, about web or beta. Both members have the outcome; only alpha was looked at. */
static struct scene *answered(enum request_kind kind, enum verdict verdict)
{
	struct scene *scene = calloc(1, sizeof *scene);
	ck_assert_ptr_nonnull(scene);
	struct player *alpha = &scene->players[ALPHA];

	for (uint8_t i = 0; i < MEMBERS; i++) {
		struct player *player = &scene->players[i];

		player->setup = (struct setup){
		    .self = i,
		    .member_count = MEMBERS,
		    .members = {{.name = "alpha", .id = 1}, {.name = "beta", .id = 2}},
		    .role_count = 1,
		    .roles = {{.name = "web", .id = WEB}},
		    .timing.lease = span_ms(LEASE_MS)};
		player->entry.kind = ENTRY_STEP;
		player->member.setup = &player->setup;
		player->member.self_id = i + 1U;
		player->member.pause_counter = player->member.roles[0].record.counter = FOLLOWS + 1;
	}
	alpha->member.request_count = 1;
	alpha->member.requests[0].request =
	    (struct request){.id = 9, .kind = kind, .role = WEB, .target = 2, .follows = FOLLOWS};
	ck_assert(step(scene, ALPHA));
	alpha->member.request_count = 0;
	alpha->effects.count = 1;
	alpha->effects.items[0] = (struct effect){
	    .kind = EFFECT_ANSWER, .as.answer.answer = {.request = 9, .verdict = verdict}};
	ck_assert(step(scene, ALPHA));
	alpha->effects.count = 0;
	return scene;
}

/* As it was before the command. */
static void fall_back(struct member *member, enum claim_state state)
{
	member->pause_counter = member->roles[0].record.counter = FOLLOWS;
	member->roles[0].claim.state = state;
	member->roles[0].claim.epoch = FOLLOWS;
	member->roles[0].claim.lease_end = instant_plus(member->now, span_ms(LEASE_MS));
}

static const struct {
	enum request_kind kind;
	const char *text;
} losses[] = {
    {REQUEST_STOP, "beta owns role web and does not know of the acknowledged command \"stop web\""},
    {REQUEST_START,
     "beta owns role web and does not know of the acknowledged command \"start web\""},
    {REQUEST_MOVE, "beta still owns role web at epoch 4 after \"move web\""},
    {REQUEST_PAUSE, "beta does not know of the acknowledged command \"pause beta\""},
    {REQUEST_RESUME, "beta does not know of the acknowledged command \"resume beta\""},
};

START_TEST(a_lost_command_is_found)
{
	struct scene *scene = answered(losses[_i].kind, VERDICT_ACCEPTED);

	ck_assert(step(scene, BETA));
	fall_back(&scene->players[BETA].member, CLAIM_HOLDING);
	ck_assert(!step(scene, BETA));
	ck_assert_ptr_nonnull(strstr(scene->audit.violation, losses[_i].text));
	free(scene);
}
END_TEST

START_TEST(a_refused_command_binds_nobody)
{
	struct scene *scene = answered(losses[_i].kind, VERDICT_BUSY);

	fall_back(&scene->players[BETA].member, CLAIM_HOLDING);
	ck_assert(step(scene, BETA));
	free(scene);
}
END_TEST

START_TEST(a_start_is_lost_when_the_last_member_forgets_it)
{
	struct scene *scene = answered(REQUEST_START, VERDICT_ACCEPTED);

	fall_back(&scene->players[ALPHA].member, CLAIM_NONE);
	ck_assert_msg(step(scene, ALPHA), "without its recording, beta may know");
	ck_assert(step(scene, BETA));
	ck_assert(step(scene, ALPHA));
	fall_back(&scene->players[BETA].member, CLAIM_NONE);
	ck_assert(!step(scene, BETA));
	ck_assert_str_eq(scene->audit.violation, "a command was lost: no member knows of the "
	                                         "acknowledged command \"start web\" any more");
	free(scene);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_start_is_lost_when_the_last_member_forgets_it,
	};
	const struct suite suite = {
	    .name = "acknowledged",
	    .loops = {{a_lost_command_is_found, sizeof losses / sizeof *losses},
	              {a_refused_command_binds_nobody, sizeof losses / sizeof *losses}},
	};
	return suite_run(&suite, tests);
}
