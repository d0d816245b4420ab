/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Replicated data in the status document, and the sentences about it that all commands share.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "config/replicated.h"
#include "config/text.h"
#include "config/value.h"
#include "daemon/base/json.h"
#include "daemon/base/utc.h"
#include "daemon/base/wall_clock.h"
#include "daemon/status/sections.h"
#include "daemon/status/status.h"

enum { DAY_S = 24 * 3600 };

/* The replicated data of one role, and what is needed to describe it. */
struct dataset {
	const struct status_sources *from;
	const struct setup *setup;
	const struct setup_role *role;
	uint8_t index;
	struct instant now;
	struct copies_view view;
};

/* Fills in *s for the role. Returns false if the role has no replicated data. */
static bool inspect(struct dataset *s, const struct status_sources *from, uint8_t role,
                    struct instant now)
{
	const struct setup *setup = &from->config->setup;

	*s = (struct dataset){.from = from, .setup = setup, .index = role, .now = now};
	if (!member_view_copies(from->member, role, now, &s->view))
		return false;
	s->role = &setup->roles[role];
	return true;
}

static uint8_t wanted_of(const struct dataset *s)
{
	return s->role->copies < s->view.count ? s->role->copies : s->view.count;
}

/* --- one copy */

static const char *driver_detail(const struct dataset *s, const struct copy_view *copy)
{
	return copy->member == s->setup->self
	           ? copies_text(s->from->copies, s->index)
	           : status_condition(s->from, s->index, copy->member, CONDITION_COPY, s->now);
}

/* A primary keeps its state until several statuses have failed, but may already serve no client.
 * Until then, other members learn of the failure only from the text of note_trouble in copy.c. */
static bool is_primary_in_doubt(const struct dataset *s, const struct copy_view *copy)
{
	static const char prefix[] = "status failed: ";

	return copy->member == s->view.primary &&
	       strncmp(driver_detail(s, copy), prefix, strlen(prefix)) == 0;
}

static bool has_left_set(const struct dataset *s, const struct copy_view *copy)
{
	return s->view.shrunk_s != 0 && !s->view.is_void && !copy->is_in_set &&
	       copy->sync != SYNC_UNKNOWN;
}

/* Appends since when a copy is stale. The in-sync set records only when it last shrank, which with
 * more than two nodes may concern another copy. */
static void append_since(const struct dataset *s, char out[COPIES_TEXT_BYTES])
{
	char when[UTC_BYTES];

	utc_format(s->view.shrunk_s * INT64_C(1000), when);
	text_append(out, COPIES_TEXT_BYTES, " since %.*s%s%.5s UTC%s",
	            s->view.shrunk_s / DAY_S == wall_clock_s() / DAY_S ? 0 : 10, when,
	            s->view.shrunk_s / DAY_S == wall_clock_s() / DAY_S ? "" : " ", when + 11,
	            s->view.count > 2 ? " or earlier" : "");
}

static bool counts_bytes(const struct dataset *s)
{
	return !s->view.counts_transactions && replicated_counts_bytes(s->from->config, s->index);
}

static void append_lag(const struct dataset *s, const struct copy_view *copy, const char *before,
                       char out[COPIES_TEXT_BYTES])
{
	static const char *const units[] = {"bytes", "kB", "MB", "GB", "TB"};
	const int64_t tenths = copy->lag.ns / span_ms(100).ns;
	uint64_t amount = copy->behind;
	size_t unit = 0;

	for (; amount >= 10000 && unit + 1 < sizeof units / sizeof *units; unit++)
		amount /= 1000;
	text_append(out, COPIES_TEXT_BYTES, "%s%" PRId64 ".%" PRId64 "s", before, tenths / 10,
	            tenths % 10);
	if (s->view.counts_transactions)
		text_append(out, COPIES_TEXT_BYTES, " and %" PRIu64 " transaction%s", copy->behind,
		            copy->behind == 1 ? "" : "s");
	else if (counts_bytes(s))
		text_append(out, COPIES_TEXT_BYTES, " and %" PRIu64 " %s", amount, units[unit]);
	text_append(out, COPIES_TEXT_BYTES, " behind");
}

