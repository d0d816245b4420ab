/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A node that is cut off from its storage keeps running, and could restore its own access at any
 * time. So it unfences itself only with a quorum, and only when every role that lost its lease here
 * is down.
 *
 * The node need not learn that it was fenced. Only a node without a quorum or a lease is fenced, so
 * the node assumes that it was fenced after any such period. A late `off` or a disk that forgets
 * its keys can still take the access away unnoticed. So access is confirmed again before each start
 * of a role, and once a minute. That also makes sure that a reservation exists before the new owner
 * writes; without a reservation, "already off" would keep no node from the disk.
 *
 * Before a start, `on` is run instead of `status`: fence_scsi reports the status "on" if any one
 * disk has the key, even without a reservation.
 */
#include "daemon/fence/unfencer.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/fence.h"
#include "config/print.h"
#include "config/text.h"
#include "daemon/base/timer.h"
#include "daemon/io/log.h"
#include "daemon/platform/platform.h"
#include "daemon/readiness/host_role.h"
#include "proto/base/backoff.h"

enum { RETRY_FIRST_MS = 2000, RECHECK_MS = 60 * 1000 };

static const char NO_QUORUM[] = "this node has no quorum";
static const char UNCHECKED[] =
    "this node is still checking that no resource runs without its role";

static_assert(ROLES_MAX <= 64, "a set of roles is 64 bits");

struct unfencer {
	struct unfencer_settings settings;
	struct timer *timer; /* owned */
	/* the roles that need unfencing; a bit set, like the other sets of roles here */
	uint64_t roles;
	uint64_t waiting; /* the roles whose start waits for an unfencing attempt */
	uint64_t covered; /* the waiting roles that the current attempt will release */
	uint64_t unfit;   /* the roles for which this node was last reported unfit */
	/* this node has a fabric agent, or an agent whose method is still unknown */
	bool is_needed;
	bool is_unfenced;
	bool has_failed; /* the last completed attempt failed */
	/* why this node may not unfence, as of the last step; NULL if it may */
	const char *obstacle;
	char why[HOST_ROLE_WHY_BYTES];
	bool is_why_new;

	/* An unfencing attempt visits each fence section of this node. */
	bool is_attempting;
	bool has_fabric;    /* a visited section has a fabric agent */
	struct instant due; /* when the next attempt is due */
	struct span retry;
	uint8_t section;     /* the section being visited, as an index in config.fences */
	struct agent *agent; /* owned; NULL if no agent is running */
	enum fence_purpose purpose;
};

static uint64_t bit(uint8_t role)
{
	return UINT64_C(1) << role;
}

static const struct config_fence *section_of(const struct unfencer *unfencer)
{
	return &unfencer->settings.config->fences[unfencer->section];
}

/* --- the state of this node */

static bool has_stray(const struct unfencer *unfencer)
{
	const struct config *config = unfencer->settings.config;

	for (uint8_t i = 0; i < config->resource_count; i++) {
		const struct stray *stray = &unfencer->settings.strays->of[i];

		if (stray->state == RESOURCE_STRAY && (stray->roles & unfencer->roles) != 0 &&
		    stray->place.interface[0] == '\0')
			return true;
	}
	return false;
}

static const char *find_obstacle(const struct unfencer *unfencer, struct instant now)
{
	const struct leases *leases = unfencer->settings.leases;
	struct member_view view;

	for (uint8_t r = 0; r < leases->count; r++)
		if (leases_has_claim(leases, r) && instant_reached(now, leases->end[r]))
			return "a role has lost its lease here and is not down yet";
	if (!unfencer->is_unfenced && has_stray(unfencer))
		return "a resource runs on this node without its role (a stray)";
	member_view(unfencer->settings.member, now, &view);
	if (!view.quorum)
		return NO_QUORUM;
	return !unfencer->is_unfenced &&
	               (unfencer->settings.strays->unchecked & unfencer->roles) != 0
	           ? UNCHECKED
	           : NULL;
}

/* Returns the roles for which this node is unfit. An owner keeps the roles that are up: they fail
 * by themselves if the storage is gone. The owner gives up a role whose start waits for access that
 * will not come soon. */
