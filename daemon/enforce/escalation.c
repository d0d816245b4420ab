/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When to escalate, the record of a reboot, and the worker's timer for both. A claim lasts until
 * its whole role is down, so a claim with an expired lease marks what may still be up. The claim is
 * checked again when the time comes, because the role may be down by then.
 */
#include "daemon/enforce/escalation.h"

#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <uv.h>

#include "config/overlap.h"
#include "config/print.h"
#include "daemon/io/log.h"
#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/watchdog.h"
#include "proto/member.h"

void escalation_update(struct escalation *escalation, struct instant lease_end, bool may_be_up,
                       struct instant now)
{
	const bool is_killing = may_be_up && instant_reached(now, lease_end);

	if (is_killing && !escalation->is_killing)
		escalation->since = now;
	escalation->is_killing = is_killing;
	escalation->lease_end = lease_end;
}

struct instant escalation_due(const struct escalation *escalation, struct span release)
{
	if (!escalation->is_killing)
		return INSTANT_NEVER;
	return instant_later(instant_plus(escalation->lease_end, release),
	                     instant_plus(escalation->since, span_divided(release, 2)));
}

/* A host that is late anyway gives a quick stop a chance, which may be all that it takes. */
struct instant escalation_reset_due(const struct escalation *escalation, struct span release)
{
	if (!escalation->is_killing)
		return INSTANT_NEVER;
	const struct span margin = overlap_reset_margin(release);
	const struct instant due =
	    instant_minus(instant_plus(escalation->lease_end, release), margin);
	return instant_before(escalation->since, instant_plus(due, margin))
	           ? due
	           : instant_plus(escalation->since, margin);
}

/* A reboot also stops the healthy roles of this host. And if the reboot hangs until the lease
 * expires, the role starts elsewhere while it is still stuck here. */
const char *escalation_objection(const struct stuck_role *role)
{
	const struct {
		bool holds;
		const char *text;
	} rows[] = {
	    {role->is_disarmed, "the cluster is in maintenance"},
	    {!role->is_wanted, "the role is meant to be stopped, so no node needs to take it over"},
	    {!role->has_other_node, "no other node is ready for the role"},
	    {!role->has_vote_to_spare, "the other members would lose quorum without this host"},
	    {role->was_rebooted, "this host was rebooted less than an hour ago"},
	    {!role->fences && role->lease_left.ns <= role->reboot_limit.ns,
	     "a reboot can take longer than the rest of the lease, and the role does not use "
	     "fencing"},
	};
	for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++)
		if (rows[i].holds)
			return rows[i].text;
	return NULL;
}

/* --- the reason for a reboot */

static const char NAME[] = "last-escalation";
static const char TOLD[] = ".told";

enum code reboot_reason_path(char path[FILE_PATH_BYTES], const char *state_dir, struct error *error)
{
	return file_path(path, state_dir, NAME, error);
}

/* The longest time that reboot_reason_and_reboot blocks. */
static struct span reboot_reason_limit(void)
{
	return span_ms(ESCALATION_DISK_MS + PLATFORM_REBOOT_MS);
}

enum code reboot_reason_and_reboot(const char *path, const char *why, struct error *error)
{
	struct error unwritten;
	enum code written =
	    platform_write_before_reboot(path, why, span_ms(ESCALATION_DISK_MS), &unwritten);
	enum code code = platform_reboot_now(error);

	if (code != CODE_OK && written != CODE_OK)
		(void)error_wrap(error, "%s", unwritten.text);
	return code;
}

static enum code read_reason(struct reboot_reason *reason, const char *path)
{
	uv_stat_t facts;
	size_t length = 0;
	time_t at;
	const struct tm *utc;
	enum code code =
	    file_read_own(path, (uint8_t *)reason->text, sizeof reason->text - 1, &length, NULL);

	if (code != CODE_OK)
		return code;
	reason->text[length] = '\0';
	reason->text[strcspn(reason->text, "\n")] = '\0';
	if (file_stat(path, &facts) == 0)
		reason->written_at = facts.st_mtim.tv_sec;
	at = (time_t)reason->written_at;
	utc = gmtime(&at);
	if (utc == NULL ||
	    strftime(reason->date, sizeof reason->date, "%Y-%m-%dT%H:%M:%SZ", utc) == 0)
		reason->date[0] = '\0';
	reason->known = true;
	return CODE_OK;
}

