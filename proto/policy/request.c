/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Transports commands. The member on which a command was typed repeats the request in its
 * heartbeats until the member that can carry it out answers: the owner of the role, or the node
 * that is paused or resumed. That member repeats the answer until the request is gone. Nothing is
 * sent twice, so nothing is done twice.
 */
#include "proto/policy/request.h"

#include <assert.h>
#include <stddef.h>

#include "proto/base/bytes.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

enum {
	/* An answer is kept this many leases when its requester is not heard any more. */
	ANSWER_KEPT_LEASES = 4,
};

static void drop_own(struct member *m, uint8_t i)
{
	m->requests[i] = m->requests[--m->request_count];
}

static bool is_accepted_move(const struct request *request, const struct answer *answer)
{
	return request->id == answer->request && request->kind == REQUEST_MOVE &&
	       answer->verdict == VERDICT_ACCEPTED;
}

/* Returns true if an answered request is withdrawn by an immediate heartbeat. An accepted move is
 * not: the successor would have to verify that page before the votes that it waits for. The
 * successor forgets the request by itself (answer_other). */
static bool is_taken_back_at_once(const struct member *m, const struct request *request,
                                  const struct answer *answer)
{
	const uint8_t successor = member_index(m, answer->target);
	return !is_accepted_move(request, answer) || successor == NO_MEMBER;
}

static void answer_own(struct step *step, const struct answer *answer)
{
	struct member *m = step->m;
	for (uint8_t i = 0; i < m->request_count; i++) {
		if (m->requests[i].request.id != answer->request)
			continue;
		step_answer(step, m->requests[i].handle, *answer);
		if (is_taken_back_at_once(m, &m->requests[i].request, answer))
			step_changed(step);
		drop_own(m, i);
		return;
	}
}

/* Forgets the accepted move of a peer. Otherwise the next owner would refuse the move that gave it
 * the role. */
static void answer_other(struct member *m, const struct answer *answer)
{
	const uint8_t p = member_index(m, answer->requester);
	struct peer *peer = p == NO_MEMBER ? NULL : &m->peers[p];
	for (uint8_t i = 0; peer != NULL && i < peer->request_count; i++)
		if (is_accepted_move(&peer->requests[i], answer))
			peer->requests[i] = peer->requests[--peer->request_count];
}

void request_answer(struct step *step, const struct answer *answer)
{
	struct member *m = step->m;
	if (answer->requester == m->self_id) {
		answer_own(step, answer);
		return;
	}
	if (m->owed_count == ANSWERS_MAX) {
		for (uint8_t i = 1; i < ANSWERS_MAX; i++)
			m->owed[i - 1] = m->owed[i];
		m->owed_count--;
	}
	m->owed[m->owed_count++] = (struct owed_answer){
	    .answer = *answer,
	    .expires = instant_plus(step->now, span_times(m->timing.lease, ANSWER_KEPT_LEASES)),
	};
	step_changed(step);
}

bool request_is_answered(const struct member *m, const struct asked *asked)
{
	for (uint8_t i = 0; i < m->owed_count; i++)
		if (m->owed[i].answer.requester == asked->requester &&
		    m->owed[i].answer.request == asked->request->id)
			return true;
	return false;
}

/* Returns true if `clear` would do more here than forget failures: it would confirm that something
 * is down whose stop has failed, or give up data that was kept aside. */
static bool clear_takes_a_risk(const struct member *m, uint8_t r)
{
	return r < m->role_count && (m->stray || m->roles[r].claim.may_run ||
	                             m->roles[r].claim.state == CLAIM_RELEASING ||
	                             m->roles[r].replication.status.has_kept);
}

/* A witness often runs on a cheap or shared host, so its word alone neither discards data nor
 * starts a second copy. The member that would act decides this by its own configuration. A witness
 * may still clear its own orphan. */
bool request_is_forbidden(const struct member *m, const struct asked *asked)
{
	const struct request *request = asked->request;
	const uint8_t p = member_index(m, asked->requester);
	if (p == m->setup->self || m->setup->members[p].is_node || request->target != m->self_id)
		return false;
	return request_is_seed(request->kind) || request->kind == REQUEST_REBUILD_COPY ||
	       (request->kind == REQUEST_CLEAR &&
	        clear_takes_a_risk(m, roles_find(m, request->role)));
}

