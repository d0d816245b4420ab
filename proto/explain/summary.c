/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each summary is a table, in which the first row that holds decides. So the worst rows come first.
 */
#include "proto/explain/summary.h"

#include <stdio.h>
#include <string.h>

#include "proto/base/count.h"
#include "proto/explain/template.h"

const char *severity_word(enum severity severity)
{
	static const char *const words[] = {
	    [SEVERITY_NEUTRAL] = "neutral", [SEVERITY_GOOD] = "good",
	    [SEVERITY_PLANNED] = "planned", [SEVERITY_RISK] = "risk",
	    [SEVERITY_PROBLEM] = "problem",
	};
	return words[severity];
}

enum severity severity_worse(enum severity a, enum severity b)
{
	return a > b ? a : b;
}

struct row {
	bool holds;
	const char *state;
	enum severity severity;
	const char *text; /* a template */
};

/* The last row of a table must hold. */
static struct summary choose(const struct row *row, const struct template_part *parts, size_t count)
{
	while (!row->holds)
		row++;
	struct summary summary = {row->state, row->severity, ""};
	template_expand(row->text, parts, count, summary.text, sizeof summary.text);
	return summary;
}

static bool has(const char *text)
{
	return text[0] != '\0';
}

static enum severity unless_planned(bool is_planned, enum severity otherwise)
{
	return is_planned ? SEVERITY_PLANNED : otherwise;
}

struct summary summary_of_cluster(const struct cluster_facts *facts)
{
	const bool is_at_risk = facts->worst == SEVERITY_RISK;
	const struct row rows[] = {
	    {facts->is_joining, "starting", SEVERITY_NEUTRAL, "starting"},
	    {facts->worst == SEVERITY_PROBLEM, "not-healthy", SEVERITY_PROBLEM, "not healthy"},
	    {is_at_risk && facts->has_single_point_of_failure, "degraded", SEVERITY_RISK,
	     "one more failure would be an outage"},
	    {is_at_risk, "degraded", SEVERITY_RISK, "degraded"},
	    {facts->worst == SEVERITY_PLANNED, "planned", SEVERITY_PLANNED, "planned work"},
	    {true, "healthy", SEVERITY_GOOD, "healthy"},
	};
	return choose(rows, nullptr, 0);
}

/* --- members */

static bool has_silent_path(const struct peer_view *view)
{
	for (uint8_t i = 0; i < view->path_count; i++)
		if (!view->paths[i].heard)
			return true;
	return false;
}

/* A node is drained so that it can be restarted or switched off, so its absence is planned however
 * it began. A link that works one way is never planned. */
struct summary summary_of_member(const struct peer_view *view, enum contact contact)
{
	const char *up = contact_word(contact);
	const enum severity risk = unless_planned(view->paused, SEVERITY_RISK);
	const enum severity problem = unless_planned(view->paused, SEVERITY_PROBLEM);
	const struct template_part paused = {"{paused}", view->paused ? "paused, and " : ""};
	const struct row rows[] = {
	    {contact == CONTACT_ONE_WAY, "one-way", SEVERITY_PROBLEM, "does not hear this member"},
	    {contact == CONTACT_LEFT, "shut-down", risk, "{paused}shut down"},
	    {view->expected, "connecting", SEVERITY_NEUTRAL, "{paused}connecting"},
	    {contact == CONTACT_CONNECTING, "connecting", risk, "{paused}connecting"},
	    {contact == CONTACT_SILENT, "silent", problem, "{paused}unreachable"},
	    {contact == CONTACT_NEVER, "never-heard", problem, "{paused}never heard"},
	    {view->disk_fails, up, SEVERITY_RISK, "cannot write its state"},
	    {view->voters_differ, up, SEVERITY_RISK, "has other voters"},
	    {view->leaving, up, risk, "{paused}shutting down"},
	    {view->relearning || view->abstaining, up, risk, "{paused}does not vote yet"},
	    {view->quarantine.ns > 0, up, SEVERITY_RISK, "in quarantine"},
	    {has_silent_path(view), up, SEVERITY_RISK, "a network is silent"},
	    {view->config_differs, up, SEVERITY_RISK, "has another configuration"},
	    {view->paused, up, SEVERITY_PLANNED, "paused"},
	    {true, up, SEVERITY_GOOD, "up"},
	};
	return choose(rows, &paused, 1);
}

/* --- roles */

static const char *state_of_role(const struct role_facts *facts)
{
	if (has(facts->owner))
		return facts->phase;
	if (!facts->has_quorum)
		return "unknown";
	return facts->is_stopped ? "stopped" : "down";
}

