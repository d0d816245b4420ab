/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the others say: values near those that the tested member knows, and near every limit.
 */
#include "tests/fuzz/game.h"

uint64_t game_take(struct game *g, unsigned bytes)
{
	uint64_t value = 0;
	for (; bytes > 0 && g->tape.left > 0; bytes--) {
		value = value << 8 | *g->tape.at++;
		g->tape.left--;
	}
	return value;
}

/* --- values that mean something */

static uint64_t take_epoch(struct game *g)
{
	const struct role *role = &g->member->roles[game_take(g, 1) % GAME_ROLES];
	const uint64_t known[] = {0,
	                          1,
	                          role->claim.epoch,
	                          role->claim.epoch + 1,
	                          role->voter.top,
	                          role->voter.top + 1,
	                          role->voter.granted,
	                          g->member->reserved_epoch,
	                          g->member->reserved_epoch + EPOCH_BLOCK,
	                          EPOCH_MAX - 1,
	                          EPOCH_MAX};
	enum { KNOWN = sizeof known / sizeof *known };
	uint8_t pick = (uint8_t)(game_take(g, 1) % (KNOWN + 1));
	return pick == KNOWN ? game_take(g, 8) : known[pick];
}

struct span game_take_span(struct game *g)
{
	static const uint32_t us[] = {0,       1,        5000,       50000,      500000,
	                              2000000, 60000000, 3600000000, UINT32_MAX, UINT32_MAX - 1};
	enum { KNOWN = sizeof us / sizeof *us };
	uint8_t pick = (uint8_t)(game_take(g, 1) % (KNOWN + 1));
	return span_us(pick == KNOWN ? (int64_t)game_take(g, 4) : us[pick]);
}

static struct stamp take_stamp(struct game *g)
{
	const struct member *m = g->member;
	static const uint32_t incarnations[] = {0, 1, 2, INT32_MAX, UINT32_C(1) << 31, UINT32_MAX};
	const uint64_t seqs[] = {0, 1, m->seq - 1, m->seq, m->seq + 1, UINT64_MAX};
	uint8_t pick = (uint8_t)game_take(g, 1);
	return (struct stamp){pick % 8 < 6 ? incarnations[pick % 8] : m->incarnation + pick % 2,
	                      pick / 8 < 6 ? seqs[pick / 8] : game_take(g, 8)};
}

static uint64_t take_member(struct game *g)
{
	uint8_t pick = (uint8_t)game_take(g, 1);
	return pick < 200 ? g->setup.members[pick % GAME_MEMBERS].id : pick - 200u;
}

static uint64_t take_role(struct game *g)
{
	uint8_t pick = (uint8_t)game_take(g, 1);
	return pick < 128 ? g->setup.roles[pick % GAME_ROLES].id : pick - 127u;
}

/* --- what an honest member would say to this one now */

static uint64_t top_of(const struct role_report *report)
{
	return report->claim_epoch > report->top ? report->claim_epoch : report->top;
}

static void vote_for_it(struct heartbeat *page, const struct heartbeat *its)
{
	for (uint8_t i = 0; i < its->role_count; i++) {
		const struct role_report *report = &its->roles[i];
		struct role_report *own = &page->roles[page->role_count++];
		bool claims = report->claim == CLAIM_SEEKING || report->claim == CLAIM_HOLDING;
		*own = (struct role_report){.role = report->role,
		                            .is_candidate = report->is_candidate,
		                            .definition = report->definition,
		                            .top = top_of(report),
		                            .record = report->record,
		                            .identities = report->identities};
		if (report->copy.state != COPY_UNKNOWN)
			own->copy = (struct copy_report){.state = COPY_REPLICA,
			                                 .data = report->record.in_sync.data,
			                                 .durable = report->copy.durable};
		if (report->effect == BARS_UNTIL_SYNC)
			own->effect = BARS_UNTIL_SYNC;
		if (!claims)
			continue;
		own->holder = its->sender;
		own->granted = report->claim_epoch;
		own->by = its->stamp;
	}
}

