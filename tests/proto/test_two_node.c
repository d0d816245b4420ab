/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which memory lets one of two nodes fence the other, when its worker starts and hears nobody.
 */
#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/member.h"
#include "tests/suite.h"

enum { SELF = 1, PARTNER = 2, THIRD = 3 };

struct node {
	struct setup setup;
	struct durable durable;
	struct kept kept;
	struct member member;
	struct effects out;
};

static void fill(struct node *n, bool is_current, struct change accepted)
{
	struct setup *setup = &n->setup;
	setup->timing = (struct timing){span_ms(200), span_ms(2000), span_ms(500)};
	setup->is_pair = true;
	setup->member_count = 2;
	for (uint8_t i = 0; i < 2; i++)
		setup->members[i] = (struct setup_member){
		    .id = i + 1u, .is_node = true, .votes = true, .fence_limit = span_ms(1000)};
	setup->role_count = 1;
	setup->roles[0] = (struct setup_role){.id = 1, .node_count = 2, .nodes = {0, 1}};
	n->durable = (struct durable){.incarnation = 1, .voters = setup_voters(setup)};
	if (accepted.kind != CHANGE_NONE)
		n->durable.succession =
		    (struct succession){.promised = 16, .accepted = 16, .change = accepted};
	n->kept.is_current = is_current;
	n->kept.granted = setup->timing;
	n->kept.peers[n->kept.peer_count++] = (struct kept_peer){PARTNER, {1, 1}};
}

enum memory { NOT_CURRENT, CURRENT, CURRENT_BUT_LEAVING, CURRENT_WITH_SLOW_PARTNER };

static bool fences(enum memory memory, struct change accepted)
{
	struct node *n = calloc(1, sizeof *n);
	struct event event = {.kind = EVENT_PERSISTED};
	bool is_asked = false;
	fill(n, memory != NOT_CURRENT, accepted);
	if (memory == CURRENT_WITH_SLOW_PARTNER)
		n->durable.longest_promise = span_ms(90 * 1000);
	member_init(&n->member, &n->setup, &n->durable, &n->kept, 1, event.now);
	if (memory == CURRENT_BUT_LEAVING) { /* and then it is killed */
		member_step(&n->member, &(struct event){.kind = EVENT_LEAVE}, &n->out);
		member_keep(&n->member, &n->kept);
		memset(&n->member, 0, sizeof n->member);
		member_init(&n->member, &n->setup, &n->durable, &n->kept, 2, event.now);
	}
	while (event.now.ns < span_ms(60 * 1000).ns) {
		event.as.write_seq = n->member.write_seq;
		member_step(&n->member, &event, &n->out);
		ck_assert_ptr_null(n->out.broken);
		for (uint16_t i = 0; i < n->out.count; i++)
			is_asked |= n->out.items[i].kind == EFFECT_FENCE;
		event.now = member_deadline(&n->member);
	}
	free(n);
	return is_asked;
}

START_TEST(a_new_worker_fences_only_if_the_one_before_could)
{
	ck_assert(fences(CURRENT, (struct change){0}));
	ck_assert(!fences(NOT_CURRENT, (struct change){0}));
	ck_assert(!fences(CURRENT_BUT_LEAVING, (struct change){0}));
}
END_TEST

START_TEST(a_node_that_has_accepted_other_voters_does_not_fence)
{
	ck_assert(fences(CURRENT, (struct change){CHANGE_REMOVE, PARTNER, 0}));
	ck_assert(!fences(CURRENT, (struct change){CHANGE_REMOVE, SELF, 0}));
	ck_assert(!fences(CURRENT, (struct change){CHANGE_ADD, THIRD, 0}));
}
END_TEST

START_TEST(a_new_worker_waits_for_the_longest_promise_that_it_has_stored)
{
	ck_assert(!fences(CURRENT_WITH_SLOW_PARTNER, (struct change){0}));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_new_worker_waits_for_the_longest_promise_that_it_has_stored,
	    a_new_worker_fences_only_if_the_one_before_could,
	    a_node_that_has_accepted_other_voters_does_not_fence,
	};
	return suite_run(&(struct suite){.name = "two_node"}, tests);
}
