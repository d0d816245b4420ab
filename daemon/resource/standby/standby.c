/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Schedules the monitors and the prerequisite checks. Only `on_turn` starts their processes, one at
 * a time.
 */
#include "daemon/resource/standby/standby.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/digest.h"
#include "config/resource_type.h"
#include "daemon/child/account.h"
#include "daemon/io/handover.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/standby/monitor.h"

enum {
	TICK_MS = 500,
	/* The delay between starting two processes, because no lease is renewed while a process is
	 * being created. */
	STAGGER_MS = 20,
	STAGGER_SLOW_MS = 250,
	STATUS_AT_ONCE_MAX = 4,
	/* The delay of checks after a change of owner, so that short-lived processes do not slow
	 * the change down. */
	SETTLE_MS = 300,
	/* The extra time that a shutdown allows for a stray that is still starting, and for the
	 * monitors. */
	SHUTDOWN_EXTRA_MS = 5000,
};

struct subject {
	struct standby *standby;
	struct resource resource;
	uint8_t index; /* the resource's index in config->resources */
	struct account account;
	/* the roles that this node is not ready for if the resource's prerequisite is missing */
	uint64_t bars;
	bool is_claimed; /* the resource, or one that a monitor cannot tell from it, is claimed */
	bool is_itself_claimed; /* so its prerequisite is not checked */
	/* the resource was checked for a stray recently enough to allow unfencing */
	bool was_checked;
	bool has_failed_stop; /* the hand-over record says that a stop of the stray has failed */
	/* the stray was seen running; otherwise it is only stopped because the host went down */
	bool was_seen;
	/* how many of the resource's appearances as a stray have been reported */
	uint32_t reported;
	struct monitor *monitor; /* owned; NULL if the resource is not monitored */
	struct basis *basis;     /* the prerequisite check; owned; NULL if no role depends on it */
};

struct standby {
	struct standby_settings settings;
	struct resource_context context;
	struct user self;
	struct timer *timer; /* owned */
	uint64_t changes;    /* strays->changes as of the last standby_update */
	bool is_drained;
	struct instant paused_until;
	struct instant seek_at; /* the earliest time for the next check of a unit or agent */
	bool is_judged;         /* the current results have been passed to the `fitness` callback */
	/* the subject that may start a process first; rotates so that none starves */
	unsigned next;
	unsigned count;
	struct subject subjects[];
};

static uint64_t roles_of(const struct subject *subject)
{
	return subject->standby->settings.strays->of[subject->index].roles;
}

static bool is_unit(const struct subject *subject)
{
	return subject->resource.ops->basis == BASIS_UNIT;
}

static struct stray_view view_of(const struct subject *subject)
{
	return runner_stray(subject->standby->settings.runner, subject->index);
}

/* Whether a stop waits for the answer of the monitor. */
static bool is_awaited(const struct subject *subject)
{
	return view_of(subject).watch->confirm_by.ns != INSTANT_PAST.ns;
}

/* --- strays */

/* Makes the key under which the hand-over record keeps a stray's failed stop, which systemd forgets
 * when the unit is reset. The key is made from the stop command, so that the resource may be
 * renamed. */
static void make_key(const struct subject *subject, char key[HANDOVER_KEY_BYTES])
{
	(void)snprintf(key, HANDOVER_KEY_BYTES, "%016" PRIx64,
	               digest_stop(subject->resource.config));
}

static void record_failed_stop(struct subject *subject, bool has_failed)
{
	char key[HANDOVER_KEY_BYTES];
	if (subject->has_failed_stop == has_failed)
		return;
	subject->has_failed_stop = has_failed;
	make_key(subject, key);
	if (has_failed)
		handover_put(subject->standby->settings.handover, HANDOVER_STRAYS, key, "", 1);
	else
		handover_remove(subject->standby->settings.handover, HANDOVER_STRAYS, key);
}

static void update_drain(struct standby *standby, struct member_view *view)
{
	member_view(standby->settings.member, platform_now(), view);
	standby->is_drained = view->paused;
	runner_drain(standby->settings.runner, view->paused);
}