/* Appends the copy's state in the form that follows "beta is", such as "stale since 03:12
 * UTC". */
static void append_sync(const struct dataset *s, const struct copy_view *copy,
                        char out[COPIES_TEXT_BYTES])
{
	static const char *const texts[COPY_SYNCS] = {
	    [SYNC_UNKNOWN] = "not known to be in sync",
	    [SYNC_UNSEEDED] = "not seeded",
	    [SYNC_PRIMARY] = "primary",
	    [SYNC_CURRENT] = "in sync",
	    [SYNC_FOLLOWING] = "following",
	    [SYNC_CATCHING_UP] = "catching up",
	    [SYNC_REBUILDING] = "being rebuilt",
	    [SYNC_STALE] = "stale",
	    [SYNC_BROKEN] = "broken",
	};
	const bool is_async = s->view.is_async && copy->sync == SYNC_CURRENT;

	text_append(out, COPIES_TEXT_BYTES, "%s", is_async ? "asynchronous" : texts[copy->sync]);
	if (copy->sync == SYNC_STALE && has_left_set(s, copy))
		append_since(s, out);
	if (copy->is_connected &&
	    (is_async || copy->sync == SYNC_FOLLOWING || copy->sync == SYNC_CATCHING_UP))
		append_lag(s, copy, ", ", out);
	if (is_async)
		text_append(out, COPIES_TEXT_BYTES, " (max_lag %s)",
		            health_seconds((struct span){s->role->max_lag.ns - 1}).text);
}

/* Appends the copy's state and the reason for it. */
static void append_copy(const struct dataset *s, const struct copy_view *copy,
                        char out[COPIES_TEXT_BYTES])
{
	const char *detail = driver_detail(s, copy);

	append_sync(s, copy, out);
	if (copy->probation.ns > 0)
		text_append(out, COPIES_TEXT_BYTES,
		            "; it has held up writes repeatedly, and rejoins the in-sync set if it "
		            "keeps up for another %s",
		            span_string_rounded(copy->probation).text);
	if (copy->fault != FAULT_NONE && copy->sync != SYNC_REBUILDING &&
	    (copy->fault != FAULT_BROKEN || detail[0] == '\0'))
		text_append(out, COPIES_TEXT_BYTES, ": %s", fault_text(copy->fault));
	if (detail[0] != '\0' && strcmp(detail, verb_word(VERB_REBUILD)) != 0)
		text_append(out, COPIES_TEXT_BYTES, ": %s", detail);
}

/* Whether planned work explains that the copy is behind or not connected. It never explains that a
 * copy is damaged. */
static bool is_planned(const struct role_scene *scene, const struct copy_view *copy)
{
	const struct status_sources *from = scene->from;
	const bool is_sound = copy->sync != SYNC_BROKEN &&
	                      (copy->fault <= FAULT_UNASKED || copy->fault >= FAULT_STOPPED);

	if (copy->is_in_set && planned_is_reconnecting(from->planned, from->member,
	                                               scene->view->setup_role, scene->now))
		return true;
	if (!is_sound || copy->has_kept)
		return false;
	if (copy->member != scene->view->owner &&
	    status_is_drained(from->member, copy->member, scene->now))
		return true;
	return scene->view->maintenance_left.ns > 0 && copy->fault != FAULT_UNREACHABLE;
}

static bool is_wait_planned(const struct role_scene *scene, const struct dataset *s)
{
	const struct status_sources *from = scene->from;

	for (uint8_t i = 0; i < s->view.count; i++)
		if (set_has(s->view.missing, s->view.copies[i].member) &&
		    !is_planned(scene, &s->view.copies[i]))
			return false;
	/* Writes that wait for `min_copies` do not resume when a replica is dropped. */
	return s->view.missing != 0 &&
	       (!s->view.lacks_copies ||
	        planned_is_reconnecting(from->planned, from->member, s->index, s->now));
}

