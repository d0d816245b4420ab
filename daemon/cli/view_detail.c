/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One role or one member, with everything the document says of it.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/cli/view.h"
#include "daemon/cli/view_values.h"

enum { NAME_WIDTH = 16, TYPE_WIDTH = 8, STATE_WIDTH = 10, NUMBER_WIDTH = 8, TEXT_BYTES = 512 };

/* --- a role */

static void print_node(const cJSON *role, const cJSON *node, const struct paint *paint)
{
	const bool owns = strcmp(view_text(role, "owner", ""), view_text(node, "member", "?")) == 0;
	const bool ready = view_is(node, "ready");
	const bool takes_over = ready && view_text(node, "no_takeover", NULL) == NULL;
	const char *detail = view_text(node, "detail", "");
	char text[TEXT_BYTES], failed[VIEW_CELL_BYTES] = "";

	if (view_number(node, "failures") > 0)
		(void)snprintf(failed, sizeof failed, ", failed %.0f time%s",
		               view_number(node, "failures"),
		               view_number(node, "failures") == 1 ? "" : "s");
	(void)snprintf(text, sizeof text, "%s%s%s%s%s%s",
	               owns         ? "owner"
	               : takes_over ? "ready"
	               : ready      ? "ready for a move only"
	                            : "not ready: ",
	               owns || ready ? "" : view_text(node, "reason", "?"),
	               detail[0] != '\0' ? " (" : "", detail, detail[0] != '\0' ? ")" : "", failed);
	paint_text(paint, "  ");
	paint_cell(paint, PAINT_PLAIN, view_text(node, "member", "?"), NAME_WIDTH);
	paint_rest(paint, owns || takes_over ? PAINT_GOOD : PAINT_WARN, text, NAME_WIDTH + 3);
}

static void print_kernel(const cJSON *kernel, const struct paint *paint)
{
	const char *error = view_text(kernel, "gate_error", NULL);
	const char *release = view_text(kernel, "release", NULL);

	if (!cJSON_IsObject(kernel))
		return;
	paint_text(paint, "packet gate %s", view_text(kernel, "gate", "?"));
	if (error != NULL)
		paint_text(paint, " (%s)", error);
	else
		paint_text(paint, ", %.0f packets dropped", view_number(kernel, "dropped"));
	if (release != NULL)
		paint_text(paint, "; release = %s here", release);
	paint_text(paint, "; addresses %s\n",
	           view_is(kernel, "lifetime") ? "expire" : "do not expire");
}

static void print_resource(const cJSON *resource, const struct paint *paint)
{
	const bool failed = strcmp(view_text(resource, "state", ""), "failed") == 0;
	char pid[VIEW_CELL_BYTES] = "-", restarts[VIEW_CELL_BYTES], detail[TEXT_BYTES];
	char last[VIEW_CELL_BYTES], longest[VIEW_CELL_BYTES], stop[3 * VIEW_CELL_BYTES] = "";
	char wait[VIEW_CELL_BYTES], action[2 * VIEW_CELL_BYTES] = "";

	if (cJSON_IsNumber(view_get(resource, "pid")))
		(void)snprintf(pid, sizeof pid, "%.0f", view_number(resource, "pid"));
	(void)snprintf(restarts, sizeof restarts, "%.0f", view_number(resource, "restarts"));
	if (cJSON_IsNumber(view_get(resource, "stop_longest_ms"))) {
		view_ms(view_get(resource, "stop_last_ms"), last);
		view_ms(view_get(resource, "stop_longest_ms"), longest);
		(void)snprintf(stop, sizeof stop, "(stop took %s, at most %s) ", last, longest);
	}
	view_ms(view_get(resource, "action_in_ms"), wait);
	if (cJSON_IsString(view_get(resource, "action")))
		(void)snprintf(action, sizeof action, "(%.8s in %s) ",
		               view_text(resource, "action", ""), wait);
	(void)snprintf(detail, sizeof detail, "%s%s%s%s%s", action,
	               view_is(resource, "gated") ? "(gated) " : "",
	               cJSON_IsFalse(view_get(resource, "critical")) ? "(not critical) " : "", stop,
	               view_text(resource, "detail", ""));
	paint_text(paint, "  ");
	paint_cell(paint, PAINT_PLAIN, view_text(resource, "name", "?"), NAME_WIDTH);
	paint_cell(paint, PAINT_PLAIN, view_text(resource, "type", "?"), TYPE_WIDTH);
	paint_cell(paint, failed ? PAINT_BAD : PAINT_PLAIN, view_text(resource, "state", "?"),
	           STATE_WIDTH);
	paint_cell(paint, PAINT_PLAIN, pid, NUMBER_WIDTH);
	paint_cell(paint, PAINT_PLAIN, restarts, NUMBER_WIDTH);
	paint_rest(paint, PAINT_PLAIN, detail,
	           NAME_WIDTH + TYPE_WIDTH + STATE_WIDTH + 2 * NUMBER_WIDTH + 7);
}