static bool has_container(const struct subject *subject)
{
	return view_of(subject).has_container && subject->resource.config->stray != STRAY_IGNORE;
}

/* Tells the reconciler the monitor's finding, corrected by what the monitor cannot know. */
static void observe(struct subject *subject, enum monitor_finding finding)
{
	const struct stray_view view = view_of(subject);

	if (finding == FINDING_DOWN && subject->has_failed_stop)
		finding = FINDING_DOUBTFUL;
	if (has_container(subject) && finding != FINDING_DOUBTFUL && finding != FINDING_STARTING)
		finding =
		    subject->resource.config->stray == STRAY_REPORT ? FINDING_UP : FINDING_LEFT;
	subject->was_seen |= finding != FINDING_DOWN && finding != FINDING_UNKNOWN;
	if (view.owes_stop && finding != FINDING_DOUBTFUL)
		finding = FINDING_LEFT;
	else if (!subject->was_seen && view.watch->state != STRAY_NONE)
		finding = FINDING_DOWN; /* The owed stop is done, and nothing speaks against it. */
	runner_observe(subject->standby->settings.runner, subject->index, finding);
}

/* Acts on the footprint without waiting for the monitor's next answer. */
static void observe_footprint(struct subject *subject)
{
	const struct stray_view view = view_of(subject);

	if (subject->monitor != NULL && !subject->is_claimed && view.watch->state == STRAY_NONE &&
	    (view.owes_stop || has_container(subject)))
		observe(subject, FINDING_UNKNOWN);
}

static void on_found(void *context, enum monitor_finding finding)
{
	struct subject *subject = context;
	struct member_view view;

	timer_set(subject->standby->timer, (struct span){0});
	subject->was_checked = true;
	update_drain(subject->standby, &view);
	observe(subject, finding);
}

static void on_request(void *context, uint8_t resource, enum monitor_request request)
{
	struct standby *standby = context;
	struct subject *subject = standby->subjects;

	while (subject->index != resource)
		subject++;
	if (request == MONITOR_HASTEN)
		monitor_hasten(subject->monitor);
	else
		monitor_reset(subject->monitor, request == MONITOR_PAUSE || subject->is_claimed
		                                    ? INSTANT_NEVER
		                                    : INSTANT_PAST);
	timer_set(standby->timer, (struct span){0});
}

/* Returns what is being done about a stray, or NULL to keep the last text until a stop attempt has
 * a result. */
static const char *describe_stray(const struct subject *subject, const struct stray_view *view)
{
	const enum stray_state state = view->watch->state;

	if (state == STRAY_DOUBTFUL || state == STRAY_CLEARED)
		return "stop failed, so it may still run: stop it by hand, then clear the role "
		       "there";
	if (view->is_released && !view->watch->is_always_up)
		return "stopping it again";
	if (subject->resource.config->stray == STRAY_REPORT && !view->watch->is_left)
		return "stop it there by hand (stray = report)";
	if (subject->standby->is_drained && !view->is_pending && !view->watch->is_left &&
	    view->watch->spared_until.ns != INSTANT_PAST.ns)
		return "failoverd leaves it running for five minutes, because the node is drained";
	if (state != STRAY_PERSISTS)
		return state == STRAY_FOUND || view->watch->count != subject->reported
		           ? "stopping it"
		           : NULL;
	return view->problem[0] != '\0'
	           ? view->problem
	           : "still runs after being stopped (if its status is wrong, set stray = ignore)";
}

/* Passes the resource's stray state to the list of strays. A stray that has come and gone since the
 * last turn is reported, too. */
