/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A restart or a reload travels as any other request, but is answered only when the resources have
 * carried it out. Until then it is repeated in the heartbeats of the member that asked, so the
 * owner remembers the last one of each role. It would not after a restart of its daemon; therefore
 * a request names the incarnation that it is meant for.
 */
#include "proto/policy/restart.h"

#include "proto/policy/request.h"
#include "proto/state/peers.h"

static void answer(struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	const struct answer answer = {.requester = role->restart.requester,
	                              .request = role->restart.request,
	                              .verdict = role->restart_verdict,
	                              .target = step->m->self_id};
	request_answer(step, &answer);
}

static void finish(struct step *step, uint8_t r, enum verdict verdict)
{
	struct role *role = &step->m->roles[r];
	role->restart.active = false;
	role->restart_verdict = verdict;
	answer(step, r);
}

enum verdict restart_begin(struct step *step, uint8_t r, const struct asked *asked)
{
	struct member *m = step->m;
	struct role *role = &m->roles[r];
	const struct request *request = asked->request;
	if (role->restart.requester == asked->requester && role->restart.request == request->id) {
		if (!role->restart.active) /* the answer expired while its receiver was cut off */
			answer(step, r);
		return VERDICT_ACCEPTED;
	}
	if (request->follows != restart_follows(role->claim.epoch, m->incarnation))
		return VERDICT_SUPERSEDED;
	if (role->restart.active)
		return VERDICT_BUSY;
	/* A restart is the way to mend a role that has failed during maintenance. */
	if (role->phase != PHASE_UP && !role->claim.policy.failure_due)
		return VERDICT_NOT_UP;
	role->restart = (struct operation){.active = true,
	                                   .requester = asked->requester,
	                                   .request = request->id,
	                                   .kind = request->kind};
	step_note_of(step, (struct note){.kind = NOTE_RESTARTING,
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
		finish(step, r, verdict);
}

void restart_update(struct step *step, uint8_t r)
{
	const struct role *role = &step->m->roles[r];
	if (!role->restart.active || role->claim.state == CLAIM_HOLDING)
		return;
	const bool has_failed = !role->claim.forced && role->claim.reason == RELEASE_FAILED;
	finish(step, r, has_failed ? VERDICT_FAILED : VERDICT_SUPERSEDED);
}