static enum severity severity_of(const struct role_scene *scene, const struct dataset *s,
                                 const struct copy_view *copy)
{
	const bool is_current = copy->sync == SYNC_PRIMARY || copy->sync == SYNC_CURRENT ||
	                        copy->sync == SYNC_FOLLOWING;

	if (is_current && copy->fault == FAULT_NONE && !is_primary_in_doubt(s, copy))
		return SEVERITY_GOOD;
	if (is_planned(scene, copy))
		return SEVERITY_PLANNED;
	if (copy->sync == SYNC_STALE || copy->sync == SYNC_BROKEN)
		return SEVERITY_PROBLEM;
	return scene->work != PLANNED_NONE ? SEVERITY_PLANNED : SEVERITY_RISK;
}

static void add_copy(cJSON *list, const struct dataset *s, const struct copy_view *copy,
                     enum severity severity)
{
	cJSON *json = json_append(list);
	char text[COPIES_TEXT_BYTES] = "", since[UTC_BYTES];

	append_copy(s, copy, text);
	utc_format(s->view.shrunk_s * INT64_C(1000), since);
	json_member(json, "member", s->setup, copy->member);
	json_text(json, "state", sync_word(copy->sync), true);
	json_text(json, "reason", fault_word(copy->fault), true);
	health_add_severity(json, severity);
	json_text(json, "text", text, true);
	json_text(json, "driver_state", copy_word(copy->state), copy->state != COPY_UNKNOWN);
	json_text(json, "detail", driver_detail(s, copy), true);
	json_number_if(json, "position", copy->position, copy->position != 0);
	json_ms_if(json, "lag_ms", copy->lag, copy->is_connected);
	json_number_if(json, "lag_bytes", copy->behind, copy->is_connected && counts_bytes(s));
	json_ms_if(json, "probation_ms", copy->probation, copy->probation.ns > 0);
	json_bool(json, "kept_aside", copy->has_kept);
	if (copy->member == s->setup->self)
		json_bool(json, "archiving_fails",
		          copies_fail_to_archive(s->from->copies, s->index));
	else
		json_null(json, "archiving_fails");
	json_text(json, "stale_since", since, has_left_set(s, copy));
}

/* --- sentences about all copies */

/* Appends a text such as "beta is stale since 03:12 UTC; gamma is broken" for the copies that are
 * not in `except`. */
static void append_others(const struct dataset *s, uint16_t except, const char *before,
                          char out[COPIES_TEXT_BYTES])
{
	for (uint8_t i = 0; i < s->view.count; i++) {
		const struct copy_view *copy = &s->view.copies[i];

		if (set_has(except, copy->member))
			continue;
		text_append(out, COPIES_TEXT_BYTES, "%s%s is ", before,
		            s->setup->members[copy->member].name);
		append_copy(s, copy, out);
		before = "; ";
	}
}

static void append_names(const struct dataset *s, uint16_t members, const char *between,
                         char out[COPIES_TEXT_BYTES])
{
	for (const char *before = ""; members != 0; members &= (uint16_t)(members - 1)) {
		text_append(out, COPIES_TEXT_BYTES, "%s%s", before,
		            s->setup->members[__builtin_ctz(members)].name);
		before = between;
	}
}

/* Appends a text such as "; alpha is empty; beta holds unrelated data", for an operator who has to
 * choose a copy. */
static void append_positions(const struct dataset *s, char out[COPIES_TEXT_BYTES])
{
	for (uint8_t i = 0; i < s->view.count; i++) {
		const struct copy_view *copy = &s->view.copies[i];
		const char *name = s->setup->members[copy->member].name;

		if (copy->fault == FAULT_EMPTY)
			text_append(out, COPIES_TEXT_BYTES, "; %s is empty", name);
		else if (copy->fault == FAULT_FOREIGN)
			text_append(out, COPIES_TEXT_BYTES, "; %s holds unrelated data", name);
		else if (copy_is_seen(copy) && copy->position != 0)
			text_append(out, COPIES_TEXT_BYTES,
			            "; the data on %s is at replication position %" PRIu64, name,
			            copy->position);
	}
}

/* Returns the members of the in-sync set that are merely unreachable. */
static uint16_t find_absent(const struct dataset *s)
{
	uint16_t absent = 0;

	for (uint8_t i = 0; i < s->view.count; i++)
		if (s->view.copies[i].is_in_set && s->view.copies[i].fault == FAULT_UNREACHABLE)
			absent |= member_bit(s->view.copies[i].member);
	return absent;
}

