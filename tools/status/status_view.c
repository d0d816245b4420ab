/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Formats the status document for a terminal.
 */
#include "tools/status/status_view.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "tools/client/document.h"
#include "tools/operate/copies.h"
#include "tools/status/role_table.h"

/*
 * The overview. A row answers the urgent questions: who owns the role, is it up, and who could take
 * over. Except for problems, what does not fit on the terminal is left to `status NAME`.
 */

enum {
	MEMBER_WIDTH = 16,
	KIND_WIDTH = 7,
	STATE_WIDTH = 11,
	SEEN_WIDTH = 8,
	PATHS_WIDTH = 5,
	REST_BYTES = 256,
	/* With more members than this, only those that are not up get a line. */
	MEMBERS_SHOWN = 6,
	/* The rows that the overview always needs: two title lines, a blank line and a heading for
	 * both members and roles, and the shell prompt. */
	FIXED_ROWS = 7,
	SENTENCE_ROWS_LEAST = 3,
};

static const char *verdict_text(const cJSON *status)
{
	if (!json_is(status, "healthy"))
		return "NOT HEALTHY";
	if (json_is(status, "single_point_of_failure"))
		return "degraded: one more failure would be an outage";
	return json_is(status, "degraded") ? "degraded" : "healthy";
}

static void print_title(const cJSON *status, const struct paint *paint)
{
	const cJSON *quorum = json_get(status, "quorum");
	const bool healthy = json_is(status, "healthy"), degraded = json_is(status, "degraded");
	const enum paint_colour colour = !healthy ? PAINT_BAD : degraded ? PAINT_WARN : PAINT_GOOD;
	char title[REST_BYTES], generation[VIEW_CELL_BYTES];

	(void)snprintf(title, sizeof title, "cluster %s, seen by %s: %s",
	               json_string(status, "cluster", "?"), json_string(status, "self", "?"),
	               verdict_text(status));
	paint_rest(paint, colour, title, 0);
	view_generation(status, generation);
	paint_text(paint, "%.0f of %.0f voters reachable, %.0f needed%s%s\n",
	           json_double(quorum, "voters_heard"), json_double(quorum, "voters_total"),
	           json_double(quorum, "votes_needed"), generation[0] != '\0' ? "; " : "",
	           generation);
}

static bool is_plainly_up(const cJSON *member)
{
	const char *state = json_string(member, "state", "?");
	char flags[REST_BYTES];

	view_flags(member, flags, sizeof flags);
	return (strcmp(state, "up") == 0 || strcmp(state, "self") == 0) && flags[0] == '\0';
}

static int member_rows(const cJSON *members)
{
	const int count = cJSON_GetArraySize(members);
	const cJSON *member;
	int rows = 1; /* the row that counts the hidden members */

	if (count <= MEMBERS_SHOWN)
		return count;
	cJSON_ArrayForEach(member, members) rows += !is_plainly_up(member);
	return rows;
}

/* Returns how many lines the sentences may take without pushing a table row off the screen. */
static int sentence_room(const cJSON *status, const struct paint *paint)
{
	const int room = paint->rows - FIXED_ROWS - member_rows(json_get(status, "members")) -
	                 cJSON_GetArraySize(json_get(status, "roles")) -
	                 copies_overview_rows(status);

	if (paint->rows == 0)
		return INT_MAX;
	return room > SENTENCE_ROWS_LEAST ? room : SENTENCE_ROWS_LEAST;
}

/* The lists of sentences in the status document, the most severe first. */
static const struct {
	const char *name;
	enum paint_colour colour;
	char mark;
} lists[] = {
    {"problems", PAINT_BAD, '!'}, {"risks", PAINT_WARN, '!'}, {"warnings", PAINT_PLAIN, '-'}};
enum { LISTS = sizeof lists / sizeof lists[0] };

/* Returns whether the character can be part of a name or a path. */
static bool is_in_word(char c)
{
	return c != '\0' && (isalnum((unsigned char)c) || strchr("-_.@/\\", c) != NULL);
}

