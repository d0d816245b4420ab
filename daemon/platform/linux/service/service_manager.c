/* SPDX-License-Identifier: Apache-2.0 */
/*
 * systemd through D-Bus: org.freedesktop.systemd1(5). Root talks to systemd directly, as systemctl
 * does, and so depends neither on a message bus nor on polkit; other users use the system bus.
 *
 * systemd soon forgets a stopped unit, and the reason why it stopped. So the unit's properties are
 * read once, and then updated from its change signals, which systemd sends before it reports the
 * end of the job.
 */
#include "daemon/platform/service_manager.h"

#include <errno.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "config/digest.h"
#include "config/overlap.h"
#include "config/service.h"
#include "daemon/platform/linux/process/cgroup.h"
#include "daemon/platform/linux/process/procfs.h"
#include "daemon/platform/linux/service/systemd_bus.h"
#include "daemon/platform/linux/service/systemd_unit.h"
#include "daemon/platform/linux/service/unit_file.h"
#include "daemon/platform/platform.h"

static const char SYSTEMD[] = "org.freedesktop.systemd1";
static const char MANAGER_PATH[] = "/org/freedesktop/systemd1";
static const char MANAGER[] = "org.freedesktop.systemd1.Manager";
static const char PROPERTIES[] = "org.freedesktop.DBus.Properties";

/* The timeout for systemd's replies. They take milliseconds, but 25 s if systemd consults polkit
 * and polkit hangs. */
enum { ANSWER_US = 10 * 1000000 };
/* How often a stop that has not begun is examined: see systemd_bus.c. */
enum { BLOCKED_US = 20 * 1000 };
/* How often an active unit is examined, because systemd 252 does not signal a freeze. */
static const struct span FREEZE_POLL = {2 * 1000000000LL};

struct service_manager {
	struct sd_bus_api api;
	sd_bus *bus;
	const char *sender; /* systemd's bus name; NULL on a private connection */
	const char *unit;   /* borrowed */
	char *path;         /* the unit's object path; owned */
	struct unit_facts facts;
	/* the unit's properties as first read; owned, NULL before that */
	sd_bus_message *properties;
	bool is_known;     /* the properties have been read */
	bool is_end_known; /* the properties were read again after the unit's last run ended */
	char *job;         /* the job that this process requested; owned, NULL if none */
	bool is_job_done;  /* the last job's result was "done" */
	void (*busy)(void *context); /* reports that a job is still in progress; may be NULL */
	void *busy_context;
	/* the service that this unit triggers, as first seen; its name is empty before that */
	struct service_view triggered;
};

/* --- properties */

/* Reads the program and the arguments of a command into one digest. */
static int take_words(const struct sd_bus_api *api, sd_bus_message *message,
                      struct unit_command *command)
{
	uint64_t *digest = &command->digest;
	struct engine_use use = {0};
	const char *word = "";
	int result = api->message_read(message, "s", &word);
	command->is_kill = unit_program_is_kill(word, strlen(word));
	if (result > 0)
		result = api->message_enter_container(message, 'a', "s");
	for (*digest = 0; result > 0; result = api->message_read(message, "s", &word)) {
		*digest = *digest * 31 + digest_bytes(word, strlen(word));
		engine_use_add(&use, word);
	}
	command->starts_container = use.stage == ENGINE_STARTS;
	return result < 0 ? result : api->message_exit_container(message);
}

static int take_command(const struct sd_bus_api *api, sd_bus_message *message,
                        struct unit_commands *commands)
{
	struct unit_command command;
	uint64_t time_of_day;
	uint32_t pid;
	int result = take_words(api, message, &command);
	if (result >= 0)
		result = api->message_read(message, "bttttuii", &command.ignores_failure,
		                           &time_of_day, &command.began, &time_of_day,
		                           &command.ended, &pid, &command.code, &command.status);
	if (result < 0)
		return result;
	unit_commands_add(commands, &command);
	return api->message_exit_container(message);
}

static int take_commands(const struct sd_bus_api *api, sd_bus_message *message, const char *type,
                         struct unit_commands *commands)
{
	*commands = (struct unit_commands){0};
	int result = api->message_enter_container(message, 'v', type);
	if (result >= 0)
		result = api->message_enter_container(message, 'a', type + 1);
	while (result >= 0 &&
	       (result = api->message_enter_container(message, 'r', UNIT_COMMAND_TYPE)) > 0)
		result = take_command(api, message, commands);
	if (result >= 0)
		result = api->message_exit_container(message);
	return result < 0 ? result : api->message_exit_container(message);
}

