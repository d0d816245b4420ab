/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The first role with replicated data: a driver that obeys or says anything, and lies about sets
 * and copies.
 */
#include "tests/fuzz/game.h"

static uint64_t take_position(struct game *g)
{
	const uint64_t known[] = {0, g->copy.position, g->copy.position + 1, UINT64_MAX};
	return known[game_take(g, 1) % 4];
}

static uint32_t take_data(struct game *g)
{
	const uint32_t known[] = {0, 1, g->copy.data, g->member->roles[0].record.in_sync.data};
	return known[game_take(g, 1) % 4];
}

static void obey(struct copy_status *status, const struct copy_order *order)
{
	if (order->verb == VERB_CREATE || order->verb == VERB_REBUILD)
		status->data = order->data;
	if (order->verb != VERB_STATUS && order->verb != VERB_WAIT_FOR &&
	    order->verb != VERB_CHECKPOINT)
		status->state = order->verb == VERB_PROMOTE ? COPY_PRIMARY : COPY_REPLICA;
	status->follows = order->primary;
	status->waits_for = order->wait_for;
	status->connected = (1u << GAME_NODES) - 1;
	status->durable = ++status->position;
	for (uint8_t i = 0; i < GAME_NODES; i++)
		status->confirmed[i] = status->position;
}

static void say_anything(struct game *g, struct copy_status *status)
{
	const uint8_t bits = (uint8_t)game_take(g, 1);
	status->state = (enum copy_state)(1 + game_take(g, 1) % (COPY_STATES - 1));
	status->is_async = (bits & 1) != 0;
	status->has_failed = (bits & 2) != 0;
	status->waits_for = (uint16_t)(game_take(g, 1) % (1u << GAME_MEMBERS));
	status->connected = (uint16_t)(bits / 16);
	status->data = take_data(g);
	status->durable = take_position(g);
	status->confirmed[bits / 4 % GAME_MEMBERS] = take_position(g);
	status->position = take_position(g);
}

void game_hear_driver(struct game *g)
{
	struct copy_order order = member_copy_order(g->member, 0, g->now);
	if (order.may_promote)
		order.verb = VERB_PROMOTE;
	if (g->copy.state == COPY_UNKNOWN)
		g->copy.state = COPY_EMPTY;
	obey(&g->copy, &order);
	if (game_take(g, 1) >= 192)
		say_anything(g, &g->copy);
	g->copy.verb = order.verb;
	g->copy.epoch = order.epoch;
	g->copy.asked_at = g->now;
	game_step(g, (struct event){.kind = EVENT_COPY, .as.copy = {0, &g->copy}});
}

static void lie_of_a_set(struct game *g, struct in_sync_set *set)
{
	const uint8_t bits = (uint8_t)game_take(g, 1);
	uint8_t count = 0;
	*set = (struct in_sync_set){.version = bits >= 240 ? UINT32_MAX - 1 : set->version + 1};
	for (unsigned i = 0; i <= GAME_MEMBERS && count < IN_SYNC_MAX; i++)
		if ((bits >> i & 1) != 0)
			set->members[count++] =
			    g->setup.members[0].id + i; /* the last is unknown */
	if (count == 0)
		return;
	set->version += set->version == 0;
	set->data = take_data(g);
	set->data += set->data == 0;
	set->lineage = bits / 32 == 6;
	set->floor = take_position(g);
}

void game_lie_of_copies(struct game *g, struct role_report *report)
{
	const uint8_t bits = (uint8_t)game_take(g, 1);
	if ((bits & 1) != 0) {
		lie_of_a_set(g, &report->record.in_sync);
		return;
	}
	report->is_candidate = true;
	report->copy = (struct copy_report){
	    .state = (enum copy_state)(1 + game_take(g, 1) % (COPY_STATES - 1)),
	    .is_async = (bits & 2) != 0,
	    .is_rolled_back = (bits & 4) != 0,
	    .ticket = bits & 8,
	    .replicas = {{g->member->self_id, bits, bits, g->member->roles[0].replication.ticket}},
	};
	report->copy.data = take_data(g);
	report->copy.position = take_position(g);
	report->copy.durable = take_position(g);
}