/* Returns whether the sentence has the name as a whole word. A name that is also an English word
 * matches too much, which is better than a hidden warning. */
static bool mentions(const char *text, const char *name)
{
	for (const char *at = text; *name != '\0' && (at = strstr(at, name)) != NULL; at++) {
		const char *end = at + strlen(name);

		if (*end == '.') /* it ends the sentence, unless the word continues */
			end++;
		if ((at == text || !is_in_word(at[-1])) && !is_in_word(*end))
			return true;
	}
	return false;
}

/* Whether the sentence is about this role or member, or about a resource of the role. */
static bool is_about(const char *text, const cJSON *subject)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(subject, "resources"))
	{
		if (mentions(text, json_string(resource, "name", "?")))
			return true;
	}
	return mentions(text, json_string(subject, "name", "?"));
}

/* Prints what is wrong with a role or member, or soon could be. The exit code covers the whole
 * cluster, so the reasons for it are printed too if they lie elsewhere. */
static void view_sentences_about(const cJSON *status, const cJSON *subject,
                                 const struct paint *paint)
{
	const size_t worst = json_is(status, "healthy") ? 1 : 0;
	const cJSON *reasons = json_get(status, lists[worst].name), *item;
	bool is_explained = cJSON_GetArraySize(reasons) == 0;

	for (size_t i = 0; i < LISTS; i++) {
		cJSON_ArrayForEach(item, json_get(status, lists[i].name))
		{
			const char *text = cJSON_GetStringValue(item);

			if (!is_about(text, subject))
				continue;
			paint_sentence(paint, lists[i].colour, lists[i].mark, text);
			is_explained |= i == worst;
		}
	}
	if (is_explained)
		return;
	paint_text(paint, "the cluster is %s\n", verdict_text(status));
	cJSON_ArrayForEach(item, reasons) paint_sentence(
	    paint, lists[worst].colour, lists[worst].mark, cJSON_GetStringValue(item));
}

/* Prints as many sentences as there is room for, and then how many are left out. */
static void print_sentences(const cJSON *status, const struct paint *paint)
{
	int room = sentence_room(status, paint), left = 0;
	const cJSON *item;

	for (size_t i = 0; i < LISTS; i++)
		left += cJSON_GetArraySize(json_get(status, lists[i].name));
	for (size_t i = 0; i < LISTS; i++) {
		cJSON_ArrayForEach(item, json_get(status, lists[i].name))
		{
			const char *text = cJSON_GetStringValue(item);

			room -= paint_lines(paint, text);
			/* Stop when the screen is full, and keep one line for the count of the
			 * sentences left out. */
			if (room < (left > 1 ? 1 : 0)) {
				paint_text(paint, "- and %d more: failoverd status --json\n", left);
				return;
			}
			paint_sentence(paint, lists[i].colour, lists[i].mark, text);
			left--;
		}
	}
}

static void print_member(const cJSON *member, const struct paint *paint)
{
	const cJSON *paths = json_get(member, "paths"), *path;
	const char *state = json_string(member, "state", "?");
	const bool is_up = strcmp(state, "up") == 0 || strcmp(state, "self") == 0;
	char seen[VIEW_CELL_BYTES], heard[VIEW_CELL_BYTES] = "-", flags[REST_BYTES / 2],
				    notes[REST_BYTES];
	int count = 0;

	view_ms(json_get(member, "age_ms"), seen);
	cJSON_ArrayForEach(path, paths) count += json_is(path, "heard");
	if (cJSON_GetArraySize(paths) > 0)
		(void)snprintf(heard, sizeof heard, "%d/%d", count, cJSON_GetArraySize(paths));
	view_flags(member, flags, sizeof flags);
	(void)snprintf(notes, sizeof notes, "%s%s%s", json_is(member, "votes") ? "" : "no-vote",
	               json_is(member, "votes") || flags[0] == '\0' ? "" : " ", flags);
	if (view_is_passive(member))
		view_store(member, notes, sizeof notes);
	paint_cell(paint, PAINT_PLAIN, json_string(member, "name", "?"), MEMBER_WIDTH);
	paint_cell(paint, PAINT_PLAIN, json_string(member, "kind", "?"), KIND_WIDTH);
	paint_cell(paint, is_up ? PAINT_GOOD : PAINT_BAD, state, STATE_WIDTH);
	paint_cell(paint, PAINT_PLAIN, seen, SEEN_WIDTH);
	paint_cell(paint, count < cJSON_GetArraySize(paths) ? PAINT_WARN : PAINT_PLAIN, heard,
	           PATHS_WIDTH);
	paint_rest(paint, view_is_passive(member) && is_up ? PAINT_PLAIN : PAINT_WARN, notes,
	           MEMBER_WIDTH + KIND_WIDTH + STATE_WIDTH + SEEN_WIDTH + PATHS_WIDTH + 5);
}