static int take_first(const struct sd_bus_api *api, sd_bus_message *message, char *out, size_t size)
{
	const char *text = "";
	int result = api->message_enter_container(message, 'v', "as");
	if (result >= 0)
		result = api->message_enter_container(message, 'a', "s");
	for (out[0] = '\0'; result >= 0 && (result = api->message_read(message, "s", &text)) > 0;)
		if (out[0] == '\0')
			(void)snprintf(out, size, "%s", text);
	if (result >= 0)
		result = api->message_exit_container(message);
	return result < 0 ? result : api->message_exit_container(message);
}

static int take_value(struct service_manager *manager, sd_bus_message *message,
                      const struct unit_property *property)
{
	const struct sd_bus_api *api = &manager->api;
	char *at = (char *)&manager->facts + property->offset;
	const char *text, *path;
	int result;
	if (strcmp(property->type, "as") == 0)
		return take_first(api, message, at, property->size);
	if (property->type[0] == 'a')
		return take_commands(api, message, property->type, (void *)at);
	if (property->type[0] == '(')
		return api->message_read(message, "v", property->type, at, &path);
	if (property->type[0] != 's')
		return api->message_read(message, "v", property->type, at);
	result = api->message_read(message, "v", property->type, &text);
	if (result > 0)
		(void)snprintf(at, property->size, "%s", text);
	return result;
}

/* Reads a D-Bus array of properties, of type a{sv}. */
static int take_properties(struct service_manager *manager, sd_bus_message *message)
{
	const struct sd_bus_api *api = &manager->api;
	const char *name, *type;
	int result = api->message_enter_container(message, 'a', "{sv}");
	while (result > 0 && (result = api->message_enter_container(message, 'e', "sv")) > 0) {
		result = api->message_read(message, "s", &name);
		if (result > 0)
			result = api->message_peek_type(message, NULL, &type);
		if (result <= 0)
			return -EBADMSG;
		const struct unit_property *property = unit_property_find(name);
		result = property != NULL && strcmp(property->type, type) == 0
		             ? take_value(manager, message, property)
		             : api->message_skip(message, "v");
		if (result >= 0)
			result = api->message_exit_container(message);
		result = result < 0 ? result : 1;
	}
	return result < 0 ? result : api->message_exit_container(message);
}

static int on_changed(sd_bus_message *message, void *context, sd_bus_error *error)
{
	struct service_manager *manager = context;
	const char *interface;
	(void)error;
	if (manager->api.message_read(message, "s", &interface) > 0 &&
	    take_properties(manager, message) >= 0)
		unit_update(&manager->facts);
	manager->is_end_known &= unit_has_ended(&manager->facts);
	return 0;
}

static int on_job_removed(sd_bus_message *message, void *context, sd_bus_error *error)
{
	struct service_manager *manager = context;
	const char *job, *unit, *result;
	uint32_t number;
	(void)error;
	if (manager->api.message_read(message, "uoss", &number, &job, &unit, &result) > 0 &&
	    manager->job != NULL && strcmp(job, manager->job) == 0) {
		manager->is_job_done = strcmp(result, "done") == 0;
		free(manager->job);
		manager->job = NULL;
	}
	return 0;
}

/* --- errors */

static enum code fail(const struct service_manager *manager, int result, struct error *error)
{
	return error_set(error, CODE_SYSTEM, "%s: cannot query systemd: %s", manager->unit,
	                 strerror(-result));
}

/* Turns systemd's refusal of a request into an error with a remedy. */
static enum code refuse(const struct service_manager *manager, const sd_bus_error *refusal,
                        int result, struct error *error)
{
	if (manager->api.error_has_name(refusal, SD_BUS_ERROR_INTERACTIVE_AUTHORIZATION_REQUIRED))
		return error_set(
		    error, CODE_DENIED,
		    "%s: polkit has no rule that lets this user start the unit: install what "
		    "`failoverd config polkit` prints, or set user = root",
		    manager->unit);
	if (manager->api.error_has_name(refusal, SD_BUS_ERROR_ACCESS_DENIED))
		return error_set(error, CODE_DENIED,
		                 "%s: systemd lets only root start the unit, as polkit is not "
		                 "installed or not running: set user = root, or install polkitd",
		                 manager->unit);
	if (manager->api.error_has_name(refusal, "org.freedesktop.systemd1.JobTypeNotApplicable"))
		return error_set(error, CODE_UNSUPPORTED, "%s: systemd refuses the request: %s",
		                 manager->unit,
		                 refusal->message != NULL ? refusal->message : "not applicable");
	if (refusal->message == NULL)
		return fail(manager, result, error);
	return error_set(error, CODE_SYSTEM, "%s: systemd refuses the request: %s", manager->unit,
	                 refusal->message);
}

