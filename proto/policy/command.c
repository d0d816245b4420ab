/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Carries out commands, as the owner of the role or as the node that a command is about. A refusal
 * comes before anything stops. A stop or start is confirmed only when a majority of disks holds it.
 * request.c describes how commands and answers travel.
 */
#include "proto/policy/command.h"

#include <assert.h>

#include "proto/lease/record.h"
#include "proto/policy/copy_command.h"
#include "proto/policy/election.h"
#include "proto/policy/maintenance.h"
#include "proto/policy/quarantine.h"
#include "proto/policy/rank.h"
#include "proto/policy/request.h"
#include "proto/replica/copy.h"
#include "proto/replica/in_sync.h"
#include "proto/state/peers.h"
#include "proto/state/step.h"

/*
 * A restart or a reload travels as any other request, but is answered only when the resources have
 * carried it out. Until then the requester repeats the request in its heartbeats, so the owner
 * remembers the last such request of each role. The owner forgets that when its daemon restarts;
 * therefore a request names the incarnation that it is meant for.
 */

static void answer_restart(struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	const struct answer answer = {.requester = role->restart.requester,
	                              .request = role->restart.request,
	                              .verdict = role->restart_verdict,
	                              .target = step->m->self_id};
	request_answer(step, &answer);
}

static void finish_restart(struct step *step, uint8_t r, enum verdict verdict)
{
	struct role *role = &step->m->roles[r];
	role->restart.active = false;
	role->restart_verdict = verdict;
	answer_restart(step, r);
}

/* Begins a restart or reload on the role's owner, for a request that has no answer yet.
 * VERDICT_ACCEPTED means that it is under way and will be answered here. The caller has to send any
 * other verdict. */
static enum verdict restart_begin(struct step *step, uint8_t r, const struct asked *asked)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	const struct request *request = asked->request;
	if (role->restart.requester == asked->requester && role->restart.request == request->id) {
		if (!role->restart.active) /* the answer expired while the requester was cut off */
			answer_restart(step, r);
		return VERDICT_ACCEPTED;
	}
	if (request->follows != restart_follows(role->claim.epoch, m->incarnation))
		return VERDICT_SUPERSEDED;
	if (role->restart.active)
		return VERDICT_BUSY;
	/* A restart is the way to fix a role that has failed during maintenance. */
	if (role->phase != PHASE_UP && !role->claim.policy.failure_due)
		return VERDICT_NOT_UP;
	role->restart = (struct operation){.active = true,
	                                   .requester = asked->requester,
	                                   .request = request->id,
	                                   .kind = request->kind};
	step_log_limited(step, (struct decision){.kind = DECISION_RESTARTING,
	                                         .role = role->id,
	                                         .epoch = role->claim.epoch,
	                                         .peer = member_index(m, asked->requester),
	                                         .detail = request->kind == REQUEST_RELOAD});
	step_restart(step, r, request);
	return VERDICT_ACCEPTED;
}

void restart_ended(struct step *step, uint8_t r, enum verdict verdict)
{
	const struct role *role = &step->m->roles[r];
	if (role->restart.active && role->claim.state == CLAIM_HOLDING)
		finish_restart(step, r, verdict);
}

/* Answers a restart whose role is being released. */
static void restart_update(struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	if (!role->restart.active || role->claim.state == CLAIM_HOLDING)
		return;
	const bool has_failed = !role->claim.forced && role->claim.reason == RELEASE_FAILED;
	finish_restart(step, r, has_failed ? VERDICT_FAILED : VERDICT_SUPERSEDED);
}

static void give_verdict(struct step *step, const struct asked *asked, enum verdict verdict,
                         uint8_t detail, uint64_t target)
{
	struct answer answer = {.requester = asked->requester,
	                        .request = asked->request->id,
	                        .verdict = verdict,
	                        .detail = detail,
	                        .target = target};
	if (verdict != VERDICT_ACCEPTED && verdict != VERDICT_ALREADY)
		step_log_limited(step,
		                 (struct decision){.kind = DECISION_REQUEST_REFUSED,
		                                   .role = asked->request->role,
		                                   .peer = member_index(step->m, asked->requester),
		                                   .detail = (uint8_t)verdict,
		                                   .count = (uint32_t)asked->request->kind});
	request_answer(step, &answer);
}

