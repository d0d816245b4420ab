/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The perfect network and the queue that keeps its messages in order; see cluster.h.
 */
#include "tests/proto/cluster.h"

#include <assert.h>
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const names[CLUSTER_MEMBERS] = {"alpha", "beta", "w1"};

static void fill_setup(struct setup *setup, uint8_t self, bool third_is_node)
{
	setup->name_hash = name_id("test");
	setup->config_digest = 1;
	setup->timing = (struct timing){span_ms(200), span_ms(2000), span_ms(500)};
	setup->self = self;
	setup->member_count = CLUSTER_MEMBERS;
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		struct setup_member *member = &setup->members[i];
		snprintf(member->name, sizeof member->name, "%s", names[i]);
		member->id = name_id(names[i]);
		member->is_node = i < 2 || third_is_node;
		member->votes = true;
		member->path_count = 1;
	}
	setup->role_count = 1;
	struct setup_role *role = &setup->roles[0];
	snprintf(role->name, sizeof role->name, "ledger");
	role->id = name_id("ledger");
	role->definition = 7;
	role->node_count = third_is_node ? 3 : 2;
	for (uint8_t i = 0; i < role->node_count; i++)
		role->nodes[i] = i;
}

static struct instant clock_of(const struct cluster *c, uint8_t i)
{
	return instant_minus(c->now, c->missed[i]);
}

static struct instant deadline_of(const struct cluster *c, uint8_t i)
{
	return instant_plus(member_deadline(&c->members[i]), c->missed[i]);
}

void cluster_boot(struct cluster *c, uint8_t i, const struct durable *durable,
                  const struct kept *kept)
{
	c->dead[i] = false;
	memset(&c->members[i], 0, sizeof c->members[i]);
	/* Each host begins to count its pages elsewhere. */
	const uint64_t seed = (i + UINT64_C(1)) << 60 | (100u + i);
	/* The low bits differ from boot to boot, so that no state id is drawn twice. */
	const uint64_t salt = (uint64_t)c->now.ns / 1000000 % 65521 << 8;
	member_init(&c->members[i], &c->setups[i], durable, kept, seed ^ salt, clock_of(c, i));
	struct durable snapshot;
	uint64_t write_seq = member_durable(&c->members[i], &snapshot);
	if (!c->disk_full[i])
		cluster_step(c, i,
		             (struct event){.kind = EVENT_PERSISTED, .as.write_seq = write_seq});
}

static struct cluster *new_cluster(bool third_is_node)
{
	struct cluster *c = calloc(1, sizeof *c);
	if (c == NULL)
		abort();
	c->now = (struct instant){1000000000};
	c->loud = getenv("FAILOVERD_TEST_LOUD") != NULL;
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		fill_setup(&c->setups[i], i, third_is_node);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		c->dead[i] = true;
	return c;
}

struct cluster *cluster_new(bool third_is_node)
{
	struct cluster *c = new_cluster(third_is_node);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		cluster_boot(c, i, NULL, NULL);
	return c;
}

struct cluster *cluster_new_passive(void)
{
	struct cluster *c = new_cluster(false);
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
		c->setups[i].members[CLUSTER_MEMBERS - 1].is_passive = true;
	for (uint8_t i = 0; i + 1 < CLUSTER_MEMBERS; i++)
		cluster_boot(c, i, NULL, NULL);
	return c;
}

struct cluster *cluster_new_with_votes(void)
{
	struct cluster *c = cluster_new_passive();
	cluster_run(c, span_ms(66000));
	if (cluster_owner(c) != 0 || c->store.votes.count != 1)
		abort();
	return c;
}

struct cluster *cluster_new_parted(void)
{
	struct cluster *c = cluster_new_with_votes();
	c->deaf[0] = c->mute[0] = true;
	cluster_run(c, span_ms(6000));
	if (cluster_owner(c) != 0 || c->store.votes.votes[0].holder != c->members[0].self_id)
		abort();
	return c;
}

void cluster_kill(struct cluster *c, uint8_t i)
{
	c->dead[i] = true;
	c->up[i] = false;
}

void cluster_free(struct cluster *c)
{
	free(c);
}

static void enqueue(struct cluster *c, uint8_t to, const struct event *event,
                    const struct heartbeat *page)
{
	struct cluster_message *message = &c->queue[c->last++ % CLUSTER_QUEUE];
	if (c->last - c->first > CLUSTER_QUEUE)
		abort();
	message->to = to;
	message->event = *event;
	if (page != NULL)
		message->page = *page;
}

