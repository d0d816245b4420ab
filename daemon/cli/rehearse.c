/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd rehearse`: moves a role to each of its nodes and back, and measures the outages.
 */
#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "daemon/cli/client.h"
#include "daemon/cli/move.h"
#include "daemon/cli/port_watch.h"
#include "daemon/cli/procedure.h"
#include "daemon/cli/role_order.h"
#include "daemon/cli/view_values.h"
#include "proto/base/limits.h"

struct rehearsal {
	const struct options *options;
	const char *role;
	cJSON *status;      /* owned; of the beginning */
	uint64_t displaced; /* roles that have to give way, by their place in `status` */
	char home[NAME_BYTES];
	char nodes[MEMBERS_MAX][NAME_BYTES]; /* the others, in their order */
	unsigned count;
	const char *at;           /* `home`, or one of `nodes` */
	struct port_watch *watch; /* owned; NULL: the cluster measures */
	struct span longest;
	bool is_disturbed; /* somebody else moves the role, too, and has the last word */
};

static void refuse(const char *role, const char *why, const char *more)
{
	(void)fprintf(stderr, "failoverd: rehearse: %s: %s%s\n", role, why, more);
}

static enum exit_code find_nodes(struct rehearsal *rehearsal)
{
	enum exit_code result = client_status(rehearsal->options, &rehearsal->status);
	const cJSON *role = view_named(view_get(rehearsal->status, "roles"), rehearsal->role),
		    *node;
	const char *owner = view_text(role, "owner", NULL);

	if (result == EXIT_DONE && role == NULL) {
		refuse(rehearsal->role, "there is no such role", "; `failoverd status` lists them");
		result = EXIT_REFUSED;
	} else if (result == EXIT_DONE &&
	           (owner == NULL || strcmp(view_text(role, "phase", ""), "up") != 0)) {
		refuse(rehearsal->role, "it is not up", "");
		result = EXIT_REFUSED;
	}
	(void)snprintf(rehearsal->home, NAME_BYTES, "%s", owner == NULL ? "" : owner);
	cJSON_ArrayForEach(node, view_get(role, "nodes"))
	{
		const char *name = view_text(node, "member", "");

		if (strcmp(name, rehearsal->home) != 0 && rehearsal->count < MEMBERS_MAX)
			(void)snprintf(rehearsal->nodes[rehearsal->count++], NAME_BYTES, "%s",
			               name);
	}
	if (result == EXIT_DONE && rehearsal->count == 0) {
		refuse(rehearsal->role, "it has no other node", "");
		result = EXIT_REFUSED;
	}
	return result;
}

static void refuse_step(const struct rehearsal *rehearsal, const struct procedure *procedure)
{
	const cJSON *role = view_named(view_get(rehearsal->status, "roles"), rehearsal->role),
		    *node;

	refuse(rehearsal->role, "refused because of its move to ", procedure->last);
	(void)procedure_print(procedure, stderr);
	cJSON_ArrayForEach(node, view_get(role, "nodes"))
	{
		if (view_equals(node, "member", procedure->last) && !view_is(node, "ready"))
			refuse(procedure->last, "not ready: ", view_text(node, "reason", "?"));
	}
}

/* Followers go where their leaders go. */
static void note_displaced(struct rehearsal *rehearsal, const struct procedure *procedure)
{
	const cJSON *role;

	cJSON_ArrayForEach(role, view_get(procedure->plan, "roles"))
	{
		const int place = role_order_place(rehearsal->status, view_text(role, "name", ""));

		if (procedure_moves(role) && view_text(role, "with", NULL) == NULL &&
		    !view_equals(role, "name", rehearsal->role) && place < ROLES_MAX)
			rehearsal->displaced |= UINT64_C(1) << place;
	}
}

/* Before anything moves, each step has to be possible, and may stop no other role for good. */
static enum exit_code plan(struct rehearsal *rehearsal)
{
	struct procedure procedure = {.role = rehearsal->role};
	enum exit_code result = EXIT_DONE;

	for (unsigned i = 0; i <= rehearsal->count && result == EXIT_DONE; i++) {
		const char *node = i < rehearsal->count ? rehearsal->nodes[i] : rehearsal->home;

		procedure_add_step(&procedure, node);
		result = procedure_plan(&procedure, rehearsal->options, "rehearse");
		if (result == EXIT_DONE && procedure_judge(&procedure) != PROCEDURE_HARMLESS) {
			refuse_step(rehearsal, &procedure);
			result = EXIT_REFUSED;
		} else if (result == EXIT_DONE && procedure_print(&procedure, NULL) > 1) {
			(void)printf("the move to %s will move:\n", node);
			(void)procedure_print(&procedure, stdout);
			note_displaced(rehearsal, &procedure);
		}
	}
	procedure_clear(&procedure);
	return result;
}

/* A node that has just given the role up may need a moment to become a standby. */
static enum exit_code await_node(const struct rehearsal *rehearsal, const char *node)
{
	struct procedure procedure = {
	    .role = rehearsal->role, .target = node, .is_unsettled = true};
	const enum exit_code result =
	    procedure_plan_patiently(&procedure, rehearsal->options, "rehearse");

	procedure_clear(&procedure);
	return result;
}

static enum exit_code go(struct rehearsal *rehearsal, const char *to)
{
	const char *from = rehearsal->at;
	struct span outage = {0};
	struct error error;
	const struct move_order order = {.role = rehearsal->role, .target = to, .outage = &outage};
	enum exit_code result = await_node(rehearsal, to);

	if (result == EXIT_DONE)
		result = move_and_wait(rehearsal->options, &order);
	/* The role may be up there although a follower is not. */
	if (outage.ns > 0)
		rehearsal->at = to;
	if (result != EXIT_DONE)
		return result;
	if (outage.ns == 0) {
		refuse(rehearsal->role, "somebody else moved it to ", to);
		rehearsal->is_disturbed = true;
		return EXIT_REFUSED;
	}
	if (rehearsal->watch != NULL &&
	    port_watch_longest(rehearsal->watch, &outage, &error) != CODE_OK) {
		refuse(to, error.text, "");
		return EXIT_REFUSED;
	}
	if (outage.ns > rehearsal->longest.ns)
		rehearsal->longest = outage;
	(void)printf("%s -> %s: %.1f ms\n", from, to, (double)outage.ns / 1e6);
	(void)fflush(stdout);
	uv_sleep((unsigned)(rehearsal->options->hold.ns / 1000000));
	return EXIT_DONE;
}

static enum exit_code return_displaced(const struct rehearsal *rehearsal)
{
	enum exit_code result = EXIT_DONE;

	for (int place = 0; place < ROLES_MAX; place++) {
		const cJSON *role = cJSON_GetArrayItem(view_get(rehearsal->status, "roles"), place);
		const char *name = view_text(role, "name", "?"),
			   *owner = view_text(role, "owner", NULL);

		if ((rehearsal->displaced >> place & 1) != 0 && owner != NULL &&
		    move_back(rehearsal->options, name, owner) != EXIT_DONE)
			result = EXIT_REFUSED;
	}
	return result;
}

static enum exit_code tour(struct rehearsal *rehearsal)
{
	enum exit_code result = EXIT_DONE;

	rehearsal->at = rehearsal->home;
	for (unsigned i = 0; i < rehearsal->count && result == EXIT_DONE; i++)
		result = go(rehearsal, rehearsal->nodes[i]);
	/* Whatever else came of it, the role belongs where it was. */
	if (rehearsal->at != rehearsal->home && !rehearsal->is_disturbed) {
		const enum exit_code back = go(rehearsal, rehearsal->home);
		result = result == EXIT_DONE ? back : result;
	}
	if (!rehearsal->is_disturbed && return_displaced(rehearsal) != EXIT_DONE)
		result = EXIT_REFUSED;
	return result;
}

/* For the status of this host. */
static enum exit_code keep(const struct rehearsal *rehearsal)
{
	const struct span shortest = span_ms(1);
	const struct client_question question = {
	    .verb = "rehearsed",
	    .role = rehearsal->role,
	    .limit = rehearsal->longest.ns > shortest.ns ? rehearsal->longest : shortest};
	cJSON *answer = NULL;
	const enum exit_code result = client_fetch(rehearsal->options, &question, &answer);

	cJSON_Delete(answer);
	return result;
}

enum exit_code command_rehearse(const struct options *options)
{
	struct rehearsal rehearsal = {.options = options, .role = options->operands[0]};
	enum exit_code result = find_nodes(&rehearsal);
	struct error error;

	if (result == EXIT_DONE)
		result = plan(&rehearsal);
	if (result == EXIT_DONE && options->connect != NULL &&
	    port_watch_open(&rehearsal.watch, options->connect, &error) != CODE_OK) {
		refuse(options->connect, error.text, "");
		result = EXIT_REFUSED;
	}
	if (result == EXIT_DONE)
		result = tour(&rehearsal);
	port_watch_close(rehearsal.watch);
	cJSON_Delete(rehearsal.status);
	if (result == EXIT_DONE)
		result = keep(&rehearsal);
	if (result == EXIT_DONE)
		(void)printf("%s runs on all of its nodes; longest outage %.1f ms\n",
		             rehearsal.role, (double)rehearsal.longest.ns / 1e6);
	return result;
}
