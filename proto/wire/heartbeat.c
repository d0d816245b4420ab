/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Validates and copies decoded pages, orders records, and names the values that a page carries.
 */
#include "proto/wire/heartbeat.h"

#include <assert.h>
#include <stddef.h>
#include <string.h>

bool record_newer(const struct record *a, const struct record *than)
{
	if (a->epoch != than->epoch)
		return a->epoch > than->epoch;
	if (a->counter != than->counter)
		return a->counter > than->counter;
	return a->in_sync.version > than->in_sync.version;
}

static enum code check_timing(struct timing timing, struct error *error)
{
	/* No file may set a longer lease or release, and a vote is promised for as long as both
	 * together. */
	const int64_t longest = span_ms(TIMING_MAX_MS).ns;

	if (timing.heartbeat.ns <= 0 || timing.heartbeat.ns > timing.lease.ns)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: its interval of %lld ns must be above 0 and "
		                 "at most the lease",
		                 (long long)timing.heartbeat.ns);
	if (timing.lease.ns > longest)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: its lease time of %lld ns exceeds ten minutes",
		                 (long long)timing.lease.ns);
	if (timing.release.ns <= 0 || timing.release.ns > longest)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: its release time of %lld ns must be above 0 "
		                 "and at most ten minutes",
		                 (long long)timing.release.ns);
	return CODE_OK;
}

/* An incarnation beyond the limit would be echoed by every member that heard it, on pages that all
 * members refuse. */
static bool is_incarnation(uint32_t incarnation)
{
	return incarnation > 0 && incarnation <= INCARNATION_MAX;
}

static enum code check_echo(const struct heartbeat *heartbeat, uint8_t index, struct error *error)
{
	const struct echo *echo = &heartbeat->echoes[index];

	if (echo->member == 0 || echo->member == heartbeat->sender)
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: acknowledgement %u names no member, or the sender itself",
		    index);
	if (!is_incarnation(echo->stamp.incarnation))
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: acknowledgement %u has the impossible "
		                 "incarnation number %u",
		                 index, echo->stamp.incarnation);
	if (echo->path_count > PATHS_MAX)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: acknowledgement %u lists %u networks, at most "
		                 "%d are allowed",
		                 index, echo->path_count, PATHS_MAX);
	for (uint8_t i = 0; i < echo->path_count; i++)
		if (echo->paths[i].loss_percent > 100)
			return error_set(error, CODE_INVALID,
			                 "invalid heartbeat: acknowledgement %u reports for "
			                 "network %u an impossible packet loss of %u %%",
			                 index, i, echo->paths[i].loss_percent);
	for (uint8_t i = 0; i < index; i++)
		if (heartbeat->echoes[i].member == echo->member)
			return error_set(error, CODE_INVALID,
			                 "invalid heartbeat: acknowledgement %u is for the same "
			                 "member as acknowledgement %u",
			                 index, i);
	return CODE_OK;
}

/* What a request of each kind must name. */
static const struct {
	bool role, target;
} request_needs[REQUEST_KINDS] = {
    [REQUEST_MOVE] = {.role = true},
    [REQUEST_STOP] = {.role = true},
    [REQUEST_START] = {.role = true},
    [REQUEST_PAUSE] = {.target = true},
    [REQUEST_RESUME] = {.target = true},
    [REQUEST_CLEAR] = {.role = true, .target = true},
    [REQUEST_RESTART] = {.role = true},
    [REQUEST_RELOAD] = {.role = true},
    [REQUEST_MAINTAIN] = {.role = true},
    [REQUEST_SEED] = {.role = true, .target = true},
    [REQUEST_RESEED] = {.role = true, .target = true},
    [REQUEST_RELOAD_COPY] = {.role = true, .target = true},
    [REQUEST_RESTART_COPY] = {.role = true, .target = true},
    [REQUEST_REBUILD_COPY] = {.role = true, .target = true},
    [REQUEST_RESEED_BLANK] = {.role = true, .target = true},
};