static void report(struct subject *subject)
{
	static const char *const outcomes[] = {
	    [OUTCOME_ENDED] = "",
	    [OUTCOME_STOPPED] = "stopped",
	    [OUTCOME_CLEARED] = "cleared",
	    [OUTCOME_RELEASED] = "the resource will be stopped when the node releases the role"};
	struct strays *strays = subject->standby->settings.strays;
	const struct stray_view view = view_of(subject);
	const enum stray_state state = view.watch->state;
	const char *detail = describe_stray(subject, &view);
	const bool was_seen = subject->was_seen;

	subject->was_seen = was_seen && state != STRAY_NONE;
	if (!was_seen && state == STRAY_NONE)
		subject->reported = view.watch->count;
	if (!was_seen || view.watch->count == 0)
		return;
	if (detail != NULL && (state != STRAY_NONE || view.watch->count != subject->reported))
		strays_set(strays, subject->index, true, detail);
	if (state == STRAY_NONE)
		strays_set(strays, subject->index, false, outcomes[view.watch->outcome]);
	subject->reported = view.watch->count;
	record_failed_stop(subject, state == STRAY_DOUBTFUL || state == STRAY_CLEARED);
}

struct span standby_stop_limit(const struct standby *standby)
{
	struct span limit = span_ms(SHUTDOWN_EXTRA_MS);
	bool is_any = false;

	for (unsigned i = 0; standby != NULL && i < standby->count; i++) {
		const struct stray_view view = view_of(&standby->subjects[i]);
		const enum stray_state state = view.watch->state;

		is_any |=
		    view.is_pending || (view.watch->attempts == 1 &&
		                        (state == STRAY_STOPPED || state == STRAY_STOP_FAILED));
		/* Count the strays that are already down too, because they have used part of the
		 * time. */
		if (view.watch->count > 0)
			limit = span_plus(limit, view.stop_timeout);
	}
	return is_any ? limit : (struct span){0};
}

void standby_log_remaining(const struct standby *standby)
{
	for (unsigned i = 0; standby != NULL && i < standby->count; i++)
		if (view_of(&standby->subjects[i]).watch->state != STRAY_NONE)
			log_write(standby->settings.log, LEVEL_ERROR,
			          "resource %s: may still run here as a stray (this node does not "
			          "own the role), and the daemon is exiting; stop it by hand",
			          standby->subjects[i].resource.config->name);
}

/* --- readiness */

/* Returns which prerequisite of the role is missing, or NULL. `of_command` selects the `standby`
 * commands, or else the checks for units and agents. Claimed resources are skipped: an owner finds
 * out by running the role. */
static const char *find_lack(const struct standby *standby, uint8_t role, bool of_command)
{
	for (unsigned i = 0; i < standby->count; i++) {
		const struct subject *subject = &standby->subjects[i];

		if ((subject->bars >> role & 1) != 0 && !subject->is_itself_claimed &&
		    basis_is_command(subject->basis) == of_command &&
		    basis_lack(subject->basis)[0] != '\0')
			return basis_lack(subject->basis);
	}
	return NULL;
}

/* Reports this node's fitness for each role. While a role is claimed here, the verdict of its
 * `standby` commands is not updated. So a verdict stops no owner, and a node that takes the lease
 * only to store a command does not start the role. */
static void judge(struct standby *standby)
{
	const struct standby_settings *settings = &standby->settings;
	uint64_t barred = 0, unanswered = 0;

	standby->is_judged = true;
	for (unsigned i = 0; i < standby->count; i++) {
		const struct subject *subject = &standby->subjects[i];

		barred |= subject->bars;
		if (subject->bars != 0 && !subject->is_itself_claimed &&
		    basis_is_unanswered(subject->basis))
			unanswered |= subject->bars;
	}
	for (uint8_t r = 0; r < settings->config->setup.role_count; r++) {
		if ((barred >> r & 1) == 0)
			continue;
		settings->fitness(settings->context, r, CONDITION_INSTALLED,
		                  find_lack(standby, r, false));
		if ((settings->strays->claims >> r & 1) != 0)
			continue;
		/* Raise CONDITION_CHECKING before CONDITION_STANDBY changes, and end it afterwards,
		 * so that the node is never fit for a moment between the two reasons. */
		if ((unanswered >> r & 1) != 0)
			settings->fitness(settings->context, r, CONDITION_CHECKING,
			                  "a resource's `standby` command has not answered yet");
		settings->fitness(settings->context, r, CONDITION_STANDBY,
		                  find_lack(standby, r, true));
		if ((unanswered >> r & 1) == 0)
			settings->fitness(settings->context, r, CONDITION_CHECKING, NULL);
	}
}

