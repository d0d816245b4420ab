/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The "generation" of the status document: the current voters, a change in progress, and a sentence
 * that says what the change waits for.
 */
#include "daemon/status/sections.h"

#include "daemon/base/buffer.h"
#include "daemon/base/json.h"
#include "daemon/status/status.h"
#include "proto/explain/voters_view.h"
#include "proto/state/peers.h"

/* The word and text for each hindrance. If the text concerns a member, it is printed after the
 * member's name. */
static const struct {
	const char *word, *text;
} hindrances[HINDRANCES] = {
    [HINDRANCE_NONE] = {"", ""},
    [HINDRANCE_JOINING] = {"joining", "this member has no state and belongs to no cluster yet"},
    [HINDRANCE_NO_QUORUM] = {"no-quorum", "the reachable members are not a majority"},
    [HINDRANCE_UNSETTLED] = {"unsettled", "the next change waits until the votes given before the "
                                          "last change of the voters have expired"},
    [HINDRANCE_FILES] = {"files-differ", "has a configuration with different voters"},
    [HINDRANCE_ABSENT] = {"absent", "gets its vote when it is ready and reachable"},
    [HINDRANCE_TOO_FEW] = {"too-few",
                           "the reachable voters would not be a majority after the change"},
    [HINDRANCE_OPINIONS] = {"opinions",
                            "no majority of the members agrees on which voter to add or remove"},
    [HINDRANCE_INCOMPLETE] = {"incomplete", "a voter has lost its saved cluster state"},
    [HINDRANCE_FORGOTTEN] =
	{"forgotten", "voters have lost their state, and commands such as `stop` may be lost "
                      "with it: to accept that, run `failoverd force-quorum --voters MEMBER,... "
                      "--reason TEXT` on the node with the most recent information"},
};

/* The word and text for each state of a pair. The text is reported as a risk; it is NULL if there
 * is no risk, or another sentence reports it. */
static const struct {
	const char *word, *text;
} pair_states[PAIR_STATES] = {
    [PAIR_NONE] = {"", NULL},
    [PAIR_FORMING] =
	{"forming",
         "this node is not yet ready to continue alone if the other node of the pair fails"},
    [PAIR_READY] = {"ready", NULL},
    [PAIR_FENCING] = {"fencing", "the other node is unreachable and is being fenced"},
    [PAIR_FENCE_FAILED] = {"fence-failed", "the other node could not be fenced: see the log"},
    [PAIR_ALONE] = {"alone", NULL},
    [PAIR_BARRED] = {"barred", "the other node may have continued alone, so this one waits for it; "
                               "if it is off and stays off: `failoverd force-quorum "
                               "--others-are-off`"},
};

static const char *const change_words[CHANGE_KINDS] = {
    [CHANGE_NONE] = "", [CHANGE_ADD] = "add", [CHANGE_REMOVE] = "remove"};

static void add_name(cJSON *to, const char *key, const struct setup *setup, uint64_t id)
{
	char spare[NAME_BYTES];

	json_text(to, key, names_of_id(setup, id, spare), id != 0);
}

/* Adds the voters in the order of the configuration, followed by the voters that the configuration
 * lacks. */
static void add_voters(cJSON *to, const struct setup *setup, const struct voters *voters)
{
	cJSON *list = cJSON_AddArrayToObject(to, "voters");
	char spare[NAME_BYTES];

	for (uint8_t i = 0; i < setup->member_count; i++)
		if (voters_contain(voters, setup->members[i].id))
			json_sentence(list, "%s", setup->members[i].name);
	for (uint8_t i = 0; i < voters->count; i++)
		if (setup_member_of(setup, voters->ids[i]) == NO_MEMBER)
			json_sentence(list, "%s", names_of_id(setup, voters->ids[i], spare));
}

static bool is_under_way(const struct membership_view *view)
{
	return view->change.kind != CHANGE_NONE && view->hindrance == HINDRANCE_NONE;
}

static void describe_change(const struct setup *setup, const struct membership_view *view,
                            struct buffer *out)
{
	char spare[NAME_BYTES];

	buffer_add(out, "the voters are changing: %s %s its vote, ",
	           names_of_id(setup, view->change.member, spare),
	           view->change.kind == CHANGE_ADD ? "gets" : "loses");
	buffer_add(out, "%u of the %u required voters have accepted the change", view->accepted,
	           view->needed);
}

static void describe_hindrance(const struct setup *setup, const struct membership_view *view,
                               struct buffer *out)
{
	const uint8_t passive = setup_passive(setup);
	const bool is_named =
	    view->hindrance == HINDRANCE_FILES || view->hindrance == HINDRANCE_ABSENT;