static void print_members(const cJSON *status, const struct paint *paint)
{
	const cJSON *members = json_get(status, "members"), *member;
	const bool all = cJSON_GetArraySize(members) <= MEMBERS_SHOWN;
	int hidden = 0;

	paint_text(paint, "\n");
	paint_cell(paint, PAINT_HEAD, "MEMBER", MEMBER_WIDTH);
	paint_cell(paint, PAINT_HEAD, "KIND", KIND_WIDTH);
	paint_cell(paint, PAINT_HEAD, "STATE", STATE_WIDTH);
	paint_cell(paint, PAINT_HEAD, "SEEN", SEEN_WIDTH);
	paint_cell(paint, PAINT_HEAD, "PATHS", PATHS_WIDTH);
	paint_rest(paint, PAINT_HEAD, "NOTES", 0);
	cJSON_ArrayForEach(member, members)
	{
		if (all || !is_plainly_up(member))
			print_member(member, paint);
		else
			hidden++;
	}
	if (hidden > 0)
		paint_text(paint, "%d %s up\n", hidden, hidden == 1 ? "member is" : "members are");
}

void view_overview(const cJSON *status, const struct paint *paint)
{
	print_title(status, paint);
	print_sentences(status, paint);
	print_members(status, paint);
	copies_print_overview(status, paint);
	role_table_print(status, paint);
}

enum {
	NAME_WIDTH = 16,
	TYPE_WIDTH = sizeof "health_port" - 1,
	DETAIL_STATE_WIDTH = 10,
	NUMBER_WIDTH = 8,
	TEXT_BYTES = 512
};

/* --- a role */

/* Returns the text after "ready", which gives the node's place in the daemon's ranking. `is_later`
 * means that the role lists the node after the next owner. */
static const char *rank_of(const cJSON *role, const cJSON *node, bool is_later, bool is_quarantined)
{
	if (json_equals(role, "next", json_string(node, "member", NULL)))
		return ", would acquire the role next";
	if (!json_is(node, "ready") || json_string(node, "no_takeover", NULL) != NULL ||
	    json_double(node, "failures") > 0)
		return "";
	if (json_string(role, "next", NULL) == NULL)
		return ", but might not get the role: see `failoverd what-if`";
	if (is_quarantined)
		return ", but only as a last resort";
	if (cJSON_IsNull(json_get(node, "penalty")))
		return ", but its ranking probes have no result yet";
	if (json_double(node, "penalty") >
	    json_double(view_node(role, json_string(role, "next", "")), "penalty"))
		return ", but ranked lower because of its penalty for failing probes";
	return is_later ? ", but comes later in the role's list of nodes"
	                : ", but ranked lower because of another role";
}