void standby_report(struct standby *standby)
{
	if (standby != NULL && !standby->is_judged)
		judge(standby);
}

static void on_concluded(void *context)
{
	struct standby *standby = context;

	standby->is_judged = false;
}

/* Runs one unit or agent check at a time, and at most one in a tick, however many resources there
 * are. */
static void seek_next(struct standby *standby, struct instant now)
{
	struct poller *next = nullptr;

	for (unsigned i = 0; i < standby->count; i++) {
		struct basis *basis = standby->subjects[i].basis;

		if (basis == NULL || basis_is_command(basis))
			continue;
		struct poller *poller = basis_poller(basis);

		if (poller_is_busy(poller))
			return;
		if (!standby->subjects[i].is_itself_claimed &&
		    (next == nullptr || instant_before(poller_due(poller), poller_due(next))))
			next = poller;
	}
	if (next != nullptr &&
	    poller_turn(
		next, instant_reached(now, instant_later(standby->seek_at, standby->paused_until))))
		standby->seek_at = instant_plus(now, span_ms(TICK_MS));
}

/* --- the turn */

/* Gives each monitor and `standby` command its turn. Returns true if a process was started. */
static bool start_one(struct standby *standby, struct instant now)
{
	bool has_started = false;
	unsigned busy = 0;

	for (unsigned i = 0; i < standby->count; i++) {
		struct subject *subject = &standby->subjects[i];

		busy += subject->monitor != NULL && monitor_is_busy(subject->monitor);
		subject->resource.advised = runner_advice(standby->settings.runner, subject->index);
	}
	for (unsigned i = 0; i < standby->count; i++) {
		struct subject *subject = &standby->subjects[(standby->next + i) % standby->count];
		const bool may_start =
		    !has_started &&
		    (instant_reached(now, standby->paused_until) || is_awaited(subject)) &&
		    (is_unit(subject) || busy < STATUS_AT_ONCE_MAX);

		if (subject->monitor != NULL && monitor_turn(subject->monitor, may_start))
			has_started = true;
		if (subject->basis != NULL && basis_is_command(subject->basis) &&
		    poller_turn(basis_poller(subject->basis),
		                (may_start || basis_is_unanswered(subject->basis)) &&
		                    !has_started && !subject->is_itself_claimed))
			has_started = true;
	}
	standby->next += has_started;
	return has_started;
}

static bool is_fenced(const struct subject *subject)
{
	const struct setup *setup = &subject->standby->settings.config->setup;

	for (uint8_t r = 0; r < setup->role_count; r++)
		if ((roles_of(subject) >> r & 1) != 0 && setup->roles[r].fences)
			return true;
	return false;
}

/* Finds the roles whose strays must be checked, or whose owed stops must run, before unfencing. A
 * node without a quorum may have been fenced, so an answer from such a period does not count. */
static void check_for_unfencing(struct standby *standby, bool has_quorum)
{
	uint64_t roles = 0;

	for (unsigned i = 0; i < standby->count; i++) {
		struct subject *subject = &standby->subjects[i];

		if (subject->monitor == NULL || subject->is_claimed || !is_fenced(subject))
			continue;
		if (!has_quorum && !is_unit(subject))
			subject->was_checked = false;
		if (subject->was_checked && !view_of(subject).owes_stop)
			continue;
		roles |= roles_of(subject);
		if (has_quorum && !is_unit(subject) && !subject->was_checked)
			monitor_hasten(subject->monitor);
	}
	standby->settings.strays->unchecked = roles;
}

