/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When an owner is cut off from the network of its address. Two networks, and the address is on the
 * second.
 */
#include "proto/policy/client_path.h"
#include "proto/policy/fitness.h"

#include <check.h>
#include <stdlib.h>

#include "tests/suite.h"

enum { SELF, BETA, GAMMA, MEMBERS };
enum { HEARTBEAT_MS = 200, LEASE_MS = 2000, FIRST = 1, SECOND = 2 };

static const struct instant NOW = {1000 * 1000000000LL};

struct lab {
	struct setup setup;
	struct member m;
	struct effects out;
};

static struct instant in_ms(int64_t ms)
{
	return instant_plus(NOW, span_ms(ms));
}

/* Everybody could take the role, and is heard; this member by nobody on the second network. */
static struct lab *open_lab(void)
{
	struct lab *lab = calloc(1, sizeof *lab);
	struct member *m = &lab->m;
	struct setup_role *role = &lab->setup.roles[0];
	ck_assert_ptr_nonnull(lab);
	m->setup = &lab->setup;
	m->timing = (struct timing){span_ms(HEARTBEAT_MS), span_ms(LEASE_MS), span_ms(500)};
	m->role_count = lab->setup.role_count = 1;
	m->roles[0].unheard_since = INSTANT_NEVER;
	m->roles[0].host_effect = ALLOWS;
	lab->setup.timing = m->timing;
	lab->setup.member_count = MEMBERS;
	role->paths = SECOND;
	for (uint8_t i = 0; i < MEMBERS; i++) {
		struct peer_role_report *heard = &m->peers[i].roles[0];
		lab->setup.members[i].id = i + 10u;
		lab->setup.members[i].is_node = true;
		lab->setup.members[i].path_count = 2;
		role->nodes[role->node_count++] = i;
		m->peers[i].fresh_until = in_ms(60000);
		m->peers[i].timing = m->timing;
		m->peers[i].hears[SELF] = FIRST;
		m->peers[i].hears[BETA] = m->peers[i].hears[GAMMA] = FIRST | SECOND;
		heard->known = heard->report.is_candidate = true;
	}
	m->self_id = lab->setup.members[SELF].id;
	return lab;
}

/* Whether it is cut off when everything has been as it is for so long. */
static bool is_cut_off(struct lab *lab, int64_t after_ms)
{
	struct step step = {.m = &lab->m, .now = NOW, .out = &lab->out};
	lab->m.roles[0].unheard_since = INSTANT_NEVER;
	client_path_update(&step, 0);
	return client_path_is_cut_off(&lab->m, 0, in_ms(after_ms));
}

START_TEST(whom_nobody_hears_where_others_hear_each_other_is_cut_off)
{
	struct lab *lab = open_lab();
	ck_assert(!is_cut_off(lab, 4 * HEARTBEAT_MS - 1));
	ck_assert(is_cut_off(lab, 4 * HEARTBEAT_MS));
	lab->m.peers[GAMMA].hears[SELF] |= SECOND;
	ck_assert(!is_cut_off(lab, 60000));
	free(lab);
}
END_TEST

START_TEST(a_network_that_no_address_of_the_role_is_on_does_not_matter)
{
	struct lab *lab = open_lab();
	lab->setup.roles[0].paths = FIRST;
	ck_assert(!is_cut_off(lab, 60000));
	lab->setup.roles[0].paths = 0;
	ck_assert(!is_cut_off(lab, 60000));
	free(lab);
}
END_TEST

START_TEST(a_network_that_is_dead_for_all_cuts_nobody_off)
{
	struct lab *lab = open_lab();
	lab->m.peers[BETA].hears[GAMMA] = lab->m.peers[GAMMA].hears[BETA] = FIRST;
	ck_assert(!is_cut_off(lab, 60000));
	free(lab);
}
END_TEST

START_TEST(of_two_members_nobody_can_tell_which_is_deaf)
{
	struct lab *lab = open_lab();
	lab->m.peers[GAMMA].fresh_until = NOW;
	ck_assert(!is_cut_off(lab, 60000));
	free(lab);
}
END_TEST

START_TEST(where_no_other_node_could_take_the_role_it_stays)
{
	struct lab *lab = open_lab();
	lab->m.peers[BETA].roles[0].report.effect = BARS;
	ck_assert(is_cut_off(lab, 60000)); /* gamma could */
	lab->m.peers[GAMMA].roles[0].report.effect = BARS_UNTIL_RETRY;
	ck_assert(!is_cut_off(lab, 60000));
	free(lab);
}
END_TEST

START_TEST(an_echo_says_on_which_paths_within_a_lease)
{
	struct lab *lab = open_lab();
	static struct heartbeat page;
	struct step step = {.m = &lab->m, .now = NOW, .out = &lab->out};
	page.timing = lab->m.timing;
	page.echo_count = 1;
	page.echoes[0] = (struct echo){.member = lab->m.self_id, .path_count = 2};
	page.echoes[0].paths[0].age_us = UINT32_MAX;
	page.echoes[0].paths[1].age_us = LEASE_MS * 1000 - 1;
	client_path_hear(&step, BETA, &page);
	ck_assert_uint_eq(lab->m.peers[BETA].hears[SELF], SECOND);
	/* It says nothing of gamma: it does not hear it. */
	ck_assert_uint_eq(lab->m.peers[BETA].hears[GAMMA], 0);
	page.echoes[0].paths[1].age_us = LEASE_MS * 1000;
	client_path_hear(&step, BETA, &page);
	ck_assert_uint_eq(lab->m.peers[BETA].hears[SELF], 0);
	free(lab);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    whom_nobody_hears_where_others_hear_each_other_is_cut_off,
	    a_network_that_no_address_of_the_role_is_on_does_not_matter,
	    a_network_that_is_dead_for_all_cuts_nobody_off,
	    of_two_members_nobody_can_tell_which_is_deaf,
	    where_no_other_node_could_take_the_role_it_stays,
	    an_echo_says_on_which_paths_within_a_lease,
	};
	return suite_run(&(struct suite){.name = "client_path"}, tests);
}