static void print_resources(const cJSON *status, const char *role, const struct paint *paint)
{
	const cJSON *resource;
	bool any = false;

	cJSON_ArrayForEach(resource, view_get(status, "resources"))
	{
		if (strcmp(view_text(resource, "role", ""), role) != 0)
			continue;
		if (!any) {
			paint_text(paint, "\nresources on %s\n  ", view_text(status, "self", "?"));
			paint_cell(paint, PAINT_HEAD, "RESOURCE", NAME_WIDTH);
			paint_cell(paint, PAINT_HEAD, "TYPE", TYPE_WIDTH);
			paint_cell(paint, PAINT_HEAD, "STATE", STATE_WIDTH);
			paint_cell(paint, PAINT_HEAD, "PID", NUMBER_WIDTH);
			paint_cell(paint, PAINT_HEAD, "RESTARTS", NUMBER_WIDTH);
			paint_rest(paint, PAINT_HEAD, "DETAIL", 0);
			any = true;
		}
		print_resource(resource, paint);
	}
}

/* What the owner, another member, said of them. */
static void print_owned(const cJSON *role, const struct paint *paint)
{
	const cJSON *resource;

	paint_text(paint, "\nresources on %s, as it reports\n  ", view_text(role, "owner", "?"));
	paint_cell(paint, PAINT_HEAD, "RESOURCE", NAME_WIDTH);
	paint_cell(paint, PAINT_HEAD, "TYPE", TYPE_WIDTH);
	paint_cell(paint, PAINT_HEAD, "STATE", STATE_WIDTH);
	paint_cell(paint, PAINT_HEAD, "SINCE", NUMBER_WIDTH);
	paint_rest(paint, PAINT_HEAD, "DETAIL", 0);
	cJSON_ArrayForEach(resource, view_get(role, "resources"))
	{
		const char *state = view_text(resource, "state", "unknown");
		const bool failed = strcmp(state, "failed") == 0;
		char since[VIEW_CELL_BYTES];

		view_ms(view_get(resource, "since_ms"), since);
		paint_text(paint, "  ");
		paint_cell(paint, PAINT_PLAIN, view_text(resource, "name", "?"), NAME_WIDTH);
		paint_cell(paint, PAINT_PLAIN, view_text(resource, "type", "?"), TYPE_WIDTH);
		paint_cell(paint, failed ? PAINT_BAD : PAINT_PLAIN, state, STATE_WIDTH);
		paint_cell(paint, PAINT_PLAIN, since, NUMBER_WIDTH);
		paint_rest(paint, PAINT_PLAIN, view_text(resource, "detail", ""),
		           NAME_WIDTH + TYPE_WIDTH + STATE_WIDTH + NUMBER_WIDTH + 6);
	}
}

static void print_owner(const cJSON *role, const struct paint *paint)
{
	const char *owner = view_text(role, "owner", NULL);

	if (owner != NULL)
		paint_text(paint, "%s on %s%s", view_text(role, "phase", "?"), owner,
		           view_is(role, "placed") ? ", moved there by an operator" : "");
	else
		paint_text(paint, "%s",
		           view_is(role, "owner_unknown") ? "owner unknown: no quorum here"
		                                          : "no owner");
}

/* Another member has nothing of the role, and no address to silence. */
static bool may_own(const cJSON *status, const cJSON *role)
{
	const char *self = view_text(status, "self", "");
	const cJSON *node;

	cJSON_ArrayForEach(node, view_get(role, "nodes"))
	{
		if (strcmp(view_text(node, "member", "?"), self) == 0)
			return true;
	}
	return false;
}

static void print_rehearsed(const cJSON *rehearsed, const struct paint *paint)
{
	enum { HOUR = 3600, DAY = 24 * HOUR };
	const double seconds = view_number(rehearsed, "seconds_ago");

	if (!cJSON_IsObject(rehearsed))
		return;
	paint_text(paint, "rehearsed ");
	if (seconds < DAY)
		paint_text(paint, "within the last %.0f h", seconds / HOUR + 1);
	else
		paint_text(paint, "%.0f days ago", seconds / DAY);
	paint_text(paint, ", longest outage %.0f ms\n", view_number(rehearsed, "longest_ms"));
}

