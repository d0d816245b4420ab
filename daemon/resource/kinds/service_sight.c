/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The monitors of service_action.h. The connection is renewed every few seconds: Windows does not
 * announce a service that is installed later, and no manager announces the exit of processes that
 * it left behind.
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/process_group.h"
#include "daemon/platform/service_reserve.h"
#include "daemon/resource/kinds/service_action.h"
#include "daemon/resource/kinds/service_doubt.h"

enum {
	PRESENT_FOR_MS = SERVICE_SIGHT_EVERY_MS,
	ABSENT_FOR_MS = 2 * 1000,
	/* The first delay before reconnecting to the service manager, as after its upgrade. */
	RECONNECT_FIRST_MS = 100,
	RECONNECT_LAST_MS = 5000,
	/* The pause after each line, to stay below the rate at which the daemon reads lines. */
	REST_MS = 25,
};

static const char *const words[] = {
    [SIGHT_UNKNOWN] = "unknown",   [SIGHT_DOWN] = "down",         [SIGHT_DOUBTFUL] = "doubtful",
    [SIGHT_STOPPING] = "stopping", [SIGHT_STARTING] = "starting", [SIGHT_UP] = "up",
};

enum service_sight service_sight_read(const char *line)
{
	for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
		const size_t length = strlen(words[i]);
		if (strncmp(line, words[i], length) == 0 && line[length] == ':')
			return (enum service_sight)i;
	}
	return SIGHT_UNKNOWN;
}

enum watcher { WATCHER_STANDBY, WATCHER_OWNER, WATCHER_FOLLOWER };

/* The manager gives up on processes that wait for a hung disk, but they are no running service. */
static bool has_only_killed(const struct service_view *view)
{
	struct child_id id;
	if (!view->has_processes || !process_group_of_service(view->name, &id))
		return false;
	const struct group_fate fate = process_group_fate_of_child(&id);
	return fate.has_killed && !fate.may_run;
}

static enum service_sight sight_of(const struct service_view *view, enum watcher watcher)
{
	static const enum service_sight sights[] = {
	    [SERVICE_ABSENT] = SIGHT_DOWN,
	    [SERVICE_DOWN] = SIGHT_DOWN,
	    [SERVICE_FAILED] = SIGHT_DOWN,
	    [SERVICE_RETURNING] = SIGHT_UP,
	    [SERVICE_STARTING] = SIGHT_STARTING,
	    [SERVICE_LAUNCHED] = SIGHT_UP,
	    [SERVICE_UP] = SIGHT_UP,
	    [SERVICE_FROZEN] = SIGHT_STARTING,
	    [SERVICE_STOPPING] = SIGHT_STOPPING,
	};
	const enum service_sight sight = sights[view->state];
	if (sight != SIGHT_DOWN)
		return sight;
	if (has_only_killed(view))
		return SIGHT_STOPPING;
	/* A down service with processes is starting: the manager announces the start later. */
	if (view->state == SERVICE_DOWN && view->has_processes)
		return SIGHT_STARTING;
	/* The owner's next stop makes up for a stop command that was skipped. On a standby, a
	 * program that merely failed to start is no reason to call an operator. */
	const bool is_doubtful =
	    watcher == WATCHER_OWNER
		? doubt_is_final(view)
		: doubt_may_run(view) && view->stop_record != STOP_SKIPPED_EARLY;
	return view->has_processes ? SIGHT_UP : is_doubtful ? SIGHT_DOUBTFUL : SIGHT_DOWN;
}

/* Prints one state line. Returns false if the reader is gone. */
static bool print_sight(enum service_sight sight, const char *text)
{
	const bool is_read = printf("%s: %s\n", words[sight], text) > 0 && fflush(stdout) == 0;
	uv_sleep(REST_MS);
	return is_read;
}

static bool print_view(enum watcher watcher, enum service_sight sight,
                       const struct service_view *view)
{
	char text[SERVICE_ID_BYTES + SERVICE_TEXT_BYTES + 48];
	if (watcher != WATCHER_FOLLOWER || sight == SIGHT_UP || view->state == SERVICE_ABSENT)
		return print_sight(sight,
		                   sight == SIGHT_DOUBTFUL ? doubt_reason(view) : view->text);
	const bool is_paused = view->state == SERVICE_FROZEN;
	(void)snprintf(text, sizeof text, "the service %s does not run on this host%s%s",
	               view->name, is_paused ? ": " : "", is_paused ? view->text : "");
	return print_sight(sight, text);
}

/* Prints the service's state changes for the duration of one connection to the manager. */
static enum code watch_connection(struct service_manager *manager, const char *name,
                                  enum watcher watcher, struct error *error)
{
	const struct instant began = platform_now();
	enum service_sight said = SIGHT_UNKNOWN;
	struct service_view view;
	while (service_query(manager, &view, error) == CODE_OK) {
		/* Refuse an alias: the real unit may be another resource whose role is here. */
		if (watcher != WATCHER_FOLLOWER && strcmp(name, view.name) != 0)
			return error_set(error, CODE_INVALID, "%s is an alias of %s", name,
			                 view.name);
		const bool runs = view.state == SERVICE_UP || view.state == SERVICE_LAUNCHED;
		const enum service_sight sight = watcher != WATCHER_FOLLOWER
		                                     ? sight_of(&view, watcher)
		                                 : runs ? SIGHT_UP
		                                        : SIGHT_DOWN;
		const struct instant until = instant_plus(
		    began, span_ms(view.state == SERVICE_ABSENT ? ABSENT_FOR_MS : PRESENT_FOR_MS));
		const struct instant now = platform_now();
		if (sight != said && !print_view(watcher, sight, &view))
			return error_set(error, CODE_SYSTEM, "cannot report: stdout is closed");
		if (instant_reached(now, until))
			return CODE_OK;
		if (sight == said)
			service_wait(manager, instant_since(until, now));
		said = sight;
	}
	return error->code;
}

/* This is repeated, because an installer may restore the service's settings. */
static void reserve_on_standby(const char *name)
{
	const bool is_reserved = getenv(SERVICE_RESERVE_VARIABLE) != NULL;
	if (is_reserved)
		service_reserve(name);
	service_bar(name, is_reserved);
}

static enum service_result print_sights(const char *name, enum watcher watcher)
{
	unsigned pause_ms = RECONNECT_FIRST_MS;
	for (;;) {
		struct service_manager *manager = NULL;
		struct error error;
		enum code code = service_manager_open(&manager, name, &error);
		if (code == CODE_OK && watcher != WATCHER_OWNER)
			service_spare(manager);
		if (code == CODE_OK && watcher == WATCHER_STANDBY)
			reserve_on_standby(name);
		if (code == CODE_OK)
			code = watch_connection(manager, name, watcher, &error);
		service_manager_close(manager);
		if (code == CODE_OK) {
			pause_ms = RECONNECT_FIRST_MS;
			continue;
		}
		if (!print_sight(SIGHT_UNKNOWN, error.text))
			return SERVICE_IS_UNKNOWN;
		uv_sleep(pause_ms);
		pause_ms = 2 * pause_ms < RECONNECT_LAST_MS ? 2 * pause_ms : RECONNECT_LAST_MS;
	}
}

enum service_result service_standby(const char *name)
{
	return print_sights(name, WATCHER_STANDBY);
}

enum service_result service_observe(const char *name)
{
	return print_sights(name, WATCHER_OWNER);
}

enum service_result service_follow(const char *name)
{
	return print_sights(name, WATCHER_FOLLOWER);
}