/* --- the connection */

static int connect_manager(struct service_manager *manager)
{
	bool is_direct;
	const int result = systemd_connect(&manager->api, &manager->bus, &is_direct);
	if (!is_direct)
		manager->sender = SYSTEMD;
	return result;
}

static int load(struct service_manager *manager, sd_bus_error *refusal)
{
	sd_bus_message *reply = NULL;
	const char *path;
	int result = manager->api.call_method(manager->bus, SYSTEMD, MANAGER_PATH, MANAGER,
	                                      "LoadUnit", refusal, &reply, "s", manager->unit);
	if (result >= 0)
		result = manager->api.message_read(reply, "o", &path);
	if (result >= 0 && (manager->path = strdup(path)) == NULL)
		result = -ENOMEM;
	(void)manager->api.message_unref(reply);
	return result;
}

/* Subscribes to the unit's signals. Call this before reading the properties, so that no change is
 * missed. systemd sends nothing to the bus without a subscriber. */
static int subscribe(struct service_manager *manager)
{
	int result =
	    manager->api.match_signal(manager->bus, NULL, manager->sender, manager->path,
	                              PROPERTIES, "PropertiesChanged", on_changed, manager);
	if (result >= 0)
		result =
		    manager->api.match_signal(manager->bus, NULL, manager->sender, MANAGER_PATH,
		                              MANAGER, "JobRemoved", on_job_removed, manager);
	if (result >= 0)
		result = manager->api.call_method(manager->bus, SYSTEMD, MANAGER_PATH, MANAGER,
		                                  "Subscribe", NULL, NULL, NULL);
	return result;
}

enum code service_manager_open(struct service_manager **manager, const char *name,
                               struct error *error)
{
	sd_bus_error refusal = SD_BUS_ERROR_NULL;
	/* Set the process name, which would be "exe" because the program was run as
	 * /proc/self/exe. */
	(void)prctl(PR_SET_NAME, "failoverd", 0, 0, 0);
	struct service_manager *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	if (sd_bus_api_load(&made->api, error) != CODE_OK) {
		free(made);
		return error->code;
	}
	made->unit = name;
	int result = connect_manager(made);
	if (result >= 0)
		result = made->api.set_method_call_timeout(made->bus, ANSWER_US);
	if (result >= 0)
		result = load(made, &refusal);
	if (result >= 0)
		result = subscribe(made);
	enum code code = CODE_OK;
	if (made->api.error_has_name(&refusal, SD_BUS_ERROR_INVALID_ARGS))
		code = error_set(error, CODE_INVALID, "%s: invalid unit name", name);
	else if (result < 0)
		code = fail(made, result, error);
	made->api.error_free(&refusal);
	if (code == CODE_OK)
		*manager = made;
	else
		service_manager_close(made);
	return code;
}

void service_manager_close(struct service_manager *manager)
{
	if (manager == NULL)
		return;
	(void)manager->api.message_unref(manager->properties);
	(void)manager->api.flush_close_unref(manager->bus);
	free(manager->path);
	free(manager->job);
	free(manager);
}

/* --- checking and controlling a unit */

static int ask_properties(struct service_manager *manager)
{
	sd_bus_message *reply = NULL;
	/* Request the properties of all interfaces, because the unit may be a mount rather than a
	 * service. */
	int result = manager->api.call_method(manager->bus, SYSTEMD, manager->path, PROPERTIES,
	                                      "GetAll", NULL, &reply, "s", "");
	if (result >= 0)
		result = take_properties(manager, reply);
	(void)manager->api.message_unref(manager->properties);
	manager->properties = reply;
	manager->is_known = result >= 0;
	unit_update(&manager->facts);
	manager->is_end_known = unit_has_ended(&manager->facts);
	return result;
}

/* Processes the D-Bus messages that have arrived. */
static int hear(struct service_manager *manager)
{
	int result;
	do
		result = manager->api.process(manager->bus, NULL);
	while (result > 0);
	return result;
}

/* Returns whether the main process has yet to execute its program; until then it is called
 * "(program)". A unit of Type=simple is already active at that time, and fails a moment later if
 * the program is missing. */
