/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The control socket, and the list of all clusters, what is wrong first.
 */
#include "daemon/clusters/console.h"

#include <stdio.h>
#include <string.h>

#include "daemon/base/control_request.h"
#include "daemon/base/json.h"
#include "daemon/base/version.h"
#include "daemon/clusters/cluster.h"
#include "daemon/clusters/files.h"
#include "daemon/clusters/table.h"
#include "daemon/clusters/view.h"
#include "daemon/io/file.h"
#include "daemon/platform/access.h"
#include "daemon/platform/platform.h"

enum {
	/* Of names and reasons: a client that does not read at once is dropped beyond
	 * CONTROL_WAITING_BYTES. */
	LIST_BYTES = CONTROL_WAITING_BYTES - 64 * 1024,
	ROW_BYTES = 48, /* what stands around them */
};

struct list {
	cJSON *rows;
	size_t bytes;
	unsigned counts[STANDINGS], left_out;
};

static void add_row(struct list *list, const char *name, enum standing standing, const char *reason)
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
	(void)cJSON_AddStringToObject(row, "state", standing_word(standing));
	json_text(row, "reason", reason, true);
	(void)cJSON_AddItemToArray(list->rows, row);
}

/* Files that were refused count as clusters: somebody expects a vote there. */
static enum standing judge_file(const struct file *file, struct instant now,
                                char reason[VIEW_REASON_BYTES])
{
	if (file->refusal[0] == '\0' && file->cluster != NULL)
		return view_judge(file->cluster, now, reason);
	(void)snprintf(reason, VIEW_REASON_BYTES, "%s: %s", file->name,
	               file->refusal[0] != '\0' ? file->refusal : "not read yet");
	return file->cluster == NULL ? STANDING_BAD : STANDING_RISK;
}

static cJSON *make_list(const struct console *console, struct instant now)
{
	const struct files *files = console->settings.files;
	cJSON *json = cJSON_CreateObject();
	struct list list = {.rows = cJSON_CreateArray()};

	for (int wanted = STANDING_BAD; wanted <= STANDING_GOOD; wanted++) {
		for (size_t i = 0; i < files->count; i++) {
			const struct file *file = files->items[i];
			char reason[VIEW_REASON_BYTES];
			const enum standing standing = judge_file(file, now, reason);

			if ((int)standing != wanted)
				continue;
			list.counts[standing]++;
			add_row(&list,
			        file->cluster != NULL ? cluster_name(file->cluster) : file->name,
			        standing, reason);
		}
	}
	json_number(json, "schema", VIEW_SCHEMA);
	(void)cJSON_AddStringToObject(json, "version", failoverd_version);
	(void)cJSON_AddBoolToObject(json, "healthy", list.counts[STANDING_BAD] == 0);
	(void)cJSON_AddBoolToObject(
	    json, "degraded", list.counts[STANDING_BAD] == 0 && list.counts[STANDING_RISK] > 0);
	json_number(json, "clusters_total", files->count);
	json_number(json, "clusters_unhealthy", list.counts[STANDING_BAD]);
	json_number(json, "clusters_degraded", list.counts[STANDING_RISK]);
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
	cluster = table_find(console->settings.table, name_id(request->cluster));
	if (cluster == NULL)
		control_refuse(client, "this host is no witness of a cluster of that name; "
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
	else if (strcmp(request.verb, "version") == 0)
		control_done(client, failoverd_version);
	else if (strcmp(request.verb, "status") == 0)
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
