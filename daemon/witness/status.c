/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The health of each cluster as its witness sees it, and the list of all clusters, the worst first.
 */
#include "daemon/witness/status.h"

#include <cjson/cJSON.h>
#include <stdio.h>
#include <string.h>

#include "config/text.h"
#include "daemon/base/control_request.h"
#include "daemon/base/json.h"
#include "daemon/base/version.h"
#include "daemon/io/file.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/sockets.h"
#include "daemon/witness/cluster.h"
#include "daemon/witness/config_dir.h"
#include "proto/explain/contact.h"

enum { VIEW_SCHEMA = 1, VIEW_REASON_BYTES = 336 };

/* The health of a cluster, ordered from worst to best. */
enum health { CLUSTER_BAD, CLUSTER_RISK, CLUSTER_GOOD };
enum { HEALTHS = CLUSTER_GOOD + 1 };

static const char *health_word(enum health health)
{
	static const char *const words[HEALTHS] = {"unhealthy", "degraded", "healthy"};

	return words[health];
}

/* Returns the name of a role that should be up and has no owner, or NULL. */
static const char *ownerless_role(const struct cluster_sources *from, struct instant now)
{
	for (uint8_t r = 0; r < from->setup->role_count; r++) {
		struct role_view view;

		member_view_role(from->member, r, now, &view);
		if (view.wanted == WANTED_STARTED && view.owner == NO_MEMBER)
			return from->setup->roles[r].name;
	}
	return NULL;
}

/* Returns the number of silent members, and sets *name to one of them. *others is the number of
 * other members that should send heartbeats. */
static unsigned count_silent(const struct cluster_sources *from, struct instant now,
                             unsigned *others, const char **name)
{
	unsigned silent = 0;

	*others = 0;

	for (uint8_t i = 0; i < from->setup->member_count; i++) {
		struct peer_view view;

		member_view_peer(from->member, i, now, &view);
		if (i == from->setup->self || from->setup->members[i].is_passive)
			continue;
		(*others)++;
		if (view.heard)
			continue;
		*name = from->setup->members[i].name;
		silent++;
	}
	return silent;
}

/* Appends why the datagrams of a silent member are refused, if they are, because this witness does
 * not log that. */
static void add_mismatch(const struct cluster_sources *from, struct instant now,
                         char reason[VIEW_REASON_BYTES])
{
	for (uint8_t i = 0; i < from->setup->member_count; i++) {
		const enum refusal mismatch = admission_mismatch(from->admission, i, now);
		struct peer_view view;

		member_view_peer(from->member, i, now, &view);
		if (view.heard || mismatch == REFUSAL_NONE)
			continue;
		text_append(reason, VIEW_REASON_BYTES, "; datagrams of %s are refused (%s)",
		            from->setup->members[i].name, refusal_advice(mismatch));
		return;
	}
}

/* Whether a node says that it cannot run a role; `reason` then names both. */
static bool find_unfit(const struct cluster_sources *from, struct instant now,
                       char reason[VIEW_REASON_BYTES])
{
	for (uint8_t r = 0; r < from->setup->role_count; r++) {
		struct role_view view;

		member_view_role(from->member, r, now, &view);
		for (uint8_t i = 0; view.owner != NO_MEMBER && i < view.candidate_count; i++) {
			if (view.candidates[i].condition != CONDITION_RESOURCE)
				continue;
			(void)snprintf(reason, VIEW_REASON_BYTES, "role %s cannot run on node %s",
			               from->setup->roles[r].name,
			               from->setup->members[view.candidates[i].member].name);
			return true;
		}
	}
	return false;
}

/* Judges the cluster by what its members report about themselves. */
static enum health judge_reports(const struct cluster_sources *from, struct instant now,
                                 char reason[VIEW_REASON_BYTES])
{
	enum health health = find_unfit(from, now, reason) ? CLUSTER_RISK : CLUSTER_GOOD;

	for (uint8_t i = 0; i < from->setup->member_count && health != CLUSTER_BAD; i++) {
		const char *problem =
		    bulletin_condition(from->bulletin, i, 0, CONDITION_PROBLEM, now);
		const char *fault = problem[0] != '\0' ? problem
		                                       : bulletin_condition(from->bulletin, i, 0,
		                                                            CONDITION_RISK, now);

		if (fault[0] == '\0')
			continue;
		health = problem[0] != '\0' ? CLUSTER_BAD : CLUSTER_RISK;
		(void)snprintf(reason, VIEW_REASON_BYTES, "%s reports: %s",
		               from->setup->members[i].name, fault);
	}
	return health;
}