struct summary summary_of_role(const struct role_facts *facts)
{
	const char *state = state_of_role(facts);
	const bool is_owned = has(facts->owner), is_unknown = !is_owned && !facts->has_quorum;
	const bool is_up = strcmp(state, "up") == 0;
	/* A node acquires a stopped role for a moment to record a command, and starts nothing. */
	const bool is_down = !is_owned || strcmp(state, "down") == 0;
	const struct template_part parts[] = {
	    {"{on}", is_owned ? " on " : ""},    {"{owner}", facts->owner},
	    {"{phase}", facts->phase},           {"{stopping}", facts->stopping_on},
	    {"{leader}", facts->stopped_leader}, {"{resource}", facts->failed_resource},
	};
	const struct row rows[] = {
	    {facts->may_still_run, state, SEVERITY_PROBLEM, "may still run without its lease"},
	    {facts->is_held, state, SEVERITY_PROBLEM, "held on {owner} without a majority"},
	    {is_unknown && facts->is_joining, state, SEVERITY_NEUTRAL, "owner not known yet"},
	    {is_unknown, state, SEVERITY_PROBLEM, "owner unknown"},
	    {facts->work == PLANNED_MOVE, state, SEVERITY_PLANNED, "moving"},
	    {facts->work == PLANNED_RESTART, state, SEVERITY_PLANNED, "restarting{on}{owner}"},
	    {facts->work == PLANNED_START, state, SEVERITY_PLANNED, "starting{on}{owner}"},
	    {facts->work == PLANNED_STOP, state, SEVERITY_PLANNED, "stopping{on}{owner}"},
	    {!is_owned && has(facts->stopping_on), state, SEVERITY_PROBLEM,
	     "stopping on {stopping}"},
	    {is_down && facts->is_stopped, state, SEVERITY_NEUTRAL, "stopped"},
	    {is_down && has(facts->stopped_leader), state, SEVERITY_NEUTRAL,
	     "stopped with {leader}"},
	    {!is_owned && facts->has_failed_everywhere, state, SEVERITY_PROBLEM,
	     "down: it has failed on each of its nodes"},
	    {!is_owned && facts->gives_way, state, SEVERITY_PROBLEM,
	     "down: it gives way to a role with a higher priority"},
	    {!is_owned, state, SEVERITY_PROBLEM, "down"},
	    {is_up && facts->writes_wait, state,
	     unless_planned(facts->is_wait_planned, SEVERITY_PROBLEM),
	     "up on {owner}, but writes wait"},
	    {facts->is_in_maintenance, state, SEVERITY_PLANNED,
	     "{phase} on {owner}, in maintenance"},
	    {is_down, state, SEVERITY_PROBLEM, "down on {owner}"},
	    {strcmp(state, "unknown") == 0, state, SEVERITY_RISK, "on {owner}, state unknown"},
	    {!is_up, state, SEVERITY_RISK, "{phase} on {owner}"},
	    {has(facts->failed_resource), state, SEVERITY_RISK,
	     "up on {owner}, but {resource} failed"},
	    {true, state, SEVERITY_GOOD, "up on {owner}"},
	};
	return choose(rows, parts, COUNT_OF(parts));
}

static constexpr char NO_QUORUM[] = "this member has no quorum";

const char *role_command_word(enum role_command command)
{
	static const char *const words[ROLE_COMMANDS] = {
	    [ROLE_COMMAND_MOVE] = "move",   [ROLE_COMMAND_START] = "start",
	    [ROLE_COMMAND_STOP] = "stop",   [ROLE_COMMAND_RESTART] = "restart",
	    [ROLE_COMMAND_CLEAR] = "clear", [ROLE_COMMAND_MAINTENANCE] = "maintenance",
	};
	return words[command];
}

void summary_of_block(const struct role_facts *facts, enum role_command command,
                      char out[SUMMARY_TEXT_BYTES])
{
	const bool is_move = command == ROLE_COMMAND_MOVE;
	const bool needs_owner =
	    is_move || command == ROLE_COMMAND_RESTART || command == ROLE_COMMAND_MAINTENANCE;
	const bool needs_quorum = is_move || command == ROLE_COMMAND_START ||
	                          command == ROLE_COMMAND_STOP ||
	                          (needs_owner && !has(facts->owner));
	const struct template_part parts[] = {{"{leader}", facts->leader},
	                                      {"{unready}", facts->unready},
	                                      {"{work}", planned_word(facts->work)}};
	const struct {
		bool holds;
		const char *text;
	} rows[] = {
	    {needs_quorum && !facts->has_quorum, NO_QUORUM},
	    {is_move && has(facts->leader), "it moves only with role {leader}"},
	    {is_move && !facts->has_other_node, "it has no other node"},
	    {needs_owner && facts->is_stopped, "it is stopped"},
	    {needs_owner && facts->work != PLANNED_NONE, "a {work} is under way"},
	    {needs_owner && !has(facts->owner), "no node runs it"},
	    {command == ROLE_COMMAND_RESTART && strcmp(facts->phase, "stopping") == 0,
	     "it is stopping"},
	    {is_move && !facts->has_target, "no other node is ready: {unready}"},
	    {command == ROLE_COMMAND_CLEAR && !facts->has_failure, "nothing has failed"},
	    {true, ""},
	};
	size_t i = 0;
	while (!rows[i].holds)
		i++;
	out[0] = '\0';
	template_expand(rows[i].text, parts, COUNT_OF(parts), out, SUMMARY_TEXT_BYTES);
}

