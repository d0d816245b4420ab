/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A request names what it follows: the number of earlier decisions, or for a move the epoch. So an
 * accepted one has a place in that order, whenever others were typed, and a member that is back at
 * or before that place has lost it. `clear` acts at once and leaves nothing that could be lost.
 */
#include "daemon/recorder/acknowledged.h"

#include <inttypes.h>
#include <string.h>

struct look {
	struct acknowledged *all;
	const struct player *player;
	unsigned self; /* its place in all->members */
	int64_t now_ns;
	struct error *error;
};

/* Takes a free place for a new id. `count`: there is none. */
static unsigned place_of(uint64_t *ids, unsigned count, uint64_t id)
{
	unsigned i = 0;

	while (i < count && ids[i] != id && ids[i] != 0)
		i++;
	if (i < count)
		ids[i] = id;
	return i;
}

/* NULL: this request is not followed. */
static struct acknowledgement *subject_of(struct acknowledged *all, const struct request *request)
{
	if (request->kind == REQUEST_PAUSE || request->kind == REQUEST_RESUME) {
		const unsigned node = place_of(all->member_ids, MEMBERS_MAX, request->target);
		return node == MEMBERS_MAX ? NULL : &all->members[node].pause;
	}
	const unsigned role = place_of(all->role_ids, ROLES_MAX, request->role);
	if (role == ROLES_MAX || request->kind == REQUEST_CLEAR ||
	    request_is_restart(request->kind))
		return NULL;
	return request->kind == REQUEST_MOVE ? &all->roles[role].move : &all->roles[role].wanted;
}

static void acknowledge(struct look *look, const struct request *request)
{
	struct acknowledgement *last = subject_of(look->all, request);

	look->all->count++;
	if (last != NULL && request->follows >= last->request.follows)
		*last = (struct acknowledgement){*request, look->now_ns};
}

static void look_at_answer(struct look *look, const struct effect *effect)
{
	const struct acknowledged_member *self = &look->all->members[look->self];
	const struct player *player = look->player;
	const struct event *event = &player->entry.event;
	const uint64_t id = effect->as.answer.answer.request;

	for (uint8_t i = 0; i < self->open_count; i++)
		if (self->open[i].request.id == id && !self->open[i].is_held_back)
			acknowledge(look, &self->open[i].request);
	/* Typed on the owner, a move is answered in the same step. */
	if (event->kind == EVENT_REQUEST && event->as.request.kind == REQUEST_MOVE &&
	    event->as.request.handle == effect->as.answer.handle) {
		const struct role *role = &player->member.roles[event->as.request.role];
		acknowledge(look, &(struct request){.id = id,
		                                    .kind = REQUEST_MOVE,
		                                    .role = role->id,
		                                    .follows = role->claim.epoch});
	}
}

static void look_at_answers(struct look *look)
{
	struct acknowledged_member *self = &look->all->members[look->self];
	const struct player *player = look->player;

	for (uint16_t i = 0; player->entry.kind == ENTRY_STEP && i < player->effects.count; i++) {
		const struct effect *effect = &player->effects.items[i];

		if (effect->kind == EFFECT_ANSWER &&
		    effect->as.answer.answer.verdict == VERDICT_ACCEPTED)
			look_at_answer(look, effect);
	}
	self->open_count = player->member.request_count;
	memcpy(self->open, player->member.requests, self->open_count * sizeof self->open[0]);
}

/* A lease later, no difference between the clocks of two hosts can explain what a member does. */
static bool binds(const struct look *look, const struct acknowledgement *last)
{
	return last->request.id != 0 &&
	       look->now_ns - last->at_ns > look->player->setup.timing.lease.ns;
}

static const char *own_name(const struct look *look)
{
	return look->player->setup.members[look->player->setup.self].name;
}

/* A member without a recording may know it. */
static bool may_be_known(const struct look *look, const struct acknowledged_role *role)
{
	const struct setup *setup = &look->player->setup;

	for (uint8_t i = 0; i < setup->member_count; i++) {
		const unsigned at =
		    place_of(look->all->member_ids, MEMBERS_MAX, setup->members[i].id);

		if (at == MEMBERS_MAX || (look->all->recorded >> at & 1) == 0 ||
		    role->counters[at] > role->wanted.request.follows)
			return true;
	}
	return false;
}

static enum code look_at_role(struct look *look, uint8_t r, struct acknowledged_role *known)
{
	const struct member *m = &look->player->member;
	const struct role *role = &m->roles[r];
	const char *name = look->player->setup.roles[r].name;
	const char *verb = request_word(known->wanted.request.kind);
	const bool owns = role->claim.state == CLAIM_HOLDING && !role->claim.is_held &&
	                  instant_before(m->now, role->claim.lease_end);

	known->counters[look->self] = role->record.counter;
	if (owns && binds(look, &known->move) && role->claim.epoch == known->move.request.follows)
		return error_set(look->error, CODE_INVALID,
		                 "%s still owns %s at epoch %" PRIu64 " after \"move %s\"",
		                 own_name(look), name, role->claim.epoch, name);
	if (!binds(look, &known->wanted) || role->record.counter > known->wanted.request.follows)
		return CODE_OK;
	if (owns)
		return error_set(look->error, CODE_INVALID,
		                 "%s owns %s and does not know of \"%s %s\"", own_name(look), name,
		                 verb, name);
	if (!may_be_known(look, known))
		return error_set(look->error, CODE_INVALID, "no member knows of \"%s %s\" any more",
		                 verb, name);
	return CODE_OK;
}

/* Commands about a role end when it is removed from the configuration. */
static void forget_removed(struct acknowledged *all, const struct setup *setup)
{
	for (unsigned i = 0; i < ROLES_MAX; i++)
		if (setup_role_of(setup, all->role_ids[i]) >= setup->role_count)
			all->roles[i] = (struct acknowledged_role){0};
}

enum code acknowledged_look(struct acknowledged *all, const struct player *player, int64_t now_ns,
                            struct error *error)
{
	const struct member *m = &player->member;
	struct look look = {all, player, place_of(all->member_ids, MEMBERS_MAX, m->self_id), now_ns,
	                    error};

	if (look.self == MEMBERS_MAX)
		return CODE_OK;
	all->recorded |= UINT32_C(1) << look.self;
	if (player->entry.kind == ENTRY_IMAGE)
		forget_removed(all, &player->setup);
	look_at_answers(&look);
	for (uint8_t r = 0; r < player->setup.role_count; r++) {
		const unsigned at = place_of(all->role_ids, ROLES_MAX, player->setup.roles[r].id);

		if (at < ROLES_MAX && look_at_role(&look, r, &all->roles[at]) != CODE_OK)
			return CODE_INVALID;
	}
	const struct acknowledgement *pause = &all->members[look.self].pause;
	if (binds(&look, pause) && m->pause_counter <= pause->request.follows)
		return error_set(error, CODE_INVALID,
		                 "%s does not know of \"%s %s\"; was its state file replaced?",
		                 own_name(&look), request_word(pause->request.kind),
		                 own_name(&look));
	return CODE_OK;
}