static uint64_t unfit_roles(const struct unfencer *unfencer)
{
	if (!unfencer->is_needed || unfencer->is_unfenced)
		return 0;
	const struct instant now = platform_now();
	const bool is_refused = unfencer->has_failed ||
	                        (unfencer->obstacle != NULL && unfencer->obstacle != NO_QUORUM &&
	                         unfencer->obstacle != UNCHECKED);
	uint64_t unfit = unfencer->roles;
	struct role_view view;

	for (uint8_t r = 0; r < unfencer->settings.leases->count; r++) {
		if (instant_reached(now, unfencer->settings.leases->end[r]))
			continue;
		member_view_role(unfencer->settings.member, r, now, &view);
		if (!is_refused || (unfencer->waiting & bit(r)) == 0 ||
		    view.owner_phase != PHASE_STARTING)
			unfit &= ~bit(r);
	}
	return unfit;
}

static void set_fenced(struct unfencer *unfencer, const char *why)
{
	unfencer->is_unfenced = false;
	unfencer->is_why_new = true;
	(void)snprintf(unfencer->why, sizeof unfencer->why, "not unfenced: %.*s",
	               (int)(sizeof unfencer->why - sizeof "not unfenced: "), why);
}

static void report_fitness(struct unfencer *unfencer)
{
	const uint64_t unfit = unfit_roles(unfencer);
	const uint64_t news = (unfit ^ unfencer->unfit) | (unfencer->is_why_new ? unfit : 0);

	unfencer->unfit = unfit;
	unfencer->is_why_new = false;
	for (uint8_t r = 0; r < unfencer->settings.config->setup.role_count; r++)
		if ((news & bit(r)) != 0)
			unfencer->settings.fitness(unfencer->settings.context, r,
			                           CONDITION_UNFENCING,
			                           (unfit & bit(r)) != 0 ? unfencer->why : NULL);
}

/* --- an attempt */

static void end_attempt(struct unfencer *unfencer, struct instant next)
{
	agent_close(unfencer->agent);
	unfencer->agent = NULL;
	unfencer->is_attempting = false;
	unfencer->due = next;
	timer_set(unfencer->timer, (struct span){0});
}

static void fail(struct unfencer *unfencer, const char *text)
{
	char why[CONFIG_PATH_BYTES + AGENT_TEXT_BYTES];

	(void)snprintf(why, sizeof why, "%s %s", fence_agent_name(section_of(unfencer)), text);
	log_write(unfencer->settings.log, LEVEL_ERROR, "fence %s: unfencing failed: %s",
	          section_of(unfencer)->name, why);
	unfencer->is_needed = unfencer->has_failed = true;
	set_fenced(unfencer, why);
	end_attempt(unfencer, instant_plus(platform_now(), unfencer->retry));
	unfencer->retry = backoff(unfencer->retry, span_ms(RECHECK_MS), 1);
}

static void succeed(struct unfencer *unfencer)
{
	if (!unfencer->has_fabric) { /* the first metadata query may have failed */
		unfencer->is_needed = false;
		unfencer->obstacle = NULL;
	}
	if (unfencer->is_needed && !unfencer->is_unfenced)
		log_write(unfencer->settings.log, LEVEL_INFO,
		          "unfenced: this node has access to its storage");
	unfencer->is_unfenced = true;
	unfencer->has_failed = false;
	unfencer->waiting &= unfencer->is_needed ? ~unfencer->covered : 0;
	unfencer->retry = span_ms(RETRY_FIRST_MS);
	const struct instant next =
	    unfencer->is_needed ? instant_plus(platform_now(), span_ms(RECHECK_MS)) : INSTANT_NEVER;
	end_attempt(unfencer, unfencer->waiting != 0 ? INSTANT_PAST : next);
}

static void on_output(void *context, const char *line, uint64_t left_out)
{
	const struct unfencer *unfencer = context;

	(void)left_out;
	log_write(unfencer->settings.log,
	          unfencer->purpose == FENCE_TO_UNFENCE ? LEVEL_INFO : LEVEL_DEBUG,
	          "fence %s: %s: %s", section_of(unfencer)->name, section_of(unfencer)->agent,
	          line);
}

static void on_ended(void *context, const struct agent_result *result);