static void print_node(const cJSON *status, const cJSON *role, const cJSON *node, bool is_later,
                       const struct paint *paint)
{
	const char *name = json_string(node, "member", "?"),
		   *detail = json_string(node, "detail", "");
	const bool owns = json_equals(role, "owner", name), ready = json_is(node, "ready");
	const bool takes_over = ready && json_string(node, "no_takeover", NULL) == NULL;
	const long quarantine_ms =
	    (long)json_double(json_named(json_get(status, "members"), name), "quarantine_ms");
	char text[TEXT_BYTES], failed[2 * VIEW_CELL_BYTES] = "",
					  quarantine[2 * VIEW_CELL_BYTES] = "";

	if (json_double(node, "failures") > 0)
		(void)snprintf(failed, sizeof failed, ", failed %.0f time%s",
		               json_double(node, "failures"),
		               json_double(node, "failures") == 1 ? "" : "s");
	if (json_double(node, "penalty") > 0)
		text_append(failed, sizeof failed, ", penalty %.0f", json_double(node, "penalty"));
	if (quarantine_ms > 0)
		(void)snprintf(quarantine, sizeof quarantine, "; in quarantine for another %lds",
		               (quarantine_ms + 999) / 1000);
	(void)snprintf(text, sizeof text, "%s%s%s%s%s%s%s%s",
	               owns         ? "owner"
	               : takes_over ? "ready"
	               : ready      ? "ready for a planned move, but not for a failover"
	                            : "not ready: ",
	               owns || ready ? "" : json_string(node, "reason", "?"),
	               detail[0] != '\0' ? " (" : "", detail, detail[0] != '\0' ? ")" : "", failed,
	               owns ? "" : rank_of(role, node, is_later, quarantine_ms > 0), quarantine);
	paint_text(paint, "  ");
	paint_cell(paint, PAINT_PLAIN, name, NAME_WIDTH);
	paint_rest(paint,
	           (owns || takes_over) && json_double(node, "penalty") <= 0 ? PAINT_GOOD
	                                                                     : PAINT_WARN,
	           text, NAME_WIDTH + 3);
}

static void print_nodes(const cJSON *status, const cJSON *role, const struct paint *paint)
{
	const cJSON *node;
	bool is_later = false;

	paint_text(paint, "\n"
	                  "nodes, in the order in which the role lists them\n");
	cJSON_ArrayForEach(node, json_get(role, "nodes"))
	{
		print_node(status, role, node, is_later, paint);
		is_later |= json_equals(role, "next", json_string(node, "member", NULL));
	}
}

static void print_kernel(const cJSON *kernel, const struct paint *paint)
{
	const char *error = json_string(kernel, "gate_error", NULL);
	const char *release = json_string(kernel, "release", NULL);
	const cJSON *filter = json_get(json_get(kernel, "fallback"), "filter");

	if (!cJSON_IsObject(kernel))
		return;
	paint_text(paint, "packet gate %s", json_string(kernel, "gate", "?"));
	if (error != NULL)
		paint_text(paint, " (%s)", error);
	else
		paint_text(paint, ", %.0f packets dropped", json_double(kernel, "dropped"));
	if (release != NULL)
		paint_text(paint, "; release_mode = %s here", release);
	if (filter != NULL)
		paint_text(paint, "; address filter %s", json_string(filter, "state", "?"));
	paint_text(paint, "; addresses %s\n",
	           json_is(kernel, "lifetime") ? "expire" : "do not expire");
}

/* Returns a column width that fits every resource name. Names of addresses often differ only at
 * their ends, so none is cut. */
static int name_width(const cJSON *resources)
{
	const cJSON *resource;
	int width = NAME_WIDTH;

	cJSON_ArrayForEach(resource, resources)
	{
		const int length = (int)strnlen(json_string(resource, "name", ""), NAME_BYTES);

		width = length > width ? length : width;
	}
	return width;
}

