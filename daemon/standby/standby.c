/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Monitors and stops only note their results; processes are started by `on_turn`, at most one
 * each time.
 */
#include "daemon/standby/standby.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/resource_type.h"
#include "daemon/resource/kinds/table.h"
#include "daemon/resource/run_record.h"
#include "daemon/run/account.h"
#include "daemon/standby/monitor.h"
#include "proto/base/backoff.h"

enum {
	TICK_MS = 500,
	/* From one process to the next: no lease is renewed while one is made. */
	STAGGER_MS = 20,
	STAGGER_SLOW_MS = 250,
	STATUS_AT_ONCE_MAX = 4,
	/* After a change of owner, so that it is not slowed by processes that come and go. */
	SETTLE_MS = 300,
	/* To cancel the start of a unit fails the command that asked for it, such as the upgrade of
	 * a package. */
	STARTING_FOR_MS = 5000,
	/* How long the stop of a unit waits for the `status` of the resources after it. */
	UNIT_WAITS_MS = 500,
	/* How long a release waits for a monitor that does not answer. */
	RELEASE_WAITS_MS = 5000,
	RETRY_FIRST_MS = 1000,
	RETRY_LAST_MS = 60 * 1000,
};

/* What is known of a resource while it is a stray. */
struct episode {
	bool is_open;
	struct instant found_at;
	struct instant stop_at; /* not before; INSTANT_NEVER: the monitor has to answer first */
	unsigned attempts;
	bool is_confirmed; /* it still ran after the last of them */
	bool is_doubtful;  /* see FINDING_DOUBTFUL */
	bool is_cleared;   /* of that doubt, by an operator */
};

struct subject {
	struct standby *standby;
	struct resource resource;
	uint8_t index; /* in config->resources */
	struct account account;
	uint64_t bars; /* the roles for which this node is not ready without it */
	unsigned rank; /* greater than that of the resources before it in any role */
	bool is_claimed;
	bool was_checked;     /* recently enough for unfencing */
	bool has_failed_stop; /* as its file in the run directory says */
	/* A release has stopped it again, and its status has not failed since: it may never. */
	bool is_always_up;
	struct instant awaited_since; /* by a release; INSTANT_NEVER: it is not */
	struct episode episode;
	const char *outcome;     /* of the last episode, as in struct stray */
	struct monitor *monitor; /* owned; NULL: it is not watched */
	struct basis *basis;     /* owned; NULL: it bars no role */
	struct stray_stop stop;
};

