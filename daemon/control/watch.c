/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A timer runs while there are watchers. Checking for changes takes microseconds; the document is
 * built only when it is sent, once for all. A watcher that has not read the last document gets no
 * new one, so it skips intermediate states but never misses the current one.
 */
#include "daemon/control/watch.h"

#include <cjson/cJSON.h>

#include "daemon/base/json.h"
#include "daemon/platform/platform.h"
#include "daemon/resource/engine/runner.h"
#include "daemon/status/status.h"
#include "proto/base/count.h"
#include "proto/member.h"

/* --- the location of a role, from the same view as the status */

struct where role_locate(const struct member *member, uint8_t role)
{
	struct role_view view;
	struct where where;

	member_view_role(member, role, platform_now(), &view);
	where = (struct where){.owner = view.owner,
	                       .releasing = NO_MEMBER,
	                       .phase = view.owner_phase,
	                       .epoch = view.epoch};
	for (uint8_t i = 0; i < view.candidate_count; i++) {
		if (view.candidates[i].claim == CLAIM_RELEASING && view.candidates[i].reachable)
			where.releasing = view.candidates[i].member;
	}
	return where;
}

static bool role_location_equals(const struct where *a, const struct where *b)
{
	return a->owner == b->owner && a->releasing == b->releasing && a->phase == b->phase &&
	       a->epoch == b->epoch;
}

void role_location_add(cJSON *to, const struct setup *setup, const struct where *where)
{
	json_member(to, "owner", setup, where->owner);
	json_member(to, "releasing", setup, where->releasing);
	(void)cJSON_AddStringToObject(to, "phase", phase_word(where->phase));
	(void)cJSON_AddNumberToObject(to, "epoch", (double)where->epoch);
	json_exact(to, "epoch_text", where->epoch);
}

/* --- followers: after each step, a line for each followed role that has changed */

/* Only a reply has the lease. The client counts it from the time of its request, and so never
 * overestimates it, however late it reads the line. */
static void notify_follower(const struct followers *followers, const struct follower *follower,
                            bool is_reply)
{
	cJSON *json = cJSON_CreateObject();

	if (is_reply) {
		struct role_view view;

		member_view_role(followers->member, follower->role, platform_now(), &view);
		json_ms(json, "lease_left_ms", view.lease_left);
	}
	(void)cJSON_AddBoolToObject(json, "ok", true);
	(void)cJSON_AddStringToObject(json, "role", followers->setup->roles[follower->role].name);
	role_location_add(json, followers->setup, &follower->reported);
	if (follower->missing != NULL)
		json_text(json, "missing", follower->missing, true);
	control_push_json(follower->client, json);
}

/* Updates the follower's record of the role. Returns true if anything changed. */
static bool recheck(const struct followers *followers, const struct runner *runner,
                    struct follower *follower)
{
	const struct where reported = follower->reported;
	const bool was_whole = follower->missing == NULL;

	follower->reported = role_locate(followers->member, follower->role);
	follower->missing = runner != NULL && follower->reported.phase == PHASE_UP
	                        ? runner_missing(runner, follower->role)
	                        : NULL;
	return !role_location_equals(&reported, &follower->reported) ||
	       was_whole != (follower->missing == NULL);
}

static struct follower *find_follower(struct followers *followers,
                                      const struct control_client *client)
{
	for (unsigned i = 0; i < FOLLOWERS_MAX; i++) {
		if (followers->followers[i].client == client)
			return &followers->followers[i];
	}
	return NULL;
}

void followers_add(struct followers *followers, const struct runner *runner,
                   struct control_client *client, uint8_t role)
{
	struct follower *known = find_follower(followers, client);
	struct follower *follower = known != nullptr ? known : find_follower(followers, nullptr);

	/* A client repeats its request to learn how long the lease lasts now. */
	if (known != nullptr && known->role != role) {
		control_refuse(client, "this connection is already watching a role");
	} else if (follower == NULL) {
		control_refuse(client, "too many clients are watching roles; try again later");
	} else {
		*follower = (struct follower){.client = client, .role = role};
		control_keep(client, true);
		(void)recheck(followers, runner, follower);
		notify_follower(followers, follower, true);
	}
}

void followers_after_step(struct followers *followers, const struct runner *runner)
{
	for (unsigned i = 0; i < FOLLOWERS_MAX; i++) {
		struct follower *follower = &followers->followers[i];

		if (follower->client != NULL && recheck(followers, runner, follower))
			notify_follower(followers, follower, false);
	}
}

void followers_forget(struct followers *followers, const struct control_client *client)
{
	struct follower *follower = find_follower(followers, client);

	if (follower != NULL)
		follower->client = NULL;
}

/* --- watchers */

