/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Carries out an operator's reload, restart or rebuild of the local copy. A command only names the
 * verb that it needs next, and replica/order.c decides when it may run. Each verb is tried once.
 *
 * A replica first asks the primary to drop it from the in-sync set, so that no write waits for it.
 * A rebuild then needs the same permit as any other (R6 in replica/in_sync.c).
 */
#include "proto/policy/copy_command.h"

#include "proto/replica/copy.h"
#include "proto/state/peers.h"

static const enum copy_verb first_verbs[REQUEST_KINDS] = {
    [REQUEST_RELOAD_COPY] = VERB_RELOAD,
    [REQUEST_RESTART_COPY] = VERB_STOP,
    [REQUEST_REBUILD_COPY] = VERB_REBUILD,
};

static void finish(struct step *step, struct copy_command *command, enum verdict verdict)
{
	command->verb = VERB_STATUS;
	command->answer.verdict = verdict;
	request_answer(step, &command->answer);
	step_changed(step);
}

static enum verdict judge_reload(const struct member *m, uint8_t r)
{
	const struct copy_status *status = &m->roles[r].replication.status;
	if ((status->state != COPY_PRIMARY && status->state != COPY_REPLICA) || status->data == 0 ||
	    copy_needs_rebuild(m, r))
		return VERDICT_NOT_UP;
	return status->can_reload ? VERDICT_ACCEPTED : VERDICT_UNSUPPORTED;
}

/* Judges a request for the local copy. A rebuild replaces any other pending command, because it is
 * the remedy for a restart that never ends. */
static enum verdict judge(const struct step *step, uint8_t r, const struct request *request)
{
	const struct member *m = step->m;
	const enum copy_verb pending = m->roles[r].replication.command.verb;
	const bool is_rebuild = request->kind == REQUEST_REBUILD_COPY;
	if (request->follows != incarnation_follows(m->incarnation))
		return VERDICT_SUPERSEDED;
	if (is_rebuild ? pending == VERB_REBUILD : pending != VERB_STATUS)
		return VERDICT_BUSY;
	if (request->kind == REQUEST_RELOAD_COPY)
		return judge_reload(m, r);
	if (m->roles[r].phase != PHASE_DOWN)
		return VERDICT_PRIMARY;
	if (copy_is_in_maintenance(m, r, step->now))
		return VERDICT_MAINTENANCE;
	if (copy_primary(m, r, step->now) == NO_MEMBER)
		return VERDICT_NO_OWNER;
	return is_rebuild || !copy_needs_rebuild(m, r) ? VERDICT_ACCEPTED : VERDICT_NOT_UP;
}

enum verdict copy_command_begin(struct step *step, const struct asked *asked)
{
	struct member *m = step->m;
	const struct request *request = asked->request;
	const uint8_t r = roles_find(m, request->role);
	if (!copy_is_here(m, r))
		return VERDICT_MISMATCH;
	struct copy_command *command = &m->roles[r].replication.command;
	if (command->answer.requester == asked->requester &&
	    command->answer.request == request->id) {
		if (command->verb == VERB_STATUS) /* the answer has expired before it arrived */
			request_answer(step, &command->answer);
		return VERDICT_ACCEPTED;
	}
	const enum verdict verdict = judge(step, r, request);
	if (verdict != VERDICT_ACCEPTED)
		return verdict;
	if (command->verb != VERB_STATUS)
		finish(step, command, VERDICT_SUPERSEDED);
	*command = (struct copy_command){.verb = first_verbs[request->kind],
	                                 .epoch = m->roles[r].record.epoch,
	                                 .answer = {.requester = asked->requester,
	                                            .request = request->id,
	                                            .target = m->self_id}};
	step_changed(step);
	return VERDICT_ACCEPTED;
}

/* Finishes a command once the driver's status shows the outcome of the copy's start. A replica may
 * replay for a long time before it reports that it runs. */
static void hear_of_start(struct step *step, struct copy_command *command,
                          const struct copy_status *status)
{
	if (status->state == COPY_STARTING ||
	    (copy_is_stopped(status->state) && status->verb != VERB_START))
		return;
	command->answer.detail = status->has_pending_restart;
	finish(step, command, status->state == COPY_REPLICA ? VERDICT_ACCEPTED : VERDICT_FAILED);
}

void copy_command_hear(struct step *step, uint8_t r, const struct copy_status *status)
{
	struct role *role = &step->m->roles[r];
	struct copy_command *command = &role->replication.command;
	const bool is_whole = status->data == role->record.in_sync.data &&
	                      status->state != COPY_EMPTY && status->state != COPY_DIVERGED &&
	                      status->state != COPY_BROKEN && status->state != COPY_UNRESPONSIVE;
	if (command->verb == VERB_START)
		hear_of_start(step, command, status);
	else if (command->verb == VERB_STATUS || status->verb != command->verb ||
	         !status->is_requested)
		return;
	else if (command->verb == VERB_STOP && copy_is_stopped(status->state))
		command->verb = VERB_START;
	else if (command->verb == VERB_STOP || status->has_failed || !is_whole)
		finish(step, command, VERDICT_FAILED);
	else
		finish(step, command, VERDICT_ACCEPTED);
}

/* A copy that is still in the in-sync set has to take over from a lost primary. A copy that has
 * left the set waits for the primary, so that a reload of the daemon there does not undo a long
 * rebuild. */
void copy_command_update(struct step *step, uint8_t r)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	struct copy_command *command = &role->replication.command;
	if (!copy_is_withdrawing(m, r))
		return;
	const bool may_take_over = set_has(copy_set_members(m, r), m->setup->self) &&
	                           copy_primary(m, r, step->now) == NO_MEMBER;
	if (may_take_over || command->epoch != role->record.epoch ||
	    role->record.wanted == WANTED_STOPPED)
		finish(step, command, VERDICT_SUPERSEDED);
}