static void print_resource(const cJSON *resource, int width, const struct paint *paint)
{
	const bool failed = json_equals(resource, "state", "failed");
	char pid[VIEW_CELL_BYTES] = "-", restarts[VIEW_CELL_BYTES], detail[TEXT_BYTES];
	char last[VIEW_CELL_BYTES], longest[VIEW_CELL_BYTES], stop[3 * VIEW_CELL_BYTES] = "";
	char wait[VIEW_CELL_BYTES], action[2 * VIEW_CELL_BYTES] = "";

	if (cJSON_IsNumber(json_get(resource, "pid")))
		(void)snprintf(pid, sizeof pid, "%.0f", json_double(resource, "pid"));
	(void)snprintf(restarts, sizeof restarts, "%.0f", json_double(resource, "restarts"));
	if (cJSON_IsNumber(json_get(resource, "stop_longest_ms"))) {
		view_ms(json_get(resource, "stop_last_ms"), last);
		view_ms(json_get(resource, "stop_longest_ms"), longest);
		(void)snprintf(stop, sizeof stop, "(last stop took %s, longest %s) ", last,
		               longest);
	}
	view_ms(json_get(resource, "action_in_ms"), wait);
	if (cJSON_IsString(json_get(resource, "action")))
		(void)snprintf(action, sizeof action, "(%.8s in %s) ",
		               json_string(resource, "action", ""), wait);
	(void)snprintf(detail, sizeof detail, "%s%s%s%s%s", action,
	               json_is(resource, "gated") ? "(gated) " : "",
	               cJSON_IsFalse(json_get(resource, "critical")) ? "(not critical) " : "", stop,
	               json_string(resource, "detail", ""));
	paint_text(paint, "  ");
	paint_cell(paint, PAINT_PLAIN, json_string(resource, "name", "?"), width);
	paint_cell(paint, PAINT_PLAIN, json_string(resource, "type", "?"), TYPE_WIDTH);
	paint_cell(paint, failed ? PAINT_BAD : PAINT_PLAIN, json_string(resource, "state", "?"),
	           DETAIL_STATE_WIDTH);
	paint_cell(paint, PAINT_PLAIN, pid, NUMBER_WIDTH);
	paint_cell(paint, PAINT_PLAIN, restarts, NUMBER_WIDTH);
	paint_rest(paint, PAINT_PLAIN, detail,
	           width + TYPE_WIDTH + DETAIL_STATE_WIDTH + 2 * NUMBER_WIDTH + 7);
}

static void print_resources(const cJSON *status, const char *role, const struct paint *paint)
{
	const int width = name_width(json_get(status, "resources"));
	const cJSON *resource;
	bool any = false;

	cJSON_ArrayForEach(resource, json_get(status, "resources"))
	{
		if (!json_equals(resource, "role", role))
			continue;
		if (!any) {
			paint_text(paint, "\nresources on %s\n  ",
			           json_string(status, "self", "?"));
			paint_cell(paint, PAINT_HEAD, "RESOURCE", width);
			paint_cell(paint, PAINT_HEAD, "TYPE", TYPE_WIDTH);
			paint_cell(paint, PAINT_HEAD, "STATE", DETAIL_STATE_WIDTH);
			paint_cell(paint, PAINT_HEAD, "PID", NUMBER_WIDTH);
			paint_cell(paint, PAINT_HEAD, "RESTARTS", NUMBER_WIDTH);
			paint_rest(paint, PAINT_HEAD, "DETAIL", 0);
			any = true;
		}
		print_resource(resource, width, paint);
	}
}

/* Prints a table of resources as other members report them. `key` is the JSON field for the column
 * headed `head`. */
static void print_reported(const cJSON *list, const char *head, const char *key,
                           const struct paint *paint)
{
	const int width = name_width(list);
	const cJSON *resource;

	paint_cell(paint, PAINT_HEAD, "RESOURCE", width);
	paint_cell(paint, PAINT_HEAD, head, TYPE_WIDTH);
	paint_cell(paint, PAINT_HEAD, "STATE", DETAIL_STATE_WIDTH);
	paint_cell(paint, PAINT_HEAD, "SINCE", NUMBER_WIDTH);
	paint_rest(paint, PAINT_HEAD, "DETAIL", 0);
	cJSON_ArrayForEach(resource, list)
	{
		const char *state = json_string(resource, "state", "unknown");
		const bool failed = strcmp(state, "failed") == 0;
		char since[VIEW_CELL_BYTES];

		view_ms(json_get(resource, "since_ms"), since);
		paint_text(paint, "  ");
		paint_cell(paint, PAINT_PLAIN, json_string(resource, "name", "?"), width);
		paint_cell(paint, PAINT_PLAIN, json_string(resource, key, "?"), TYPE_WIDTH);
		paint_cell(paint, failed ? PAINT_BAD : PAINT_PLAIN, state, DETAIL_STATE_WIDTH);
		paint_cell(paint, PAINT_PLAIN, since, NUMBER_WIDTH);
		paint_rest(paint, PAINT_PLAIN, json_string(resource, "detail", ""),
		           width + TYPE_WIDTH + DETAIL_STATE_WIDTH + NUMBER_WIDTH + 6);
	}
}

