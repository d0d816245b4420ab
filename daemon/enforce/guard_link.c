/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replacement of the worker, and the wait for a new guard; one timer serves both.
 */
#include "daemon/enforce/guard_link.h"

#include "daemon/enforce/ledger.h"
#include "daemon/io/log.h"
#include "daemon/platform/guard_host.h"

enum {
	/* The delay before a replacement, which lets the reply to the command go out first. It is
	 * also the interval for checking whether the roles will outlast the replacement: other
	 * members may have to write to disk, or a start may be in progress. The wait ends after 5
	 * s. */
	REPLACE_AFTER_MS = 20,
	REPLACE_POLLS = 250,
	/* The time that a healthy guard needs to answer. */
	ANSWER_MS = 1,
	/* If heartbeats are rare, a replacement waits this many heartbeats: a lease grows, or stops
	 * needing the packet gate, only with the voters' next heartbeat. */
	REPLACE_HEARTBEATS = 2,
	/* How long to wait for a new guard. A new guard kills this process at once, but a service
	 * manager waits before it starts the guard. */
	GUARD_WAIT_MS = 30000,
	GUARD_RETRY_MS = 5000,
	/* The worker polls shared memory this often, because a guard that refuses to start has no
	 * channel to the worker. */
	GUARD_POLL_MS = 50,
};

static void give_up(struct guard_link *link, const char *why)
{
	log_write(link->settings.log, LEVEL_ERROR, "%s: handing over every role and exiting", why);
	link->settings.hooks.no_guard(link->settings.hooks.context);
}

static void seek_guard(uv_timer_t *timer)
{
	struct guard_link *link = timer->data;
	const bool is_due = link->waited_ms % GUARD_RETRY_MS == 0;
	struct error error;

	if (link->revived != 0 && guard_channel_collect(link->revived))
		link->revived = 0;
	if (atomic_load(&link->settings.memory->worker_task) == WORKER_SHUTS_DOWN) {
		give_up(link, "the guard process died, and its replacement has refused to start");
		return;
	}
	if (link->waited_ms >= GUARD_WAIT_MS) {
		give_up(link, "the guard process died, and no new guard has started in time");
		return;
	}
	link->waited_ms += GUARD_POLL_MS;
	(void)uv_timer_start(timer, seek_guard, GUARD_POLL_MS, 0);
	if (link->settings.is_managed || link->revived != 0 || !is_due)
		return;
	/* The new guard replaces this process, and has to continue the shutdown. */
	if (link->is_asked_to_end)
		atomic_store(&link->settings.memory->worker_task, WORKER_WAS_ASKED_TO_END);
	if (guard_channel_start_installed(link->settings.argv, &link->revived, &error) == CODE_OK)
		return;
	atomic_store(&link->settings.memory->worker_task, WORKER_RUNS);
	log_write(link->settings.log, LEVEL_ERROR, "%s; retrying in %d s", error.text,
	          GUARD_RETRY_MS / 1000);
}

static void guard_is_gone(void *context)
{
	struct guard_link *link = context;

	log_write(link->settings.log, LEVEL_ERROR,
	          "the guard process, which supervises the daemon, has died: %s; until then "
	          "nothing releases the roles of this host if the daemon hangs",
	          link->settings.is_managed ? "waiting for the service manager to start a new guard"
	                                    : "starting a new guard");
	if (!link->is_replacing)
		seek_guard(&link->timer);
	link->is_orphan = true;
	link->settings.hooks.orphaned(link->settings.hooks.context);
}

enum code guard_link_open(struct guard_link *link, const struct guard_link_settings *settings,
                          struct error *error)
{
	enum code code;

	link->settings = *settings;
	if (settings->channel == NULL)
		return CODE_OK;
	(void)uv_timer_init(settings->loop, &link->timer);
	link->timer.data = link;
	code = guard_channel_watch(settings->channel, settings->loop, guard_is_gone, link, error);
	link->is_open = code == CODE_OK;
	if (code != CODE_OK)
		uv_close((uv_handle_t *)&link->timer, NULL);
	return code;
}

void guard_link_ready(struct guard_link *link)
{
	if (link->is_open)
		guard_channel_ready(link->settings.channel);
}

void guard_link_wake_guard(struct guard_link *link)
{
	if (link->is_open)
		guard_channel_wake(link->settings.channel);
}

static bool has_waited_enough(const struct guard_link *link)
{
	return link->polls >= REPLACE_POLLS &&
	       span_times(span_ms(REPLACE_AFTER_MS), link->polls).ns >=
	           span_times(link->settings.heartbeat, REPLACE_HEARTBEATS).ns;
}

static bool must_wait(const struct guard_link *link)
{
	const struct guard_link_hooks *hooks = &link->settings.hooks;

	if (!hooks->prolong(hooks->context) && !has_waited_enough(link))
		return true;
	return hooks->can_exit != NULL && !hooks->can_exit(hooks->context);
}

static void stay(struct guard_link *link)
{
	link->is_replacing = link->has_told_guard = false;
	(void)uv_timer_stop(&link->timer);
	link->settings.hooks.stay(link->settings.hooks.context);
	if (guard_channel_is_dead(link->settings.channel))
		seek_guard(&link->timer);
}

static void replace(uv_timer_t *timer)
{
	struct guard_link *link = timer->data;

	/* If the guard has died since the request, no process would adopt the running resources. */
	if (guard_channel_is_dead(link->settings.channel)) {
		stay(link);
		return;
	}
	if (must_wait(link)) {
		link->polls++;
		(void)uv_timer_start(timer, replace, REPLACE_AFTER_MS, 0);
		return;
	}
	if (!link->has_told_guard) {
		link->has_told_guard = true;
		guard_channel_replace(link->settings.channel);
		(void)uv_timer_start(timer, replace, ANSWER_MS, 0);
	} else if (!guard_channel_may_exit(link->settings.channel)) {
		(void)uv_timer_start(timer, replace, REPLACE_AFTER_MS, 0);
	} else {
		link->settings.hooks.replaced(link->settings.hooks.context);
	}
}

bool guard_link_replace(struct guard_link *link)
{
	if (!link->is_open || guard_channel_is_dead(link->settings.channel))
		return false;
	link->is_replacing = true;
	link->polls = 0;
	log_write(link->settings.log, LEVEL_INFO,
	          "exiting to be replaced by the installed binary; resources stay up");
	(void)link->settings.hooks.prolong(link->settings.hooks.context);
	(void)uv_timer_start(&link->timer, replace, REPLACE_AFTER_MS, 0);
	return true;
}

void guard_link_stay(struct guard_link *link)
{
	if (link->is_replacing && !link->has_told_guard)
		stay(link);
}

bool guard_link_restart(struct guard_link *link)
{
	if (!guard_link_holds(link))
		return false;
	guard_channel_replace(link->settings.channel);
	return true;
}

bool guard_link_holds(const struct guard_link *link)
{
	return link->is_open && !guard_channel_is_dead(link->settings.channel);
}

void guard_link_close(struct guard_link *link)
{
	if (!link->is_open)
		return;
	uv_close((uv_handle_t *)&link->timer, NULL);
	guard_channel_close(link->settings.channel);
}