static void print_role(const cJSON *status, const cJSON *role, const struct paint *paint)
{
	const cJSON *vote = view_get(role, "vote"), *node;
	const bool stopped = strcmp(view_text(role, "wanted", ""), "stopped") == 0;
	char span[VIEW_CELL_BYTES];

	paint_text(paint, "role %s: ", view_text(role, "name", "?"));
	print_owner(role, paint);
	paint_text(paint, "%s; epoch %s\n", stopped ? "; stopped by an operator" : "",
	           view_text(role, "epoch_text", "unknown"));
	view_sentences_about(status, view_text(role, "name", "?"), paint);
	if (strcmp(view_text(role, "claim", "none"), "none") != 0) {
		view_ms(view_get(role, "lease_left_ms"), span);
		paint_text(paint, "claim of this node: %s, lease %s left\n",
		           view_text(role, "claim", "?"), span);
	}
	view_ms(view_get(vote, "promised_ms"), span);
	if (cJSON_IsString(view_get(vote, "holder")))
		paint_text(paint, "vote of this member: %s, for %s\n",
		           view_text(vote, "holder", "?"), span);
	else
		paint_text(paint, "vote of this member: free\n");
	if (cJSON_IsNumber(view_get(role, "retry_in_ms"))) {
		view_ms(view_get(role, "retry_in_ms"), span);
		paint_text(paint, "next attempt on this node in %s\n", span);
	}
	if (may_own(status, role))
		print_kernel(view_get(role, "kernel"), paint);
	if (cJSON_IsString(view_get(role, "owner")))
		paint_text(paint, "if %s fails: %s\n", view_text(role, "owner", "?"),
		           view_text(role, "next", "no other node can acquire it"));
	print_rehearsed(view_get(role, "rehearsed"), paint);
	paint_text(paint, "\nnodes, best first\n");
	cJSON_ArrayForEach(node, view_get(role, "nodes")) print_node(role, node, paint);
	print_resources(status, view_text(role, "name", "?"), paint);
	if (cJSON_GetArraySize(view_get(role, "resources")) > 0 &&
	    strcmp(view_text(role, "owner", ""), view_text(status, "self", "")) != 0)
		print_owned(role, paint);
}

/* --- a member */

static void print_refused(const cJSON *of, const struct paint *paint)
{
	const cJSON *refused = view_get(of, "refused"), *item;

	if (refused == NULL || refused->child == NULL)
		return;
	paint_text(paint, "refused datagrams:");
	cJSON_ArrayForEach(item, refused)(void) printf(" %s %.0f", item->string, item->valuedouble);
	paint_text(paint, "\n");
}

static void print_path(const cJSON *path, const struct paint *paint)
{
	const bool heard = view_is(path, "heard");
	char seen[VIEW_CELL_BYTES], rtt[VIEW_CELL_BYTES] = "-", errors[TEXT_BYTES / 2] = "",
				    text[TEXT_BYTES];

	view_ms(view_get(path, "age_ms"), seen);
	if (cJSON_IsNumber(view_get(path, "rtt_us")))
		(void)snprintf(rtt, sizeof rtt, "%.2f ms", view_number(path, "rtt_us") / 1000);
	if (view_number(path, "send_errors") > 0)
		(void)snprintf(errors, sizeof errors, "  send errors %.0f (%s)",
		               view_number(path, "send_errors"),
		               view_text(path, "send_error", "?"));
	(void)snprintf(
	    text, sizeof text, "path %s -> %s  seen %s  rtt %s  lost in %.0f %% out %.0f %%%s",
	    view_text(path, "here", "?"), view_text(path, "there", "?"), seen, rtt,
	    view_number(path, "loss_in_percent"), view_number(path, "loss_out_percent"), errors);
	paint_sentence(paint, heard ? PAINT_PLAIN : PAINT_BAD, ' ', text);
}

