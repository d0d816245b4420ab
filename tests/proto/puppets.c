/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each heartbeat of a puppet is its section and a first page, both fresh; see puppets.h.
 */
#include "tests/proto/puppets.h"

#include <check.h>
#include <stdlib.h>
#include <string.h>

#include "proto/wire/wire.h"

enum { ROLE = 77 };

struct voters puppets_voters(unsigned members)
{
	struct voters voters = {0};
	for (uint8_t i = 0; i < PUPPETS; i++)
		if ((members >> i & 1) != 0)
			voters.ids[voters.count++] = i + 1u;
	return voters;
}

struct change puppets_change(enum change_kind kind, uint8_t member)
{
	return (struct change){kind, member + 1u, 0};
}

struct succession succession_second(void)
{
	return (struct succession){.id.number = 1, .is_unsettled = true};
}

struct succession succession_forced(uint8_t maker, bool others_are_off)
{
	return (struct succession){
	    .id = {1, 5, 0},
	    .forcing = {.maker = maker + 1u, .others_are_off = others_are_off},
	    .is_unsettled = true};
}

static void fill_setup(struct setup *setup, uint8_t self, unsigned file)
{
	*setup = (struct setup){.name_hash = 1,
	                        .timing = {span_ms(200), span_ms(2000), span_ms(500)},
	                        .self = self,
	                        .member_count = PUPPETS,
	                        .role_count = 1};
	setup->roles[0] = (struct setup_role){.id = ROLE, .node_count = W, .nodes = {A, B, C, D}};
	for (uint8_t i = 0; i < PUPPETS; i++)
		setup->members[i] = (struct setup_member){.id = i + 1u,
		                                          .is_node = i != W,
		                                          .votes = (file >> i & 1) != 0,
		                                          .path_count = 1};
}

struct puppets *puppets_new(uint8_t self, unsigned voters, unsigned file)
{
	struct puppets *p = calloc(1, sizeof *p);
	const struct voters of_file = puppets_voters(file);
	ck_assert_ptr_nonnull(p);
	fill_setup(&p->setup, self, file);
	p->disk = (struct durable){.paused = true, .voters = puppets_voters(voters)};
	for (uint8_t i = 0; i < PUPPETS; i++)
		p->of[i] = (struct puppet){
		    .longest_promise = timing_promise(p->setup.timing),
		    .said = {.voters = p->disk.voters, .stance.file = voters_digest(&of_file)},
		    .role.role = ROLE};
	return p;
}

void puppets_boot(struct puppets *p, bool has_disk)
{
	memset(&p->member, 0, sizeof p->member);
	memset(&p->page, 0, sizeof p->page);
	member_init(&p->member, &p->setup, has_disk ? &p->disk : NULL, NULL, 1, p->now);
}

struct puppets *puppets_running(uint8_t self, unsigned voters, unsigned file)
{
	struct puppets *p = puppets_new(self, voters, file);
	puppets_boot(p, true);
	puppets_beat(p, A_PROMISE + A_MOMENT);
	return p;
}

static void step_once(struct puppets *p, struct event event)
{
	event.now = p->now;
	member_step(&p->member, &event, &p->out);
	if (p->out.broken != NULL)
		ck_abort_msg("%s", p->out.broken);
	for (uint16_t i = 0; i < p->out.count; i++)
		if (p->out.items[i].kind == EFFECT_DECISION)
			p->decided[p->out.items[i].as.decision.kind] = true;
	if (p->out.send)
		p->section = (struct generation_report){0};
	while (member_next_page(&p->member, p->now, &p->page))
		if (p->page.generation.voters.count > 0)
			p->section = p->page.generation;
}

void puppets_step(struct puppets *p, struct event event)
{
	step_once(p, event);
	while (!p->disk_hangs && p->member.persisted < p->member.write_seq)
		step_once(p, (struct event){.kind = EVENT_PERSISTED,
		                            .as.write_seq = member_durable(&p->member, &p->disk)});
}