static bool is_launching(uint32_t pid)
{
	char path[64];
	(void)snprintf(path, sizeof path, "/proc/%u/comm", pid);
	FILE *file = pid == 0 ? NULL : fopen(path, "re");
	const int first = file == NULL ? EOF : fgetc(file);
	if (file != NULL)
		(void)fclose(file);
	return first == '(';
}

/* Returns whether a signal has stopped the unit's main process; systemd still calls such a unit
 * active. A process that a debugger holds has another state. */
static bool is_main_stopped(const struct unit_facts *facts, struct process *main_process)
{
	return facts->main_pid != 0 && procfs_query(facts->main_pid, main_process) &&
	       main_process->state == 'T';
}

void service_spare(struct service_manager *manager)
{
	(void)manager; /* checking a unit changes nothing on Linux */
}

/* Returns whether the unit's properties must be read again. systemd does not signal how stop
 * commands ended. A failed unit stays loaded; any other unit may be unloaded, and is read again
 * only once. */
static bool is_stale(const struct service_manager *manager)
{
	const struct unit_facts *facts = &manager->facts;
	if (unit_state(facts) == SERVICE_UP && unit_type_of(facts->id) == UNIT_SERVICE &&
	    unit_is_frozen(facts) != service_group_is_frozen(facts->id))
		return true;
	if (facts->stop.count + facts->stop_post.count == 0)
		return unit_has_lost_commands(facts);
	return unit_state(facts) == SERVICE_FAILED ||
	       (unit_has_ended(facts) && !manager->is_end_known &&
	        (facts->became_active >= facts->run_began || unit_state(facts) != SERVICE_DOWN));
}

/* Reads the definition of the service that the unit triggers, over a connection of its own. */
static enum code find_triggered(struct service_manager *manager, struct error *error)
{
	struct service_manager *other = NULL;
	if (service_manager_open(&other, manager->facts.triggers, error) != CODE_OK)
		return CODE_SYSTEM;
	const int result = ask_properties(other);
	if (result >= 0)
		unit_view(&other->facts, &manager->triggered);
	service_manager_close(other);
	return result < 0 ? fail(manager, result, error) : CODE_OK;
}

/* Adds to the view of a trigger what follows from the unit that runs its jobs. The guard must know
 * that unit by the same name as systemd. */
static enum code add_triggered(struct service_manager *manager, struct service_view *view,
                               struct error *error)
{
	const struct unit_facts *facts = &manager->facts;
	unit_with_processes(facts->id, view->triggered);
	if (facts->accepts) {
		view->is_unreserved = unit_type_of(view->triggered) == UNIT_SERVICE;
		return CODE_OK;
	}
	if (unit_type_of(facts->triggers) != UNIT_SERVICE)
		return CODE_OK;
	if (manager->triggered.name[0] == '\0' && find_triggered(manager, error) != CODE_OK)
		return CODE_SYSTEM;
	view->is_unreserved = strcmp(view->triggered, manager->triggered.name) != 0;
	memcpy(view->triggered, manager->triggered.name, sizeof view->triggered);
	view->needs_stop_command = manager->triggered.needs_stop_command;
	view->has_stop_command = false;
	view->abandons_container = manager->triggered.abandons_container;
	view->stop_timeout = manager->triggered.stop_timeout;
	return CODE_OK;
}

enum code service_query(struct service_manager *manager, struct service_view *view,
                        struct error *error)
{
	const bool was_known = manager->is_known;
	int result = was_known ? hear(manager) : ask_properties(manager);
	if (result >= 0 && was_known && is_stale(manager))
		result = ask_properties(manager);
	if (result < 0)
		return fail(manager, result, error);
	unit_view(&manager->facts, view);
	if (unit_type_of(view->name) == UNIT_TRIGGER &&
	    add_triggered(manager, view, error) != CODE_OK)
		return CODE_SYSTEM;
	view->has_processes = !service_is_empty(view->name);
	if (view->state == SERVICE_UP && is_launching(manager->facts.main_pid))
		view->state = SERVICE_LAUNCHED;
	if (view->state == SERVICE_UP && is_main_stopped(&manager->facts, &(struct process){0})) {
		view->state = SERVICE_FROZEN;
		view->is_paused = view->is_ordered = true;
		(void)snprintf(view->text, sizeof view->text,
		               "paused: a signal has suspended the service's main process");
	}
	return CODE_OK;
}

void service_watch_jobs(struct service_manager *manager, void (*busy)(void *context), void *context)
{
	manager->busy = busy;
	manager->busy_context = context;
}