static void run(struct unfencer *unfencer, enum fence_purpose purpose)
{
	const struct agent_events events = {unfencer, on_output, on_ended};
	const struct agent_order order = {
	    .purpose = purpose,
	    .run_dir = unfencer->settings.run_dir,
	    .method = fence_method_of(unfencer->settings.fence, section_of(unfencer))};

	unfencer->purpose = purpose;
	unfencer->agent =
	    agent_start(unfencer->settings.loop, section_of(unfencer), &order, &events);
	if (unfencer->agent == NULL)
		fail(unfencer, "was not started: out of memory");
}

/* Runs the agent unless something forbids unfencing. The clock is read again, because the machine
 * may have been paused since the last step. */
static void run_if_allowed(struct unfencer *unfencer, enum fence_purpose purpose)
{
	unfencer->obstacle = find_obstacle(unfencer, platform_now());
	if (unfencer->obstacle == NULL) {
		run(unfencer, purpose);
		return;
	}
	set_fenced(unfencer, unfencer->obstacle);
	end_attempt(unfencer, INSTANT_NEVER);
}

/* Handles a section with a fabric agent. Returns false if there is nothing to do for it. */
static bool visit_fabric(struct unfencer *unfencer)
{
	unfencer->has_fabric = true;
	if (!unfencer->is_needed) {
		unfencer->is_needed = true;
		set_fenced(unfencer, "the fence agent has yet to restore storage access");
		timer_set(unfencer->timer, (struct span){0});
	}
	if (!unfencer->is_unfenced || unfencer->covered != 0)
		run_if_allowed(unfencer, FENCE_TO_UNFENCE);
	else if (section_of(unfencer)->verify)
		run_if_allowed(unfencer, FENCE_TO_ASK);
	else
		return false;
	return true;
}

/* Continues the unfencing attempt at the current fence section. */
static void proceed(struct unfencer *unfencer)
{
	const struct config *config = unfencer->settings.config;

	for (; unfencer->section < config->fence_count; unfencer->section++) {
		const struct config_fence *section = section_of(unfencer);
		const enum fence_method method = fence_method_of(unfencer->settings.fence, section);

		if (section->member != config->setup.self)
			continue;
		if (method == FENCE_UNKNOWN) {
			run(unfencer, FENCE_TO_IDENTIFY);
			return;
		}
		if (method == FENCE_FABRIC && unfencer->roles != 0 && visit_fabric(unfencer))
			return;
	}
	succeed(unfencer);
}

static void on_ended(void *context, const struct agent_result *ended)
{
	struct unfencer *unfencer = context;
	const struct agent_result result = *ended;

	agent_close(unfencer->agent);
	unfencer->agent = NULL;
	fence_remember(unfencer->settings.fence, section_of(unfencer), result.method);
	if (unfencer->purpose == FENCE_TO_IDENTIFY && result.method != FENCE_UNKNOWN) {
		proceed(unfencer);
	} else if (result.is_on || unfencer->roles == 0 ||
	           (unfencer->purpose == FENCE_TO_IDENTIFY && result.is_missing)) {
		/* A node need not have the agent installed that other nodes use to power it off. */
		unfencer->section++;
		proceed(unfencer);
	} else if (unfencer->purpose == FENCE_TO_ASK && result.is_off) {
		set_fenced(unfencer,
		           "the fence agent reports that this node is cut off from its storage");
		/* Wait before unfencing: a machine that was paused together with its clock believes
		 * for this long that its leases are valid. */
		end_attempt(unfencer,
		            instant_plus(platform_now(),
		                         timing_promise(unfencer->settings.config->setup.timing)));
	} else {
		fail(unfencer, result.text);
	}
}

static void on_timer(void *context)
{
	struct unfencer *unfencer = context;

	report_fitness(unfencer);
	if (unfencer->is_attempting || unfencer->due.ns == INSTANT_NEVER.ns)
		return;
	const struct instant now = platform_now();
	if (instant_before(now, unfencer->due)) {
		timer_set(unfencer->timer, instant_since(unfencer->due, now));
		return;
	}
	unfencer->is_attempting = true;
	unfencer->has_fabric = false;
	unfencer->covered = unfencer->waiting;
	unfencer->section = 0;
	proceed(unfencer);
}

/* --- what the daemon calls */