	buffer_add(out, "the voters differ from the configuration: ");
	if (is_named)
		buffer_add(out, "%s ",
		           view->who == NO_MEMBER ? "a member" : setup->members[view->who].name);
	if (view->hindrance == HINDRANCE_ABSENT && view->probation.ns > 0)
		buffer_add(out, "gets its vote when it has been reachable for %s",
		           span_string_rounded(view->probation).text);
	else
		buffer_add(out, "%s", hindrances[view->hindrance].text);
	if (view->hindrance == HINDRANCE_NO_QUORUM && passive != NO_MEMBER)
		buffer_add(out, " without witness %s, which takes no part in changes of the voters",
		           setup->members[passive].name);
}

static void describe_wait(const struct setup *setup, const struct membership_view *view,
                          const char *what, struct buffer *out)
{
	buffer_add(out, "%s: waiting for ", what);
	names_list(setup, view->awaited, out);
	/* After each ordinary change, the members that are reachable are awaited for a moment. */
	const bool is_routine =
	    view->hindrance == HINDRANCE_UNSETTLED && !view->is_closed && view->unheard == 0;
	if (view->awaited == 0)
		buffer_add(out, "earlier votes to expire");
	else if (!is_routine)
		buffer_add(out, "; if the wait does not end, see `failoverd help force-quorum`");
}

static void describe_founding(const struct setup *setup, const struct membership_view *view,
                              struct buffer *out)
{
	buffer_add(out, "%s: waiting for ", hindrances[HINDRANCE_JOINING].text);
	names_list(setup, view->awaited != 0 ? view->awaited : member_bit(setup->self), out);
	buffer_add(out, "; start or reload every member with this configuration, or see `failoverd "
	                "help force-quorum`");
}

static void add_cluster_id(cJSON *to, uint64_t id)
{
	char text[sizeof "0123456789abcdef"];

	(void)snprintf(text, sizeof text, "%016" PRIx64, id);
	json_text(to, "cluster_id", text, id != CLUSTER_ID_NONE);
}

static bool has_unlisted_voter(const struct setup *setup, const struct voters *voters)
{
	for (uint8_t i = 0; i < voters->count; i++)
		if (setup_member_of(setup, voters->ids[i]) == NO_MEMBER)
			return true;
	return false;
}

/* Describes the pending change of the voters. Adds nothing if no change is pending. */
static void describe_state(const struct setup *setup, const struct membership_view *view,
                           struct buffer *out)
{
	if (view->hindrance == HINDRANCE_FORGOTTEN)
		buffer_add(out, "%s", hindrances[view->hindrance].text);
	else if (view->is_closed)
		describe_wait(setup, view,
		              "the voters set by `failoverd force-quorum` do not count yet", out);
	else if (view->hindrance == HINDRANCE_JOINING)
		describe_founding(setup, view, out);
	else if (is_under_way(view))
		describe_change(setup, view, out);
	else if (view->hindrance == HINDRANCE_INCOMPLETE && view->awaited == 0 &&
	         has_unlisted_voter(setup, view->voters))
		buffer_add(out, "a voter has lost its state, and another voter is missing from the "
		                "configuration: add the missing voter again, or see `failoverd "
		                "help force-quorum`");
	else if (view->hindrance == HINDRANCE_INCOMPLETE)
		describe_wait(setup, view, hindrances[view->hindrance].text, out);
	else if (view->hindrance == HINDRANCE_UNSETTLED && view->awaited != 0)
		describe_wait(setup, view, "the last change of the voters is not finished", out);
	else if (view->hindrance != HINDRANCE_NONE)
		describe_hindrance(setup, view, out);
}

static void report_members(cJSON *list, const struct setup *setup, uint16_t members,
                           const char *text)
{
	struct buffer names = {0};

	names_list(setup, members, &names);
	if (names.length > 0 && !names.has_failed)
		json_sentence(list, "%s: %s", names.text, text);
	buffer_clear(&names);
}

static void add_change(cJSON *to, const struct setup *setup, const struct membership_view *view)
{
	cJSON *json;

	if (!is_under_way(view)) {
		json_null(to, "change");
		return;
	}
	json = cJSON_AddObjectToObject(to, "change");
	(void)cJSON_AddStringToObject(json, "kind", change_words[view->change.kind]);
	add_name(json, "member", setup, view->change.member);
	json_number(json, "accepted", view->accepted);
	json_number(json, "needed", view->needed);
}

/* Advises how to regain quorum, except at a first start, when the other members simply have not
 * been started yet. */