static struct heartbeat page_of(struct puppets *p, uint8_t i)
{
	struct puppet *puppet = &p->of[i];
	return (struct heartbeat){
	    .minor = WIRE_MINOR,
	    .cluster = 1,
	    .sender = i + 1u,
	    .stamp = {1, ++puppet->seq},
	    .timing = p->setup.timing,
	    .longest_promise = puppet->longest_promise,
	    .voters = generation_digest(&puppet->said.succession, &puppet->said.voters),
	    .relearning = puppet->relearning,
	    .state_id =
		puppet->relearning && puppet->state_id == 0 ? STATE_ID_UNKNOWN : puppet->state_id,
	    .abstaining = puppet->abstaining,
	    .echo_count = p->page.stamp.incarnation != 0,
	    .echoes = {{.member = p->member.self_id,
	                .path_count = 1,
	                .stamp = {p->page.stamp.incarnation + puppet->echoes_ahead,
	                          p->page.stamp.seq}}},
	    .has_generation = true,
	};
}

static void deliver(struct puppets *p, uint8_t i, const struct heartbeat *page)
{
	uint8_t body[WIRE_BODY_BYTES];
	size_t length = 0;
	struct heartbeat heard;
	struct error error;
	if (wire_encode(page, body, &length, &error) != CODE_OK ||
	    wire_decode(body, length, &heard, &error) != CODE_OK)
		ck_abort_msg("%s", error.text);
	puppets_step(p, (struct event){.kind = EVENT_HEARTBEAT,
	                               .as.heartbeat = {.page = &heard, .sender = i}});
}

static void speak(struct puppets *p, uint8_t i)
{
	const struct claim *claim = &p->member.roles[0].claim;
	struct heartbeat page = page_of(p, i);
	page.generation = p->of[i].said;
	deliver(p, i, &page);
	page = page_of(p, i);
	page.has_requests = true;
	page.roles[page.role_count++] = p->of[i].role;
	if (p->of[i].grants && claim->state != CLAIM_NONE) {
		page.roles[0].holder = p->member.self_id;
		page.roles[0].granted = page.roles[0].top = claim->epoch;
		page.roles[0].by = p->page.stamp;
	}
	deliver(p, i, &page);
}

void puppets_beat(struct puppets *p, unsigned heartbeats)
{
	for (unsigned n = 0; n < heartbeats; n++) {
		p->now = instant_plus(p->now, p->setup.timing.heartbeat);
		puppets_step(p, (struct event){.kind = EVENT_DEADLINE});
		for (uint8_t i = 0; i < PUPPETS; i++)
			if (i != p->setup.self && !p->of[i].is_silent)
				speak(p, i);
	}
}

void puppets_enter(struct puppets *p, unsigned members, struct succession succession,
                   unsigned voters)
{
	for (uint8_t i = 0; i < PUPPETS; i++)
		if ((members >> i & 1) != 0)
			p->of[i].said =
			    (struct generation_report){puppets_voters(voters),
			                               succession,
			                               {.file = p->of[i].said.stance.file}};
}

void puppets_wish(struct puppets *p, unsigned members, struct change desired)
{
	for (uint8_t i = 0; i < PUPPETS; i++)
		if ((members >> i & 1) != 0)
			p->of[i].said.stance.desired = desired;
}

void puppets_silence(struct puppets *p, unsigned members, bool is_silent)
{
	for (uint8_t i = 0; i < PUPPETS; i++)
		if ((members >> i & 1) != 0)
			p->of[i].is_silent = is_silent;
}

void puppets_claim(struct puppets *p, uint8_t member, enum claim_state claim, uint64_t epoch)
{
	struct role_report *role = &p->of[member].role;
	role->is_candidate = true;
	role->claim = claim;
	role->claim_epoch = epoch;
}