static void on_turn(void *context)
{
	struct standby *standby = context;
	const struct instant now = platform_now();
	/* saved, because a release may continue during this function */
	const uint64_t changes = standby->changes;
	struct member_view view;
	bool is_idle = true, is_waiting = false;

	update_drain(standby, &view);
	for (unsigned i = 0; i < standby->count; i++) {
		struct subject *subject = &standby->subjects[i];

		report(subject);
		observe_footprint(subject);
		/* Tell the reconciler that no new answer will come: it has already received the
		 * last answer of the unit's monitor, which still holds. */
		if (is_awaited(subject) && monitor_is_current(subject->monitor))
			runner_observe(standby->settings.runner, subject->index, FINDING_UNKNOWN);
		is_idle =
		    is_idle && subject->is_claimed && view_of(subject).watch->state == STRAY_NONE &&
		    (subject->basis == NULL ||
		     (subject->is_itself_claimed && !poller_is_busy(basis_poller(subject->basis))));
	}
	for (unsigned i = 0; i < standby->count; i++)
		is_waiting = is_waiting || is_awaited(&standby->subjects[i]);
	check_for_unfencing(standby, view.quorum);
	const bool has_started = start_one(standby, now);
	const bool is_active = has_started || is_waiting;

	if (!is_active)
		seek_next(standby, now);
	if (standby->changes != changes || (has_started && is_waiting))
		timer_set(standby->timer, span_ms(1));
	else if (is_active)
		timer_set(standby->timer, span_ms(CHILD_IS_SLOW ? STAGGER_SLOW_MS : STAGGER_MS));
	else if (!is_idle)
		timer_set(standby->timer, span_ms(TICK_MS));
}

void standby_update(struct standby *standby)
{
	if (standby == NULL || standby->changes == standby->settings.strays->changes)
		return;
	const struct instant now = platform_now();
	bool is_changed = false, is_urgent = false;

	standby->changes = standby->settings.strays->changes;
	standby->is_judged = false;
	for (unsigned i = 0; i < standby->count; i++) {
		struct subject *subject = &standby->subjects[i];
		const bool is_claimed = strays_is_claimed(standby->settings.strays, subject->index);
		const bool is_itself_claimed =
		    strays_is_itself_claimed(standby->settings.strays, subject->index);

		if (is_claimed != subject->is_claimed) {
			const bool rests = is_claimed || view_of(subject).is_stopping;

			subject->is_claimed = is_claimed;
			subject->was_checked = false;
			is_changed = true;
			if (is_claimed)
				record_failed_stop(subject, false);
			if (subject->monitor != NULL) {
				monitor_reset(subject->monitor, rests ? INSTANT_NEVER : now);
				runner_watch(standby->settings.runner, subject->index, !is_claimed,
				             roles_of(subject));
			}
		}
		if (is_itself_claimed != subject->is_itself_claimed) {
			subject->is_itself_claimed = is_itself_claimed;
			is_changed = true;
			if (subject->basis != NULL)
				basis_reset(subject->basis, now);
		}
		is_urgent =
		    is_urgent || view_of(subject).watch->state != STRAY_NONE || is_awaited(subject);
	}
	if (is_changed)
		timer_set(standby->timer, span_ms(is_urgent ? 0 : SETTLE_MS));
}

void standby_pause(struct standby *standby, struct instant until)
{
	if (standby != NULL)
		standby->paused_until = instant_later(standby->paused_until, until);
}

/* --- opening */

static bool can_stray(const struct standby_settings *settings, uint8_t index)
{
	const struct config *config = settings->config;
	const struct config_resource *resource = &config->resources[index];
	const struct stray *stray = &settings->strays->of[index];

	return config->setup.members[config->setup.self].is_node && stray->roles != 0 &&
	       !config->setup.roles[stray->role].retired &&
	       type_key(resource->type, "stray") != NULL && !resource->everywhere &&
	       (resource->stray != STRAY_IGNORE || runner_stray(settings->runner, index).owes_stop);
}

static bool is_subject(const struct standby_settings *settings, uint8_t index)
{
	return can_stray(settings, index) || basis_roles(settings->config, index) != 0;
}