static void print_watchdog(const cJSON *watchdog, const struct paint *paint)
{
	const bool armed = view_is(watchdog, "armed");
	char timeout[VIEW_CELL_BYTES], fed[VIEW_CELL_BYTES];

	view_ms(view_get(watchdog, "timeout_ms"), timeout);
	view_ms(view_get(watchdog, "fed_ms"), fed);
	paint_text(paint, "watchdog        %s", view_text(watchdog, "use", "?"));
	if (cJSON_IsString(view_get(watchdog, "error")))
		paint_text(paint, ", cannot be used: %s", view_text(watchdog, "error", ""));
	else if (cJSON_IsString(view_get(watchdog, "device")))
		paint_text(paint, ", %s (%s) with %s, %s", view_text(watchdog, "device", "?"),
		           view_text(watchdog, "identity", "?"), timeout,
		           armed ? "armed, fed " : "not armed: nothing is owned here");
	paint_text(paint, "%s%s\n", armed ? fed : "", armed ? " ago" : "");
}

/* What only this member knows: of itself. */
static void print_self(const cJSON *status, const struct paint *paint)
{
	const cJSON *escalation = view_get(status, "escalation"),
		    *pauses = view_get(status, "pauses");
	char last[VIEW_CELL_BYTES], longest[VIEW_CELL_BYTES];

	view_ms(view_get(pauses, "last_ms"), last);
	view_ms(view_get(pauses, "longest_ms"), longest);
	print_watchdog(view_get(status, "watchdog"), paint);
	paint_text(paint, "escalation      %s", view_text(escalation, "means", "?"));
	if (cJSON_IsString(view_get(escalation, "last_at")))
		paint_text(paint, ", last at %s: %s", view_text(escalation, "last_at", ""),
		           view_text(escalation, "last_why", ""));
	paint_text(paint, "\npauses          %.0f", view_number(pauses, "count"));
	if (view_number(pauses, "count") > 0)
		paint_text(paint, ", the last %s, the longest %s", last, longest);
	paint_text(paint, "\n");
}

static void print_store(const cJSON *store, const struct paint *paint)
{
	const cJSON *role;
	char took[VIEW_CELL_BYTES], took_99[VIEW_CELL_BYTES];

	if (!cJSON_IsObject(store))
		return;
	view_ms(view_get(store, "took_ms"), took);
	view_ms(view_get(store, "took_99_ms"), took_99);
	paint_text(paint, "%s %s: %s; the last answer took %s, 99 of 100 at most %s\n",
	           view_text(store, "type", "?"), view_text(store, "path", "?"),
	           view_text(store, "health", "?"), took, took_99);
	cJSON_ArrayForEach(role, view_get(store, "holders"))
	    paint_text(paint, "%s: its vote is given to %s\n", role->string,
	               cJSON_IsString(role) ? role->valuestring : "?");
	cJSON_ArrayForEach(role, view_get(store, "needed_by"))
	    paint_text(paint, "%s is owned here with its vote: too few members answer\n",
	               cJSON_GetStringValue(role));
}

static void print_member(const cJSON *status, const cJSON *member, const struct paint *paint)
{
	const cJSON *path;
	char seen[VIEW_CELL_BYTES], flags[TEXT_BYTES];

	view_ms(view_get(member, "age_ms"), seen);
	view_flags(member, flags, sizeof flags);
	paint_text(paint, "%s %s: %s%s%s%s%s; incarnation %.0f\n", view_text(member, "kind", "?"),
	           view_text(member, "name", "?"), view_text(member, "state", "?"),
	           cJSON_IsNumber(view_get(member, "age_ms")) ? ", heard " : "",
	           cJSON_IsNumber(view_get(member, "age_ms")) ? seen : "",
	           cJSON_IsNumber(view_get(member, "age_ms")) ? " ago" : "",
	           view_is(member, "votes") ? "" : ", no vote", view_number(member, "incarnation"));
	if (flags[0] != '\0')
		paint_text(paint, "%s\n", flags);
	if (cJSON_IsNumber(view_get(member, "clock_off_ms")))
		paint_text(paint, "failoverd %s, wall clock %+.1f s\n",
		           view_text(member, "version", "?"),
		           view_number(member, "clock_off_ms") / 1000);
	view_sentences_about(status, view_text(member, "name", "?"), paint);
	cJSON_ArrayForEach(path, view_get(member, "paths")) print_path(path, paint);
	print_store(view_get(member, "witness"), paint);
	print_refused(member, paint);
	if (strcmp(view_text(member, "state", ""), "self") == 0)
		print_self(status, paint);
}

bool view_detail(const cJSON *status, const char *name, const struct paint *paint)
{
	const cJSON *role = view_named(view_get(status, "roles"), name);
	const cJSON *member = view_named(view_get(status, "members"), name);

	if (role != NULL)
		print_role(status, role, paint);
	if (member != NULL)
		print_member(status, member, paint);
	return role != NULL || member != NULL;
}