static bool is_operation(const struct operation *operation, const struct asked *asked)
{
	return operation->active && operation->requester == asked->requester &&
	       operation->request == asked->request->id;
}

static struct operation operation_of(const struct asked *asked, bool already)
{
	return (struct operation){.active = true,
	                          .requester = asked->requester,
	                          .request = asked->request->id,
	                          .kind = asked->request->kind,
	                          .already = already};
}

/* --- carried out by the owner of the role */

static enum verdict judge_target(const struct step *step, uint8_t r, uint8_t target,
                                 uint8_t *detail)
{
	const struct member *m = step->m;
	if (target == NO_MEMBER || !member_is_listed(m, r, target))
		return VERDICT_UNLISTED;
	struct standing standing = rank_standing(m, r, target, step->now);
	if (!standing.reachable)
		return VERDICT_UNREACHABLE;
	if (standing.known && standing.effect == BARS_PAUSED)
		return VERDICT_PAUSED;
	*detail = (uint8_t)condition_general(standing.condition);
	if (!rank_is_ready(standing))
		return VERDICT_UNFIT;
	if (standing.mismatch)
		return VERDICT_MISMATCH;
	if (m->peers[target].readiness.disk_fails) {
		*detail = CONDITION_DISK;
		return VERDICT_UNFIT;
	}
	struct constraint constraint;
	if (rank_move(m, r, member_bit(target), step->now, &constraint) == target)
		return VERDICT_ACCEPTED;
	*detail = CONDITION_CONSTRAINT;
	return VERDICT_UNFIT;
}

static uint8_t best_target(const struct step *step, uint8_t r)
{
	struct constraint constraint;
	return rank_move(step->m, r, rank_targets(step->m, r, step->now), step->now, &constraint);
}

static void move(struct step *step, uint8_t r, const struct asked *asked)
{
	struct member *m = step->m;
	const struct role *role = &m->roles[r];
	const struct request *request = asked->request;
	if (request->target == m->self_id && role->claim.state == CLAIM_HOLDING) {
		give_verdict(step, asked, VERDICT_ALREADY, 0, m->self_id);
		return;
	}
	const bool vacates = request->purpose == MOVE_VACATES && m->paused;
	enum verdict verdict = VERDICT_ACCEPTED;
	uint8_t detail = 0, target = NO_MEMBER;
	if (request->follows != role->claim.epoch)
		verdict = VERDICT_SUPERSEDED;
	else if (role->claim.state == CLAIM_RELEASING || role->operation.active)
		verdict = VERDICT_BUSY;
	else if (role->record.wanted == WANTED_STOPPED)
		verdict = VERDICT_STOPPED;
	else if (request->target != 0)
		verdict = judge_target(step, r, target = member_index(m, request->target), &detail);
	else if ((target = best_target(step, r)) == NO_MEMBER && !vacates)
		verdict = VERDICT_NO_TARGET;
	if (target != NO_MEMBER &&
	    (verdict == VERDICT_ACCEPTED ||
	     (verdict == VERDICT_UNFIT && condition_row(detail)->effect == BARS_UNTIL_SYNC))) {
		const enum move_wait wait =
		    in_sync_prepare_move(step, r, target, asked->requester, request->id);
		if (wait == MOVE_WAIT)
			return;
		verdict = wait == MOVE_BUSY ? VERDICT_BUSY : verdict;
	}
	uint64_t target_id = target == NO_MEMBER ? request->target : m->setup->members[target].id;
	give_verdict(step, asked, verdict, detail, target_id);
	if (verdict == VERDICT_ACCEPTED)
		election_move(step, r, target_id, member_index(step->m, asked->requester),
		              request->purpose);
}