static enum code check_request(const struct heartbeat *heartbeat, uint8_t index,
                               struct error *error)
{
	const struct request *request = &heartbeat->requests[index];

	if (request->id == 0)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: operator request %u has id 0", index);
	if ((unsigned)request->kind >= REQUEST_KINDS)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: operator request %u is of unknown kind %u",
		                 index, (unsigned)request->kind);
	if ((unsigned)request->purpose >= (request->kind == REQUEST_MOVE ? MOVE_PURPOSES : 1))
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: operator request %u has the unknown purpose code %u", index,
		    (unsigned)request->purpose);
	if ((request->role != 0) != request_needs[request->kind].role)
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: operator request %u is a %s command with%s a role", index,
		    request_word(request->kind), request->role == 0 ? "out" : "");
	if (request_needs[request->kind].target && request->target == 0)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: operator request %u is a %s command without a "
		                 "target member",
		                 index, request_word(request->kind));
	for (uint8_t i = 0; i < index; i++)
		if (heartbeat->requests[i].id == request->id)
			return error_set(
			    error, CODE_INVALID,
			    "invalid heartbeat: operator request %u has the same id as request %u",
			    index, i);
	return CODE_OK;
}

static enum code check_answer(const struct heartbeat *heartbeat, uint8_t index, struct error *error)
{
	const struct answer *answer = &heartbeat->answers[index];

	if (answer->requester == 0 || answer->request == 0)
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: answer %u is addressed to no member, or to request id 0",
		    index);
	if ((unsigned)answer->verdict >= VERDICTS)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: answer %u has the unknown result code %u",
		                 index, (unsigned)answer->verdict);
	if (answer->verdict == VERDICT_UNFIT && answer->detail >= CONDITION_EFFECTS)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: answer %u has the unknown reason code %u",
		                 index, answer->detail);
	for (uint8_t i = 0; i < index; i++)
		if (heartbeat->answers[i].requester == answer->requester &&
		    heartbeat->answers[i].request == answer->request)
			return error_set(
			    error, CODE_INVALID,
			    "invalid heartbeat: answer %u is for the same request as answer %u",
			    index, i);
	return CODE_OK;
}

/* Only a node of the role may report the facts that decide where the role runs. */
static enum code check_placement(const struct role_report *report, uint8_t index,
                                 struct error *error)
{
	if (report->placed && !report->is_candidate)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u says that an operator moved the "
		                 "role to the sender, which is not one of its nodes",
		                 index);
	if (report->penalty != 0 && !report->is_candidate)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u has a probe penalty, but the "
		                 "sender is not one of the role's nodes",
		                 index);
	if (report->no_takeover != CONDITION_NONE && !report->is_candidate)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u says that the sender is not "
		                 "ready, but it is not one of the role's nodes",
		                 index);
	if (report->copy.state != COPY_UNKNOWN && !report->is_candidate)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u reports replicated data, but "
		                 "the sender is not one of the role's nodes",
		                 index);
	return CODE_OK;
}