const char *summary_of_resource_block(bool has_name_of_role, const char *role_block)
{
	return has_name_of_role ? "the command would act on the role of this name" : role_block;
}

const char *summary_of_addition_block(bool has_quorum)
{
	return has_quorum ? "" : NO_QUORUM;
}

const char *member_command_word(enum member_command command)
{
	static const char *const words[MEMBER_COMMANDS] = {
	    [MEMBER_COMMAND_DRAIN] = "drain",
	    [MEMBER_COMMAND_RESUME] = "resume",
	    [MEMBER_COMMAND_WHAT_IF] = "what_if",
	};
	return words[command];
}

/* A paused node keeps the roles that were not moved away, and can be drained again. */
const char *summary_of_member_block(const struct member_facts *facts, enum member_command command)
{
	if (command != MEMBER_COMMAND_WHAT_IF && !facts->is_node)
		return "it is a witness";
	if (!facts->is_reachable)
		return "it is not reachable";
	if (command == MEMBER_COMMAND_DRAIN && facts->is_paused && !facts->owns_roles)
		return "it is already drained";
	return command == MEMBER_COMMAND_RESUME && !facts->is_paused ? "it is not paused" : "";
}

/* Without a recorded cause, nobody knows whether the outage was planned. */
enum severity summary_of_outage(const struct outage_facts *facts)
{
	if (facts->is_planned)
		return SEVERITY_PLANNED;
	if (facts->is_uncertain)
		return SEVERITY_RISK;
	return facts->is_recorded ? SEVERITY_PROBLEM : SEVERITY_NEUTRAL;
}

struct summary summary_of_standby(const struct standby_facts *facts)
{
	const enum severity lack = facts->is_needed
	                               ? unless_planned(facts->is_lack_planned, SEVERITY_RISK)
	                               : SEVERITY_NEUTRAL;
	const struct template_part parts[] = {{"{ready}", facts->ready},
	                                      {"{unready}", facts->unready}};
	const struct row rows[] = {
	    {facts->is_unknown, "unknown", SEVERITY_NEUTRAL, "unknown"},
	    {has(facts->ready), "ready", SEVERITY_GOOD, "{ready}"},
	    {has(facts->unready), "none", lack, "none: {unready}"},
	    {true, "none", SEVERITY_NEUTRAL, "none"},
	};
	return choose(rows, parts, COUNT_OF(parts));
}

/* --- the nodes of a role */

enum { NOTES_BYTES = 320, NOTE_BYTES = 48 };

static void write_notes(const struct node_facts *facts, char out[NOTES_BYTES])
{
	char failed[NOTE_BYTES] = "", penalty[NOTE_BYTES] = "";
	if (facts->failures > 0)
		(void)snprintf(failed, sizeof failed, ", failed %u time%s", facts->failures,
		               facts->failures == 1 ? "" : "s");
	if (facts->penalty > 0)
		(void)snprintf(penalty, sizeof penalty, ", penalty %u", facts->penalty);
	(void)snprintf(out, NOTES_BYTES, "%s%.220s%s%s%s", has(facts->detail) ? " (" : "",
	               facts->detail, has(facts->detail) ? ")" : "", failed, penalty);
}

struct summary summary_of_node(const struct node_facts *facts)
{
	const bool has_notes = facts->failures > 0 || facts->penalty > 0;
	const enum severity good = has_notes ? SEVERITY_RISK : SEVERITY_GOOD;
	const enum severity excused = facts->is_by_design
	                                  ? SEVERITY_NEUTRAL
	                                  : unless_planned(facts->is_planned, SEVERITY_RISK);
	const enum severity lack = has_notes ? SEVERITY_RISK : excused;
	char notes[NOTES_BYTES];
	write_notes(facts, notes);
	const struct template_part parts[] = {
	    {"{notes}", notes}, {"{reason}", facts->reason}, {"{retry}", facts->retry_in}};
	const struct row rows[] = {
	    {facts->may_still_run, "may-still-run", SEVERITY_PROBLEM,
	     "may still run it: see the log there"},
	    {facts->is_owner, "owner", good, "owner{notes}"},
	    {facts->is_backing_off && has(facts->retry_in), "not-ready", SEVERITY_RISK,
	     "not ready for another {retry}{notes}"},
	    {facts->is_backing_off, "not-ready", SEVERITY_RISK, "not ready{notes}"},
	    {has(facts->reason), "not-ready", lack, "not ready: {reason}{notes}"},
	    {!facts->can_take_over, "move-only", lack,
	     "ready for a planned move, but not for a failover{notes}"},
	    {true, "ready", good, "ready{notes}"},
	};
	return choose(rows, parts, COUNT_OF(parts));
}

unsigned summary_urgency(enum severity role, enum severity parts)
{
	if (role >= SEVERITY_RISK)
		return role == SEVERITY_PROBLEM ? 3 : 2;
	return parts >= SEVERITY_RISK ? 1 : 0;
}