/* Returns the owner's epoch, for which a move is meant, so that the move cannot hit the next owner
 * by mistake. Returns 0 if no node owns the role. Stores the owner's incarnation in
 * *incarnation. */
static uint64_t owner_epoch(const struct step *step, uint8_t r, uint32_t *incarnation)
{
	const struct member *m = step->m;
	uint64_t epoch = 0;
	*incarnation = m->incarnation;
	if (m->roles[r].claim.state == CLAIM_HOLDING || m->roles[r].claim.state == CLAIM_RELEASING)
		epoch = m->roles[r].claim.epoch;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer_role_report *heard = &m->peers[p].roles[r];
		bool owns = heard->known && heard->report.is_candidate &&
		            (heard->report.claim == CLAIM_HOLDING ||
		             heard->report.claim == CLAIM_RELEASING) &&
		            instant_before(step->now, heard->fresh_until);
		if (owns && heard->report.claim_epoch > epoch) {
			epoch = heard->report.claim_epoch;
			*incarnation = heard->stamp.incarnation;
		}
	}
	return epoch;
}

uint64_t restart_follows(uint64_t epoch, uint32_t incarnation)
{
	return (uint64_t)incarnation << 32 | (epoch & UINT32_MAX);
}

uint64_t incarnation_follows(uint32_t incarnation)
{
	return (uint64_t)incarnation + 1;
}

/* Returns the `follows` value for a request to the current incarnation of `target`, or 0 if the
 * target is unreachable. */
static uint64_t target_follows(const struct step *step, uint8_t target)
{
	const struct member *m = step->m;
	if (target == m->setup->self)
		return incarnation_follows(m->incarnation);
	return peer_is_fresh(m, target, step->now)
	           ? incarnation_follows(m->peers[target].heard.incarnation)
	           : 0;
}

static uint64_t follows(const struct step *step, const struct request *request)
{
	const struct member *m = step->m;
	uint8_t target = member_index(m, request->target);
	uint32_t incarnation;
	uint64_t epoch;
	switch (request->kind) {
	case REQUEST_MOVE:
		return owner_epoch(step, roles_find(m, request->role), &incarnation);
	case REQUEST_RESTART:
	case REQUEST_RELOAD:
	case REQUEST_MAINTAIN:
		epoch = owner_epoch(step, roles_find(m, request->role), &incarnation);
		return epoch == 0 ? 0 : restart_follows(epoch, incarnation);
	case REQUEST_STOP:
	case REQUEST_START:
		return m->roles[roles_find(m, request->role)].record.counter;
	case REQUEST_PAUSE:
	case REQUEST_RESUME:
		return target == m->setup->self ? m->pause_counter : m->peers[target].pause_counter;
	case REQUEST_SEED:
	case REQUEST_RESEED:
	case REQUEST_RESEED_BLANK:
		return m->roles[roles_find(m, request->role)].record.in_sync.version;
	case REQUEST_RELOAD_COPY:
	case REQUEST_RESTART_COPY:
	case REQUEST_REBUILD_COPY:
		return target_follows(step, target);
	case REQUEST_CLEAR:
		break;
	}
	return 0;
}

/* Returns true while commands have to wait because this daemon has just started. Such a daemon
 * knows neither the owners, nor what operators decided meanwhile, nor which members are running.
 * The end of the wait needs no timer, because the next heartbeat wakes the member. */
static bool looks_around(const struct step *step)
{
	const struct member *m = step->m;
	if (!peers_are_expected(m, step->now))
		return false;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		if (passive_answers(m, p, step->now))
			continue;
		if (p != m->setup->self && !peer_is_fresh(m, p, step->now))
			return true;
	}
	return false;
}

static void refuse_own(struct step *step, uint8_t i, enum verdict verdict)
{
	struct member *m = step->m;
	struct answer refused = {
	    .requester = m->self_id, .request = m->requests[i].request.id, .verdict = verdict};
	step_answer(step, m->requests[i].handle, refused);
	drop_own(m, i);
}

/* Refuses a stop or start that this member, as the owner, could not store for a long time, and
 * returns true if so. Any owner carries out such a request, so it can be refused for this reason
 * only before another member has heard it. */