static enum code check_claim(const struct role_report *report, uint8_t index, struct error *error)
{
	if ((unsigned)report->claim >= CLAIM_STATES)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u has the unknown claim state %u",
		                 index, (unsigned)report->claim);
	if ((unsigned)report->effect >= CONDITION_EFFECTS)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u has the unknown reason code %u",
		                 index, (unsigned)report->effect);
	if ((unsigned)report->phase >= ROLE_PHASES)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u has the unknown phase code %u",
		                 index, (unsigned)report->phase);
	if (report->claim != CLAIM_NONE && !report->is_candidate)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u is in state %s, but the sender "
		                 "is not one of the role's nodes",
		                 index, claim_word(report->claim));
	if (report->successor != 0 && !report->is_candidate)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u names a next owner, but the "
		                 "sender is not one of the role's nodes",
		                 index);
	if (report->fences && !report->is_candidate)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u asks for fencing, but the "
		                 "sender is not one of the role's nodes",
		                 index);
	if (report->may_run && report->claim != CLAIM_RELEASING)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u says that the role may still "
		                 "run, but the sender is not releasing it",
		                 index);
	if (report->expired && report->claim != CLAIM_RELEASING)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u reports an expired lease, but "
		                 "the sender is not releasing the role",
		                 index);
	if (report->release.ns != 0 && report->claim == CLAIM_NONE)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u has a release of its own, but "
		                 "the sender does not claim the role",
		                 index);
	if (report->in_maintenance && report->claim != CLAIM_HOLDING)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u reports maintenance, but the "
		                 "sender does not own the role",
		                 index);
	if (check_placement(report, index, error) != CODE_OK)
		return CODE_INVALID;
	if (report->claim != CLAIM_NONE && report->claim_epoch == 0)
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: role entry %u is in state %s, but has no epoch number",
		    index, claim_word(report->claim));
	if (report->claim != CLAIM_NONE && report->successor != 0)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u is in state %s, but already "
		                 "names a next owner",
		                 index, claim_word(report->claim));
	return CODE_OK;
}

static enum code check_role(const struct heartbeat *heartbeat, uint8_t index, struct error *error)
{
	const struct role_report *report = &heartbeat->roles[index];
	enum code code = check_claim(report, index, error);

	if (code != CODE_OK)
		return code;
	if (report->role == 0 && report->number == 0)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u has role id 0", index);
	if (report->top > EPOCH_MAX || report->granted > EPOCH_MAX ||
	    report->claim_epoch > EPOCH_MAX || report->record.epoch > EPOCH_MAX)
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: role entry %u has an impossibly large epoch number", index);
	if (report->holder != 0 &&
	    (report->granted == 0 || !is_incarnation(report->by.incarnation)))
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u has a vote without a valid "
		                 "epoch or incarnation number",
		                 index);
	if (report->holder == 0 && (report->granted != 0 || report->by.incarnation != 0 ||
	                            report->by.seq != 0 || report->endless))
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: role entry %u has a vote that is granted to no member",
		    index);
	if (report->record.wanted != WANTED_STARTED && report->record.wanted != WANTED_STOPPED)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: role entry %u has the unknown target state %u "
		                 "(neither started nor stopped)",
		                 index, (unsigned)report->record.wanted);
	return CODE_OK;
}

/* Brief reports come in the order of their numbers, so they need no search. */
static enum code check_roles_differ(const struct heartbeat *heartbeat, struct error *error)
{
	const struct role_report *roles = heartbeat->roles;
	uint8_t highest = 0;

	for (uint8_t r = 0; r < heartbeat->role_count; r++) {
		if (roles[r].number > highest) {
			highest = roles[r].number;
			continue;
		}
		for (uint8_t i = 0; i < r; i++)
			if (roles[i].role == roles[r].role && roles[i].number == roles[r].number)
				return error_set(error, CODE_INVALID,
				                 "invalid heartbeat: role entry %u is for the same "
				                 "role as entry %u",
				                 r, i);
	}
	return CODE_OK;
}

static enum code check_fenced(const struct heartbeat *heartbeat, uint8_t index, struct error *error)
{
	const struct fenced *fenced = &heartbeat->fenced[index];

	if (fenced->member == 0 || fenced->member == heartbeat->sender)
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: fencing report %u names no member, or the sender itself",
		    index);
	if (!is_incarnation(fenced->incarnation))
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: fencing report %u has the impossible incarnation number %u",
		    index, fenced->incarnation);
	for (uint8_t i = 0; i < index; i++)
		if (heartbeat->fenced[i].member == fenced->member)
			return error_set(error, CODE_INVALID,
			                 "invalid heartbeat: fencing report %u is for the same "
			                 "member as report %u",
			                 index, i);
	return CODE_OK;
}