void game_speak(struct game *g, uint8_t sender, struct heartbeat *page)
{
	const struct heartbeat *its = &g->said;
	struct stamp *stamp = &g->stamps[sender];
	stamp->seq++;
	*page = (struct heartbeat){
	    .minor = its->minor,
	    .cluster = g->setup.name_hash,
	    .sender = g->setup.members[sender].id,
	    .stamp = *stamp,
	    .timing = g->setup.timing,
	    .longest_promise = timing_promise(g->setup.timing),
	    .cluster_id = g->member->membership.stored.cluster_id,
	    .voters = g->member->voters_id,
	    .config = g->setup.config_digest,
	    .has_requests = true,
	    .has_clock = true,
	    .clock = {g->now.ns / 1000 * 1000},
	};
	if (its->stamp.incarnation == 0)
		return;
	page->echoes[page->echo_count++] =
	    (struct echo){.member = its->sender, .stamp = its->stamp, .path_count = 1};
	vote_for_it(page, its);
}

/* --- lies */

static struct role_report *take_report(struct game *g, struct heartbeat *page)
{
	if (page->role_count < PAGE_ROLES_MAX && game_take(g, 1) % 4 == 0) {
		page->roles[page->role_count] = (struct role_report){.role = take_role(g)};
		return &page->roles[page->role_count++];
	}
	return &page->roles[page->role_count > 0 ? game_take(g, 1) % page->role_count : 0];
}

static void lie_of_its_pages(struct game *g, struct heartbeat *page)
{
	page->stamp = take_stamp(g);
}

static void lie_of_timing(struct game *g, struct heartbeat *page)
{
	struct span *const spans[] = {&page->timing.heartbeat, &page->timing.lease,
	                              &page->timing.release, &page->longest_promise};
	*spans[game_take(g, 1) % 4] = game_take_span(g);
}

static void lie_of_itself(struct game *g, struct heartbeat *page)
{
	uint8_t bits = (uint8_t)game_take(g, 1);
	page->paused = (bits & 1) != 0;
	page->relearning = (bits & 2) != 0;
	page->state_id = !page->relearning   ? STATE_ID_INITIAL
	                 : (bits & 128) != 0 ? 7
	                                     : STATE_ID_UNKNOWN;
	page->abstaining = (bits & 4) != 0;
	page->leaving = (bits & 8) != 0;
	page->stray = (bits & 16) != 0;
	page->voters += (bits & 32) != 0;
	page->config += (bits & 64) != 0;
	page->cluster_id = (bits & 128) != 0 ? game_take(g, 1) - 1 : page->cluster_id;
}

static void lie_of_counters(struct game *g, struct heartbeat *page)
{
	page->pause_counter = (uint32_t)game_take(g, 4);
	page->unsure_epoch = take_epoch(g);
	page->clock = (struct instant){(int64_t)(game_take(g, 8) >> 1)};
	page->minor = (uint8_t)game_take(g, 1);
}

static void lie_of_echoes(struct game *g, struct heartbeat *page)
{
	uint8_t at = (uint8_t)(game_take(g, 1) % GAME_MEMBERS);
	if (at >= page->echo_count)
		at = page->echo_count++;
	page->echoes[at] =
	    (struct echo){.member = take_member(g),
	                  .stamp = take_stamp(g),
	                  .age_us = (uint32_t)(game_take_span(g).ns / 1000),
	                  .path_count = 1,
	                  .paths = {{(uint32_t)game_take(g, 1), (uint32_t)game_take(g, 4), 0}}};
}

