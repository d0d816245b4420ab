/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Derives the state of a unit from systemd's properties, by tables.
 */
#include "daemon/platform/linux/systemd_unit.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>

static const struct unit_property properties[] = {
    {"Id", "s", offsetof(struct unit_facts, id), SERVICE_ID_BYTES},
    {"LoadState", "s", offsetof(struct unit_facts, load_state), UNIT_WORD_BYTES},
    {"ActiveState", "s", offsetof(struct unit_facts, active_state), UNIT_WORD_BYTES},
    {"SubState", "s", offsetof(struct unit_facts, sub_state), UNIT_WORD_BYTES},
    {"FreezerState", "s", offsetof(struct unit_facts, freezer_state), UNIT_WORD_BYTES},
    {"Result", "s", offsetof(struct unit_facts, result), UNIT_WORD_BYTES},
    {"ConditionTimestampMonotonic", "t", offsetof(struct unit_facts, condition_checked), 8},
    {"ConditionResult", "b", offsetof(struct unit_facts, condition_result), 4},
    {"NeedDaemonReload", "b", offsetof(struct unit_facts, need_reload), 4},
    {"Job", "(uo)", offsetof(struct unit_facts, job), 4},
    {"MainPID", "u", offsetof(struct unit_facts, main_pid), 4},
    {"ExecMainCode", "i", offsetof(struct unit_facts, main_code), 4},
    {"ExecMainStatus", "i", offsetof(struct unit_facts, main_status), 4},
    {"ExecMainExitTimestampMonotonic", "t", offsetof(struct unit_facts, main_ended), 8},
    {"InactiveExitTimestampMonotonic", "t", offsetof(struct unit_facts, run_began), 8},
    {"ActiveEnterTimestampMonotonic", "t", offsetof(struct unit_facts, became_active), 8},
    {"Type", "s", offsetof(struct unit_facts, type), UNIT_WORD_BYTES},
    {"RemainAfterExit", "b", offsetof(struct unit_facts, remains), 4},
    {"TimeoutStartUSec", "t", offsetof(struct unit_facts, start_timeout), 8},
    {"TimeoutStopUSec", "t", offsetof(struct unit_facts, stop_timeout), 8},
    {"ExecStop", "a(" UNIT_COMMAND_TYPE ")", offsetof(struct unit_facts, stop), 0},
    {"ExecStopPost", "a(" UNIT_COMMAND_TYPE ")", offsetof(struct unit_facts, stop_post), 0},
};

const struct unit_property *unit_property_find(const char *name)
{
	for (size_t i = 0; i < sizeof properties / sizeof *properties; i++)
		if (strcmp(properties[i].name, name) == 0)
			return &properties[i];
	return NULL;
}

/* `sub` NULL: whatever it is. The first row that fits counts; systemd 254 and newer have more words
 * for a unit between two starts. */
static const struct {
	const char *active, *sub;
	enum service_state state;
} states[] = {
    {"active", NULL, SERVICE_UP},
    {"reloading", NULL, SERVICE_UP},
    {"refreshing", NULL, SERVICE_UP},
    {"activating", "auto-restart", SERVICE_RETURNING},
    {"activating", "auto-restart-queued", SERVICE_RETURNING},
    {"activating", NULL, SERVICE_STARTING},
    {"deactivating", NULL, SERVICE_STOPPING},
    {"inactive", "dead-before-auto-restart", SERVICE_RETURNING},
    {"inactive", NULL, SERVICE_DOWN},
    {"failed", "failed-before-auto-restart", SERVICE_RETURNING},
    {"failed", NULL, SERVICE_FAILED},
};

/* The other states are "running" and "thawing". */
bool unit_is_frozen(const struct unit_facts *facts)
{
	return strstr(facts->freezer_state, "frozen") != NULL || strstr(facts->freezer_state, "freezing") != NULL;
}

enum service_state unit_state(const struct unit_facts *facts)
{
	enum service_state state = SERVICE_STOPPING; /* being cleaned, or a word of tomorrow */
	for (size_t i = 0; i < sizeof states / sizeof *states; i++)
		if (strcmp(states[i].active, facts->active_state) == 0 &&
		    (states[i].sub == NULL || strcmp(states[i].sub, facts->sub_state) == 0)) {
			state = states[i].state;
			break;
		}
	const bool is_loaded = strcmp(facts->load_state, "loaded") == 0;
	/* A running unit keeps running when its file is removed. */
	return !is_loaded && (state == SERVICE_DOWN || state == SERVICE_FAILED) ? SERVICE_ABSENT
	                                                                        : state;
}

bool unit_has_lost_commands(const struct unit_facts *facts)
{
	return strcmp(facts->load_state, "loaded") != 0 && strcmp(facts->sub_state, "exited") == 0;
}