static void deliver(struct cluster *c, uint8_t from)
{
	struct heartbeat page;
	while (member_next_page(&c->members[from], clock_of(c, from), &page)) {
		if (c->lie != NULL && c->liar == from)
			c->lie(c, &page);
		for (uint8_t to = 0; to < CLUSTER_MEMBERS; to++) {
			const uint8_t sender = c->setups[from].self;
			struct event event = {.kind = EVENT_HEARTBEAT,
			                      .as.heartbeat = {.sender = sender}};
			if (c->setups[to].self != sender && !c->deaf[to] && !c->mute[from])
				enqueue(c, to, &event, &page);
		}
	}
}

static void log_decision(struct cluster *c, uint8_t i, const struct decision *decision)
{
	char text[DECISION_TEXT_BYTES];
	if (c->loud) {
		decision_format(&c->setups[i], decision, text, sizeof text);
		printf("[%8.1f] %-5s %s\n", (double)c->now.ns / 1e6, names[i], text);
	}
	if (c->decision_count < CLUSTER_DECISIONS) {
		c->decision_member[c->decision_count] = i;
		c->decisions[c->decision_count++] = decision->kind;
	}
}

static void apply(struct cluster *c, uint8_t i, const struct effect *effect)
{
	struct event event = {.as.resources = {.role = effect->as.resources.role,
	                                       .epoch = effect->as.resources.epoch}};
	if (effect->kind == EFFECT_START || effect->kind == EFFECT_RELEASE)
		c->causes[i] = (struct cluster_cause){effect->as.resources.cause,
		                                      effect->as.resources.previous};
	switch (effect->kind) {
	case EFFECT_START:
		c->up[i] = true;
		c->starts[i]++;
		event.kind = EVENT_STARTED;
		if (!c->slow_start)
			enqueue(c, i, &event, NULL);
		break;
	case EFFECT_RELEASE:
		if (c->slow_stop)
			break;
		c->up[i] = false;
		event.kind = EVENT_RELEASED;
		if (!c->unproven[i])
			enqueue(c, i, &event, NULL);
		break;
	case EFFECT_ANSWER:
		c->last_answer = effect->as.answer.answer;
		c->last_handle = effect->as.answer.handle;
		c->answers++;
		break;
	case EFFECT_DECISION:
		log_decision(c, i, &effect->as.decision);
		break;
	case EFFECT_FENCE:
		c->fence.count++;
		c->fence.by = i;
		c->fence.member = effect->as.fence.member;
		c->fence.incarnation = effect->as.fence.incarnation;
		break;
	case EFFECT_FENCE_CANCEL:
		c->fence.cancelled++;
		break;
	case EFFECT_STATUS:
		c->status = (struct status_asked){c->status.count + 1, i, effect->as.status.member,
		                                  effect->as.status.number};
		break;
	case EFFECT_MAINTAIN:
		c->maintenances++;
		break;
	case EFFECT_RESTART:
		c->restarts++;
		break;
	case EFFECT_CLEAR:
	case EFFECT_LEFT:
		break;
	}
}

/* Nobody can tell whether a member signed it that the file of the reader does not name. */
static enum witness_answer answer_to(const struct setup *reader, const struct witness_votes *votes)
{
	if (votes->mark.version == 0)
		return WITNESS_NONE;
	return setup_member_of(reader, votes->mark.writer) != NO_MEMBER ? WITNESS_VOTES
	                                                                : WITNESS_UNREADABLE;
}

static void land(struct cluster *c, uint8_t i)
{
	struct cluster_store *store = &c->store;
	const struct witness_request *request = &store->requests[i];
	struct witness_votes *found = &store->answers[i];
	struct event event = {.kind = EVENT_WITNESS,
	                      .as.witness = {.id = request->id, .votes = found}};
	store->reads += !request->writes;
	if (request->writes && witness_mark_equal(&request->follows, &store->votes.mark)) {
		store->votes = request->votes;
		store->writes++;
	}
	if (request->writes || !store->cached[i])
		*found = store->votes;
	event.as.witness.answer = answer_to(&c->setups[i], found);
	if (event.as.witness.answer == WITNESS_UNREADABLE)
		*found = (struct witness_votes){.mark = found->mark};
	enqueue(c, i, &event, NULL);
}

static void ask_store(struct cluster *c, uint8_t i)
{
	member_witness_request(&c->members[i], &c->store.requests[i]);
	if (!c->store.silent)
		land(c, i);
}

/* Whatever the log announces, the shell has been asked to act on. */
static bool has_hint(const struct setup *setup, const struct hints *hints,
                     const struct decision *decision)
{
	const uint8_t r = setup_role_of(setup, decision->role);
	if (decision->kind == DECISION_SEEKING)
		return (hints->sought >> r & 1) != 0 && hints->sought_epoch[r] >= decision->epoch;
	if (decision->kind == DECISION_PEER_SILENT)
		return (hints->silent & member_bit(decision->peer)) != 0;
	if (decision->kind == DECISION_PAUSE_NOTICED || decision->kind == DECISION_CLOCK_STOOD)
		return hints->was_paused;
	return decision->kind != DECISION_PEER_HEARD || hints->has_peer_returned;
}