void reboot_reason_load(struct reboot_reason *reason, const char *state_dir)
{
	char path[FILE_PATH_BYTES], told[FILE_PATH_BYTES + sizeof TOLD];

	memset(reason, 0, sizeof *reason);
	if (reboot_reason_path(path, state_dir, NULL) != CODE_OK)
		return;
	(void)snprintf(told, sizeof told, "%s%s", path, TOLD);
	reason->fresh = read_reason(reason, path) == CODE_OK;
	/* If the rename fails, the reason is logged again, which is better than never. */
	if (reason->fresh)
		(void)file_set_aside(path, TOLD, NULL);
	else
		(void)read_reason(reason, told);
}

/* --- the worker's timer */

enum { AGAIN_MS = 5000 };

static void wake_up(uv_timer_t *timer);

static struct instant due_at(const struct escalator *escalator, uint8_t role)
{
	const struct span release = escalator->settings.leases->release[role];
	const struct instant due = escalation_due(&escalator->roles[role], release);

	return instant_later(due, escalator->again_at[role]);
}

static void update(struct escalator *escalator, struct instant now)
{
	const struct leases *leases = escalator->settings.leases;

	for (uint8_t r = 0; r < leases->count; r++) {
		escalation_update(&escalator->roles[r], leases->end[r], leases_has_claim(leases, r),
		                  now);
		if (!escalator->roles[r].is_killing)
			escalator->again_at[r] = INSTANT_PAST;
	}
}

static void schedule(struct escalator *escalator, struct instant now)
{
	struct instant due = INSTANT_NEVER;
	int64_t left;

	for (uint8_t r = 0; r < escalator->settings.leases->count; r++)
		due = instant_earlier(due, due_at(escalator, r));
	if (due.ns == INSTANT_NEVER.ns) {
		(void)uv_timer_stop(&escalator->timer);
		return;
	}
	left = instant_since(due, now).ns;
	uv_update_time(escalator->settings.loop);
	(void)uv_timer_start(&escalator->timer, wake_up,
	                     left <= 0 ? 0 : (uint64_t)(left / 1000000) + 1, 0);
}

static enum code reboot_host(const struct escalator *escalator, const char *why,
                             struct error *error)
{
	log_write(escalator->settings.log, LEVEL_ERROR, "%s; rebooting this host", why);
	/* flush the log now: the loop will not run again */
	log_defer(escalator->settings.log, false);
	return reboot_reason_and_reboot(escalator->path, why, error);
}

static void escalate(struct escalator *escalator, uint8_t role, struct instant now)
{
	const struct layer_settings *settings = &escalator->settings;
	const char *name = settings->config->setup.roles[role].name;
	const struct span passed = instant_since(now, escalator->roles[role].lease_end);
	char up[LASTWORDS_TEXT_BYTES / 2], why[LASTWORDS_TEXT_BYTES], since[SPAN_TEXT_BYTES];
	struct error error;

	span_text(span_ms(passed.ns / 1000000), since);
	settings->list_up(settings->context, role, up, sizeof up);
	(void)snprintf(
	    why, sizeof why,
	    "%s: still up here %s after its lease expired, so it may run on two nodes%s%s", name,
	    since, up[0] != '\0' ? ": " : "", up);
	escalator->again_at[role] = instant_plus(now, span_ms(AGAIN_MS));
	if (!escalator->reboots) {
		log_write(settings->log, LEVEL_ERROR,
		          "%s; killing the role's resources again (escalate = reboot would reboot "
		          "this host)",
		          why);
		settings->kill_again(settings->context, role);
		return;
	}
	if (reboot_host(escalator, why, &error) == CODE_OK)
		return;
	log_write(settings->log, LEVEL_ERROR, "%s; killing the resources of role %s again",
	          error.text, name);
	settings->kill_again(settings->context, role);
}