/* Returns the members of the last in-sync set that the role no longer lists. */
static uint16_t find_unlisted(const struct dataset *s)
{
	uint16_t unlisted = s->view.last_set;

	for (uint8_t i = 0; i < s->view.count; i++)
		unlisted &= (uint16_t)~member_bit(s->view.copies[i].member);
	return unlisted;
}

/* The voters have no in-sync set, but may have lost it. So the advice depends on the copies. */
static void write_seed_advice(const struct dataset *s, char out[COPIES_TEXT_BYTES])
{
	uint16_t unseen = 0, seeded = 0;

	for (uint8_t i = 0; i < s->view.count; i++) {
		const struct copy_view *copy = &s->view.copies[i];

		if (!copy_is_seen(copy))
			unseen |= member_bit(copy->member);
		else if (copy->data != 0)
			seeded |= member_bit(copy->member);
	}
	if (unseen != 0) {
		text_append(out, COPIES_TEXT_BYTES,
		            "has no record of which copies are in sync, and waits to learn what "
		            "data is on ");
		append_names(s, unseen, " and ", out);
	} else if (seeded == 0) {
		text_append(out, COPIES_TEXT_BYTES,
		            "is not seeded: run `failoverd seed %s NODE` to choose the node whose "
		            "data the role starts with",
		            s->role->name);
	} else {
		text_append(out, COPIES_TEXT_BYTES,
		            "has no record of which copies are in sync, but there is data on ");
		append_names(s, seeded, " and ", out);
		if (set_size(seeded) == 1)
			text_append(out, COPIES_TEXT_BYTES,
			            ": run `failoverd seed %s %s` to continue from that data",
			            s->role->name, s->setup->members[__builtin_ctz(seeded)].name);
		else
			text_append(out, COPIES_TEXT_BYTES,
			            ": name the last primary in `failoverd seed %s NODE "
			            "--accept-data-loss`; the other copies are kept aside",
			            s->role->name);
		append_positions(s, out);
	}
}

/* Writes why the role is down for lack of a current copy, in the form that follows the role's name.
 * Otherwise writes "". */
static void write_outage(const struct dataset *s, char out[COPIES_TEXT_BYTES])
{
	const uint16_t absent = find_absent(s);

	out[0] = '\0';
	if (!copies_lack_current(&s->view))
		return;
	if (s->view.data == 0) {
		write_seed_advice(s, out);
	} else if (s->view.is_void) {
		text_append(out, COPIES_TEXT_BYTES,
		            "has no copy of its data that is known to be current, because %s; last "
		            "known to be in sync: ",
		            s->view.was_recovered ? "too many voters lost their saved cluster state"
		                                  : "quorum was forced");
		append_names(s, s->view.last_set, ", ", out);
		append_positions(s, out);
	} else if (absent != 0) {
		text_append(out, COPIES_TEXT_BYTES, "waits for ");
		append_names(s, absent, " or ", out);
		text_append(out, COPIES_TEXT_BYTES, ", which %s the newest data",
		            set_size(absent) > 1 ? "have" : "has");
		append_others(s, absent, "; ", out);
	} else if (find_unlisted(s) != 0) {
		text_append(out, COPIES_TEXT_BYTES, "has its newest data on ");
		append_names(s, find_unlisted(s), " and ", out);
		text_append(out, COPIES_TEXT_BYTES,
		            ", which must be added to the role's `nodes` again");
		append_others(s, 0, "; ", out);
	} else {
		text_append(out, COPIES_TEXT_BYTES, "has no current copy of its replicated data");
		append_others(s, 0, ": ", out);
	}
}

bool status_copies_outage(const struct status_sources *from, uint8_t role, struct instant now,
                          char out[COPIES_TEXT_BYTES])
{
	struct dataset s;

	out[0] = '\0';
	if (inspect(&s, from, role, now))
		write_outage(&s, out);
	return out[0] != '\0';
}