struct standby {
	struct standby_settings settings;
	struct resource_site site;
	struct user self;
	struct timer *timer; /* owned */
	uint64_t changes;    /* as of the last standby_update */
	bool is_drained;
	struct instant paused_until;
	struct instant seek_at; /* no search for a unit or agent begins before */
	bool is_judged;         /* the hook `fitness` has had the present results */
	unsigned next;          /* the first to be offered a process, so that none starves */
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

/* Whether `a` comes after `b` in a role. */
static bool follows(const struct subject *a, const struct subject *b)
{
	return a->rank > b->rank && (roles_of(a) & roles_of(b)) != 0;
}

static void record_failed_stop(struct subject *subject, bool has_failed)
{
	if (subject->has_failed_stop != has_failed)
		stray_stop_record_failure(&subject->resource, has_failed);
	subject->has_failed_stop = has_failed;
}

/* --- results */

static void close_episode(struct subject *subject, const char *outcome)
{
	subject->episode.is_open = false;
	subject->outcome = outcome;
	record_failed_stop(subject, false);
}

static void open_episode(struct subject *subject, struct instant now)
{
	struct standby *standby = subject->standby;
	struct leftover record;

	/* What this daemon started has a record, and is stopped by the runner. */
	if (run_record_find(standby->site.run_dir, "script", subject->resource.config->name,
	                    &record, NULL) == CODE_OK ||
	    (standby->settings.runner != NULL &&
	     runner_is_outgoing(standby->settings.runner, subject->resource.config)))
		return;
	subject->episode = (struct episode){.is_open = true,
	                                    .found_at = now,
	                                    .stop_at = instant_plus(now, span_ms(STARTING_FOR_MS))};
	for (unsigned i = 0; i < standby->count; i++)
		if (standby->subjects[i].monitor != NULL && follows(&standby->subjects[i], subject))
			monitor_hasten(standby->subjects[i].monitor);
}

static struct span retry_delay(unsigned attempts)
{
	return backoff(span_ms(RETRY_FIRST_MS), span_ms(RETRY_LAST_MS),
	               attempts > 0 ? attempts - 1 : 0);
}

/* The first answer after a stop, if it is not "down". */
static void judge_stop(struct subject *subject, enum finding finding, struct instant now)
{
	const bool is_believed =
	    subject->stop.problem[0] == '\0' && !subject->resource.ops->dialect->is_stop_confirmed;

	if (is_believed && finding == FINDING_UNKNOWN) {
		close_episode(subject, "stopped");
	} else {
		subject->episode.is_confirmed = true;
		subject->episode.stop_at =
		    instant_plus(now, retry_delay(subject->episode.attempts));
	}
}

static void on_found(void *context, enum finding finding)
{
	struct subject *subject = context;
	struct episode *episode = &subject->episode;
	const struct instant now = platform_now();

	timer_set(subject->standby->timer, (struct span){0});
	subject->was_checked = true;
	if (finding == FINDING_DOWN)
		subject->is_always_up = false;
	if (finding == FINDING_DOWN && subject->has_failed_stop)
		finding = FINDING_DOUBTFUL;
	if (episode->is_open && episode->is_doubtful && finding != FINDING_DOUBTFUL &&
	    finding != FINDING_UNKNOWN)
		close_episode(subject, "");
	if (finding == FINDING_DOUBTFUL) {
		if (!episode->is_open)
			open_episode(subject, now);
		episode->is_doubtful = true;
		record_failed_stop(subject, episode->is_open);
	} else if (finding == FINDING_DOWN) {
		if (episode->is_open)
			close_episode(subject, episode->attempts > 0 ? "stopped" : "");
	} else if (episode->is_open && episode->stop_at.ns == INSTANT_NEVER.ns) {
		judge_stop(subject, finding, now);
	} else if (finding != FINDING_UNKNOWN) {
		if (!episode->is_open)
			open_episode(subject, now);
		if (finding == FINDING_UP && episode->attempts == 0)
			episode->stop_at = now;
	}
}

static void on_stopped(void *context)
{
	struct subject *subject = context;

	timer_set(subject->standby->timer, (struct span){0});
	if (!subject->is_claimed)
		monitor_reset(subject->monitor, INSTANT_PAST);
	/* That of a unit succeeds only when nothing of it runs. */
	if (subject->stop.problem[0] == '\0' && (is_unit(subject) || subject->is_claimed))
		close_episode(subject, subject->episode.is_doubtful ? "cleared" : "stopped");
}

/* --- releases */

static enum release_need need_of(const struct subject *subject)
{
	return subject->monitor == NULL || subject->standby->settings.runner == NULL
	           ? RELEASE_NEEDS_NOTHING
	           : runner_release_need(subject->standby->settings.runner, subject->index);
}

/* Whether it runs, and is left to the release of its role. */
static bool holds_up_release(const struct subject *subject)
{
	return subject->episode.is_open && !subject->is_claimed && !subject->is_always_up &&
	       need_of(subject) != RELEASE_NEEDS_NOTHING;
}

static void stop_again(struct subject *subject)
{
	subject->is_always_up =
	    !is_unit(subject) && !subject->resource.ops->dialect->is_stop_confirmed;
	close_episode(subject, "left to the release of the role");
	runner_confirm(subject->standby->settings.runner, subject->index, false);
}

/* True: a release waits for its monitor. */
static bool serve_release(struct subject *subject, struct instant now)
{
	const struct instant since = instant_earlier(subject->awaited_since, now);

	subject->awaited_since = INSTANT_NEVER;
	if (holds_up_release(subject)) {
		if (!subject->episode.is_doubtful && !stray_stop_runs(&subject->stop) &&
		    instant_reached(now, subject->episode.stop_at))
			stop_again(subject);
		return false;
	}
	if (need_of(subject) != RELEASE_NEEDS_CONFIRMATION)
		return false;
	if (subject->is_claimed || monitor_has_answered(subject->monitor, since) ||
	    instant_since(now, since).ns >= span_ms(RELEASE_WAITS_MS).ns) {
		runner_confirm(subject->standby->settings.runner, subject->index, true);
		return false;
	}
	subject->awaited_since = since;
	monitor_hasten(subject->monitor);
	return true;
}

static bool is_awaited(const struct standby *standby)
{
	for (unsigned i = 0; i < standby->count; i++)
		if (need_of(&standby->subjects[i]) == RELEASE_NEEDS_CONFIRMATION)
			return true;
	return false;
}

void standby_update_release(struct standby *standby)
{
	if (standby != NULL && is_awaited(standby))
		timer_set(standby->timer, (struct span){0});
}

/* --- stopping */

/* Whether its first stop is still to come, or any is under way. A failed one holds up neither the
 * resources before it nor a takeover. */
static bool is_pending(const struct subject *subject)
{
	if (stray_stop_runs(&subject->stop))
		return true;
	return subject->episode.is_open && subject->episode.attempts == 0 &&
	       !subject->episode.is_doubtful && subject->resource.config->stray == STRAY_STOP &&
	       (subject->is_claimed || !subject->standby->is_drained);
}

static bool has_turn(const struct subject *subject, struct instant now)
{
	const struct standby *standby = subject->standby;
	const struct instant found_at = subject->episode.found_at;
	const bool is_patient =
	    !subject->is_claimed &&
	    (!is_unit(subject) || instant_since(now, found_at).ns < span_ms(UNIT_WAITS_MS).ns);

	for (unsigned i = 0; i < standby->count; i++) {
		const struct subject *other = &standby->subjects[i];

		if (follows(other, subject) &&
		    (is_pending(other) ||
		     (is_patient && other->monitor != NULL && !other->is_claimed &&
		      !monitor_has_answered(other->monitor, found_at))))
			return false;
	}
	return true;
}

static bool is_due(const struct subject *subject, struct instant now)
{
	if (!subject->episode.is_open || stray_stop_runs(&subject->stop))
		return false;
	if (subject->episode.is_doubtful)
		return subject->episode.is_cleared;
	if (subject->resource.config->stray != STRAY_STOP || holds_up_release(subject))
		return false;
	if (subject->is_claimed)
		return is_pending(subject) && has_turn(subject, now);
	return !subject->standby->is_drained && instant_reached(now, subject->episode.stop_at) &&
	       has_turn(subject, now);
}

static void begin_stop(struct subject *subject)
{
	const bool is_cleared = subject->episode.is_doubtful;
	struct command clear;

	if (is_cleared)
		subject->resource.ops->dialect->final_stop(subject->resource.config, true, &clear);
	subject->episode.is_cleared = false;
	subject->episode.attempts++;
	subject->episode.stop_at = INSTANT_NEVER;
	monitor_reset(subject->monitor, INSTANT_NEVER);
	if (!stray_stop_begin(&subject->stop, &subject->resource, account_user(&subject->account),
	                      is_cleared ? &clear : NULL))
		on_stopped(subject);
}

static void report(struct subject *subject)
{
	struct strays *strays = subject->standby->settings.strays;
	const struct episode *episode = &subject->episode;
	const char *detail = "stopping it";
	char failure[DETAIL_BYTES + 8];

	/* From here on it is the role's. */
	if (episode->is_open && subject->is_claimed && !is_pending(subject))
		close_episode(subject, "");
	(void)snprintf(failure, sizeof failure, "stop %s", subject->stop.problem);
	if (!episode->is_open)
		detail = subject->outcome;
	else if (episode->is_doubtful)
		detail = "its stop failed, so it may still run: stop it, then clear the role on "
			 "that node";
	else if (holds_up_release(subject))
		detail = "stopping it again";
	else if (subject->resource.config->stray == STRAY_REPORT)
		detail = "stop it there (stray = report)";
	else if (subject->standby->is_drained && !is_pending(subject))
		detail = "left alone while the node is drained";
	else if (episode->is_confirmed && episode->stop_at.ns == INSTANT_NEVER.ns)
		return; /* the last failure is reported until this attempt has a result */
	else if (episode->is_confirmed)
		detail = subject->stop.problem[0] != '\0'
		             ? failure
		             : "still runs after its stop (if status is wrong: stray = ignore)";
	strays_set(strays, subject->index, episode->is_open, detail);
}

void standby_clear(struct standby *standby, uint8_t role)
{
	for (unsigned i = 0; standby != NULL && i < standby->count; i++) {
		struct subject *subject = &standby->subjects[i];

		if ((roles_of(subject) >> role & 1) == 0 || !subject->episode.is_doubtful)
			continue;
		subject->episode.is_cleared = true;
		timer_set(standby->timer, (struct span){0});
	}
}

bool standby_allows(const struct standby *standby, uint8_t role)
{
	for (unsigned i = 0; standby != NULL && i < standby->count; i++)
		if ((roles_of(&standby->subjects[i]) >> role & 1) != 0 &&
		    is_pending(&standby->subjects[i]))
			return false;
	return true;
}

struct span standby_stop_limit(const struct standby *standby)
{
	struct span limit = span_ms(STARTING_FOR_MS);
	bool is_any = false;