void unit_update(struct unit_facts *facts)
{
	const enum service_state state = unit_state(facts);
	const bool is_up = state == SERVICE_UP;
	if (state != SERVICE_DOWN)
		facts->has_failed = state == SERVICE_FAILED && facts->has_run;
	if (state != SERVICE_FAILED)
		facts->has_run = is_up || state == SERVICE_STOPPING;
	/* Later jobs may be systemd's own: those of Restart=. */
	if (is_up || facts->was_up)
		facts->was_ordered = !is_up && facts->job != 0;
	facts->was_up = is_up;
}

struct phrase {
	const char *word, *text;
};

static const struct phrase loads[] = {
    {"not-found", "no such unit on this host"},
    {"masked", "masked: run systemctl unmask"},
    {"bad-setting", "its unit file has an error: see systemd-analyze verify"},
    {"error", "its unit file cannot be read"},
    {NULL, "cannot be loaded"},
};

static const struct phrase results[] = {
    {"timeout", "it took longer than its unit allows"},
    {"watchdog", "it did not answer its watchdog"},
    {"start-limit-hit", "it was started too often"},
    {"exec-condition", "its ExecCondition= forbids a start"},
    {"protocol", "it ended before it was ready"},
    {"oom-kill", "it was killed for lack of memory"},
    {"resources", "systemd lacked the resources to start it"},
    {NULL, "a command of its unit failed"},
};

static const char *phrase_of(const struct phrase *phrases, const char *word)
{
	while (phrases->word != NULL && strcmp(phrases->word, word) != 0)
		phrases++;
	return phrases->text;
}

/* Exit statuses of what systemd itself could not do before the program ran: systemd.exec(5). */
static const char *reason_of_status(int status)
{
	static const struct {
		int status;
		const char *text;
	} reasons[] = {
	    {200, ": its working directory cannot be used"},
	    {203, ": its program cannot be run"},
	    {216, ": its group does not exist"},
	    {217, ": its user does not exist"},
	    {226, ": its sandbox cannot be set up"},
	};
	for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
		if (reasons[i].status == status)
			return reasons[i].text;
	return "";
}

/* Why it does not run, where that is known. */
static void write_reason(const struct unit_facts *facts, char *text, size_t size)
{
	const bool is_failure = facts->result[0] != '\0' && strcmp(facts->result, "success") != 0;
	const bool by_main = strcmp(facts->result, "exit-code") == 0 ||
	                     strcmp(facts->result, "signal") == 0 ||
	                     strcmp(facts->result, "core-dump") == 0;
	if (!is_failure && facts->condition_checked != 0 && !facts->condition_result)
		(void)snprintf(text, size, "a condition of its unit is not met");
	else if (by_main && facts->main_code == CLD_EXITED && facts->main_status != 0)
		(void)snprintf(text, size, "its main process exited with status %d%s",
		               (int)facts->main_status, reason_of_status(facts->main_status));
	else if (by_main && (facts->main_code == CLD_KILLED || facts->main_code == CLD_DUMPED))
		(void)snprintf(text, size, "its main process was killed by signal %d (%s)",
		               (int)facts->main_status, strsignal(facts->main_status));
	else if (is_failure)
		(void)snprintf(text, size, "%s", phrase_of(results, facts->result));
}

/* Whether a failed unit is down. */

static bool is_client(const char *path)
{
	static const char *const clients[] = {"docker", "podman",     "nerdctl", "lxc",
	                                      "incus",  "machinectl", "virsh"};
	const char *slash = strrchr(path, '/'), *name = slash == NULL ? path : slash + 1;
	for (size_t i = 0; i < sizeof clients / sizeof *clients; i++)
		if (strncmp(name, clients[i], strlen(clients[i])) == 0)
			return true;
	return false;
}

void unit_commands_add(struct unit_commands *commands, const struct unit_command *command)
{
	commands->exist = true;
	commands->is_client |= is_client(command->path);
	if (command->began == 0)
		return;
	commands->have_run = true;
	if (command->code == CLD_EXITED && command->status == 0)
		return;
	commands->any_failed = true;
	commands->any_killed |= command->code != CLD_EXITED;
	if (!command->ignores_failure)
		commands->failed_at = command->ended != 0 ? command->ended : command->began;
}

static bool have_succeeded(const struct unit_commands *commands)
{
	return commands->have_run && !commands->any_failed;
}

static bool have_failed(const struct unit_commands *commands)
{
	return commands->failed_at != 0 || commands->any_killed;
}