static uint64_t recheck_timer(const struct watchers *watchers, struct instant now)
{
	const struct status_sources sources =
	    watchers->settings.sources(watchers->settings.context);

	return status_digest(&sources, now);
}

/* Limits an interval to half a lease, or else an owner would seem not to have renewed its lease. */
static struct span shorten(const struct watchers *watchers, int64_t ms)
{
	const struct span half = span_divided(watchers->settings.setup->timing.lease, 2);

	return half.ns < span_ms(ms).ns ? half : span_ms(ms);
}

/* Returns whether the unchanged status is due to be repeated, rounding to the nearest poll. */
static bool is_due(const struct watchers *watchers, struct instant now)
{
	const struct span recheck_timer = shorten(watchers, WATCHERS_POLL_MS);

	return span_plus(instant_since(now, watchers->sent), span_divided(recheck_timer, 2)).ns >=
	       shorten(watchers, WATCHERS_REPEAT_MS).ns;
}

static char *make_document(const struct watchers *watchers, struct instant now)
{
	const struct status_sources sources =
	    watchers->settings.sources(watchers->settings.context);
	cJSON *json = status_json(&sources, now);
	char *text = cJSON_PrintUnformatted(json);

	cJSON_Delete(json);
	return text;
}

static void send_document(struct watcher *watcher, const char *text, struct instant now)
{
	if (!control_is_behind(watcher->client)) {
		watcher->sent = now;
		control_push(watcher->client, text);
	} else if (instant_since(now, watcher->sent).ns > span_ms(WATCHERS_PATIENCE_MS).ns) {
		control_drop(watcher->client);
	}
}

static void on_poll(uv_timer_t *timer)
{
	struct watchers *watchers = timer->data;
	const struct instant now = platform_now();
	const uint64_t digest = recheck_timer(watchers, now);
	char *text;

	if (digest == watchers->seen && !is_due(watchers, now))
		return;
	text = make_document(watchers, now);
	if (text == NULL) /* the next poll tries again */
		return;
	watchers->seen = digest;
	watchers->sent = now;
	for (unsigned i = 0; i < COUNT_OF(watchers->watchers); i++) {
		if (watchers->watchers[i].client != NULL)
			send_document(&watchers->watchers[i], text, now);
	}
	cJSON_free(text);
}

void watchers_flush(struct watchers *watchers)
{
	if (watchers->count > 0)
		on_poll(&watchers->recheck_timer);
}

void watchers_open(struct watchers *watchers, const struct watchers_settings *settings)
{
	*watchers = (struct watchers){.settings = *settings};
	(void)uv_timer_init(settings->loop, &watchers->recheck_timer);
	watchers->recheck_timer.data = watchers;
}

static struct watcher *find_watcher(struct watchers *watchers, const struct control_client *client)
{
	for (unsigned i = 0; i < COUNT_OF(watchers->watchers); i++) {
		if (watchers->watchers[i].client == client)
			return &watchers->watchers[i];
	}
	return NULL;
}

/* Gives the client a watcher slot. Returns false if none is free. */
static bool take_place(struct watchers *watchers, struct control_client *client, bool is_command)
{
	const uint64_t poll_ms = (uint64_t)(shorten(watchers, WATCHERS_POLL_MS).ns / span_ms(1).ns);
	struct watcher *watcher = watchers->watchers + (is_command ? WATCHERS_MAX : 0);
	const struct watcher *end = watcher + (is_command ? WATCHING_COMMANDS_MAX : WATCHERS_MAX);

	while (watcher < end && watcher->client != nullptr)
		watcher++;
	if (watcher == end)
		return false;
	*watcher = (struct watcher){.client = client, .sent = platform_now()};
	control_keep(client, true);
	if (watchers->count++ == 0)
		(void)uv_timer_start(&watchers->recheck_timer, on_poll, poll_ms, poll_ms);
	return true;
}

void watchers_add(struct watchers *watchers, struct control_client *client, bool is_command)
{
	const struct instant now = platform_now();
	char *text;

	if (find_watcher(watchers, client) == NULL && !take_place(watchers, client, is_command)) {
		control_refuse(client, "too many clients are watching the status; try again later");
		return;
	}
	text = make_document(watchers, now);
	if (text == NULL)
		control_refuse(client, "out of memory");
	else
		send_document(find_watcher(watchers, client), text, now);
	cJSON_free(text);
}

void watchers_forget(struct watchers *watchers, const struct control_client *client)
{
	struct watcher *watcher = find_watcher(watchers, client);

	if (watcher == NULL)
		return;
	watcher->client = NULL;
	if (--watchers->count == 0)
		(void)uv_timer_stop(&watchers->recheck_timer);
}

void watchers_close(struct watchers *watchers)
{
	if (watchers->settings.loop != NULL)
		uv_close((uv_handle_t *)&watchers->recheck_timer, NULL);
}