static void lie_of_a_claim(struct game *g, struct heartbeat *page)
{
	struct role_report *report = take_report(g, page);
	uint8_t bits = (uint8_t)game_take(g, 1);
	report->is_candidate = true;
	report->claim = (enum claim_state)(bits % CLAIM_STATES);
	report->phase = (enum role_phase)(bits / 4 % ROLE_PHASES);
	report->fences = (bits & 16) != 0;
	report->may_run = (bits & 32) != 0 && report->claim == CLAIM_RELEASING;
	report->claim_epoch = take_epoch(g);
	report->failures = (uint8_t)game_take(g, 1);
	report->effect = (enum condition_effect)(game_take(g, 1) % CONDITION_EFFECTS);
	if (report->claim == CLAIM_NONE && (bits & 64) != 0)
		report->successor = take_member(g);
	report->placed = (bits & 128) != 0;
	report->penalty = report->failures % 4 == 3 ? (uint16_t)(report->failures * 257) : 0;
	report->expired = (bits & 64) != 0 && report->claim == CLAIM_RELEASING;
	if (report->failures % 2 != 0 && report->claim != CLAIM_NONE)
		report->release = span_ms(report->failures % 4 == 1 ? GATED_RELEASE_MS : 9000);
	report->abstains = report->failures % 5 == 4;
}

static void lie_of_a_vote(struct game *g, struct heartbeat *page)
{
	struct role_report *report = take_report(g, page);
	report->holder = take_member(g);
	report->granted = report->holder == 0 ? 0 : take_epoch(g);
	report->by = report->holder == 0 ? (struct stamp){0} : take_stamp(g);
	report->endless = report->holder != 0 && game_take(g, 1) % 2 == 1;
}

static void lie_of_what_was(struct game *g, struct heartbeat *page)
{
	struct role_report *report = take_report(g, page);
	report->top = take_epoch(g);
	report->record.epoch = take_epoch(g);
	report->record.counter = (uint32_t)game_take(g, 4);
	report->record.wanted = game_take(g, 1) % 2;
}

static void lie_of_what_it_is(struct game *g, struct heartbeat *page)
{
	struct role_report *report = take_report(g, page);
	report->definition = (uint32_t)game_take(g, 1);
	report->identities.count = (uint8_t)(game_take(g, 1) % (IDENTITIES_MAX + 1));
	for (uint8_t i = 0; i < report->identities.count; i++)
		report->identities.ids[i] = i + (uint32_t)game_take(g, 1);
}

static void ask(struct game *g, struct heartbeat *page)
{
	if (page->request_count == REQUESTS_MAX)
		return;
	uint8_t kind = (uint8_t)(game_take(g, 1) % REQUEST_KINDS);
	page->requests[page->request_count++] = (struct request){
	    .id = game_take(g, 1),
	    .kind = (enum request_kind)kind,
	    .role = kind == REQUEST_PAUSE || kind == REQUEST_RESUME ? 0 : take_role(g),
	    .target = take_member(g),
	    .follows = take_epoch(g),
	};
}

static void answer(struct game *g, struct heartbeat *page)
{
	if (page->answer_count == ANSWERS_MAX)
		return;
	const struct heartbeat *its = &g->said;
	uint64_t known = its->request_count > 0 ? its->requests[0].id : 1;
	page->answers[page->answer_count++] = (struct answer){
	    .requester = take_member(g),
	    .request = game_take(g, 1) % 2 == 0 ? known : game_take(g, 8),
	    .verdict = (enum verdict)(game_take(g, 1) % VERDICTS),
	    .detail = (uint8_t)(game_take(g, 1) % CONDITION_EFFECTS),
	    .target = take_member(g),
	};
}

static void lie_of_fencing(struct game *g, struct heartbeat *page)
{
	if (page->fenced_count == GAME_MEMBERS)
		return;
	page->fenced[page->fenced_count++] =
	    (struct fenced){take_member(g), take_stamp(g).incarnation, (uint32_t)game_take(g, 4)};
	if (page->released_count < RELEASED_MAX)
		page->released[page->released_count++] =
		    (struct released){take_member(g), take_role(g), (uint32_t)game_take(g, 4)};
}

