/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Derives the state of a unit from systemd's properties, by tables.
 */
#include "daemon/platform/linux/service/systemd_unit.h"

#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "config/service.h"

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
    {"ActiveExitTimestampMonotonic", "t", offsetof(struct unit_facts, left_active), 8},
    {"KillMode", "s", offsetof(struct unit_facts, kill_mode), UNIT_WORD_BYTES},
    {"Type", "s", offsetof(struct unit_facts, type), UNIT_WORD_BYTES},
    {"RemainAfterExit", "b", offsetof(struct unit_facts, remains), 4},
    {"TimeoutStartUSec", "t", offsetof(struct unit_facts, start_timeout), 8},
    {"TimeoutStopUSec", "t", offsetof(struct unit_facts, stop_timeout), 8},
    {"TimeoutUSec", "t", offsetof(struct unit_facts, timeout), 8},
    {"Triggers", "as", offsetof(struct unit_facts, triggers), SERVICE_ID_BYTES},
    {"Accept", "b", offsetof(struct unit_facts, accepts), 4},
    {"Persistent", "b", offsetof(struct unit_facts, persists), 4},
    {"LazyUnmount", "b", offsetof(struct unit_facts, unmounts_lazily), 4},
    {"ExecStartPre", "a(" UNIT_COMMAND_TYPE ")", offsetof(struct unit_facts, start_pre), 0},
    {"ExecStart", "a(" UNIT_COMMAND_TYPE ")", offsetof(struct unit_facts, start), 0},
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

/* Maps systemd's active state and substate to a service state. The first matching row applies, and
 * a NULL substate matches any. systemd 254 and newer have more substates for a unit between two
 * starts. */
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

/* The other freezer states are "running" and "thawing". */
bool unit_is_frozen(const struct unit_facts *facts)
{
	return strstr(facts->freezer_state, "frozen") != NULL ||
	       strstr(facts->freezer_state, "freezing") != NULL;
}