static void set_wanted(struct step *step, uint8_t r, const struct asked *asked)
{
	struct role *role = &step->m->roles[r];
	enum wanted wanted = asked->request->kind == REQUEST_STOP ? WANTED_STOPPED : WANTED_STARTED;
	/* This owner must not overwrite a later owner's decision that is already known. */
	if (role->claim.state == CLAIM_RELEASING || record_is_last(&role->record) ||
	    role->record.epoch > role->claim.epoch)
		return; /* the next owner will carry out the command */
	/* The next owner may have heard the request, and would carry it out in spite of a refusal.
	 * So the request waits until it can be stored, or its requester gives up. */
	if (role->operation.active || role->claim.is_held)
		return;
	bool already = role->record.wanted == wanted;
	if (!already && !record_is_followed(&role->record, asked->request->follows)) {
		give_verdict(step, asked, VERDICT_SUPERSEDED, 0, 0);
		return;
	}
	role->operation = operation_of(asked, already);
	if (!already) {
		record_write(step, r, wanted);
		step_log_limited(
		    step, (struct decision){.kind = DECISION_WANTED,
		                            .role = role->id,
		                            .epoch = role->claim.epoch,
		                            .detail = (uint8_t)wanted,
		                            .peer = member_index(step->m, asked->requester)});
	} else if (wanted == WANTED_STARTED && role->phase == PHASE_DOWN) {
		role->failures = 0; /* an operator's start means: retry now */
		role->retry_at = step->now;
	}
}

/* Judges a request to seed the role or to accept data loss. No data is given up while a copy with
 * every acknowledged write can run. */
static enum verdict judge_seed(const struct step *step, uint8_t r, const struct request *request)
{
	const struct member *m = step->m;
	const struct role *role = &m->roles[r];
	if (!copy_is_here(m, r))
		return VERDICT_MISMATCH;
	if (request->kind == REQUEST_SEED && role->record.in_sync.data != 0)
		return VERDICT_ALREADY;
	if (role->phase != PHASE_DOWN || !copy_is_unfit(m, r, step->now))
		return request->target == m->self_id ? VERDICT_ALREADY : VERDICT_SUPERSEDED;
	if (role->operation.active)
		return VERDICT_BUSY;
	if (request->follows != role->record.in_sync.version ||
	    role->record.epoch != role->claim.epoch || rank_targets(m, r, step->now) != 0)
		return VERDICT_SUPERSEDED;
	if (role->record.in_sync.data != 0 && role->record.wanted == WANTED_STOPPED)
		return VERDICT_STOPPED;
	if (role->replication.status.state == COPY_BROKEN)
		return VERDICT_FAILED;
	return m->paused ? VERDICT_PAUSED : VERDICT_ACCEPTED;
}

/* Returns true if seeding would overwrite no other copy. The voters may know of no data only
 * because they have lost their state, so a plain seed has to see every other copy. Otherwise
 * refuses the request, unless it only has to wait for a driver. */
static bool seed_replaces_nothing(struct step *step, uint8_t r, const struct asked *asked)
{
	const struct seed_obstacles found = copy_seed_obstacles(step->m, r, step->now);
	const struct {
		uint16_t nodes;
		enum verdict verdict;
		enum refusal refusal;
	} rows[] = {{found.seeded, VERDICT_DATA_EXISTS, REFUSAL_PLAIN},
	            {found.used, VERDICT_DATA_EXISTS, REFUSAL_USER_DATA},
	            {found.unseen, VERDICT_DATA_UNSEEN, REFUSAL_PLAIN}};
	for (unsigned i = 0; i < sizeof rows / sizeof *rows; i++) {
		if (rows[i].nodes == 0)
			continue;
		give_verdict(step, asked, rows[i].verdict, (uint8_t)rows[i].refusal,
		             step->m->setup->members[__builtin_ctz(rows[i].nodes)].id);
		return false;
	}
	return found.pending == 0;
}

/* Returns true unless a role that has had data would continue from a new installation. That looks
 * like data, but is what a failed upgrade or restore leaves, and the operator has accepted only the
 * loss of some writes. Otherwise refuses the request, unless it has to wait for the driver. */
static bool reseed_keeps_something(struct step *step, uint8_t r, const struct asked *asked)
{
	const struct role *role = &step->m->roles[r];
	const struct copy_status *status = &role->replication.status;
	if (role->record.in_sync.data == 0)
		return true;
	if (status->state == COPY_UNKNOWN || status->state == COPY_UNRESPONSIVE)
		return false;
	if (status->data != 0 || status->state == COPY_EMPTY || status->user_data != USER_DATA_NONE)
		return true;
	give_verdict(step, asked, VERDICT_DATA_EXISTS, REFUSAL_BLANK, step->m->self_id);
	return false;
}