static bool refuse_unstorable(struct step *step, uint8_t i)
{
	const struct member *m = step->m;
	const struct request *request = &m->requests[i].request;
	if (request->kind != REQUEST_STOP && request->kind != REQUEST_START)
		return false;
	const struct role *role = &m->roles[roles_find(m, request->role)];
	const bool is_busy =
	    role->operation.active && (request_is_seed(role->operation.kind) || m->disk_fails);
	if (role->claim.state != CLAIM_HOLDING ||
	    instant_reached(step->now, role->claim.lease_end) || (!role->claim.is_held && !is_busy))
		return false;
	const struct answer answer = {.requester = m->self_id,
	                              .request = request->id,
	                              .verdict = role->claim.is_held ? VERDICT_HELD : VERDICT_BUSY,
	                              .target = m->self_id};
	step_log_limited(step, (struct decision){.kind = DECISION_REQUEST_REFUSED,
	                                         .role = role->id,
	                                         .peer = m->setup->self,
	                                         .detail = (uint8_t)answer.verdict,
	                                         .count = (uint32_t)request->kind});
	answer_own(step, &answer);
	return true;
}

/* Completes request `i`, which from now on is part of this member's heartbeats, or refuses it at
 * once. */
static void form(struct step *step, uint8_t i)
{
	struct member *m = step->m;
	struct own_request *own = &m->requests[i];
	own->request.follows = follows(step, &own->request);
	own->is_held_back = false;
	step_changed(step);
	if (refuse_unstorable(step, i))
		return;
	if (request_is_for_copy(own->request.kind) && own->request.follows == 0) {
		refuse_own(step, i, VERDICT_UNREACHABLE);
		return;
	}
	const bool needs_owner =
	    own->request.kind == REQUEST_MOVE || request_is_for_resources(own->request.kind);
	if (!needs_owner || own->request.follows != 0)
		return;
	const struct role *role = &m->roles[roles_find(m, own->request.role)];
	refuse_own(step, i,
	           role->record.wanted == WANTED_STOPPED ? VERDICT_STOPPED : VERDICT_NO_OWNER);
}

void request_submit(struct step *step, const struct event *event)
{
	struct member *m = step->m;
	bool about_role =
	    event->as.request.kind != REQUEST_PAUSE && event->as.request.kind != REQUEST_RESUME;
	uint8_t r = event->as.request.role;
	assert(!about_role || r < m->setup->role_count ||
	       (event->as.request.kind == REQUEST_CLEAR && r < m->role_count));
	for (uint8_t i = 0; event->as.request.limit.ns == 0 && i < m->request_count; i++) {
		if (m->requests[i].handle != event->as.request.handle)
			continue;
		m->requests[i].expires = step->now;
		return;
	}
	if (m->request_count == REQUESTS_MAX) {
		struct answer refused = {.requester = m->self_id, .verdict = VERDICT_TABLE_FULL};
		step_answer(step, event->as.request.handle, refused);
		return;
	}
	m->requests[m->request_count++] = (struct own_request){
	    .request = {.id = (uint64_t)m->incarnation << 32 | ++m->request_counter,
	                .kind = event->as.request.kind,
	                .purpose = event->as.request.purpose,
	                .role = about_role ? m->roles[r].id : 0,
	                .target = event->as.request.target == NO_MEMBER
	                              ? 0
	                              : m->setup->members[event->as.request.target].id},
	    .is_held_back = true,
	    .handle = event->as.request.handle,
	    .expires = instant_plus(step->now, event->as.request.limit),
	};
	if (request_is_for_resources(event->as.request.kind))
		m->requests[m->request_count - 1].request.target = event->as.request.resource;
	const char *note =
	    event->as.request.kind == REQUEST_MAINTAIN ? event->as.request.note : NULL;
	for (size_t i = 0; note != NULL && i < REQUEST_NOTE_BYTES - 1 && note[i] != '\0'; i++)
		m->requests[m->request_count - 1].request.note[i] = byte_of_text((uint8_t)note[i]);
	if (!looks_around(step))
		form(step, m->request_count - 1);
}

void request_hear_answers(struct step *step, const struct heartbeat *page)
{
	for (uint8_t i = 0; i < page->answer_count; i++) {
		const struct answer *answer = &page->answers[i];
		if (answer->requester == step->m->self_id)
			answer_own(step, answer);
		else
			answer_other(step->m, answer);
	}
}