static void print_owner(const cJSON *role, const struct paint *paint)
{
	const char *owner = json_string(role, "owner", NULL);

	if (owner != NULL)
		paint_text(paint, "%s on %s%s", json_string(role, "phase", "?"), owner,
		           json_is(role, "placed") ? ", moved there by an operator" : "");
	else
		paint_text(paint, "%s",
		           json_is(role, "owner_unknown") ? "owner unknown: no quorum here"
		                                          : "no owner");
}

/* Returns whether the role lists this member. Any other member runs nothing of the role, and has no
 * address to silence. */
static bool may_own(const cJSON *status, const cJSON *role)
{
	return view_node(role, json_string(status, "self", "")) != NULL;
}

static void print_rehearsed(const cJSON *rehearsed, const struct paint *paint)
{
	enum { HOUR = 3600, DAY = 24 * HOUR };
	const double seconds = json_double(rehearsed, "seconds_ago");

	if (!cJSON_IsObject(rehearsed))
		return;
	paint_text(paint, "rehearsed ");
	if (seconds < DAY)
		paint_text(paint, "within the last %.0f h", seconds / HOUR + 1);
	else
		paint_text(paint, "%.0f days ago", seconds / DAY);
	paint_text(paint, ", longest outage %.0f ms\n", json_double(rehearsed, "longest_ms"));
}

static void print_addresses(const cJSON *role, const struct paint *paint)
{
	const cJSON *item;

	cJSON_ArrayForEach(item, json_get(role, "addresses"))
	    paint_text(paint, "address %s\n", cJSON_IsString(item) ? item->valuestring : "?");
	cJSON_ArrayForEach(item, json_get(role, "names"))
	    paint_text(paint, "name %s\n", cJSON_IsString(item) ? item->valuestring : "?");
}

static void print_role(const cJSON *status, const cJSON *role, const struct paint *paint)
{
	const cJSON *vote = json_get(role, "vote");
	const bool stopped = json_equals(role, "wanted", "stopped");
	char span[VIEW_CELL_BYTES];

	paint_text(paint, "role %s: ", json_string(role, "name", "?"));
	print_owner(role, paint);
	paint_text(paint, "%s; epoch %s\n", stopped ? "; stopped by an operator" : "",
	           json_string(role, "epoch_text", "unknown"));
	view_sentences_about(status, role, paint);
	print_addresses(role, paint);
	if (strcmp(json_string(role, "claim", "none"), "none") != 0) {
		view_ms(json_get(role, "lease_left_ms"), span);
		paint_text(paint, "this node's claim on the role: %s, lease %s left\n",
		           json_string(role, "claim", "?"), span);
	}
	view_ms(json_get(vote, "promised_ms"), span);
	if (cJSON_IsString(json_get(vote, "holder")))
		paint_text(paint, "vote of this member: promised to node %s for another %s\n",
		           json_string(vote, "holder", "?"), span);
	else
		paint_text(paint, "vote of this member: free, not promised to any node\n");
	if (cJSON_IsNumber(json_get(role, "retry_in_ms"))) {
		view_ms(json_get(role, "retry_in_ms"), span);
		paint_text(paint, "this node tries the role again in %s\n", span);
	}
	if (may_own(status, role))
		print_kernel(json_get(role, "kernel"), paint);
	if (cJSON_IsString(json_get(role, "owner")))
		paint_text(paint, "if %s fails: %s\n", json_string(role, "owner", "?"),
		           json_string(role, "next", "no other node can acquire it"));
	print_rehearsed(json_get(role, "rehearsed"), paint);
	print_nodes(status, role, paint);
	copies_print(role, paint);
	print_resources(status, json_string(role, "name", "?"), paint);
	if (cJSON_GetArraySize(json_get(role, "resources")) > 0 &&
	    !json_equals(role, "owner", json_string(status, "self", ""))) {
		paint_text(paint,
		           "\n"
		           "resources on %s, as reported by that node\n"
		           "  ",
		           json_string(role, "owner", "?"));
		print_reported(json_get(role, "resources"), "TYPE", "type", paint);
	}
	if (json_get(role, "instances") != NULL) {
		paint_text(paint, "\nresources on every node\n  ");
		print_reported(json_get(role, "instances"), "NODE", "member", paint);
	}
}