/* A move waits for the primary, too, while that prepares it. */
static void append_checkpoint(const struct dataset *s, char out[COPIES_TEXT_BYTES])
{
	static const char prefix[] = "checkpoint: ";
	const struct copy_view *primary = copies_find(&s->view, s->view.primary);
	const char *detail = primary != nullptr ? driver_detail(s, primary) : "";

	if (strncmp(detail, prefix, strlen(prefix)) == 0)
		text_append(out, COPIES_TEXT_BYTES, "; on the primary: %s",
		            detail + strlen(prefix));
}

void status_copies_behind(const struct status_sources *from, uint8_t role, uint8_t node,
                          struct instant now, char out[COPIES_TEXT_BYTES])
{
	struct dataset s;

	out[0] = '\0';
	if (!inspect(&s, from, role, now))
		return;
	if (node == NO_MEMBER)
		append_others(&s, s.view.in_sync, "", out);
	else if (copies_find(&s.view, node) != NULL)
		append_copy(&s, copies_find(&s.view, node), out);
	if (out[0] != '\0' && node != s.view.primary)
		append_checkpoint(&s, out);
}

bool status_rebuild_has_failed(const struct status_sources *from, uint8_t role, uint8_t node,
                               struct instant now)
{
	static const char failure[] = "rebuild failed";
	struct dataset s;

	return inspect(&s, from, role, now) && copies_find(&s.view, node) != nullptr &&
	       strncmp(driver_detail(&s, copies_find(&s.view, node)), failure, strlen(failure)) ==
	           0;
}

const char *status_copy_word(const struct status_sources *from, uint8_t role, uint8_t node,
                             struct instant now)
{
	struct copies_view view;

	(void)member_view_copies(from->member, role, now, &view);
	const struct copy_view *copy = copies_find(&view, node);

	if (copy == NULL)
		return condition_word(CONDITION_STALE);
	if (!set_has(view.in_sync, node))
		return sync_word(copy->sync);
	return copy->fault != FAULT_NONE ? fault_word(copy->fault) : sync_word(SYNC_CATCHING_UP);
}

/* --- forecasts */

static void append_disks(const struct dataset *s, uint16_t disks, char out[COPIES_TEXT_BYTES])
{
	text_append(out, COPIES_TEXT_BYTES,
	            "writes wait for the disk of %s to store the list of in-sync copies",
	            s->setup->members[__builtin_ctz(disks)].name);
}

static void write_prospect(const struct dataset *s, const struct forecast *forecast,
                           bool loses_primary, char out[COPIES_TEXT_BYTES])
{
	const struct copies_outlook left = copies_without(&s->view, forecast->down);
	const struct copy_view *next = copies_find(&s->view, forecast->roles[s->index].next);

	if (loses_primary && s->view.is_async && next != NULL) {
		text_append(out, COPIES_TEXT_BYTES,
		            "may lose up to %s of writes (max_lag); %s is now",
		            health_seconds((struct span){s->role->max_lag.ns - 1}).text,
		            s->setup->members[next->member].name);
		append_lag(s, next, " ", out);
	} else if (loses_primary) {
		text_append(out, COPIES_TEXT_BYTES, "no acknowledged write is lost");
	} else if (!s->view.is_async && (forecast->down & s->view.in_sync) != 0) {
		text_append(out, COPIES_TEXT_BYTES,
		            "writes stall until the primary notices that the replica is gone");
	}
	if (left.receiving == 1 && copies_without(&s->view, 0).receiving > 1)
		text_append_item(out, COPIES_TEXT_BYTES, "; ",
		                 "new writes go to one copy only, without redundancy");
}