/* Adds a resource to watch. Returns false if out of memory. */
static bool add_subject(struct standby *standby, uint8_t index)
{
	const struct standby_settings *settings = &standby->settings;
	const struct config_resource *config = &settings->config->resources[index];
	const struct setup_role *role =
	    &settings->config->setup.roles[settings->strays->of[index].role];
	struct subject *subject = &standby->subjects[standby->count++];
	char key[HANDOVER_KEY_BYTES];

	subject->standby = standby;
	subject->index = index;
	subject->resource = (struct resource){.config = config,
	                                      .context = &standby->context,
	                                      .ops = resource_kind(config->type),
	                                      .role = role->name,
	                                      .role_id = role->id,
	                                      .reason = {"stray", ""}};
	subject->bars = basis_roles(settings->config, index);
	make_key(subject, key);
	subject->has_failed_stop =
	    is_unit(subject) &&
	    handover_get(settings->handover, HANDOVER_STRAYS, key, &(char){0}, 1);
	if (subject->bars != 0 &&
	    (subject->basis = basis_open(&subject->resource, on_concluded, standby)) == NULL)
		return false;
	if (!can_stray(settings, index))
		return true;
	account_choose(&subject->account, config->user, standby->context.self);
	/* If the resource's user is missing, do not monitor: its commands must not run as the
	 * daemon's user instead. */
	if (subject->account.error.code != CODE_OK)
		return true;
	subject->monitor = monitor_open(&(struct monitor_settings){
	    .resource = &subject->resource,
	    .account = &subject->account,
	    .is_blind = config->stray == STRAY_IGNORE || script_is_constant(&config->status),
	    .context = subject,
	    .found = on_found});
	runner_watch(settings->runner, index, subject->monitor != NULL, roles_of(subject));
	return subject->monitor != NULL;
}

static enum code fill(struct standby *standby, struct error *error)
{
	const struct standby_settings *settings = &standby->settings;
	const struct setup *setup = &settings->config->setup;

	/* This context has no ledger, because the guard would kill anything that is entered there
	 * without a lease. */
	standby->context = (struct resource_context){
	    .config = settings->config,
	    .loop = settings->loop,
	    .log = settings->log,
	    .run_dir = settings->run_dir,
	    .node = setup->members[setup->self].name,
	    .self = platform_self(&standby->self, NULL) == CODE_OK ? &standby->self : NULL};
	standby->paused_until = standby->seek_at = INSTANT_PAST;
	standby->timer = timer_open(settings->loop, on_turn, standby);
	bool has_memory = standby->timer != NULL;

	for (uint8_t i = 0; has_memory && i < settings->config->resource_count; i++)
		has_memory = !is_subject(settings, i) || add_subject(standby, i);
	if (!has_memory)
		return error_set(error, CODE_SYSTEM, "out of memory");
	runner_set_monitors(settings->runner, (struct stray_monitors){on_request, standby});
	timer_set(standby->timer, span_ms(STAGGER_MS));
	standby_update(standby);
	/* The owed stops are registered before any role can start. */
	for (unsigned i = 0; i < standby->count; i++)
		if (view_of(&standby->subjects[i]).owes_stop)
			observe_footprint(&standby->subjects[i]);
	check_for_unfencing(standby, false);
	return platform_boot(&standby->context.boot, error);
}

enum code standby_open(struct standby **standby, const struct standby_settings *settings,
                       struct error *error)
{
	unsigned count = 0;

	for (uint8_t i = 0; i < settings->config->resource_count; i++)
		count += is_subject(settings, i);
	if (count == 0)
		return CODE_OK;
	struct standby *made = calloc(1, sizeof *made + count * sizeof *made->subjects);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	const enum code code = fill(made, error);

	if (code == CODE_OK)
		*standby = made;
	else
		standby_close(made);
	return code;
}

void standby_close(struct standby *standby)
{
	if (standby == NULL)
		return;
	for (unsigned i = 0; i < standby->count; i++) {
		basis_close(standby->subjects[i].basis);
		monitor_close(standby->subjects[i].monitor);
	}
	runner_set_monitors(standby->settings.runner, (struct stray_monitors){0});
	timer_close(standby->timer);
	free(standby);
}