enum service_state unit_state(const struct unit_facts *facts)
{
	/* for a unit being cleaned, or an unknown state */
	enum service_state state = SERVICE_STOPPING;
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

bool unit_has_ended(const struct unit_facts *facts)
{
	const enum service_state state = unit_state(facts);
	return state == SERVICE_DOWN || state == SERVICE_FAILED || state == SERVICE_RETURNING;
}

bool unit_has_lost_commands(const struct unit_facts *facts)
{
	return strcmp(facts->load_state, "loaded") != 0 &&
	       strcmp(facts->active_state, "inactive") != 0;
}

void unit_update(struct unit_facts *facts)
{
	const enum service_state state = unit_state(facts);
	const bool is_up = state == SERVICE_UP;
	if (state != SERVICE_DOWN)
		facts->has_failed = state == SERVICE_FAILED && facts->has_run;
	if (state != SERVICE_FAILED)
		facts->has_run = is_up || state == SERVICE_STOPPING;
	/* Only the job at the moment of leaving counts: later jobs may be systemd's own, for
	 * Restart=. */
	if (is_up || facts->was_up)
		facts->was_ordered = !is_up && facts->job != 0;
	facts->was_up = is_up;
}

struct phrase {
	const char *word, *text;
};

static const struct phrase loads[] = {
    {"not-found", "no such systemd unit on this host"},
    {"masked", "the unit is masked: run systemctl unmask"},
    {"bad-setting", "the unit file has an error: see systemd-analyze verify"},
    {"error", "systemd cannot read the unit file"},
    {NULL, "systemd cannot load the unit"},
};

static const struct phrase results[] = {
    {"timeout", "the service exceeded a timeout of its systemd unit"},
    {"watchdog", "the service did not answer its systemd watchdog in time"},
    {"start-limit-hit", "the service was started too often (systemd's start limit)"},
    {"exec-condition", "the unit's ExecCondition= prevented the start"},
    {"protocol", "the service exited before it reported that it was ready"},
    {"oom-kill", "the service was killed for lack of memory"},
    {"resources", "systemd lacked the resources to start the service"},
    {NULL, "a command of the systemd unit failed"},
};

static const char *phrase_of(const struct phrase *phrases, const char *word)
{
	while (phrases->word != NULL && strcmp(phrases->word, word) != 0)
		phrases++;
	return phrases->text;
}

/* Explains the exit statuses by which systemd reports that it failed before the program ran:
 * systemd.exec(5). */
static const char *reason_of_status(int status)
{
	static const struct {
		int status;
		const char *text;
	} reasons[] = {
	    {200, ": its working directory cannot be used"},
	    {203, ": the program cannot be run"},
	    {216, ": its Group= does not exist"},
	    {217, ": its User= does not exist"},
	    {226, ": its sandbox cannot be set up"},
	};
	for (size_t i = 0; i < sizeof reasons / sizeof *reasons; i++)
		if (reasons[i].status == status)
			return reasons[i].text;
	return "";
}

/* Writes why the unit is not running, if that is known. */
static void write_reason(const struct unit_facts *facts, char *text, size_t size)
{
	const bool is_failure = facts->result[0] != '\0' && strcmp(facts->result, "success") != 0;
	const bool by_main = strcmp(facts->result, "exit-code") == 0 ||
	                     strcmp(facts->result, "signal") == 0 ||
	                     strcmp(facts->result, "core-dump") == 0;
	if (!is_failure && facts->condition_checked != 0 && !facts->condition_result)
		(void)snprintf(text, size, "a start condition of the systemd unit is not met");
	else if (by_main && facts->main_code == CLD_EXITED && facts->main_status != 0)
		(void)snprintf(text, size, "the service exited with status %d%s",
		               (int)facts->main_status, reason_of_status(facts->main_status));
	else if (by_main && (facts->main_code == CLD_KILLED || facts->main_code == CLD_DUMPED))
		(void)snprintf(text, size, "the service was killed by signal %d (%s)",
		               (int)facts->main_status, strsignal(facts->main_status));
	else if (is_failure)
		(void)snprintf(text, size, "%s", phrase_of(results, facts->result));
}

/* --- whether a unit that has ended is down */

/* Returns whether the commands do more than to send a signal. */
static bool do_work(const struct unit_commands *commands)
{
	return commands->count > (commands->first[0].is_kill ? 1u : 0u);
}

static bool abandons_container(const struct unit_facts *facts)
{
	return facts->start.any_starts_container && !do_work(&facts->stop) &&
	       !do_work(&facts->stop_post);
}

/* Returns whether only the unit's stop command ends its work. A unit with ExecStop= needs it,
 * except for a classic daemon: that forks, its unit asks systemd to kill all that the main process
 * leaves, and its ExecStop= only makes the stop graceful. So does a mere signal. */
static bool needs_stop_command(const struct unit_facts *facts)
{
	if (unit_type_of(facts->id) == UNIT_MOUNT)
		return true;
	if (unit_has_lost_commands(facts))
		return strcmp(facts->sub_state, "exited") == 0;
	if (facts->remains)
		return facts->stop.count + facts->stop_post.count > 0;
	if (facts->start.any_starts_container)
		return !abandons_container(facts);
	return do_work(&facts->stop) &&
	       (strcmp(facts->type, "forking") != 0 || strcmp(facts->kill_mode, "mixed") != 0);
}

bool unit_program_is_kill(const char *path, size_t length)
{
	static const char *const paths[] = {"kill", "/bin/kill", "/usr/bin/kill"};
	for (size_t i = 0; i < sizeof paths / sizeof *paths; i++)
		if (strlen(paths[i]) == length && memcmp(paths[i], path, length) == 0)
			return true;
	return false;
}

void unit_commands_add(struct unit_commands *commands, const struct unit_command *command)
{
	if (commands->count < UNIT_COMMANDS_MAX)
		commands->first[commands->count] = *command;
	commands->count++;
	commands->any_starts_container |= command->starts_container;
	if (command->began == 0)
		return;
	commands->have_run = true;
	commands->any_killed |= command->code != CLD_EXITED;
	commands->any_succeeded |= command->code == CLD_EXITED && command->status == 0;
	commands->any_failed |= command->status != 0 && !command->ignores_failure;
}

/* Whether all commands of ExecStop= have succeeded as part of ExecStopPost=, which systemd never
 * skips. */
static bool is_stop_repeated(const struct unit_facts *facts)
{
	unsigned found = 0;
	for (unsigned i = 0; i < facts->stop_post.count && i < UNIT_COMMANDS_MAX; i++) {
		const struct unit_command *post = &facts->stop_post.first[i];
		found += post->digest == facts->stop.first[found].digest &&
		         post->code == CLD_EXITED && post->status == 0;
	}
	return found > 0 && found == facts->stop.count;
}

static bool has_failed(const struct unit_facts *facts)
{
	const enum service_state state = unit_state(facts);
	return facts->has_failed || state == SERVICE_FAILED ||
	       (state == SERVICE_RETURNING && strcmp(facts->result, "success") != 0);
}

static bool was_active(const struct unit_facts *facts)
{
	return facts->became_active >= facts->run_began;
}

/* Returns whether systemd has failed before the first program of the unit's start could run. */
static bool has_run_nothing(const struct unit_facts *facts)
{
	return !facts->start_pre.have_run && !facts->start.any_succeeded &&
	       facts->main_code == CLD_EXITED && *reason_of_status(facts->main_status) != '\0';
}

/* Returns whether systemd skipped ExecStop=. A daemon-reload forgets that ExecStop= has run, so
 * there must also be a cause for the skip, such as a crash or a failed start. */
static bool is_stop_skipped(const struct unit_facts *facts)
{
	const bool has_crashed =
	    facts->main_ended <= facts->left_active &&
	    facts->main_status != (facts->main_code == CLD_EXITED ? 0 : SIGTERM);
	if (facts->main_code != 0)
		return has_crashed || has_failed(facts);
	/* Without a main process, the timestamps may be from an earlier run. */
	return (has_failed(facts) && (facts->start_pre.have_run || facts->start.have_run)) ||
	       (facts->has_failed && facts->run_began == 0);
}

static enum stop_record stop_record_of(const struct unit_facts *facts)
{
	if (!unit_has_ended(facts) || facts->stop.count == 0 || facts->stop.have_run ||
	    is_stop_repeated(facts) || has_run_nothing(facts))
		return STOP_SETTLED;
	if (!is_stop_skipped(facts))
		return STOP_FORGOTTEN;
	return was_active(facts) || facts->remains || facts->start_pre.any_succeeded ||
	               facts->start.any_succeeded || strcmp(facts->type, "oneshot") == 0
	           ? STOP_SKIPPED
	           : STOP_SKIPPED_EARLY;
}

static const char *stop_failure_of(const struct unit_facts *facts)
{
	const enum stop_record record = stop_record_of(facts);
	if (!unit_has_ended(facts) || has_run_nothing(facts))
		return NULL;
	if ((facts->remains || (was_active(facts) && facts->stop.count == 0)) &&
	    (facts->stop_post.any_failed || facts->stop_post.any_killed))
		return "the unit's ExecStopPost= failed";
	if (is_stop_repeated(facts))
		return NULL;
	if (facts->stop.any_killed || facts->stop.any_failed)
		return facts->stop.any_killed ? "the unit's ExecStop= was killed"
		                              : "the unit's ExecStop= failed";
	return record == STOP_SKIPPED || record == STOP_SKIPPED_EARLY
	           ? "systemd skipped the unit's ExecStop="
	           : NULL;
}

static const char *defect_of(const struct unit_facts *facts)
{
	if (facts->unmounts_lazily)
		return "a stop would leave the file system in use: remove LazyUnmount=";
	if (unit_type_of(facts->id) == UNIT_TRIGGER && !facts->accepts &&
	    facts->triggers[0] != '\0' && unit_type_of(facts->triggers) != UNIT_SERVICE)
		return "the unit that it triggers is not a service: set Unit= to a service";
	return NULL;
}

static struct span span_of(uint64_t us, struct span infinity)
{
	return us > (uint64_t)SERVICE_TIMEOUT_MAX.ns / 1000 ? infinity
	                                                    : (struct span){(int64_t)us * 1000};
}

void unit_view(const struct unit_facts *facts, struct service_view *view)
{
	char reason[SERVICE_TEXT_BYTES / 2];
	/* For Type=oneshot, an infinite start timeout is the default, and says nothing about the
	 * work. */
	const bool is_oneshot = strcmp(facts->type, "oneshot") == 0;
	const bool has_one_timeout = facts->timeout != 0;
	*view = (struct service_view){
	    .defect = defect_of(facts),
	    .catches_up = facts->persists,
	    .is_barred = facts->condition_checked != 0 && !facts->condition_result,
	    .stop_record = stop_record_of(facts),
	    .has_stop_command = facts->stop.count + facts->stop_post.count > 0,
	    .needs_stop_command = needs_stop_command(facts),
	    .abandons_container = abandons_container(facts),
	    .has_lost_commands = unit_has_lost_commands(facts),
	    .is_reloading = strcmp(facts->active_state, "reloading") == 0,
	    .stop_failure = stop_failure_of(facts),
	    .has_failed = has_failed(facts),
	    .main_pid = facts->main_pid,
	    .start_timeout = span_of(has_one_timeout ? facts->timeout : facts->start_timeout,
	                             is_oneshot ? (struct span){0} : SERVICE_TIMEOUT_MAX),
	    .stop_timeout = span_of(has_one_timeout ? facts->timeout : facts->stop_timeout,
	                            SERVICE_TIMEOUT_MAX),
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
		(void)snprintf(view->text, sizeof view->text, "the systemd unit is frozen");
		return;
	}
	reason[0] = '\0';
	if (view->state != SERVICE_UP)
		write_reason(facts, reason, sizeof reason);
	const bool is_plain = strcmp(facts->active_state, facts->sub_state) == 0;
	(void)snprintf(view->text, sizeof view->text, is_plain ? "%s%.0s%s%s" : "%s (%s)%s%s",
	               facts->active_state, facts->sub_state, reason[0] == '\0' ? "" : ": ",
	               reason);
}