/* Reports that a job is still in progress, if systemd answers a ping. systemd ends a job when its
 * unit takes too long, so as long as systemd works, a running job is within its timeouts. */
static void report_busy(struct service_manager *manager)
{
	if (manager->busy != NULL &&
	    manager->api.call_method(manager->bus, SYSTEMD, MANAGER_PATH,
	                             "org.freedesktop.DBus.Peer", "Ping", NULL, NULL, NULL) >= 0)
		manager->busy(manager->busy_context);
}

static enum code wait_for_job(struct service_manager *manager, enum service_order order,
                              struct error *error)
{
	bool may_be_blocked = order == ORDER_STOP, is_queued = may_be_blocked;
	struct instant next = instant_plus(platform_now(), span_ms(SERVICE_BUSY_MS));
	int result = hear(manager);
	while (result >= 0 && manager->job != NULL) {
		if (is_queued && unit_state(&manager->facts) == SERVICE_STOPPING) {
			is_queued = may_be_blocked = false;
			if (manager->busy != NULL)
				manager->busy(manager->busy_context);
		}
		result = manager->api.wait(manager->bus,
		                           may_be_blocked ? BLOCKED_US : SERVICE_BUSY_MS * 1000);
		if (result == 0 && may_be_blocked)
			may_be_blocked = unit_shutdown_unblock(&manager->api, manager->bus,
			                                       manager->unit, manager->job) <= 0;
		if (instant_reached(platform_now(), next)) {
			next = instant_plus(platform_now(), span_ms(SERVICE_BUSY_MS));
			report_busy(manager);
		}
		if (result >= 0)
			result = hear(manager);
	}
	return result < 0 ? fail(manager, result, error) : CODE_OK;
}

enum code service_order(struct service_manager *manager, enum service_order order,
                        struct error *error)
{
	sd_bus_error refusal = SD_BUS_ERROR_NULL;
	sd_bus_message *reply = NULL;
	const char *job;
	/* Reset the unit's start limit, which could refuse the start. */
	if (order == ORDER_START || order == ORDER_RESET)
		(void)manager->api.call_method(manager->bus, SYSTEMD, MANAGER_PATH, MANAGER,
		                               "ResetFailedUnit", NULL, NULL, "s", manager->unit);
	if (order == ORDER_RESET)
		return CODE_OK;
	/* Newer versions of systemd refuse to stop a frozen unit. */
	if (unit_is_frozen(&manager->facts))
		(void)manager->api.call_method(manager->bus, SYSTEMD, MANAGER_PATH, MANAGER,
		                               "ThawUnit", NULL, NULL, "s", manager->unit);
	/* Resume a stopped main process, because a stop command may wait for its reply. */
	struct process stopped;
	if (order != ORDER_RELOAD && is_main_stopped(&manager->facts, &stopped))
		(void)procfs_signal(stopped.pid, stopped.started, SIGCONT);
	static const char *const methods[] = {
	    [ORDER_START] = "StartUnit", [ORDER_STOP] = "StopUnit", [ORDER_RELOAD] = "ReloadUnit"};
	/* A reload must not cancel a stop job that is queued. */
	const bool is_transient = order == ORDER_STOP_COMMANDS || order == ORDER_SWEEP;
	int result =
	    is_transient
		? unit_stop_request(&manager->api, manager->bus, manager->unit, manager->properties,
	                            order == ORDER_SWEEP, &refusal, &reply)
		: manager->api.call_method(manager->bus, SYSTEMD, MANAGER_PATH, MANAGER,
	                                   methods[order], &refusal, &reply, "ss", manager->unit,
	                                   order == ORDER_RELOAD ? "fail" : "replace");
	if (is_transient && result == -ENODATA)
		return CODE_OK;
	if (result >= 0)
		result = manager->api.message_read(reply, "o", &job);
	free(manager->job);
	manager->job = result < 0 ? NULL : strdup(job);
	enum code code = CODE_OK;
	if (result < 0)
		code = refuse(manager, &refusal, result, error);
	else if (manager->job == NULL)
		code = error_set(error, CODE_SYSTEM, "out of memory");
	(void)manager->api.message_unref(reply);
	manager->api.error_free(&refusal);
	if (code == CODE_OK)
		code = wait_for_job(manager, order, error);
	if (code == CODE_OK && order == ORDER_RELOAD && !manager->is_job_done)
		return error_set(error, CODE_SYSTEM, "see `journalctl -u %s`", manager->unit);
	if (code == CODE_OK && is_transient && !manager->is_job_done)
		return error_set(error, CODE_INVALID, "the unit's ExecStop= failed");
	return code;
}