/* --- a member */

static void print_refused(const cJSON *of, const struct paint *paint)
{
	const cJSON *refused = json_get(of, "refused"), *item;

	if (refused == NULL || refused->child == NULL)
		return;
	paint_text(paint, "refused datagrams:");
	cJSON_ArrayForEach(item, refused)(void) printf(" %s %.0f", item->string, item->valuedouble);
	paint_text(paint, "\n");
}

static void print_path(const cJSON *path, const struct paint *paint)
{
	const bool heard = json_is(path, "heard");
	char seen[VIEW_CELL_BYTES], rtt[VIEW_CELL_BYTES] = "-", errors[TEXT_BYTES / 2] = "",
				    text[TEXT_BYTES];

	view_ms(json_get(path, "age_ms"), seen);
	if (cJSON_IsNumber(json_get(path, "rtt_us")))
		(void)snprintf(rtt, sizeof rtt, "%.2f ms", json_double(path, "rtt_us") / 1000);
	if (cJSON_IsString(json_get(path, "why_down")))
		(void)snprintf(errors, sizeof errors, "  down here");
	else if (json_double(path, "send_errors") > 0)
		(void)snprintf(errors, sizeof errors, "  send errors %.0f (%s)",
		               json_double(path, "send_errors"),
		               json_string(path, "send_error", "?"));
	(void)snprintf(
	    text, sizeof text, "path %s -> %s%s%s  seen %s  rtt %s  lost in %.0f %% out %.0f %%%s",
	    json_string(path, "here", "?"), json_string(path, "there", "?"),
	    cJSON_IsString(json_get(path, "endpoint")) ? " at " : "",
	    json_string(path, "endpoint", ""), seen, rtt, json_double(path, "loss_in_percent"),
	    json_double(path, "loss_out_percent"), errors);
	paint_sentence(paint, heard ? PAINT_PLAIN : PAINT_BAD, ' ', text);
}

static void print_watchdog(const cJSON *watchdog, const struct paint *paint)
{
	const bool armed = json_is(watchdog, "armed");
	char timeout[VIEW_CELL_BYTES], fed[VIEW_CELL_BYTES];

	view_ms(json_get(watchdog, "timeout_ms"), timeout);
	view_ms(json_get(watchdog, "fed_ms"), fed);
	paint_text(paint, "watchdog        %s", json_string(watchdog, "use", "?"));
	if (cJSON_IsString(json_get(watchdog, "error")))
		paint_text(paint, ", cannot be used: %s", json_string(watchdog, "error", ""));
	else if (cJSON_IsString(json_get(watchdog, "device")))
		paint_text(paint, ", %s (%s) with a timeout of %s, %s",
		           json_string(watchdog, "device", "?"),
		           json_string(watchdog, "identity", "?"), timeout,
		           armed ? "armed, fed " : "not armed: no role here needs it");
	paint_text(paint, "%s%s\n", armed ? fed : "", armed ? " ago" : "");
}

