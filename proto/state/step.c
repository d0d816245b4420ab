/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The effects of a step, and the one place where a deadline becomes a wake-up; see step.h.
 */
#include "proto/state/step.h"

#include <assert.h>

#include "proto/base/rate_limit.h"
#include "proto/state/peers.h"

enum {
	/* The burst of log lines allows two takeovers of all roles, each with a vote and an
	 * owner. */
	LINES_AT_ONCE = 4 * ROLES_MAX,
	LINE_MS = 1000,
	LEFT_OUT_MS = 60000,
};

bool step_reached(struct step *step, struct instant t)
{
	if (instant_reached(step->now, t))
		return true;
	step->m->wake = instant_earlier(step->m->wake, t);
	return false;
}

static struct effect *add(struct step *step, enum effect_kind kind)
{
	assert(step->out->count < EFFECTS_MAX);
	struct effect *effect = &step->out->items[step->out->count++];
	effect->kind = kind;
	return effect;
}

/* Decisions are the only effects whose number other members can drive up, so they are dropped
 * first. */
void step_log(struct step *step, struct decision decision)
{
	if (step->out->count < EFFECTS_MAX - ACTS_MAX)
		add(step, EFFECT_DECISION)->as.decision = decision;
}

void step_log_limited(struct step *step, struct decision decision)
{
	struct member *m = step->m;
	struct peer *peer = decision.peer == NO_MEMBER ? NULL : &m->peers[decision.peer];
	if (peer != NULL && decision.peer != m->setup->self &&
	    !rate_limit_take(&peer->log_full_at, step->now, span_ms(LINE_MS), LINES_AT_ONCE)) {
		peer->is_left_out = true;
		return;
	}
	step_log(step, decision);
	/* Report dropped lines only now: when the first was dropped, the log had no room for this
	 * line. */
	if (peer == NULL || !peer->is_left_out || instant_before(step->now, peer->left_out_until))
		return;
	peer->is_left_out = false;
	peer->left_out_until = instant_plus(step->now, span_ms(LEFT_OUT_MS));
	step_log(step, (struct decision){.kind = DECISION_LEFT_OUT, .peer = decision.peer});
}

const char *release_word(enum release_reason reason)
{
	static const char *const words[RELEASE_REASONS] = {
	    [RELEASE_MOVE] = "move",
	    [RELEASE_STOP] = "stop",
	    [RELEASE_FAILED] = "failed",
	    [RELEASE_UNFIT] = "unfit",
	    [RELEASE_LEAVE] = "shutdown",
	    [RELEASE_FAILBACK] = "failback",
	    [RELEASE_RESTARTED] = "lease-over",
	    [RELEASE_RETIRED] = "reload",
	    [RELEASE_NETWORK] = "network-lost",
	    [RELEASE_CONSTRAINT] = "constraint",
	    [RELEASE_PENALTY] = "penalty",
	    [RELEASE_DISK] = "disk",
	};
	assert((unsigned)reason < RELEASE_REASONS);
	return words[reason];
}

static const char *cause_of_start(const struct claim *claim)
{
	static const char *const words[] = {
	    [START_FIRST] = "start",
	    [START_MOVE] = "move",
	    [START_TAKEOVER] = "takeover",
	};
	return words[claim->policy.cause];
}

static const char *cause_of_release(const struct claim *claim)
{
	return release_word(claim->forced ? RELEASE_RESTARTED : claim->reason);
}

void step_start(struct step *step, uint8_t role)
{
	const struct claim *claim = &step->m->roles[role].claim;
	struct effect *effect = add(step, EFFECT_START);
	effect->as.resources.role = role;
	effect->as.resources.epoch = claim->epoch;
	effect->as.resources.forced = false;
	effect->as.resources.limit = (struct span){0};
	effect->as.resources.cause = cause_of_start(claim);
	effect->as.resources.previous = member_index(step->m, claim->policy.previous);
}

void step_release(struct step *step, uint8_t role)
{
	const struct claim *claim = &step->m->roles[role].claim;
	struct effect *effect = add(step, EFFECT_RELEASE);
	effect->as.resources.role = role;
	effect->as.resources.epoch = claim->epoch;
	effect->as.resources.forced = claim->forced || claim->policy.kills;
	effect->as.resources.limit = claim->release_limit;
	effect->as.resources.cause = cause_of_release(claim);
	effect->as.resources.previous = member_index(step->m, claim->policy.previous);
}

void step_restart(struct step *step, uint8_t role, const struct request *request)
{
	struct effect *effect = add(step, EFFECT_RESTART);
	effect->as.restart.role = role;
	effect->as.restart.resource = request->target;
	effect->as.restart.reloads = request->kind == REQUEST_RELOAD;
}

void step_maintain(struct step *step, const struct request *request)
{
	add(step, EFFECT_MAINTAIN)->as.maintain = request;
}

void step_clear(struct step *step, uint8_t role)
{
	add(step, EFFECT_CLEAR)->as.resources.role = role;
}

void step_answer(struct step *step, uint64_t handle, struct answer answer)
{
	struct effect *effect = add(step, EFFECT_ANSWER);
	effect->as.answer.handle = handle;
	effect->as.answer.answer = answer;
}

void step_left(struct step *step)
{
	add(step, EFFECT_LEFT);
}

void step_changed(struct step *step)
{
	step->m->changed = true;
}

void step_fence(struct step *step, enum effect_kind kind, uint8_t member, uint8_t role)
{
	struct effect *effect = add(step, kind);
	effect->as.fence.member = member;
	effect->as.fence.incarnation = step->m->peers[member].fencing.incarnation;
	effect->as.fence.role = role;
}

void step_status(struct step *step, uint8_t member)
{
	struct effect *effect = add(step, EFFECT_STATUS);
	effect->as.status.member = member;
	effect->as.status.number = step->m->peers[member].status.number;
	effect->as.status.is_test = step->m->peers[member].status.is_test;
}

uint64_t step_persist(struct step *step)
{
	return ++step->m->write_seq;
}

/* splitmix64 (Steele, Lea, Flood: Fast splittable pseudorandom number generators, 2014). */
struct span step_jitter(struct step *step, struct span limit)
{
	uint64_t z = step->m->random += 0x9e3779b97f4a7c15u;
	z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9u;
	z = (z ^ (z >> 27)) * 0x94d049bb133111ebu;
	z ^= z >> 31;
	return (struct span){limit.ns > 0 ? (int64_t)(z % (uint64_t)limit.ns) : 0};
}