/* Carries out a seed request. The target node acquires the role for that purpose. */
static void seed(struct step *step, uint8_t r, const struct asked *asked)
{
	struct role *role = &step->m->roles[r];
	const struct request *request = asked->request;
	if (role->claim.state == CLAIM_RELEASING || record_is_last(&role->record) ||
	    (request->target != step->m->self_id && role->phase != PHASE_UP))
		return;
	const enum verdict verdict = judge_seed(step, r, request);
	if (verdict != VERDICT_ACCEPTED) {
		give_verdict(step, asked, verdict, 0, request->target);
		return;
	}
	if (request->kind == REQUEST_SEED && !seed_replaces_nothing(step, r, asked))
		return;
	if (request->kind == REQUEST_RESEED && !reseed_keeps_something(step, r, asked))
		return;
	role->operation = operation_of(asked, false);
	in_sync_seed(step, r);
}

static void restart(struct step *step, uint8_t r, const struct asked *asked)
{
	const enum verdict verdict = restart_begin(step, r, asked);
	if (verdict != VERDICT_ACCEPTED)
		give_verdict(step, asked, verdict, 0, step->m->self_id);
}

/* Judges a maintenance request. An owner's shell sends no request for its own roles, so a request
 * from this member means that the role has moved. */
static enum verdict judge_maintenance(const struct member *m, uint8_t r, uint8_t requester,
                                      const struct request *request)
{
	const struct role *role = &m->roles[r];
	if (requester == m->setup->self ||
	    request->follows != restart_follows(role->claim.epoch, m->incarnation))
		return VERDICT_SUPERSEDED;
	if (role->claim.state != CLAIM_HOLDING || role->phase == PHASE_DOWN)
		return VERDICT_NOT_UP;
	/* The requester's file differs, so the file here may lack the named resource. */
	if (maintenance_order_of(request->target).resource != 0 &&
	    m->peers[requester].config_differs)
		return VERDICT_MISMATCH;
	return VERDICT_ACCEPTED;
}

/* Carries out a maintenance request. The answer says how much of the role was in maintenance
 * before. A request comes again if its answer has expired, and must not then undo a later
 * command. */
static void maintain(struct step *step, uint8_t r, const struct asked *asked)
{
	struct member *m = step->m;
	const uint8_t requester = member_index(m, asked->requester);
	const enum verdict verdict = judge_maintenance(m, r, requester, asked->request);
	if (verdict == VERDICT_ACCEPTED &&
	    m->peers[requester].maintained_for != asked->request->id) {
		/* The requester repeats the request, so it can wait for a step with fewer
		 * effects. */
		if (step->out->count >= EFFECTS_MAX - ACTS_MAX)
			return;
		m->peers[requester].maintained_for = asked->request->id;
		step_maintain(step, asked->request);
	}
	give_verdict(step, asked, verdict, (uint8_t)m->roles[r].claim.policy.maintained,
	             m->self_id);
}

static void carry_out_as_owner(struct step *step, const struct asked *asked)
{
	const struct member *m = step->m;
	uint8_t r = roles_find(m, asked->request->role);
	if (r >= m->setup->role_count)
		return;
	const struct role *role = &m->roles[r];
	bool owns = role->claim.state == CLAIM_HOLDING || role->claim.state == CLAIM_RELEASING;
	if (!owns || instant_reached(step->now, role->claim.lease_end) ||
	    is_operation(&role->operation, asked))
		return;
	if (request_is_restart(asked->request->kind))
		restart(step, r, asked);
	else if (asked->request->kind == REQUEST_MAINTAIN)
		maintain(step, r, asked);
	else if (asked->request->kind == REQUEST_STOP || asked->request->kind == REQUEST_START)
		set_wanted(step, r, asked);
	/* A held role has no majority to store the command, or to vote for another owner. */
	else if (role->claim.is_held)
		give_verdict(step, asked, VERDICT_HELD, 0, m->self_id);
	else if (asked->request->kind == REQUEST_MOVE)
		move(step, r, asked);
	else
		seed(step, r, asked);
}

