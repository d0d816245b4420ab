/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The tested member: after each step its rules hold, and what it says is legal.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/explain/copies_view.h"
#include "proto/lease/invariants.h"
#include "proto/wire/wire.h"
#include "tests/fuzz/game.h"

static uint64_t pages;

uint64_t game_pages(void)
{
	return pages;
}

void game_tell(uint64_t count, const char *of_what)
{
	(void)fprintf(stderr, "counted: %" PRIu64 " %s\n", count, of_what);
}

void game_setup(struct setup *setup, uint8_t bits)
{
	setup->name_hash = 1;
	setup->config_digest = 1;
	setup->timing = (struct timing){span_ms(200), span_ms(2000), span_ms(500)};
	setup->drop_voter_after = span_ms(bits >= 192 ? 3000 : 0);
	setup->min_voters = 2;
	setup->member_count = GAME_MEMBERS;
	for (uint8_t i = 0; i < GAME_MEMBERS; i++)
		setup->members[i] = (struct setup_member){.name = "m",
		                                          .id = 10u + i,
		                                          .is_node = i < GAME_NODES,
		                                          .votes = i != 1 || (bits & 1) == 0,
		                                          .path_count = 1,
		                                          .has_status = true,
		                                          .fence_limit = span_ms(10000)};
	setup->role_count = GAME_ROLES;
	for (uint8_t r = 0; r < GAME_ROLES; r++) {
		struct setup_role *role = &setup->roles[r];
		*role = (struct setup_role){.name = "r",
		                            .id = 101u + r,
		                            .definition = 7u + r,
		                            .identities = {.count = 1, .ids = {50u + r}},
		                            .paths = 1,
		                            .node_count = GAME_NODES,
		                            .fails_back = r == 1,
		                            .failback = span_ms(1000),
		                            .fences = r == 1 && (bits & 2) != 0};
		for (uint8_t i = 0; i < GAME_NODES; i++)
			role->nodes[i] = (uint8_t)((i + r) % GAME_NODES);
	}
	if (bits / 32 != 2)
		return;
	setup->roles[0].copies = (uint8_t)(1 + bits / 4 % 3);
	setup->roles[0].min_copies = (bits & 16) != 0 ? setup->roles[0].copies : 1;
	setup->roles[0].max_lag = span_ms(5000);
}

void game_look(const struct game *g)
{
	static struct durable durable;
	static struct kept kept;
	struct member_view whole;
	struct peer_view peer;
	struct role_view role;
	struct copies_view copies;
	member_keep(g->member, &kept);
	assert(kept_check(&kept, g->now) == NULL);
	(void)member_durable(g->member, &durable);
	member_view(g->member, g->now, &whole);
	for (uint8_t i = 0; i < GAME_MEMBERS; i++)
		member_view_peer(g->member, i, g->now, &peer);
	for (uint8_t i = 0; i < member_role_count(g->member); i++)
		member_view_role(g->member, i, g->now, &role);
	(void)member_view_copies(g->member, 0, g->now, &copies);
}

/* What it says is legal, or every other member would be lost to it. */
static void listen(struct game *g)
{
	static struct heartbeat page;
	uint8_t body[WIRE_BODY_BYTES];
	size_t length;
	bool is_first = true;
	struct error error = {0};
	while (member_next_page(g->member, g->now, &page)) {
		if (heartbeat_check(&page, &error) != CODE_OK ||
		    wire_encode(&page, body, &length, &error) != CODE_OK) {
			(void)fprintf(stderr, "it says what is not legal: %s\n", error.text);
			abort();
		}
		if (is_first)
			g->said = page;
		is_first = false;
	}
}

static void obey(struct game *g)
{
	for (uint16_t i = 0; i < g->out.count; i++) {
		const struct effect *effect = &g->out.items[i];
		switch (effect->kind) {
		case EFFECT_START:
			g->roles[effect->as.resources.role].starts = true;
			g->roles[effect->as.resources.role].epoch = effect->as.resources.epoch;
			break;
		case EFFECT_RELEASE:
			g->roles[effect->as.resources.role].starts = false;
			g->roles[effect->as.resources.role].stops = true;
			g->roles[effect->as.resources.role].epoch = effect->as.resources.epoch;
			break;
		case EFFECT_FENCE:
		case EFFECT_FENCE_CANCEL:
			g->fences[effect->as.fence.member] = effect->kind == EFFECT_FENCE;
			g->lives[effect->as.fence.member] = effect->as.fence.incarnation;
			break;
		case EFFECT_STATUS:
			g->questions[effect->as.status.member] = effect->as.status.number;
			break;
		case EFFECT_LEFT:
			g->has_left = true;
			break;
		case EFFECT_RESTART:
		case EFFECT_MAINTAIN:
		case EFFECT_ANSWER:
		case EFFECT_CLEAR:
		case EFFECT_DECISION:
			break;
		}
	}
}

void game_step(struct game *g, struct event event)
{
	event.now = g->now;
	pages += event.kind == EVENT_HEARTBEAT;
	member_step(g->member, &event, &g->out);
	if (g->out.broken != NULL) {
		(void)fprintf(stderr, "a rule is broken: %s\n", g->out.broken);
		abort();
	}
	obey(g);
	if (g->out.send)
		listen(g);
}