static enum code check_released(const struct heartbeat *heartbeat, uint8_t index,
                                struct error *error)
{
	const struct released *released = &heartbeat->released[index];

	if (released->member == 0 || released->role == 0)
		return error_set(
		    error, CODE_INVALID,
		    "invalid heartbeat: role release report %u names no member or no role", index);
	return CODE_OK;
}

/* Every list of a page: how long it may be and what each entry must satisfy. */
static const struct list {
	const char *name;
	uint8_t most;
	size_t count_at; /* offset of the uint8_t count in struct heartbeat */
	enum code (*check)(const struct heartbeat *heartbeat, uint8_t index, struct error *error);
} lists[] = {
    {"echoes", MEMBERS_MAX, offsetof(struct heartbeat, echo_count), check_echo},
    {"requests", REQUESTS_MAX, offsetof(struct heartbeat, request_count), check_request},
    {"answers", ANSWERS_MAX, offsetof(struct heartbeat, answer_count), check_answer},
    {"roles", PAGE_ROLES_MAX, offsetof(struct heartbeat, role_count), check_role},
    {"fenced", MEMBERS_MAX, offsetof(struct heartbeat, fenced_count), check_fenced},
    {"released", RELEASED_MAX, offsetof(struct heartbeat, released_count), check_released},
};

static enum code check_list(const struct heartbeat *heartbeat, const struct list *list,
                            struct error *error)
{
	uint8_t count = *((const uint8_t *)heartbeat + list->count_at);

	if (count > list->most)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: it has %u %s, at most %u are allowed", count,
		                 list->name, list->most);
	for (uint8_t i = 0; i < count; i++) {
		enum code code = list->check(heartbeat, i, error);
		if (code != CODE_OK)
			return code;
	}
	return CODE_OK;
}

enum code heartbeat_check(const struct heartbeat *heartbeat, struct error *error)
{
	if (heartbeat->unsure_epoch > EPOCH_MAX)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: the epoch number up to which the sender is "
		                 "unsure of its votes is too large");
	if (heartbeat->cluster == 0 || heartbeat->sender == 0)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: its cluster id or sender id is 0");
	if (!is_incarnation(heartbeat->stamp.incarnation))
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: its sender has the impossible incarnation %u",
		                 heartbeat->stamp.incarnation);
	if (heartbeat->has_clock && (heartbeat->clock.ns < 0 || heartbeat->clock.ns > CLOCK_MAX_NS))
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: the sender's clock value is out of range");
	if (heartbeat->disarm.left_ms > DISARM_MAX_MS)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: it announces cluster maintenance for %u ms, "
		                 "at most %d are allowed",
		                 heartbeat->disarm.left_ms, DISARM_MAX_MS);
	enum code code = check_timing(heartbeat->timing, error);
	if (code != CODE_OK)
		return code;
	if (!heartbeat->has_requests && heartbeat->request_count + heartbeat->answer_count > 0)
		return error_set(error, CODE_INVALID,
		                 "invalid heartbeat: it has operator requests on a page that is "
		                 "marked as having none");
	for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
		code = check_list(heartbeat, &lists[i], error);
		if (code != CODE_OK)
			return code;
	}
	return check_roles_differ(heartbeat, error);
}

const char *claim_word(enum claim_state state)
{
	static const char *const words[CLAIM_STATES] = {
	    [CLAIM_NONE] = "none",
	    [CLAIM_SEEKING] = "seeking",
	    [CLAIM_HOLDING] = "holding",
	    [CLAIM_RELEASING] = "releasing",
	};
	return words[state];
}

const char *phase_word(enum role_phase phase)
{
	static const char *const words[ROLE_PHASES] = {
	    [PHASE_DOWN] = "down",
	    [PHASE_STARTING] = "starting",
	    [PHASE_UP] = "up",
	    [PHASE_STOPPING] = "stopping",
	};
	return words[phase];
}