static void wake_up(uv_timer_t *timer)
{
	struct escalator *escalator = timer->data;
	const struct instant now = platform_now();

	update(escalator, now);
	for (uint8_t r = 0; r < escalator->settings.leases->count; r++) {
		if (instant_reached(now, due_at(escalator, r)))
			escalate(escalator, r, now);
	}
	schedule(escalator, platform_now());
}

enum code escalator_open(struct escalator *escalator, const struct layer_settings *settings,
                         struct error *error)
{
	enum code code = reboot_reason_path(escalator->path, settings->state_dir, error);

	if (code != CODE_OK)
		return code;
	escalator->settings = *settings;
	escalator->is_open = true;
	escalator->reboots = settings->config->escalate == ESCALATE_REBOOT;
	for (uint8_t r = 0; r < ROLES_MAX; r++)
		escalator->again_at[r] = INSTANT_PAST;
	(void)uv_timer_init(settings->loop, &escalator->timer);
	escalator->timer.data = escalator;
	reboot_reason_load(&escalator->last, settings->state_dir);
	if (escalator->last.fresh)
		log_write(settings->log, LEVEL_WARNING,
		          "failoverd rebooted this host at %s, or tried to: %s",
		          escalator->last.date, escalator->last.text);
	return CODE_OK;
}

void escalator_update(struct escalator *escalator)
{
	const struct instant now = platform_now();

	if (!escalator->is_open)
		return; /* the escalator is closed, and the loop is ending */
	update(escalator, now);
	schedule(escalator, now);
}

/* Returns whether the last reboot was recent. Uses the wall clock, the only clock that survives a
 * reboot. If the clock was set back, the reboot counts as recent. */
static bool was_rebooted(const struct reboot_reason *last)
{
	return last->known && (int64_t)time(NULL) - last->written_at < STUCK_AGAIN_S;
}

static bool has_other_node(const struct role_view *view, uint8_t self)
{
	for (uint8_t i = 0; i < view->candidate_count; i++)
		if (view->candidates[i].member != self && candidate_is_ready(&view->candidates[i]))
			return true;
	return false;
}

static const char *objection_to_reboot(const struct escalator *escalator, uint8_t role)
{
	const struct setup *setup = &escalator->settings.config->setup;
	const struct member *member = escalator->settings.member;
	const struct instant now = platform_now();
	struct member_view self;
	struct role_view view;

	member_view(member, now, &self);
	member_view_role(member, role, now, &view);
	return escalation_objection(&(struct stuck_role){
	    .is_disarmed = self.disarmed_for.ns > 0,
	    .is_wanted = view.wanted == WANTED_STARTED,
	    .has_other_node = has_other_node(&view, setup->self),
	    .has_vote_to_spare =
		self.voters_heard >=
		self.votes_needed + voters_contain(&member->voters, member->self_id),
	    .was_rebooted = was_rebooted(&escalator->last),
	    .fences = setup->roles[role].fences,
	    .lease_left = view.lease_left,
	    .reboot_limit = reboot_reason_limit(),
	});
}

/* The lease is not given up: to the other nodes the reboot looks like a power cut. The reboot is
 * tried only once, because each attempt blocks lease renewals. */
void escalator_stuck(struct escalator *escalator, uint8_t role)
{
	const struct layer_settings *settings = &escalator->settings;
	char up[LASTWORDS_TEXT_BYTES / 2], why[LASTWORDS_TEXT_BYTES];
	struct error error;

	if (!escalator->is_open || !escalator->reboots || escalator->cannot_reboot)
		return;
	settings->list_up(settings->context, role, up, sizeof up);
	(void)snprintf(why, sizeof why,
	               "%s: the role cannot be stopped, so no other node can take it over: %s",
	               settings->config->setup.roles[role].name, up);
	const char *objection = objection_to_reboot(escalator, role);
	if (objection != NULL) {
		log_write(settings->log, LEVEL_ERROR, "%s; not rebooting: %s", why, objection);
	} else if (reboot_host(escalator, why, &error) != CODE_OK) {
		escalator->cannot_reboot = true;
		log_write(settings->log, LEVEL_ERROR, "%s", error.text);
	}
}

void escalator_close(struct escalator *escalator)
{
	if (!escalator->is_open)
		return;
	uv_close((uv_handle_t *)&escalator->timer, NULL);
	escalator->is_open = false;
}