static void step_one(struct cluster *c, uint8_t i, struct event *event)
{
	event->now = clock_of(c, i);
	event->minute = c->minute;
	member_step(&c->members[i], event, &c->out);
	if (c->out.broken != NULL) {
		fprintf(stderr, "%s: broken: %s\n", names[i], c->out.broken);
		abort();
	}
	for (uint16_t e = 0; e < c->out.count; e++)
		assert(c->out.items[e].kind != EFFECT_DECISION ||
		       has_hint(&c->setups[i], &c->out.hints, &c->out.items[e].as.decision));
	if (c->out.persist && !c->disk_full[i]) {
		struct durable snapshot;
		struct event written = {.kind = EVENT_PERSISTED};
		written.as.write_seq = member_durable(&c->members[i], &snapshot);
		enqueue(c, i, &written, NULL);
	}
	for (uint16_t e = 0; e < c->out.count; e++)
		apply(c, i, &c->out.items[e]);
	if (c->out.send)
		deliver(c, i);
	if (c->out.ask_witness)
		ask_store(c, i);
	(void)cluster_owner(c);
}

static void process(struct cluster *c)
{
	while (c->first != c->last) {
		struct cluster_message *message = &c->queue[c->first % CLUSTER_QUEUE];
		if (message->event.kind == EVENT_HEARTBEAT)
			message->event.as.heartbeat.page = &message->page;
		if (!c->dead[message->to])
			step_one(c, message->to, &message->event);
		c->first++;
	}
}

void cluster_step(struct cluster *c, uint8_t i, struct event event)
{
	enqueue(c, i, &event, NULL);
	process(c);
}

void cluster_store_late(struct cluster *c, uint8_t i)
{
	land(c, i);
	process(c);
}

void cluster_run(struct cluster *c, struct span span)
{
	struct instant end = instant_plus(c->now, span);
	for (;;) {
		uint8_t next = NO_MEMBER;
		for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++)
			if (!c->dead[i] && !c->paused[i] &&
			    (next == NO_MEMBER ||
			     instant_before(deadline_of(c, i), deadline_of(c, next))))
				next = i;
		if (next == NO_MEMBER || instant_before(end, deadline_of(c, next)))
			break;
		c->now = instant_later(c->now, deadline_of(c, next));
		cluster_step(c, next, (struct event){.kind = EVENT_DEADLINE});
	}
	c->now = end;
}

uint8_t cluster_owner(const struct cluster *c)
{
	uint8_t owner = NO_MEMBER;
	for (uint8_t i = 0; i < CLUSTER_MEMBERS; i++) {
		if (!c->up[i] || c->dead[i])
			continue;
		if (owner != NO_MEMBER)
			abort();
		owner = i;
	}
	return owner;
}

void cluster_force_all(struct cluster *c, uint8_t member)
{
	const uint16_t all = (1u << CLUSTER_MEMBERS) - 1;
	cluster_step(
	    c, member,
	    (struct event){.kind = EVENT_FORCE, .as.force = {all, false, "root: lost", 0}});
	cluster_run(c, span_ms(20000));
}

void cluster_request(struct cluster *c, uint8_t member, enum request_kind kind, uint8_t target)
{
	cluster_step(c, member,
	             (struct event){.kind = EVENT_REQUEST,
	                            .as.request = {.kind = kind,
	                                           .role = 0,
	                                           .target = target,
	                                           .handle = 42,
	                                           .limit = span_ms(5000)}});
}

void cluster_fenced(struct cluster *c, bool is_off)
{
	uint8_t member = c->fence.member;
	if (is_off) {
		c->dead[member] = true;
		c->up[member] = false;
	}
	cluster_step(c, c->fence.by,
	             (struct event){.kind = EVENT_FENCED,
	                            .as.fenced = {.member = member,
	                                          .incarnation = c->fence.incarnation,
	                                          .is_off = is_off}});
}

void cluster_status(struct cluster *c, enum power power)
{
	cluster_step(c, c->status.by,
	             (struct event){.kind = EVENT_STATUS,
	                            .as.status = {c->status.member, c->status.number, power}});
}

bool cluster_decided(const struct cluster *c, uint8_t member, enum decision_kind kind)
{
	for (unsigned i = 0; i < c->decision_count; i++)
		if (c->decision_member[i] == member && c->decisions[i] == kind)
			return true;
	return false;
}

struct cluster *cluster_settled(bool third_is_node)
{
	struct cluster *c = cluster_new(third_is_node);
	cluster_run(c, span_ms(6000));
	ck_assert_uint_eq(cluster_owner(c), 0);
	return c;
}