	for (unsigned i = 0; standby != NULL && i < standby->count; i++) {
		const struct subject *subject = &standby->subjects[i];
		const struct episode *episode = &subject->episode;

		is_any |= is_pending(subject) || (episode->is_open && episode->attempts == 1 &&
		                                  !episode->is_confirmed && !episode->is_doubtful);
		/* Those that are down by now have used a part of the time. */
		if (episode->attempts > 0)
			limit = span_plus(limit, subject->stop.allowed);
		else if (episode->is_open)
			limit = span_plus(limit, resource_times(&subject->resource).stop);
	}
	return is_any ? limit : (struct span){0};
}

void standby_log_remaining(const struct standby *standby)
{
	for (unsigned i = 0; standby != NULL && i < standby->count; i++)
		if (standby->subjects[i].episode.is_open)
			log_write(standby->settings.log, LEVEL_ERROR,
			          "resource %s: may still run here as a stray, and the daemon "
			          "exits; stop it by hand",
			          standby->subjects[i].resource.config->name);
}

/* --- readiness */

/* What the role lacks according to its `standby` commands, or else to the search for its units and
 * agents; NULL: nothing. An owner finds out by running the role. */
static const char *find_lack(const struct standby *standby, uint8_t role, bool of_command)
{
	for (unsigned i = 0; i < standby->count; i++) {
		const struct subject *subject = &standby->subjects[i];

		if ((subject->bars >> role & 1) != 0 && !subject->is_claimed &&
		    basis_is_command(subject->basis) == of_command &&
		    basis_lack(subject->basis)[0] != '\0')
			return basis_lack(subject->basis);
	}
	return NULL;
}

/* While the role is claimed here, the verdict of its commands stays as it was. So it stops no
 * owner, and a node that takes the lease only to store a command does not start the role. */
static void judge(struct standby *standby)
{
	const struct standby_settings *settings = &standby->settings;
	uint64_t barred = 0, unanswered = 0;

	standby->is_judged = true;
	for (unsigned i = 0; i < standby->count; i++) {
		const struct subject *subject = &standby->subjects[i];

		barred |= subject->bars;
		if (subject->bars != 0 && !subject->is_claimed &&
		    basis_is_unanswered(subject->basis))
			unanswered |= subject->bars;
	}
	for (uint8_t r = 0; r < settings->config->setup.role_count; r++) {
		if ((barred >> r & 1) == 0)
			continue;
		settings->fitness(settings->context, r, FIT_INSTALLED,
		                  find_lack(standby, r, false));
		if ((settings->strays->claims >> r & 1) != 0)
			continue;
		/* In this order the node is not fit for a moment between the two reasons. */
		if ((unanswered >> r & 1) != 0)
			settings->fitness(settings->context, r, FIT_CHECKING,
			                  "its standby command has not answered yet");
		settings->fitness(settings->context, r, FIT_STANDBY, find_lack(standby, r, true));
		if ((unanswered >> r & 1) == 0)
			settings->fitness(settings->context, r, FIT_CHECKING, NULL);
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

/* One search at a time, and at most one in a tick, however many resources there are. */
static void seek_next(struct standby *standby, struct instant now)
{
	struct basis *next = NULL;

	for (unsigned i = 0; i < standby->count; i++) {
		struct basis *basis = standby->subjects[i].basis;

		if (basis == NULL || basis_is_command(basis))
			continue;
		if (basis_is_sought(basis)) {
			next = basis;
			break;
		}
		if (!standby->subjects[i].is_claimed &&
		    (next == NULL || instant_before(basis_due(basis), basis_due(next))))
			next = basis;
	}
	if (next == NULL ||
	    instant_before(now,
	                   instant_later(basis_due(next),
	                                 instant_later(standby->seek_at, standby->paused_until))))
		return;
	standby->seek_at = instant_plus(now, span_ms(TICK_MS));
	basis_seek(next, now);
}

/* --- the turn */

/* True: a process was started. A stop has precedence. */
static bool start_one(struct standby *standby, struct instant now)
{
	bool has_started = false;
	unsigned busy = 0;

	for (unsigned i = 0; i < standby->count; i++) {
		struct subject *subject = &standby->subjects[i];

		busy += subject->monitor != NULL && monitor_is_busy(subject->monitor);
		subject->resource.advised = runner_advice(standby->settings.runner, subject->index);
		if (!has_started && is_due(subject, now)) {
			begin_stop(subject);
			has_started = true;
		}
	}
	for (unsigned i = 0; i < standby->count; i++) {
		struct subject *subject = &standby->subjects[(standby->next + i) % standby->count];
		const bool may_start = !has_started &&
		                       (instant_reached(now, standby->paused_until) ||
		                        subject->awaited_since.ns != INSTANT_NEVER.ns) &&
		                       (is_unit(subject) || busy < STATUS_AT_ONCE_MAX);

		if (subject->monitor != NULL && monitor_turn(subject->monitor, now, may_start))
			has_started = true;
		if (subject->basis != NULL && basis_is_command(subject->basis) &&
		    basis_turn(subject->basis, now,
		               (may_start || basis_is_unanswered(subject->basis)) && !has_started &&
		                   !subject->is_claimed))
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

/* A node without a quorum may have been fenced. It is not unfenced on an answer from that time. */
static void check_for_unfencing(struct standby *standby, bool has_quorum)
{
	uint64_t roles = 0;

	for (unsigned i = 0; i < standby->count; i++) {
		struct subject *subject = &standby->subjects[i];

		if (subject->monitor == NULL || subject->is_claimed || !is_fenced(subject))
			continue;
		if (!has_quorum && !is_unit(subject))
			subject->was_checked = false;
		if (subject->was_checked)
			continue;
		roles |= roles_of(subject);
		if (has_quorum && !is_unit(subject))
			monitor_hasten(subject->monitor);
	}
	standby->settings.strays->unchecked = roles;
}

static void on_turn(void *context)
{
	struct standby *standby = context;
	const struct instant now = platform_now();
	const uint64_t changes = standby->changes; /* a release may continue from inside */
	struct member_view view;
	bool is_idle = true, is_waiting = false;

	member_view(standby->settings.member, now, &view);
	standby->is_drained = view.paused;
	for (unsigned i = 0; i < standby->count; i++) {
		struct subject *subject = &standby->subjects[i];

		report(subject);
		is_waiting = serve_release(subject, now) || is_waiting;
		is_idle = is_idle && subject->is_claimed && !subject->episode.is_open &&
		          (subject->basis == NULL || !basis_is_sought(subject->basis));
		is_waiting =
		    is_waiting || (is_pending(subject) && !stray_stop_runs(&subject->stop));
	}
	check_for_unfencing(standby, view.quorum);
	const bool has_started = start_one(standby, now);
	const bool is_active = has_started || is_waiting;

	if (!is_active)
		seek_next(standby, now);
	if (standby->changes != changes || (has_started && is_awaited(standby)))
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

		if (is_claimed != subject->is_claimed) {
			const bool rests = is_claimed || stray_stop_runs(&subject->stop);

			subject->is_claimed = is_claimed;
			subject->was_checked = false;
			is_changed = true;
			/* Its role may start it at once, so no later stop must be left over. */
			if (is_claimed && !is_pending(subject) && subject->episode.is_open)
				close_episode(subject, "");
			if (is_claimed)
				record_failed_stop(subject, false);
			if (subject->monitor != NULL)
				monitor_reset(subject->monitor, rests ? INSTANT_NEVER : now);
			if (subject->basis != NULL)
				basis_reset(subject->basis, now);
		}
		is_urgent = is_urgent || subject->episode.is_open;
	}
	if (is_changed)
		timer_set(standby->timer,
		          span_ms(is_urgent || is_awaited(standby) ? 0 : SETTLE_MS));
}

void standby_pause(struct standby *standby, struct instant until)
{
	if (standby != NULL)
		standby->paused_until = instant_later(standby->paused_until, until);
}

/* --- opening */

static bool is_constant(const struct command *status)
{
	return status->word_count == 0 || strcmp(status->words, "/bin/true") == 0 ||
	       strcmp(status->words, "/usr/bin/true") == 0;
}

static bool can_stray(const struct standby_settings *settings, uint8_t index)
{
	const struct config *config = settings->config;
	const struct config_resource *resource = &config->resources[index];
	const struct stray *stray = &settings->strays->of[index];

	return config->setup.members[config->setup.self].is_node && stray->roles != 0 &&
	       !config->setup.roles[stray->role].retired &&
	       type_key(resource->type, "stray") != NULL && resource->stray != STRAY_IGNORE &&
	       !resource->everywhere && !is_constant(&resource->status);
}

static bool is_subject(const struct standby_settings *settings, uint8_t index)
{
	return can_stray(settings, index) || basis_roles(settings->config, index) != 0;
}

/* Ranks follow each role's list. If roles disagree on the order of what they share, the rounds end
 * all the same, and no two resources wait for each other. */
static void rank_subjects(struct standby *standby)
{
	const struct config *config = standby->settings.config;
	unsigned ranks[CONFIG_RESOURCES_MAX] = {0};

	for (uint8_t round = 0; round < config->setup.role_count; round++)
		for (uint8_t r = 0; r < config->setup.role_count; r++) {
			const uint8_t *list = config->roles[r].resources;

			for (uint8_t i = 1; i < config->roles[r].resource_count; i++)
				if (ranks[list[i]] <= ranks[list[i - 1]])
					ranks[list[i]] = ranks[list[i - 1]] + 1;
		}
	for (unsigned i = 0; i < standby->count; i++)
		standby->subjects[i].rank = ranks[standby->subjects[i].index];
}

/* False: out of memory. */
static bool add_subject(struct standby *standby, uint8_t index)
{
	const struct standby_settings *settings = &standby->settings;
	const struct config_resource *config = &settings->config->resources[index];
	const struct setup_role *role =
	    &settings->config->setup.roles[settings->strays->of[index].role];
	struct subject *subject = &standby->subjects[standby->count++];

	subject->standby = standby;
	subject->index = index;
	subject->resource = (struct resource){.config = config,
	                                      .site = &standby->site,
	                                      .ops = resource_kind(config->type),
	                                      .role = role->name,
	                                      .role_id = role->id,
	                                      .occasion = {"stray", ""}};
	subject->bars = basis_roles(settings->config, index);
	subject->outcome = "";
	subject->awaited_since = INSTANT_NEVER;
	subject->has_failed_stop = is_unit(subject) && stray_stop_has_failed(&subject->resource);
	subject->stop.context = subject;
	subject->stop.done = on_stopped;
	if (subject->bars != 0 &&
	    (subject->basis = basis_open(&subject->resource, on_concluded, standby)) == NULL)
		return false;
	if (!can_stray(settings, index))
		return true;
	account_choose(&subject->account, config->user, standby->site.self);
	/* Without its user, its commands must not run as the daemon's instead. */
	if (subject->account.error.code != CODE_OK)
		return true;
	subject->monitor = monitor_open(&(struct monitor_settings){.resource = &subject->resource,
	                                                           .account = &subject->account,
	                                                           .context = subject,
	                                                           .found = on_found});
	if (subject->monitor != NULL && settings->runner != NULL)
		runner_watch(settings->runner, index);
	return subject->monitor != NULL;
}

static enum code fill(struct standby *standby, struct error *error)
{
	const struct standby_settings *settings = &standby->settings;
	const struct setup *setup = &settings->config->setup;

	/* Without a ledger: the guard would end whatever is entered there without a lease. */
	standby->site = (struct resource_site){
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
	rank_subjects(standby);
	timer_set(standby->timer, span_ms(STAGGER_MS));
	standby_update(standby);
	check_for_unfencing(standby, false);
	return platform_boot(&standby->site.boot, error);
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
		stray_stop_close(&standby->subjects[i].stop);
	}
	timer_close(standby->timer);
	free(standby);
}
