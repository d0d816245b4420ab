/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Combines the manager's view of a service with the variables of service_action.h.
 */
#include "daemon/resource/kinds/service_doubt.h"

#include <stdlib.h>

#include "daemon/resource/kinds/service_action.h"

struct span service_stop_limit(const struct service_view *view, enum config_kill kill_suffices)
{
	const bool is_needed = kill_suffices == KILL_AUTO ? view->needs_stop_command
	                                                  : kill_suffices == KILL_DOES_NOT_SUFFICE;
	if (!is_needed && service_can_be_killed(view->name))
		return (struct span){0};
	return view->stop_timeout.ns > 0 ? view->stop_timeout : SERVICE_TIMEOUT_MAX;
}

struct span doubt_stop_limit(const struct service_view *view)
{
	const char *text = getenv(SERVICE_KILL_VARIABLE);
	const enum config_kill key =
	    text == NULL ? KILL_AUTO : (enum config_kill)strtol(text, NULL, 10);
	const bool is_forgotten =
	    key == KILL_AUTO && view->has_lost_commands && getenv(SERVICE_DUE_VARIABLE) != NULL;
	return service_stop_limit(view, is_forgotten ? KILL_DOES_NOT_SUFFICE : key);
}

bool doubt_may_run(const struct service_view *view)
{
	return view->stop_failure != NULL && doubt_stop_limit(view).ns > 0 &&
	       (view->has_failed || getenv(SERVICE_DUE_VARIABLE) != NULL);
}

const char *doubt_reason(const struct service_view *view)
{
	if (view->has_lost_commands)
		return "its systemd unit file is gone or masked: restore it";
	return view->stop_failure != NULL ? view->stop_failure : "the service's last stop failed";
}

bool doubt_owes_stop(const struct service_view *view)
{
	const char *due = getenv(SERVICE_DUE_VARIABLE);
	/* After a crash, a restart by the manager gives the command the program that it expects. */
	if (view->state == SERVICE_RETURNING && due != NULL)
		return false;
	if (view->stop_record != STOP_FORGOTTEN)
		return view->stop_record != STOP_SETTLED && doubt_may_run(view);
	return due != NULL && strtol(due, NULL, 10) == DUE_UNSEEN && doubt_stop_limit(view).ns > 0;
}

bool doubt_is_final(const struct service_view *view)
{
	return doubt_may_run(view) && !doubt_owes_stop(view);
}