/* Prints what a member knows only about itself: watchdog, escalation and pauses. */
static void print_self(const cJSON *status, const struct paint *paint)
{
	const cJSON *escalation = json_get(status, "escalation"),
		    *pauses = json_get(status, "pauses");
	char last[VIEW_CELL_BYTES], longest[VIEW_CELL_BYTES];

	view_ms(json_get(pauses, "last_ms"), last);
	view_ms(json_get(pauses, "longest_ms"), longest);
	print_watchdog(json_get(status, "watchdog"), paint);
	paint_text(paint, "escalation      %s", json_string(escalation, "means", "?"));
	if (cJSON_IsString(json_get(escalation, "last_at")))
		paint_text(paint, ", last at %s: %s", json_string(escalation, "last_at", ""),
		           json_string(escalation, "last_why", ""));
	paint_text(paint, "\npauses          %.0f", json_double(pauses, "count"));
	if (json_double(pauses, "count") > 0)
		paint_text(paint, ", the last one lasted %s, the longest %s", last, longest);
	paint_text(paint, "\n");
}

static void print_store(const cJSON *store, const struct paint *paint)
{
	const cJSON *role;
	char took[VIEW_CELL_BYTES], took_99[VIEW_CELL_BYTES];

	if (!cJSON_IsObject(store))
		return;
	view_ms(json_get(store, "took_ms"), took);
	view_ms(json_get(store, "took_99_ms"), took_99);
	paint_text(paint, "%s %s: %s; the last answer took %s, 99th percentile %s\n",
	           json_string(store, "type", "?"), json_string(store, "path", "?"),
	           json_string(store, "health", "?"), took, took_99);
	cJSON_ArrayForEach(role, json_get(store, "holders"))
	    paint_text(paint, "role %s: this witness has given its vote to node %s\n", role->string,
	               cJSON_IsString(role) ? role->valuestring : "?");
	cJSON_ArrayForEach(role, json_get(store, "needed_by")) paint_text(
	    paint,
	    "this node needs the witness's vote to keep role %s: too few other members answer\n",
	    cJSON_GetStringValue(role));
}

static void print_member_detail(const cJSON *status, const cJSON *member, const struct paint *paint)
{
	const cJSON *path;
	char seen[VIEW_CELL_BYTES], flags[TEXT_BYTES];

	view_ms(json_get(member, "age_ms"), seen);
	view_flags(member, flags, sizeof flags);
	paint_text(paint, "%s %s: %s%s%s%s%s; incarnation %.0f\n", json_string(member, "kind", "?"),
	           json_string(member, "name", "?"), json_string(member, "state", "?"),
	           cJSON_IsNumber(json_get(member, "age_ms")) ? ", heard " : "",
	           cJSON_IsNumber(json_get(member, "age_ms")) ? seen : "",
	           cJSON_IsNumber(json_get(member, "age_ms")) ? " ago" : "",
	           json_is(member, "votes") ? "" : ", no vote", json_double(member, "incarnation"));
	if (flags[0] != '\0')
		paint_text(paint, "%s\n", flags);
	if (cJSON_IsNumber(json_get(member, "clock_off_ms")))
		paint_text(paint,
		           "failoverd %s, clock offset %+.1f s from the median of all members\n",
		           json_string(member, "version", "?"),
		           json_double(member, "clock_off_ms") / 1000);
	view_sentences_about(status, member, paint);
	cJSON_ArrayForEach(path, json_get(member, "paths")) print_path(path, paint);
	print_store(json_get(member, "witness"), paint);
	print_refused(member, paint);
	if (json_equals(member, "state", "self"))
		print_self(status, paint);
}

bool view_detail(const cJSON *status, const char *name, const struct paint *paint)
{
	const cJSON *role = json_named(json_get(status, "roles"), name);
	const cJSON *member = json_named(json_get(status, "members"), name);

	if (role != NULL)
		print_role(status, role, paint);
	if (member != NULL)
		print_member_detail(status, member, paint);
	return role != NULL || member != NULL;
}