void status_copies_forecast(cJSON *to, const struct status_sources *from,
                            const struct forecast *forecast, uint8_t r,
                            char reason[FORECAST_TEXT_BYTES])
{
	const struct forecast_role *role = &forecast->roles[r];
	char text[COPIES_TEXT_BYTES] = "";
	struct dataset s;

	if (!inspect(&s, from, r, forecast->now))
		return;
	const struct copies_outlook left = copies_without(&s.view, forecast->down);
	const bool runs = forecast->down != 0 && role->next != NO_MEMBER && !role->is_uncertain;
	const uint16_t disks =
	    runs ? copies_blocking_disks(from->member, &s.view, forecast->down) : 0;
	const bool waits =
	    disks != 0 || (runs && !s.view.is_async && left.receiving < s.role->min_copies);
	const bool loses_primary = set_has(forecast->down, role->owner);

	if (disks != 0)
		append_disks(&s, disks, text);
	else if (waits)
		text_append(text, sizeof text,
		            "writes wait until %u copies of the data are available (min_copies)",
		            s.role->min_copies);
	else if (runs)
		write_prospect(&s, forecast, loses_primary, text);
	json_bool(to, "writes_wait", waits);
	json_bool(to, "loses_writes", runs && loses_primary && s.view.is_async);
	json_text(to, "data", text, true);
	if (reason[0] != '\0' || (runs && !waits))
		return;
	if (!waits && copies_lack_current(&s.view))
		write_outage(&s, text);
	else if (!waits && (left.in_sync == 0 || (left.in_sync == 1 && forecast->down == 0 &&
	                                          set_has(s.view.in_sync, role->owner))))
		append_others(&s, s.view.in_sync, "", text);
	(void)snprintf(reason, FORECAST_TEXT_BYTES, "%.*s", FORECAST_TEXT_BYTES - 1, text);
}

/* --- the object of a role */

static void warn_of_waiting(cJSON *problems, const struct dataset *s)
{
	char text[COPIES_TEXT_BYTES] = "";

	append_names(s, s->view.missing, " and ", text);
	if (s->view.lacks_copies)
		json_sentence(problems,
		              "%s accepts no writes until %u copies of its data can receive them "
		              "(min_copies)",
		              s->role->name, s->role->min_copies);
	else if (s->view.missing != 0)
		json_sentence(problems,
		              "%s: writes wait for %s to connect to the primary, or to be dropped "
		              "from the in-sync set",
		              s->role->name, text);
}

/* Reports acknowledged writes that a copy has kept. A driver that cannot move data aside keeps it
 * in the copy, which then stays unusable. `clear` does not help there, and the driver says what
 * does. */
static void warn_of_kept_writes(cJSON *problems, const struct dataset *s,
                                const struct copy_view *copy)
{
	const char *node = s->setup->members[copy->member].name;
	const bool is_unusable = copy->fault == FAULT_DIVERGED || copy->fault == FAULT_FOREIGN;

	if (is_unusable && driver_detail(s, copy)[0] != '\0')
		json_sentence(problems,
		              "role %s may lack acknowledged writes that are kept on node %s: %s",
		              s->role->name, node, driver_detail(s, copy));
	else
		json_sentence(problems,
		              "%s may lack acknowledged writes that are kept aside on %s, whose "
		              "log says where: recover them, then run `failoverd clear %s %s`",
		              s->role->name, node, s->role->name, node);
}

/* Reports what is wrong with one copy. An unreachable member is reported elsewhere, unless the role
 * needs its copy. A driver's remark on an otherwise sound copy may be the only sign that the next
 * failover will fail. */
static void warn_of_copy(const struct status_health *health, const struct dataset *s,
                         const struct copy_view *copy)
{
	const char *node = s->setup->members[copy->member].name;
	const bool is_short = set_size(s->view.in_sync) < wanted_of(s);
	const bool is_missed =
	    set_has(s->view.in_sync, copy->member) ? copy->fault != FAULT_NONE : is_short;
	const bool is_remarked = copy->fault == FAULT_NONE && driver_detail(s, copy)[0] != '\0';
	char text[COPIES_TEXT_BYTES] = "";

	append_copy(s, copy, text);
	if (copy->has_kept)
		warn_of_kept_writes(health->problems, s, copy);
	if (copy->fault == FAULT_WRITABLE && s->view.primary != NO_MEMBER)
		json_sentence(health->problems,
		              "role %s has a second primary: the replicated data on node %s also "
		              "accepts writes",
		              s->role->name, node);
	else if (s->view.primary != NO_MEMBER && (is_missed || is_primary_in_doubt(s, copy)))
		json_sentence(health->risks, "%s: the replicated data on %s is %s", s->role->name,
		              node, text);
	else if (!copies_lack_current(&s->view) &&
	         (copy->sync == SYNC_BROKEN || (s->view.primary != NO_MEMBER &&
	                                        (copy->fault > FAULT_UNREACHABLE || is_remarked))))
		json_sentence(copy->sync == SYNC_BROKEN ? health->risks : health->warnings,
		              "%s: the replicated data on %s is %s", s->role->name, node, text);
	else if (s->view.data == 0 && copy->sync == SYNC_BROKEN)
		json_sentence(health->causes, "%s: the replicated data on %s is %s", s->role->name,
		              node, text);
}

