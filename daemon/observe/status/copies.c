/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replicated data in the status document, and the sentences about it that all commands share.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/base/json.h"
#include "daemon/base/utc.h"
#include "daemon/base/wall_clock.h"
#include "daemon/observe/status/sections.h"
#include "daemon/observe/status/status.h"

enum { DAY_S = 24 * 3600 };

/* One role. */
struct subject {
	const struct status_sources *from;
	const struct setup *setup;
	const struct setup_role *role;
	uint8_t index;
	struct instant now;
	struct copies_view view;
};

/* False: the role has no replicated data. */
static bool look_at(struct subject *s, const struct status_sources *from, uint8_t role,
                    struct instant now)
{
	const struct setup *setup = &from->config->setup;

	*s = (struct subject){.from = from, .setup = setup, .index = role, .now = now};
	if (!member_view_copies(from->member, role, now, &s->view))
		return false;
	s->role = &setup->roles[role];
	return true;
}

/* --- one copy */

static const char *driver_detail(const struct subject *s, const struct copy_view *copy)
{
	(void)s;
	(void)copy;
	return "";
}

static bool has_left_set(const struct subject *s, const struct copy_view *copy)
{
	return s->view.shrunk_s != 0 && !s->view.is_forced && !copy->is_in_set &&
	       copy->condition != CONDITION_UNKNOWN;
}

/* The set has only the time of its last loss, which among more nodes may be that of another. */
static void append_since(const struct subject *s, char out[COPIES_TEXT_BYTES])
{
	char when[UTC_BYTES];

	utc_format(s->view.shrunk_s * INT64_C(1000), when);
	text_append(out, COPIES_TEXT_BYTES, " since %.*s%s%.5s UTC%s",
	            s->view.shrunk_s / DAY_S == wall_clock_s() / DAY_S ? 0 : 10, when,
	            s->view.shrunk_s / DAY_S == wall_clock_s() / DAY_S ? "" : " ", when + 11,
	            s->view.count > 2 ? " or earlier" : "");
}

static void append_lag(const struct copy_view *copy, char out[COPIES_TEXT_BYTES])
{
	static const char *const units[] = {"bytes", "kB", "MB", "GB", "TB"};
	const int64_t tenths = copy->lag.ns / span_ms(100).ns;
	uint64_t amount = copy->behind;
	size_t unit = 0;

	for (; amount >= 10000 && unit + 1 < sizeof units / sizeof *units; unit++)
		amount /= 1000;
	text_append(out, COPIES_TEXT_BYTES, ", %" PRId64 ".%" PRId64 "s and %" PRIu64 " %s behind",
	            tenths / 10, tenths % 10, amount, units[unit]);
}

/* Appends what follows "beta is": "stale since 03:12 UTC". */
static void append_condition(const struct subject *s, const struct copy_view *copy,
                             char out[COPIES_TEXT_BYTES])
{
	static const char *const texts[COPY_CONDITIONS] = {
	    [CONDITION_UNKNOWN] = "not known to be in sync",
	    [CONDITION_UNSEEDED] = "not seeded",
	    [CONDITION_PRIMARY] = "primary",
	    [CONDITION_IN_SYNC] = "in sync",
	    [CONDITION_FOLLOWING] = "following",
	    [CONDITION_CATCHING_UP] = "catching up",
	    [CONDITION_REBUILDING] = "being rebuilt",
	    [CONDITION_STALE] = "stale",
	    [CONDITION_BROKEN] = "broken",
	};
	const bool is_async = s->view.is_async && copy->condition == CONDITION_IN_SYNC;

	text_append(out, COPIES_TEXT_BYTES, "%s",
	            is_async ? "asynchronous" : texts[copy->condition]);
	if (copy->condition == CONDITION_STALE && has_left_set(s, copy))
		append_since(s, out);
	if (copy->is_connected && (is_async || copy->condition != CONDITION_IN_SYNC))
		append_lag(copy, out);
	if (is_async)
		text_append(out, COPIES_TEXT_BYTES, " (max_lag %s)",
		            health_seconds((struct span){s->role->max_lag.ns - 1}).text);
}

/* The same with the reason. */
static void append_copy(const struct subject *s, const struct copy_view *copy,
                        char out[COPIES_TEXT_BYTES])
{
	const char *detail = driver_detail(s, copy);

	append_condition(s, copy, out);
	if (copy->fault != FAULT_NONE && (copy->fault != FAULT_BROKEN || detail[0] == '\0'))
		text_append(out, COPIES_TEXT_BYTES, ": %s", fault_text(copy->fault));
	if (detail[0] != '\0')
		text_append(out, COPIES_TEXT_BYTES, ": %s", detail);
}

static void add_copy(cJSON *list, const struct subject *s, const struct copy_view *copy)
{
	cJSON *json = json_append(list);
	char text[COPIES_TEXT_BYTES] = "", since[UTC_BYTES];

	append_copy(s, copy, text);
	utc_format(s->view.shrunk_s * INT64_C(1000), since);
	json_member(json, "member", s->setup, copy->member);
	json_text(json, "state", condition_word(copy->condition), true);
	json_text(json, "reason", fault_word(copy->fault), true);
	json_text(json, "text", text, true);
	json_text(json, "driver_state", copy_word(copy->state), copy->state != COPY_UNKNOWN);
	json_text(json, "detail", driver_detail(s, copy), true);
	json_number_if(json, "position", copy->position, copy->position != 0);
	json_ms_if(json, "lag_ms", copy->lag, copy->is_connected);
	json_number_if(json, "lag_bytes", copy->behind, copy->is_connected);
	json_text(json, "stale_since", since, has_left_set(s, copy));
}

/* --- the object of a role */

void status_copies(cJSON *to, const struct status_sources *from, uint8_t role, struct instant now)
{
	struct subject s;

	if (!look_at(&s, from, role, now)) {
		json_null(to, "replication");
		return;
	}
	cJSON *json = cJSON_AddObjectToObject(to, "replication");

	json_bool(json, "seeded", s.view.data != 0);
	json_bool(json, "async", s.view.is_async);
	json_number(json, "in_sync", (uint64_t)__builtin_popcount(s.view.in_sync));
	json_number(json, "wanted", s.role->copies);
	json_number(json, "min_copies", s.role->min_copies);
	json_ms(json, "max_lag_ms", s.role->max_lag);
	json_bool(json, "writes_wait", s.view.missing != 0 || s.view.lacks_copies);
	cJSON *list = cJSON_AddArrayToObject(json, "copies");
	for (uint8_t i = 0; i < s.view.count; i++)
		add_copy(list, &s, &s.view.copies[i]);
}