static void advise(cJSON *warnings, const struct member *member, const struct membership_view *view,
                   struct instant now)
{
	struct member_view self;

	member_view(member, now, &self);
	if (view->pair != PAIR_NONE && view->pair != PAIR_READY)
		return;
	if (self.quorum || self.relearning || view->is_closed)
		return;
	if (view->pair == PAIR_READY && self.disarmed_for.ns > 0)
		json_sentence(warnings, "to have the other node fenced, %s",
		              obstacle_remedy(OBSTACLE_DISARMED));
	else if (view->pair == PAIR_READY && member->paused)
		json_sentence(warnings, "to have the other node fenced, run `failoverd resume %s`",
		              member->setup->members[member->setup->self].name);
	else
		json_sentence(warnings,
		              "to regain quorum, start or reconnect the other voters; if they are "
		              "lost, see `failoverd help force-quorum`");
}

/* Until the other members have heard of a force, only the disks of the forced voters record it. */
static void warn_of_force(cJSON *warnings, const struct member *member,
                          const struct membership_view *view)
{
	const struct setup *setup = member->setup;
	uint16_t unaware = 0;

	if (view->succession->id.force == 0 || view->succession->id.number != 0 || setup->is_pair)
		return;
	for (uint8_t i = 0; i < setup->member_count; i++)
		if (!setup->members[i].is_passive && !peer_same_voters(member, i) &&
		    !voters_contain(view->voters, setup->members[i].id))
			unaware |= member_bit(i);
	report_members(
	    warnings, setup, unaware,
	    "may not know of the forced quorum; if all forced voters lose their disks first, the "
	    "roles' epochs go backwards and operator commands given since the force are lost");
}

void status_voters(cJSON *to, const struct status_health *health, const struct member *member,
                   struct instant now)
{
	const struct setup *setup = member->setup;
	cJSON *json = cJSON_AddObjectToObject(to, "generation");
	struct buffer text = {0};
	struct membership_view view;

	member_view_membership(member, now, &view);
	add_cluster_id(json, view.succession->cluster_id);
	json_number(json, "number", view.succession->id.number);
	json_number(json, "forced", view.succession->id.force);
	add_name(json, "forced_on", setup, view.succession->forcing.maker);
	json_text(json, "forced_note", view.succession->forcing.reason, true);
	json_bool(json, "open", !view.is_closed);
	json_bool(json, "joining", member->relearning);
	json_bool(json, "contested", view.is_contested);
	add_voters(json, setup, view.voters);
	json_number(json, "spare", view.spare);
	json_ms(json, "drop_voter_after_ms", setup->drop_voter_after);
	json_number(json, "min_voters", setup_min_voters(setup));
	json_text(json, "pair", pair_states[view.pair].word, true);
	if (pair_states[view.pair].text != NULL)
		json_sentence(view.pair == PAIR_FORMING ? health->outages : health->risks, "%s",
		              pair_states[view.pair].text);
	add_change(json, setup, &view);
	json_text(json, "hindrance", hindrances[view.hindrance].word, true);
	describe_state(setup, &view, &text);
	json_text(json, "text", text.length > 0 ? text.text : "", !text.has_failed);
	if (text.length > 0 && !text.has_failed)
		json_sentence(health->warnings, "%s", text.text);
	buffer_clear(&text);
	report_members(
	    health->problems, setup, view.apart,
	    "disagrees with this member about who the voters are (another generation of the voter "
	    "set); the two sides merge once packets pass both ways and both can write their state");
	report_members(health->risks, setup, view.left_behind,
	               "not heard since quorum was forced; roles may run twice unless the daemon "
	               "there is started with `failoverd run --join`");
	if (view.has_foreign_store)
		report_members(health->problems, setup, member_bit(setup_passive(setup)),
		               "this witness holds the votes of a cluster that this member does "
		               "not belong to; check whether hosts of that cluster still run");
	advise(health->warnings, member, &view, now);
	warn_of_force(health->warnings, member, &view);
}

void names_list(const struct setup *setup, uint16_t members, struct buffer *out)
{
	for (uint8_t i = 0, shown = 0; i < setup->member_count; i++)
		if ((members >> i & 1) != 0)
			buffer_add(out, "%s%s", shown++ == 0 ? "" : ", ", setup->members[i].name);
}

const char *names_of_id(const struct setup *setup, uint64_t id, char spare[NAME_BYTES])
{
	const uint8_t member = setup_member_of(setup, id);

	if (member != NO_MEMBER)
		return setup->members[member].name;
	(void)snprintf(spare, NAME_BYTES, "member-%016" PRIx64, id);
	return spare;
}
