/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The connection is renewed every few seconds: on Windows a service that is installed later is
 * not announced, and nowhere is the end of processes that the manager has left behind.
 */
#include "daemon/resource/service/standby.h"

#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/platform/platform.h"
#include "daemon/platform/service_manager.h"

enum {
	PRESENT_FOR_MS = 10 * 1000,
	ABSENT_FOR_MS = 2 * 1000,
	/* A connection also ends when the manager is upgraded. */
	RECONNECT_FIRST_MS = 100,
	RECONNECT_LAST_MS = 5000,
	/* After each line, to stay below the rate at which the daemon reads them. */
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

static enum service_sight sight_of(const struct service_view *view)
{
	static const enum service_sight sights[] = {
	    [SERVICE_ABSENT] = SIGHT_DOWN,
	    [SERVICE_DOWN] = SIGHT_DOWN,
	    [SERVICE_FAILED] = SIGHT_DOWN,
	    [SERVICE_RETURNING] = SIGHT_UP,
	    [SERVICE_STARTING] = SIGHT_STARTING,
	    [SERVICE_LAUNCHED] = SIGHT_UP,
	    [SERVICE_UP] = SIGHT_UP,
	    [SERVICE_STOPPING] = SIGHT_STOPPING,
	};
	const enum service_sight sight = sights[view->state];
	if (sight != SIGHT_DOWN)
		return sight;
	/* The first process of a start can be seen before the manager has announced the start. */
	if (view->state == SERVICE_DOWN && view->has_processes)
		return SIGHT_STARTING;
	return view->has_processes ? SIGHT_UP : view->may_still_run ? SIGHT_DOUBTFUL : SIGHT_DOWN;
}

/* False: the reader is gone. */
static bool say(enum service_sight sight, const char *text)
{
	const bool is_read = printf("%s: %s\n", words[sight], text) > 0 && fflush(stdout) == 0;
	uv_sleep(REST_MS);
	return is_read;
}

/* For the time of one connection. */
static enum code follow(struct service_manager *manager, const char *name, struct error *error)
{
	const struct instant began = platform_now();
	enum service_sight said = SIGHT_UNKNOWN;
	struct service_view view;
	service_spare(manager);
	while (service_look(manager, &view, error) == CODE_OK) {
		/* By its real name it may be another resource, whose role is here. */
		if (strcmp(name, view.name) != 0)
			return error_set(error, CODE_INVALID, "%s is another name of %s", name,
			                 view.name);
		const enum service_sight sight = sight_of(&view);
		const struct instant until = instant_plus(
		    began, span_ms(view.state == SERVICE_ABSENT ? ABSENT_FOR_MS : PRESENT_FOR_MS));
		const struct instant now = platform_now();
		if (sight != said && !say(sight, view.text))
			return error_set(error, CODE_SYSTEM, "standard output is closed");
		if (instant_reached(now, until))
			return CODE_OK;
		if (sight == said)
			service_wait(manager, instant_since(until, now));
		said = sight;
	}
	return error->code;
}

enum service_result service_standby(const char *name)
{
	unsigned pause_ms = RECONNECT_FIRST_MS;
	for (;;) {
		struct service_manager *manager = NULL;
		struct error error;
		enum code code = service_manager_open(&manager, name, &error);
		if (code == CODE_OK)
			code = follow(manager, name, &error);
		service_manager_close(manager);
		if (code == CODE_OK) {
			pause_ms = RECONNECT_FIRST_MS;
			continue;
		}
		if (!say(SIGHT_UNKNOWN, error.text))
			return SERVICE_IS_UNKNOWN;
		uv_sleep(pause_ms);
		pause_ms = 2 * pause_ms < RECONNECT_LAST_MS ? 2 * pause_ms : RECONNECT_LAST_MS;
	}
}