static void warn_of_disks(cJSON *outages, const struct dataset *s, uint8_t replica)
{
	const uint16_t disks =
	    copies_blocking_disks(s->from->member, &s->view, member_bit(replica));
	char text[COPIES_TEXT_BYTES] = "";

	if (disks == 0)
		return;
	append_disks(s, disks, text);
	json_sentence(outages, "%s: if node %s fails, %s", s->role->name,
	              s->setup->members[replica].name, text);
}

static void warn_of_next_start(cJSON *risks, const struct dataset *s)
{
	char outage[COPIES_TEXT_BYTES];

	write_outage(s, outage);
	if (outage[0] != '\0')
		json_sentence(risks, "role %s is stopped, and %s", s->role->name, outage);
}

void status_judge_copies(const struct role_scene *scene)
{
	const struct status_health *health = scene->health;
	const struct role_view *role = scene->view;
	struct dataset s;

	if (!inspect(&s, scene->from, role->setup_role, scene->now))
		return;
	const int first_problem = cJSON_GetArraySize(health->problems);

	warn_of_waiting(health->problems, &s);
	if (is_wait_planned(scene, &s))
		health_plan(health, health->problems, first_problem);
	for (uint8_t i = 0; i < s.view.count; i++) {
		const int first_risk = cJSON_GetArraySize(health->risks);

		warn_of_copy(health, &s, &s.view.copies[i]);
		if (is_planned(scene, &s.view.copies[i]))
			health_plan(health, health->risks, first_risk);
		warn_of_disks(health->outages, &s, s.view.copies[i].member);
	}
	if (s.view.is_void && role->wanted != WANTED_STARTED)
		warn_of_next_start(health->risks, &s);
	if (s.view.data != 0 && role->wanted == WANTED_STARTED && copies_lack_current(&s.view))
		json_sentence(health->warnings,
		              "%s: as a last resort, `failoverd move %s NODE --accept-data-loss` "
		              "continues from the copy on NODE",
		              s.role->name, s.role->name);
}

struct copy_survey status_copies(cJSON *to, const struct role_scene *scene)
{
	const struct status_sources *from = scene->from;
	char outage[COPIES_TEXT_BYTES];
	struct dataset s;

	if (!inspect(&s, from, scene->view->setup_role, scene->now)) {
		json_null(to, "replication");
		return (struct copy_survey){0};
	}
	struct copy_survey facts = {.writes_wait = s.view.missing != 0 || s.view.lacks_copies,
	                            .is_wait_planned = is_wait_planned(scene, &s)};
	cJSON *json = cJSON_AddObjectToObject(to, "replication");

	json_bool(json, "seeded", s.view.data != 0);
	json_bool(json, "async", s.view.is_async);
	json_number(json, "in_sync", set_size(s.view.in_sync));
	json_text(json, "resource",
	          s.from->config->resources[replicated_of(s.from->config, s.index)].name, true);
	json_number(json, "wanted", wanted_of(&s));
	json_number(json, "min_copies", s.role->min_copies);
	json_ms(json, "max_lag_ms", s.role->max_lag);
	json_bool(json, "writes_wait", facts.writes_wait);
	json_bool(json, "reconnecting",
	          planned_is_reconnecting(from->planned, from->member, s.index, s.now));
	write_outage(&s, outage);
	json_text(json, "outage", outage, true);
	cJSON *list = cJSON_AddArrayToObject(json, "copies");
	for (uint8_t i = 0; i < s.view.count; i++) {
		const enum severity severity = severity_of(scene, &s, &s.view.copies[i]);

		add_copy(list, &s, &s.view.copies[i], severity);
		facts.worst = severity_worse(facts.worst, severity);
		facts.has_kept |= s.view.copies[i].has_kept;
	}
	return facts;
}