/* Tests the permission by taking a reference to the unit, which needs the same permission as a
 * start. The reference harmlessly keeps the unit loaded until this connection ends. */
enum code service_may_order(struct service_manager *manager, struct error *error)
{
	sd_bus_error refusal = SD_BUS_ERROR_NULL;
	const int result = manager->sender == NULL
	                       ? 0 /* root's private connection */
	                       : manager->api.call_method(manager->bus, SYSTEMD, manager->path,
	                                                  "org.freedesktop.systemd1.Unit", "Ref",
	                                                  &refusal, NULL, NULL);
	const enum code code = result < 0 ? refuse(manager, &refusal, result, error) : CODE_OK;
	manager->api.error_free(&refusal);
	return code;
}

/* Returns whether this systemctl command line names the unit after a verb that stops it. */
static bool stops_unit(const char *words, size_t length, const void *unit)
{
	const char *name = unit;
	bool stops = false;
	for (const char *word = words; word < words + length; word += strlen(word) + 1) {
		const size_t size = strlen(word);
		if (stops && strncmp(word, name, size) == 0 &&
		    (name[size] == '\0' || strcmp(name + size, ".service") == 0))
			return true;
		stops |= strcmp(word, "stop") == 0 || strstr(word, "restart") != NULL;
	}
	return false;
}

/* Searches for a running systemctl: systemd does not report who requested a job, but systemctl
 * waits for the job to end. */
void service_find_requester(const char *name, char *user, size_t size)
{
	const int64_t pid = procfs_find_command("systemctl", stops_unit, name);
	uint32_t id;
	user[0] = '\0';
	if (pid == 0 || !(procfs_login(pid, &id) || procfs_user(pid, &id)))
		return;
	const struct passwd *account = getpwuid(id);
	if (account != NULL)
		(void)snprintf(user, size, "%s", account->pw_name);
	else
		(void)snprintf(user, size, "user %u", (unsigned)id);
}

void service_wait(struct service_manager *manager, struct span limit)
{
	if (unit_state(&manager->facts) == SERVICE_UP && limit.ns > FREEZE_POLL.ns)
		limit = FREEZE_POLL;
	(void)manager->api.wait(manager->bus, (uint64_t)(limit.ns / 1000));
}

/* --- other units */

enum code service_links(struct service_manager *manager, const char *name,
                        const struct service_link_sink *sink, struct service_traits *traits,
                        struct error *error)
{
	const int result = manager->is_known && strcmp(name, manager->unit) == 0
	                       ? unit_links_read(&manager->api, manager->properties, sink, traits)
	                       : unit_links_ask(&manager->api, manager->bus, name, sink, traits);
	return result < 0 ? fail(manager, result, error) : CODE_OK;
}

enum code service_outlast_daemon(struct service_manager *manager, bool is_trial,
                                 struct error *error)
{
	sd_bus_error refusal = SD_BUS_ERROR_NULL;
	const char *why = NULL;
	const int result =
	    unit_shutdown_order(&manager->api, manager->bus, manager->unit, is_trial, &refusal);
	if (result == -ELOOP)
		why = "the unit is ordered after failoverd.service; remove that After=";
	else if (result == -EACCES)
		why = "install the rule that `failoverd config polkit` prints";
	/* Ignore EINVAL from a trial on root's private connection, which has no bus client to refer
	 * to. */
	else if (result < 0 && !(is_trial && manager->sender == NULL && result == -EINVAL))
		why = refusal.message != NULL ? refusal.message : strerror(-result);
	const enum code code = why == NULL
	                           ? CODE_OK
	                           : error_set(error, result == -EACCES ? CODE_DENIED : CODE_SYSTEM,
	                                       "at a shutdown of the host, systemd would stop %s "
	                                       "without waiting for failoverd: %s",
	                                       manager->unit, why);
	manager->api.error_free(&refusal);
	return code;
}

const struct span SERVICE_DOWN_GRACE = {24 * 3600 * 1000000000LL};

struct service_title service_title(const char *unit)
{
	struct service_title title;
	(void)snprintf(title.text, sizeof title.text, "%s", unit);
	return title;
}

bool service_set_parameters(struct service_manager *manager, const char *const *parameters)
{
	(void)manager;
	return parameters[0] == NULL;
}