static void finish(struct step *step, uint8_t r, enum verdict verdict)
{
	struct role *role = &step->m->roles[r];
	struct operation *operation = &role->operation;
	const bool is_seed = request_is_seed(operation->kind);
	assert(operation->active);
	operation->active = false;
	if (is_seed && verdict == VERDICT_ACCEPTED)
		step_log(step, (struct decision){
				   .kind = operation->kind == REQUEST_SEED ? DECISION_SEEDED
		                                                           : DECISION_DATA_LOSS,
				   .role = role->id,
				   .epoch = role->claim.epoch,
				   .peer = member_index(step->m, operation->requester)});
	request_answer(step, &(struct answer){.requester = operation->requester,
	                                      .request = operation->request,
	                                      .verdict = verdict,
	                                      .target = is_seed ? step->m->self_id : 0});
}

static void operation_update(struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	const struct leadership *lead = &role->replication.lead;
	if (!role->operation.active || role->claim.state != CLAIM_HOLDING ||
	    instant_reached(step->now, role->claim.lease_end))
		return;
	if (!request_is_seed(role->operation.kind)) {
		if (record_is_decided(step->m, r, step->now))
			finish(step, r,
			       role->operation.already ? VERDICT_ALREADY : VERDICT_ACCEPTED);
	} else if (lead->seed_has_failed) {
		finish(step, r, VERDICT_FAILED);
	} else if (lead->seed == 0 && role->record.epoch == role->claim.epoch &&
	           record_is_decided(step->m, r, step->now)) {
		finish(step, r, VERDICT_ACCEPTED);
	}
}

/* --- carried out by the node that is meant */

static void toggle_paused(struct step *step, uint64_t requester)
{
	struct member *m = step->m;
	m->paused = !m->paused;
	m->is_pause_recalled = false;
	m->pause_counter++;
	m->paused_write_seq = step_persist(step);
	step_changed(step);
	step_log_limited(step,
	                 (struct decision){.kind = m->paused ? DECISION_PAUSED : DECISION_RESUMED,
	                                   .peer = member_index(m, requester)});
}

static void set_paused(struct step *step, const struct asked *asked)
{
	struct member *m = step->m;
	bool paused = asked->request->kind == REQUEST_PAUSE;
	if (is_operation(&m->pausing, asked))
		return;
	if (m->pausing.active) {
		give_verdict(step, asked, VERDICT_BUSY, 0, 0);
		return;
	}
	if (m->paused != paused && asked->request->follows != m->pause_counter) {
		give_verdict(step, asked, VERDICT_SUPERSEDED, 0, 0);
		return;
	}
	if (m->paused != paused && m->disk_fails) {
		give_verdict(step, asked, VERDICT_UNFIT, CONDITION_DISK, 0);
		return;
	}
	m->pausing = operation_of(asked, m->paused == paused);
	if (m->paused != paused)
		toggle_paused(step, asked->requester);
}

/* Clears a role's failures because an operator says that the cause is fixed: the node may try the
 * role again at once. The change reaches the disk with the next snapshot; a crash before that only
 * brings the count back. */
static void clear_failures(struct step *step, const struct asked *asked)
{
	struct member *m = step->m;
	uint8_t r = roles_find(m, asked->request->role);
	if (r >= m->setup->role_count || !member_is_candidate(m, r)) {
		give_verdict(step, asked, VERDICT_UNLISTED, 0, m->self_id);
		return;
	}
	struct role *role = &m->roles[r];
	bool already = role->failures == 0 && step_reached(step, role->retry_at) &&
	               step_reached(step, role->lease_retry_at);
	if (!already) {
		role->failures = role->short_reigns = 0;
		role->retry_at = role->lease_retry_at = step->now;
		step_persist(step);
		step_changed(step);
		step_log_limited(step,
		                 (struct decision){.kind = DECISION_CLEARED,
		                                   .role = role->id,
		                                   .peer = member_index(m, asked->requester)});
	}
	if (quarantine_clear(step) || role->claim.may_run)
		already = false;
	if (copy_clear(m, r))
		already = false;
	step_clear(step, r);
	give_verdict(step, asked, already ? VERDICT_ALREADY : VERDICT_ACCEPTED, 0, m->self_id);
}