/* Judges the cluster's health. `reason` gets the worst finding, or "" for CLUSTER_GOOD. */
static enum health view_judge(const struct cluster *cluster, struct instant now,
                              char reason[VIEW_REASON_BYTES])
{
	const struct cluster_sources from = cluster_sources(cluster);
	const char *name = NULL;
	unsigned others;
	const unsigned silent = count_silent(&from, now, &others, &name);
	struct member_view self;

	reason[0] = '\0';
	if (from.trouble != NULL) {
		(void)snprintf(reason, VIEW_REASON_BYTES, "%s", from.trouble);
		return CLUSTER_BAD;
	}
	if (silent == others) {
		(void)snprintf(reason, VIEW_REASON_BYTES, "no other member is reachable%s%s",
		               from.why_path_down != NULL ? ": " : "",
		               from.why_path_down != NULL ? from.why_path_down : "");
		add_mismatch(&from, now, reason);
		return CLUSTER_BAD;
	}
	name = silent > 0 ? name : ownerless_role(&from, now);
	if (silent == 0 && name != NULL) {
		(void)snprintf(reason, VIEW_REASON_BYTES, "role %s has no owner", name);
		return CLUSTER_BAD;
	}
	if (silent > 0) {
		const char *down = ownerless_role(&from, now);

		(void)snprintf(reason, VIEW_REASON_BYTES, "%s%s%s%s is unreachable",
		               down != NULL ? "role " : "", down != NULL ? down : "",
		               down != NULL ? " has no owner, and " : "", name);
		add_mismatch(&from, now, reason);
		return down != NULL ? CLUSTER_BAD : CLUSTER_RISK;
	}
	if (from.why_path_down != NULL) {
		(void)snprintf(reason, VIEW_REASON_BYTES, "a network is down: %s",
		               from.why_path_down);
		return CLUSTER_RISK;
	}
	member_view(from.member, now, &self);
	if (!self.relearning && !self.abstaining)
		return judge_reports(&from, now, reason);
	(void)snprintf(
	    reason, VIEW_REASON_BYTES, "this witness does not vote yet: it %s",
	    self.relearning
		? "has to recover its state from the other members first"
		: "waits until any votes that it promised before it started have expired");
	return CLUSTER_RISK;
}

static void add_members(cJSON *json, const struct cluster_sources *from, struct instant now)
{
	cJSON *list = cJSON_AddArrayToObject(json, "members");

	for (uint8_t i = 0; i < from->setup->member_count; i++) {
		const bool is_self = i == from->setup->self;
		struct peer_view view;
		cJSON *member;

		if (from->setup->members[i].is_passive)
			continue;
		member = cJSON_CreateObject();
		member_view_peer(from->member, i, now, &view);
		(void)cJSON_AddStringToObject(member, "name", from->setup->members[i].name);
		(void)cJSON_AddStringToObject(member, "kind",
		                              from->setup->members[i].is_node ? "node" : "witness");
		(void)cJSON_AddStringToObject(
		    member, "state", contact_word(contact_of(from->member, i, &view, now)));
		(void)cJSON_AddBoolToObject(
		    member, "votes",
		    voters_contain(&from->member->voters, from->setup->members[i].id));
		if (view.ever && !is_self)
			json_ms(member, "age_ms", view.age);
		else
			(void)cJSON_AddNullToObject(member, "age_ms");
		json_refused(member, from->admission->peers[i].refused);
		(void)cJSON_AddItemToArray(list, member);
	}
}

static void add_roles(cJSON *json, const struct cluster_sources *from, struct instant now)
{
	cJSON *list = cJSON_AddArrayToObject(json, "roles");

	for (uint8_t r = 0; r < from->setup->role_count; r++) {
		struct role_view view;
		cJSON *role = cJSON_CreateObject();

		member_view_role(from->member, r, now, &view);
		(void)cJSON_AddStringToObject(role, "name", from->setup->roles[r].name);
		(void)cJSON_AddStringToObject(role, "wanted", wanted_word(view.wanted));
		json_member(role, "owner", from->setup, view.owner);
		(void)cJSON_AddStringToObject(role, "phase",
		                              view.owner == NO_MEMBER ? phase_word(PHASE_DOWN)
		                                                      : owner_phase_word(&view));
		json_exact(role, "epoch", view.epoch);
		json_member(role, "promised_to", from->setup, view.holder);
		json_ms(role, "promised_ms", view.promised);
		(void)cJSON_AddItemToArray(list, role);
	}
}

/* Builds the status document of one cluster. The caller frees the result. */
static cJSON *view_json(const struct cluster *cluster, struct instant now)
{
	const struct cluster_sources from = cluster_sources(cluster);
	char reason[VIEW_REASON_BYTES];
	const enum health health = view_judge(cluster, now, reason);
	cJSON *json = cJSON_CreateObject();

	json_number(json, "schema", VIEW_SCHEMA);
	(void)cJSON_AddStringToObject(json, "cluster", cluster_name(cluster));
	(void)cJSON_AddStringToObject(json, "self", from.setup->members[from.setup->self].name);
	(void)cJSON_AddBoolToObject(json, "healthy", health != CLUSTER_BAD);
	(void)cJSON_AddBoolToObject(json, "degraded", health == CLUSTER_RISK);
	json_text(json, "reason", reason, true);
	add_members(json, &from, now);
	add_roles(json, &from, now);
	return json;
}

/* --- the control socket */