/* Only its stop commands end the work of a unit that stays active without a process. */
static const char *doubt_without_process(const struct unit_facts *facts)
{
	const bool was_active = facts->became_active >= facts->run_began;
	/* Without a main process nothing was started, and the times may be of an earlier run. */
	const bool was_skipped = facts->main_code != 0 && facts->stop.exist &&
	                         !facts->stop.have_run && !have_succeeded(&facts->stop_post);
	/* An ExecStart= that reports its own failure is trusted to have cleaned up. */
	const bool start_failed = facts->main_code == CLD_EXITED && facts->main_status != 0;
	if (!was_active)
		return was_skipped && !start_failed
		           ? "its start did not finish, so its ExecStop= did not run"
		           : NULL;
	if (have_failed(&facts->stop))
		return facts->stop.any_killed ? "its ExecStop= was killed" : "its ExecStop= failed";
	if (have_failed(&facts->stop_post))
		return "its ExecStopPost= failed";
	return was_skipped ? "its ExecStop= has not succeeded" : NULL;
}

/* Many stop commands fail when they find the main process gone; that failure means nothing, unless
 * the process was only a client, and was killed. */
static const char *doubt_with_process(const struct unit_facts *facts)
{
	/* systemd collects two processes that end together in any order. */
	enum { TOGETHER_US = 100 * 1000 };
	const bool was_killed = facts->main_code == CLD_KILLED && facts->main_status == SIGKILL;
	const bool was_gone =
	    facts->main_ended <= facts->stop.failed_at + (was_killed ? TOGETHER_US : 0) &&
	    strcmp(facts->result, "timeout") != 0;
	if (have_succeeded(&facts->stop) ||
	    (facts->stop_post.is_client && have_succeeded(&facts->stop_post)))
		return NULL;
	if (facts->stop.is_client && was_killed)
		return "its main process was killed, and its ExecStop= has not succeeded";
	if (facts->stop.failed_at == 0 || was_gone)
		return NULL;
	return facts->stop.any_killed ? "its ExecStop= was killed" : "its ExecStop= failed";
}

/* Why its work may continue although it has failed; NULL: no reason. */
static const char *doubt_of(const struct unit_facts *facts)
{
	if (unit_state(facts) != SERVICE_FAILED && !facts->has_failed)
		return NULL;
	return facts->remains ? doubt_without_process(facts) : doubt_with_process(facts);
}

static struct span span_of(uint64_t us, struct span infinity)
{
	return us > (uint64_t)SERVICE_TIMEOUT_MAX.ns / 1000 ? infinity
	                                                    : (struct span){(int64_t)us * 1000};
}

void unit_view(const struct unit_facts *facts, struct service_view *view)
{
	char reason[SERVICE_TEXT_BYTES / 2];
	const char *doubt = doubt_of(facts);
	/* For Type=oneshot infinity is the default, and says nothing of the work that it starts. */
	const bool is_oneshot = strcmp(facts->type, "oneshot") == 0;
	*view = (struct service_view){
	    .has_stop_command = facts->stop.exist || facts->stop_post.exist,
	    .needs_stop_command = facts->stop.exist && facts->remains,
	    .has_lost_commands = unit_has_lost_commands(facts),
	    .is_reloading = strcmp(facts->active_state, "reloading") == 0,
	    .may_still_run = doubt != NULL,
	    .main_pid = facts->main_pid,
	    .start_timeout =
		span_of(facts->start_timeout, is_oneshot ? (struct span){0} : SERVICE_TIMEOUT_MAX),
	    .stop_timeout = span_of(facts->stop_timeout, SERVICE_TIMEOUT_MAX),
	    .state = unit_state(facts),
	    .is_ordered = facts->was_ordered,
	    .is_outdated = facts->need_reload,
	};
	memcpy(view->name, facts->id, sizeof view->name);
	if (view->state == SERVICE_ABSENT) {
		(void)snprintf(view->text, sizeof view->text, "%.100s: %s", facts->id,
		               phrase_of(loads, facts->load_state));
		return;
	}
	if (view->state == SERVICE_UP && unit_is_frozen(facts)) {
		view->state = SERVICE_FROZEN;
		(void)snprintf(view->text, sizeof view->text, "its unit is frozen");
		return;
	}
	reason[0] = '\0';
	if (doubt != NULL)
		(void)snprintf(reason, sizeof reason, "%s", doubt);
	else if (view->state != SERVICE_UP)
		write_reason(facts, reason, sizeof reason);
	const bool is_plain = strcmp(facts->active_state, facts->sub_state) == 0;
	(void)snprintf(view->text, sizeof view->text, is_plain ? "%s%.0s%s%s" : "%s (%s)%s%s",
	               facts->active_state, facts->sub_state, reason[0] == '\0' ? "" : ": ",
	               reason);
}