static void command_copy(struct step *step, const struct asked *asked)
{
	const enum verdict verdict = copy_command_begin(step, asked);
	if (verdict != VERDICT_ACCEPTED)
		give_verdict(step, asked, verdict, 0, step->m->self_id);
}

/* Answers a pause or resume once the disk has stored or refused it. A refused change is taken back,
 * so a command that fails leaves no trace. */
static void finish_pausing(struct step *step)
{
	struct member *m = step->m;
	const bool is_stored = m->persisted >= m->paused_write_seq;
	if (!m->pausing.active || (!is_stored && !m->disk_fails))
		return;
	m->pausing.active = false;
	struct answer answer = {
	    .requester = m->pausing.requester,
	    .request = m->pausing.request,
	    .verdict = m->pausing.already ? VERDICT_ALREADY : VERDICT_ACCEPTED,
	};
	if (!is_stored) {
		answer.verdict = VERDICT_UNFIT;
		answer.detail = CONDITION_DISK;
		if (!m->pausing.already)
			toggle_paused(step, m->self_id);
	}
	request_answer(step, &answer);
}

static void note_accepted_loss(struct member *m, const struct asked *asked)
{
	const uint8_t r = roles_find(m, asked->request->role);
	if (copy_is_here(m, r) && m->setup->members[member_index(m, asked->requester)].is_node)
		copy_ask_waiver(m, r);
}

static void command_carry_out(struct step *step, const struct asked *asked)
{
	if (request_is_answered(step->m, asked))
		return;
	if (request_is_forbidden(step->m, asked)) {
		give_verdict(step, asked, VERDICT_UNSUPPORTED, REFUSAL_WITNESS, step->m->self_id);
		return;
	}
	switch (asked->request->kind) {
	case REQUEST_MOVE:
	case REQUEST_STOP:
	case REQUEST_START:
	case REQUEST_RESTART:
	case REQUEST_RELOAD:
	case REQUEST_MAINTAIN:
	case REQUEST_SEED:
		carry_out_as_owner(step, asked);
		break;
	case REQUEST_RESEED:
	case REQUEST_RESEED_BLANK:
		note_accepted_loss(step->m, asked);
		carry_out_as_owner(step, asked);
		break;
	case REQUEST_PAUSE:
	case REQUEST_RESUME:
		if (asked->request->target == step->m->self_id)
			set_paused(step, asked);
		break;
	case REQUEST_RELOAD_COPY:
	case REQUEST_RESTART_COPY:
	case REQUEST_REBUILD_COPY:
		if (asked->request->target == step->m->self_id)
			command_copy(step, asked);
		break;
	case REQUEST_CLEAR:
		if (asked->request->target == step->m->self_id)
			clear_failures(step, asked);
		break;
	}
}

/* Carries out this member's requests and those of its peers. The local table is walked from its
 * end, because answering a request removes its entry. */
static void carry_out_all(struct step *step)
{
	struct member *m = step->m;
	for (uint8_t i = m->request_count; i-- > 0;) {
		struct request request = m->requests[i].request;
		struct asked asked = {m->self_id, &request};
		command_carry_out(step, &asked);
	}
	for (uint8_t p = 0; p < m->setup->member_count; p++) {
		const struct peer *peer = &m->peers[p];
		for (uint8_t i = 0; i < peer->request_count; i++) {
			struct asked asked = {m->setup->members[p].id, &peer->requests[i]};
			if (requests_are_fresh(m, p, step->now))
				command_carry_out(step, &asked);
		}
	}
}

/* Answers the commands that have completed, such as those whose record a majority has now
 * stored. */
static void finish_all(struct step *step)
{
	struct member *m = step->m;
	for (uint8_t r = 0; r < m->setup->role_count; r++) {
		operation_update(step, r);
		restart_update(step, r);
		copy_command_update(step, r);
	}
	finish_pausing(step);
}

void command_update(struct step *step)
{
	if (request_release_held(step))
		carry_out_all(step);
	finish_all(step);
	request_expire(step);
}