enum {
	/* The size limit for the list of names and reasons. A client that does not read at once is
	 * dropped beyond CONTROL_WAITING_BYTES. */
	LIST_BYTES = CONTROL_WAITING_BYTES - 64 * 1024,
	ROW_BYTES = 48, /* the JSON around one name and reason */
};

struct list {
	cJSON *rows;
	size_t bytes;
	unsigned counts[HEALTHS], left_out;
};

static void add_row(struct list *list, const char *name, enum health health, const char *reason)
{
	const size_t bytes = strlen(name) + strlen(reason) + ROW_BYTES;
	cJSON *row;

	if (list->bytes + bytes > LIST_BYTES) {
		list->left_out++;
		return;
	}
	list->bytes += bytes;
	row = cJSON_CreateObject();
	(void)cJSON_AddStringToObject(row, "cluster", name);
	(void)cJSON_AddStringToObject(row, "state", health_word(health));
	json_text(row, "reason", reason, true);
	(void)cJSON_AddItemToArray(list->rows, row);
}

/* A refused file counts as a cluster, because its members expect a vote. */
static enum health judge_file(const struct file *file, struct instant now,
                              char reason[VIEW_REASON_BYTES])
{
	if (file->refusal[0] == '\0' && file->cluster != NULL)
		return view_judge(file->cluster, now, reason);
	(void)snprintf(reason, VIEW_REASON_BYTES, "%s: %s", file->name,
	               file->refusal[0] != '\0' ? file->refusal : "not read yet");
	return file->cluster == NULL ? CLUSTER_BAD : CLUSTER_RISK;
}

static cJSON *make_list(const struct console *console, struct instant now)
{
	const struct config_dir *files = console->settings.files;
	cJSON *json = cJSON_CreateObject();
	struct list list = {.rows = cJSON_CreateArray()};

	for (int wanted = CLUSTER_BAD; wanted <= CLUSTER_GOOD; wanted++) {
		for (size_t i = 0; i < files->count; i++) {
			const struct file *file = files->items[i];
			char reason[VIEW_REASON_BYTES];
			const enum health health = judge_file(file, now, reason);

			if ((int)health != wanted)
				continue;
			list.counts[health]++;
			add_row(&list,
			        file->cluster != NULL ? cluster_name(file->cluster) : file->name,
			        health, reason);
		}
	}
	json_number(json, "schema", VIEW_SCHEMA);
	(void)cJSON_AddStringToObject(json, "version", failoverd_version);
	(void)cJSON_AddBoolToObject(json, "healthy", list.counts[CLUSTER_BAD] == 0);
	(void)cJSON_AddBoolToObject(json, "degraded",
	                            list.counts[CLUSTER_BAD] == 0 && list.counts[CLUSTER_RISK] > 0);
	json_number(json, "clusters_total", files->count);
	json_number(json, "clusters_unhealthy", list.counts[CLUSTER_BAD]);
	json_number(json, "clusters_degraded", list.counts[CLUSTER_RISK]);
	json_number(json, "clusters_left_out", list.left_out);
	(void)cJSON_AddItemToObject(json, "clusters", list.rows);
	return json;
}

static void answer_status(const struct console *console, struct control_client *client,
                          const struct control_request *request)
{
	const struct instant now = platform_now();
	struct cluster *cluster;

	if (request->cluster[0] == '\0') {
		control_reply_json(client, make_list(console, now));
		return;
	}
	cluster = table_find(console->settings.table,
	                     table_id(console->settings.table, request->cluster));
	if (cluster == NULL)
		control_refuse(client, "this host is not a witness of a cluster of that name; "
		                       "`failoverd status` lists them");
	else
		control_reply_json(client, view_json(cluster, now));
}

static void take_line(void *context, struct control_client *client, const char *line, size_t length)
{
	const struct console *console = context;
	struct control_request request;
	struct error error;

	if (request_parse(line, length, &request, &error) != CODE_OK)
		control_refuse(client, error.text);
	else if (strcmp(request.action, "version") == 0)
		control_done(client, failoverd_version);
	else if (strcmp(request.action, "status") == 0)
		answer_status(console, client, &request);
	else
		control_refuse(client, "this host is a witness of many clusters and answers only "
		                       "`failoverd status`; ask a node of the cluster");
}

static void forget_client(void *context, struct control_client *client)
{
	(void)context;
	(void)client;
}

enum code console_open(struct console *console, const struct console_settings *settings,
                       struct error *error)
{
	const struct control_hooks hooks = {
	    .context = console, .line = take_line, .gone = forget_client};
	char path[FILE_PATH_BYTES];
	struct access *access = NULL;
	enum code code = file_path(path, settings->run_dir, "control.sock", error);

	console->settings = *settings;
	if (code == CODE_OK)
		code = platform_access_open(&access, "", error);
	return code == CODE_OK
	           ? control_open(&console->control, settings->loop, path, access, &hooks, error)
	           : code;
}

static void closed(void *context)
{
	(void)context;
}

void console_close(struct console *console)
{
	if (console->control != NULL)
		control_close(console->control, closed, NULL);
	console->control = NULL;
}