bool requests_are_fresh(const struct member *m, uint8_t peer, struct instant now)
{
	return peer_is_fresh(m, peer, now) &&
	       instant_before(now, m->peers[peer].requests_fresh_until);
}

/* Returns true if the request has this kind, role and target. A `target` of 0 matches any
 * target. */
static bool asks_for(const struct request *request, enum request_kind kind, uint64_t role,
                     uint64_t target)
{
	return request->kind == kind && request->role == role &&
	       (target == 0 || request->target == target);
}

static bool is_pending(const struct member *m, uint8_t r, enum request_kind kind, uint64_t target,
                       struct instant now)
{
	uint64_t role = m->roles[r].id;
	for (uint8_t i = 0; i < m->request_count; i++)
		if (asks_for(&m->requests[i].request, kind, role, target))
			return true;
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer *peer = &m->peers[p];
		if (peer->request_count == 0 || !requests_are_fresh(m, p, now))
			continue;
		for (uint8_t i = 0; i < peer->request_count; i++) {
			struct asked asked = {m->setup->members[p].id, &peer->requests[i]};
			if (asks_for(asked.request, kind, role, target) &&
			    !request_is_answered(m, &asked) && !request_is_forbidden(m, &asked))
				return true;
		}
	}
	return false;
}

bool request_is_pending(const struct member *m, uint8_t r, enum request_kind kind,
                        struct instant now)
{
	return is_pending(m, r, kind, 0, now);
}

bool request_seeds_here(const struct member *m, uint8_t r, struct instant now)
{
	return m->setup->roles[r].copies > 0 &&
	       (is_pending(m, r, REQUEST_SEED, m->self_id, now) ||
	        is_pending(m, r, REQUEST_RESEED, m->self_id, now) ||
	        is_pending(m, r, REQUEST_RESEED_BLANK, m->self_id, now));
}

bool request_wants_owner(const struct member *m, uint8_t r, struct instant now)
{
	return request_is_pending(m, r, REQUEST_START, now) || request_seeds_here(m, r, now);
}

static bool still_asked(const struct member *m, const struct answer *answer)
{
	uint8_t p = member_index(m, answer->requester);
	if (p == NO_MEMBER)
		return false;
	for (uint8_t i = 0; i < m->peers[p].request_count; i++)
		if (m->peers[p].requests[i].id == answer->request)
			return true;
	return false;
}

static void forget_answers(struct step *step)
{
	struct member *m = step->m;
	for (uint8_t i = 0; i < m->owed_count;) {
		if (still_asked(m, &m->owed[i].answer) && !step_reached(step, m->owed[i].expires)) {
			i++;
			continue;
		}
		/* Dropping an answer needs no early heartbeat. */
		m->owed[i] = m->owed[--m->owed_count];
	}
}

/* Returns true if the daemon that was to carry out the request is gone. A restart may take long,
 * but is no longer waited for then. */
static bool is_orphaned(const struct step *step, const struct own_request *own)
{
	const enum request_kind kind = own->request.kind;
	return (request_is_for_resources(kind) || request_is_for_copy(kind)) &&
	       !own->is_held_back && own->request.follows != follows(step, &own->request);
}

static void expire_own(struct step *step)
{
	struct member *m = step->m;
	for (uint8_t i = 0; i < m->request_count;) {
		const bool is_lost = is_orphaned(step, &m->requests[i]);
		if (!is_lost && !step_reached(step, m->requests[i].expires)) {
			i++;
			continue;
		}
		struct answer answer = {.requester = m->self_id,
		                        .verdict = is_lost ? VERDICT_SUPERSEDED : VERDICT_TIMEOUT,
		                        .request = m->requests[i].request.id};
		step_answer(step, m->requests[i].handle, answer);
		drop_own(m, i);
		step_changed(step);
	}
}

bool request_release_held(struct step *step)
{
	if (looks_around(step))
		return false;
	for (uint8_t i = step->m->request_count; i-- > 0;)
		if (step->m->requests[i].is_held_back)
			form(step, i);
	return true;
}

void request_expire(struct step *step)
{
	expire_own(step);
	if (step->m->owed_count > 0)
		forget_answers(step);
}