const char *resource_word(enum resource_state state)
{
	static const char *const words[RESOURCE_STATES] = {
	    [RESOURCE_DOWN] = "down",     [RESOURCE_STARTING] = "starting",
	    [RESOURCE_UP] = "up",         [RESOURCE_STOPPING] = "stopping",
	    [RESOURCE_FAILED] = "failed", [RESOURCE_STOPPED] = "stopped",
	    [RESOURCE_STRAY] = "stray",   [RESOURCE_WAS_STRAY] = "was-stray",
	};
	return words[state];
}

const char *wanted_word(enum wanted wanted)
{
	static const char *const words[] = {
	    [WANTED_STARTED] = "started",
	    [WANTED_STOPPED] = "stopped",
	};
	return words[wanted];
}

const char *request_word(enum request_kind kind)
{
	static const char *const words[REQUEST_KINDS] = {
	    [REQUEST_MOVE] = "move",
	    [REQUEST_STOP] = "stop",
	    [REQUEST_START] = "start",
	    [REQUEST_PAUSE] = "pause",
	    [REQUEST_RESUME] = "resume",
	    [REQUEST_CLEAR] = "clear",
	    [REQUEST_RESTART] = "restart",
	    [REQUEST_RELOAD] = "reload",
	    [REQUEST_SEED] = "seed",
	    [REQUEST_RESEED] = "accept-data-loss",
	    [REQUEST_MAINTAIN] = "maintenance",
	    [REQUEST_RELOAD_COPY] = "reload-copy",
	    [REQUEST_RESTART_COPY] = "restart-copy",
	    [REQUEST_REBUILD_COPY] = "rebuild",
	    [REQUEST_RESEED_BLANK] = "accept-total-loss",
	};
	return words[kind];
}

const char *verdict_word(enum verdict verdict)
{
	static const char *const words[VERDICTS] = {
	    [VERDICT_ACCEPTED] = "accepted",
	    [VERDICT_ALREADY] = "already",
	    [VERDICT_UNLISTED] = "not-listed",
	    [VERDICT_PAUSED] = "paused",
	    [VERDICT_UNREACHABLE] = "unreachable",
	    [VERDICT_UNFIT] = "unfit",
	    [VERDICT_MISMATCH] = "config-differs",
	    [VERDICT_NO_TARGET] = "no-target",
	    [VERDICT_BUSY] = "busy",
	    [VERDICT_SUPERSEDED] = "superseded",
	    [VERDICT_STOPPED] = "stopped",
	    [VERDICT_NO_OWNER] = "no-owner",
	    [VERDICT_TIMEOUT] = "time-out",
	    [VERDICT_TABLE_FULL] = "table-full",
	    [VERDICT_HELD] = "no-majority",
	    [VERDICT_FAILED] = "failed",
	    [VERDICT_NOT_UP] = "not-up",
	    [VERDICT_UNSUPPORTED] = "unsupported",
	    [VERDICT_DATA_UNSEEN] = "data-unseen",
	    [VERDICT_DATA_EXISTS] = "data-exists",
	    [VERDICT_PRIMARY] = "primary",
	    [VERDICT_MAINTENANCE] = "maintenance",
	};
	return words[verdict];
}

/* The parts of a page before and after its role reports. */

enum {
	BEFORE = offsetof(struct heartbeat, roles),
	BEHIND = BEFORE + PAGE_ROLES_MAX * sizeof(struct role_report),
};

void heartbeat_clear(struct heartbeat *page)
{
	memset(page, 0, BEFORE);
	memset((uint8_t *)page + BEHIND, 0, sizeof *page - BEHIND);
}

void heartbeat_copy(struct heartbeat *to, const struct heartbeat *from)
{
	assert(from->role_count <= PAGE_ROLES_MAX);
	memcpy(to, from, BEFORE + from->role_count * sizeof from->roles[0]);
	memcpy((uint8_t *)to + BEHIND, (const uint8_t *)from + BEHIND, sizeof *to - BEHIND);
}
