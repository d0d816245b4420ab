/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Three nodes, a gateway and a client on one network, in simulated time. The nodes exchange their
 * reports over another network, as encoded pages would carry them.
 */
#include <check.h>
#include <stdlib.h>

#include "proto/policy/reach.h"
#include "proto/wire/sections.h"
#include "tests/suite.h"

enum host { ALPHA, BETA, GAMMA, GATEWAY, CLIENT, HOSTS };
constexpr unsigned NODES = GATEWAY;
enum { ROLE = 100, TICK_MS = 200, HOUR = 18000, SEEDS = 8 };

static const struct timing LAN = {{200'000'000}, {2'000'000'000}, {500'000'000}};

struct net {
	struct reach nodes[NODES];
	unsigned node_count;
	unsigned loss_in[HOSTS], loss_out[HOSTS]; /* in percent */
	unsigned on_switch[HOSTS];                /* hosts on different switches are apart */
	bool is_isolated;                         /* the nodes' ports forward only to the gateway */
	bool has_gateway, has_client;
	unsigned seed, questions;
	struct instant now;
};

static struct address address_of(unsigned host)
{
	return (struct address){ADDRESS_IPV4, {10, 0, 0, (uint8_t)(host + 1)}};
}

static bool passes(struct net *net, unsigned from, unsigned to)
{
	net->seed = net->seed * 1103515245U + 12345U;
	const unsigned first = (net->seed >> 8) % 100, second = (net->seed >> 20) % 100;

	return net->on_switch[from] == net->on_switch[to] && first >= net->loss_out[from] &&
	       second >= net->loss_in[to] &&
	       !(net->is_isolated && from != GATEWAY && to != GATEWAY);
}

/* Only the owner has the client in its cache, and the owner is alpha. */
static void ask(struct net *net, unsigned node)
{
	struct reach *reach = &net->nodes[node];
	const struct address role = address_of(ROLE), gateway = address_of(GATEWAY),
			     client = address_of(CLIENT);
	struct address questions[REACH_QUESTIONS_MAX];

	reach_set_gateway(reach, net->has_gateway ? &gateway : nullptr);
	if (node == ALPHA && net->has_client && !reach_has(reach, &client))
		reach_offer(reach, &client, TARGET_NEIGHBOUR);
	reach_set_owner(reach, ALPHA, &role);
	for (unsigned i = 0, count = reach_ask(reach, net->now, questions); i < count; i++) {
		const unsigned last = questions[i].bytes[3] - 1U,
			       host = last == ROLE ? ALPHA : last;

		net->questions++;
		if (passes(net, node, host) && passes(net, host, node))
			reach_answer(reach, &questions[i]);
	}
}

static void tell(struct net *net, unsigned from, const struct reach_report *report)
{
	static struct heartbeat sent, got;
	uint8_t bytes[256];
	struct writer writer = {.bytes = bytes, .capacity = sizeof bytes};

	sent.reach[0] = *report;
	sent.reach_count = 1;
	got.reach_count = 0;
	wire_put_reach(&writer, &sent);
	struct reader reader = {.bytes = bytes, .left = writer.used};

	ck_assert_int_eq(wire_get_reach(&reader, &got, nullptr), CODE_OK);
	ck_assert_uint_eq(got.reach_count, 1);
	for (unsigned node = 0; node < net->node_count; node++) {
		if (node == from)
			continue;
		reach_hear(&net->nodes[node], (uint8_t)from, got.reach, net->now);
		for (unsigned i = 0; i < got.reach->count; i++) {
			const struct reach_entry *entry = &got.reach->entries[i];
			const unsigned host = entry->address.bytes[3] - 1U;

			if (host != ROLE && host != node)
				reach_offer(&net->nodes[node], &entry->address,
				            entry->state == REACH_OWN ? TARGET_MEMBER
				                                      : TARGET_NEIGHBOUR);
		}
	}
}

/* Returns the nodes that are cut off after the tick. */
static unsigned tick(struct net *net)
{
	unsigned cut = 0;

	net->now = instant_plus(net->now, span_ms(TICK_MS));
	for (unsigned node = 0; node < net->node_count; node++) {
		struct reach_report report;

		if (reach_conclude(&net->nodes[node], net->now, &report))
			tell(net, node, &report);
		if (reach_is_due(&net->nodes[node], net->now))
			ask(net, node);
		cut |= (unsigned)(net->nodes[node].better != 0) << node;
	}
	return cut;
}

/* Returns the nodes that were cut off at any time. */
static unsigned run(struct net *net, unsigned ticks)
{
	unsigned cut = 0;

	while (ticks-- > 0)
		cut |= tick(net);
	return cut;
}

static void begin(struct net *net)
{
	const struct address role = address_of(ROLE);

	net->now = (struct instant){1'000'000'000'000};
	for (uint8_t node = 0; node < net->node_count; node++) {
		reach_begin(&net->nodes[node], &role, node, LAN, net->now);
		net->nodes[node].own = address_of(node);
	}
}

/* The seed also shifts the fault against the resting pace. */
static void settle(struct net *net)
{
	begin(net);
	ck_assert_uint_eq(run(net, 300 + net->seed % 50), 0);
}

/* Returns the time until exactly these nodes are cut off; no other node ever may be. */
static struct span time_until(struct net *net, unsigned nodes)
{
	const struct instant since = net->now;

	for (unsigned cut = tick(net); cut != nodes; cut = tick(net)) {
		ck_assert_uint_eq(cut & ~nodes & (nodes != 0 ? ~0U : 0), 0);
		ck_assert_int_lt(instant_since(net->now, since).ns, span_ms(60'000).ns);
	}
	return instant_since(net->now, since);
}

static const struct net kinds[] = {
    {.node_count = 2, .has_gateway = true},
    {.node_count = 2, .has_client = true},
    {.node_count = 3, .has_gateway = true, .has_client = true},
    {.node_count = 3},
    {.node_count = 2, .has_gateway = true, .is_isolated = true},
};

static struct net *open_net(unsigned kind, unsigned seed)
{
	static struct net net;

	net = kinds[kind];
	net.seed = seed;
	return &net;
}

enum { KINDS = sizeof kinds / sizeof *kinds };

START_TEST(a_dead_port_cuts_off_its_node_in_time_and_only_while_it_is_dead)
{
	for (unsigned i = 0; i < KINDS * SEEDS * 4; i++) {
		struct net *net = open_net(i % KINDS, i / KINDS / 4);
		const unsigned node = i / KINDS % 2;
		unsigned *loss = i / KINDS / 2 % 2 == 0 ? net->loss_in : net->loss_out;

		settle(net);
		loss[node] = 100;
		ck_assert_msg(time_until(net, 1U << node).ns <= span_ms(3400).ns, "case %u", i);
		for (unsigned t = 0; t < 600; t++)
			ck_assert_msg(tick(net) == 1U << node, "case %u, tick %u", i, t);
		loss[node] = 0;
		ck_assert_int_le(time_until(net, 0).ns, span_ms(9000).ns);
		ck_assert_uint_eq(run(net, 100), 0);
	}
}

START_TEST(the_bound_holds_right_after_a_fault_of_the_other_port)
{
	for (unsigned i = 0; i < KINDS * SEEDS; i++) {
		struct net *net = open_net(i % KINDS, i);

		settle(net);
		net->loss_in[BETA] = 100;
		(void)run(net, 5 + i / KINDS);
		net->loss_in[BETA] = 0;
		net->loss_in[ALPHA] = 100;
		const struct instant limit = instant_plus(net->now, reach_verdict(LAN));

		while (tick(net) != 1U << ALPHA)
			ck_assert_msg(instant_before(net->now, limit), "case %u", i);
	}
}

START_TEST(a_port_that_loses_most_frames_counts_as_dead)
{
	for (unsigned i = 0; i < KINDS * SEEDS * 2; i++) {
		struct net *net = open_net(i % KINDS, i);
		const unsigned node = i / KINDS % 2;

		settle(net);
		net->loss_out[node] = 90;
		ck_assert_msg(time_until(net, 1U << node).ns <= span_ms(8000).ns, "case %u", i);
		for (unsigned t = 0; t < 600; t++)
			ck_assert_msg(tick(net) == 1U << node, "case %u, tick %u", i, t);
	}
}

START_TEST(a_port_that_is_dead_from_the_start_is_found)
{
	for (unsigned i = 0; i < KINDS * 2; i++) {
		struct net *net = open_net(i / 2, i);

		net->loss_in[i % 2] = 100;
		begin(net);
		ck_assert_msg(time_until(net, 1U << i % 2).ns <= span_ms(5000).ns, "case %u", i);
	}
}

START_TEST(a_client_that_the_owner_finds_only_after_the_fault_is_enough)
{
	static struct net net = {.node_count = 2};

	settle(&net);
	net.loss_in[ALPHA] = 100;
	ck_assert_uint_eq(run(&net, 5), 0);
	net.has_client = true;
	ck_assert_int_le(time_until(&net, 1U << ALPHA).ns, reach_verdict(LAN).ns);
}

START_TEST(nodes_whose_switch_has_lost_the_gateway_are_cut_off_although_they_hear_each_other)
{
	struct net *net = open_net(2, 1);

	settle(net);
	net->on_switch[ALPHA] = net->on_switch[BETA] = net->on_switch[CLIENT] = 1;
	ck_assert_int_le(time_until(net, 1U << ALPHA | 1U << BETA).ns, span_ms(3600).ns);
	ck_assert_uint_eq(net->nodes[ALPHA].better, 1U << GAMMA);
}

START_TEST(a_fault_that_all_nodes_share_cuts_nobody_off)
{
	for (unsigned i = 0; i < KINDS * SEEDS; i++) {
		struct net *net = open_net(i % KINDS, i);

		settle(net);
		net->loss_in[GATEWAY] = net->loss_in[CLIENT] = 100;
		ck_assert_uint_eq(run(net, 300), 0);
		ck_assert(reach_is_lost(net->nodes[ALPHA].landmarks) == net->has_gateway);
		net->loss_in[GATEWAY] = net->loss_in[CLIENT] = 0;
		ck_assert_uint_eq(run(net, 300), 0);
		for (unsigned node = 0; node < NODES; node++)
			net->loss_in[node] = 100;
		ck_assert_uint_eq(run(net, 300), 0);
		ck_assert(reach_is_lost(&net->nodes[BETA].roles[ALPHA]) == !net->is_isolated);
		for (unsigned node = 0; node < NODES; node++)
			net->loss_in[node] = 0;
		ck_assert_uint_eq(run(net, 300), 0);
	}
}

START_TEST(an_hour_of_losses_on_all_ports_cuts_nobody_off)
{
	for (unsigned i = 0; i < KINDS * 3; i++) {
		struct net *net = open_net(i % KINDS, i);

		settle(net);
		for (unsigned host = 0; host < HOSTS; host++)
			net->loss_in[host] = 8 + 18 * (i / KINDS);
		ck_assert_msg(run(net, HOUR) == 0, "case %u", i);
	}
}

START_TEST(of_two_nodes_with_no_other_host_neither_is_cut_off_but_the_silence_shows)
{
	static struct net net = {.node_count = 2};

	settle(&net);
	net.loss_in[ALPHA] = 100;
	ck_assert_uint_eq(run(&net, HOUR), 0);
	ck_assert(reach_is_lost(&net.nodes[BETA].roles[ALPHA]));
}

START_TEST(ports_that_are_isolated_later_raise_no_lasting_alarm)
{
	struct net *net = open_net(0, 1);

	settle(net);
	net->is_isolated = true;
	ck_assert_uint_eq(run(net, 20), 0);
	ck_assert(reach_is_lost(&net->nodes[BETA].roles[ALPHA]));
	ck_assert_uint_eq(run(net, 1600), 0);
	ck_assert(!reach_is_lost(&net->nodes[BETA].roles[ALPHA]));
	ck_assert(!net->nodes[ALPHA].is_troubled && !net->nodes[BETA].is_troubled);
}

START_TEST(at_rest_a_node_asks_about_once_a_second)
{
	for (unsigned kind = 0; kind < KINDS; kind++) {
		struct net *net = open_net(kind, 1);

		settle(net);
		net->questions = 0;
		ck_assert_uint_eq(run(net, HOUR), 0);
		ck_assert_uint_le(net->questions, net->node_count * 3600 * 13 / 10);
	}
}

static enum side side_after(unsigned kind, unsigned node, unsigned dead)
{
	static struct net alone = {.node_count = 2};
	struct net *net = kind < KINDS ? open_net(kind, 1) : &alone;
	struct reach_report report;

	net->loss_in[ALPHA] = net->loss_in[BETA] = 0;
	settle(net);
	const struct instant since = net->now;

	net->loss_in[dead] = 100;
	reach_hurry(&net->nodes[node]);
	for (unsigned t = 0; t < 7; t++) {
		net->now = instant_plus(net->now, span_ms(TICK_MS));
		(void)reach_conclude(&net->nodes[node], net->now, &report);
		ask(net, node);
	}
	return reach_side(&net->nodes[node], node == ALPHA ? BETA : ALPHA, since);
}

START_TEST(without_its_partner_a_node_knows_whether_its_side_works)
{
	for (unsigned kind = 0; kind < 2; kind++) {
		ck_assert_int_eq(side_after(kind, BETA, ALPHA), SIDE_WORKS_ALONE);
		ck_assert_int_eq(side_after(kind, BETA, BETA), SIDE_DOUBTED);
		ck_assert_int_eq(side_after(kind, BETA, GAMMA), SIDE_WORKS);
		ck_assert_int_eq(side_after(kind, ALPHA, ALPHA), SIDE_DOUBTED);
		ck_assert_int_eq(side_after(kind, ALPHA, BETA), SIDE_WORKS);
	}
	ck_assert_int_eq(side_after(4, BETA, ALPHA), SIDE_WORKS);
	ck_assert_int_eq(side_after(KINDS, BETA, ALPHA), SIDE_UNKNOWN);
}

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    a_dead_port_cuts_off_its_node_in_time_and_only_while_it_is_dead,
	    a_port_that_loses_most_frames_counts_as_dead,
	    a_port_that_is_dead_from_the_start_is_found,
	    the_bound_holds_right_after_a_fault_of_the_other_port,
	    a_client_that_the_owner_finds_only_after_the_fault_is_enough,
	    nodes_whose_switch_has_lost_the_gateway_are_cut_off_although_they_hear_each_other,
	    a_fault_that_all_nodes_share_cuts_nobody_off,
	    an_hour_of_losses_on_all_ports_cuts_nobody_off,
	    of_two_nodes_with_no_other_host_neither_is_cut_off_but_the_silence_shows,
	    ports_that_are_isolated_later_raise_no_lasting_alarm,
	    at_rest_a_node_asks_about_once_a_second,
	    without_its_partner_a_node_knows_whether_its_side_works,
	};

	return suite_run(&(struct suite){.name = "reach"}, tests);
}