static void disarm(struct game *g, struct heartbeat *page)
{
	page->disarm = (struct disarm_report){.counter = game_take(g, 8),
	                                      .by = take_member(g),
	                                      .left_ms = (uint32_t)game_take(g, 4),
	                                      .reason = "work"};
	/* Members pass both on in the same way. The same bytes serve, so the corpus stays valid. */
	page->reminder = (struct drain){page->disarm.by, page->pause_counter, page->leaving};
	page->dropouts = (struct dropout_report){.member = page->disarm.by,
	                                         .counter = (uint32_t)page->disarm.counter,
	                                         .count = (uint8_t)(page->disarm.counter >> 32),
	                                         .ago_ms = page->disarm.left_ms};
}

static struct change take_change(struct game *g, const struct voters *voters)
{
	const uint64_t id = g->setup.members[game_take(g, 1) % GAME_MEMBERS].id;
	const struct change changes[] = {
	    {CHANGE_NONE, 0, 0},
	    {CHANGE_ADD, id, 7},
	    {voters_contain(voters, id) ? CHANGE_REMOVE : CHANGE_ADD, id, 0},
	    g->member->membership.stance.desired,
	};
	return changes[game_take(g, 1) % 4];
}

static uint64_t take_ballot(struct game *g)
{
	const uint64_t own = g->member->membership.stored.promised;
	const uint64_t known[] = {0,         1, own, own + 1, g->member->membership.stance.ballot,
	                          UINT64_MAX};
	return known[game_take(g, 1) % (sizeof known / sizeof *known)];
}

/* Where it is not sound, the wire would have refused it. */
static void lie_of_generations(struct game *g, struct heartbeat *page)
{
	const struct member *m = g->member;
	const uint8_t bits = (uint8_t)game_take(g, 1);
	struct generation_report said = {
	    m->voters, m->membership.stored, {.file = m->membership.stance.file}};
	struct succession *its = &said.succession;
	const uint32_t leap = (bits & 1) != 0 ? UINT32_MAX - its->id.number : 1;
	if ((bits & 2) != 0) {
		its->id.number += leap;
		(void)change_apply(take_change(g, &said.voters), &said.voters);
	} else if ((bits & 4) != 0) {
		its->id = (struct generation_id){its->id.force + leap, bits, 0};
		its->forcing = (struct forcing){.maker = page->sender,
		                                .others_are_off = (bits & 8) != 0,
		                                .basis = m->membership.stored.id};
	}
	its->is_unsettled = (bits & 16) != 0 && !generation_is_first(its->id);
	its->is_contested = its->is_unsettled && (bits & 64) != 0;
	its->cluster_id = page->cluster_id;
	its->promised = take_ballot(g);
	its->change = take_change(g, &said.voters);
	its->accepted = its->change.kind == CHANGE_NONE ? 0 : its->promised;
	said.stance.desired = take_change(g, &said.voters);
	said.stance.ballot = take_ballot(g);
	said.stance.proposal = take_change(g, &said.voters);
	if (!generation_report_is_sound(&said, generation_digest(its, &said.voters)))
		return;
	page->voters = generation_digest(its, &said.voters);
	page->has_generation = true;
	page->generation = said;
}

static void (*const lies[])(struct game *g, struct heartbeat *page) = {
    lie_of_its_pages, lie_of_timing,  lie_of_itself,   lie_of_counters,   lie_of_echoes,
    lie_of_a_claim,   lie_of_a_vote,  lie_of_what_was, lie_of_what_it_is, ask,
    answer,           lie_of_fencing, disarm,
};
enum { LIES = sizeof lies / sizeof *lies };

void game_lie(struct game *g, struct heartbeat *page)
{
	/* The last values of the byte, so that most of the corpus keeps its meaning. */
	const uint64_t pick = game_take(g, 1);
	if (g->setup.roles[0].copies > 0 && pick % 4 == 3)
		game_lie_of_copies(g, take_report(g, page));
	else
		(pick >= UINT8_MAX - LIES ? lie_of_generations : lies[pick % LIES])(g, page);
}