void unfencer_update(struct unfencer *unfencer)
{
	if (unfencer == NULL || !unfencer->is_needed)
		return;
	const char *obstacle = find_obstacle(unfencer, platform_now());

	for (uint8_t r = 0; r < unfencer->settings.leases->count; r++)
		if (!leases_has_claim(unfencer->settings.leases, r))
			unfencer->waiting &= ~bit(r);
	unfencer->covered &= unfencer->waiting;
	if (obstacle != unfencer->obstacle) {
		unfencer->obstacle = obstacle;
		set_fenced(unfencer, obstacle != NULL
		                         ? obstacle
		                         : "the fence agent has yet to restore storage access");
		end_attempt(unfencer, obstacle != NULL ? INSTANT_NEVER : INSTANT_PAST);
	} else if (unfit_roles(unfencer) != unfencer->unfit) {
		timer_set(unfencer->timer, (struct span){0});
	}
}

void unfencer_require(struct unfencer *unfencer, uint8_t role)
{
	if (unfencer == NULL || (unfencer->roles & bit(role)) == 0 ||
	    (unfencer->is_unfenced && !unfencer->is_needed))
		return;
	unfencer->waiting |= bit(role);
	unfencer->covered &= ~bit(role);
	if (unfencer->obstacle == NULL)
		unfencer->due = INSTANT_PAST;
	timer_set(unfencer->timer, (struct span){0});
}

void unfencer_started(struct unfencer *unfencer, uint8_t role)
{
	if (unfencer != NULL)
		unfencer->waiting &= ~bit(role);
}

bool unfencer_allows(const struct unfencer *unfencer, uint8_t role)
{
	return unfencer == NULL || (unfencer->waiting & bit(role)) == 0;
}

bool unfencer_problem(const struct unfencer *unfencer, uint8_t role, char *out, size_t size)
{
	char retry[WAIT_TEXT_BYTES + 16] = "", wait[WAIT_TEXT_BYTES];

	out[0] = '\0';
	if (unfencer == NULL || !unfencer->has_failed || (unfencer->roles & bit(role)) == 0 ||
	    role >= unfencer->settings.leases->count ||
	    !leases_has_claim(unfencer->settings.leases, role))
		return false;
	const struct instant now = platform_now();

	if (unfencer->due.ns != INSTANT_NEVER.ns && instant_before(now, unfencer->due)) {
		wait_text(instant_since(unfencer->due, now), wait);
		(void)snprintf(retry, sizeof retry, ", retry in %s", wait);
	}
	assert(size > sizeof retry);
	const size_t length = strnlen(unfencer->why, size - 1 - strlen(retry));

	memcpy(out, unfencer->why, length);
	memcpy(out + length, retry, strlen(retry) + 1);
	plain_make(out); /* the truncated reason may end within a UTF-8 character */
	return true;
}

bool unfencer_is_needed(const struct unfencer *unfencer)
{
	return unfencer != NULL && unfencer->is_needed;
}

enum code unfencer_open(struct unfencer **unfencer, const struct unfencer_settings *settings,
                        struct error *error)
{
	const struct setup *setup = &settings->config->setup;

	agent_end_orphan(settings->run_dir);
	if (setup->members[setup->self].fence_limit.ns == 0)
		return CODE_OK;
	struct unfencer *made = calloc(1, sizeof *made);
	if (made == NULL || (made->timer = timer_open(settings->loop, on_timer, made)) == NULL) {
		free(made);
		return error_set(error, CODE_SYSTEM, "out of memory");
	}
	made->settings = *settings;
	made->due = INSTANT_PAST;
	made->retry = span_ms(RETRY_FIRST_MS);
	/* A two-node cluster uses no fabric agents; see fencer.c. */
	for (uint8_t r = 0; r < setup->role_count && !setup->is_pair; r++)
		if (setup->roles[r].fences && setup_role_lists(&setup->roles[r], setup->self))
			made->roles |= bit(r);
	/* An adopted role waits for unfencing too, because its missing resources will be
	 * started. */
	for (uint8_t r = 0; r < setup->role_count; r++)
		if (leases_has_claim(settings->leases, r))
			made->waiting |= made->roles & bit(r);
	timer_set(made->timer, (struct span){0});
	*unfencer = made;
	return CODE_OK;
}

void unfencer_close(struct unfencer *unfencer)
{
	if (unfencer == NULL)
		return;
	agent_close(unfencer->agent);
	timer_close(unfencer->timer);
	free(unfencer);
}
