/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Startup and shutdown, and the dispatch of configuration files and datagrams to their clusters.
 */
#include "daemon/witness/clusters.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/base/version.h"
#include "daemon/enforce/ledger.h"
#include "daemon/io/file.h"
#include "daemon/platform/guard_host.h"
#include "daemon/platform/loop.h"
#include "daemon/platform/process.h"
#include "daemon/witness/cluster.h"
#include "daemon/witness/config_dir.h"
#include "daemon/witness/ports.h"
#include "daemon/witness/status.h"
#include "daemon/worker/realtime.h"

struct reading {
	struct config config; /* the configuration from the file that was read last */
	struct findings findings;
	uint8_t text[CONFIG_FILE_BYTES];
};

static enum code first_error(const struct findings *findings, struct error *error)
{
	for (unsigned i = 0; i < findings->count && i < FINDINGS_MAX; i++) {
		const struct finding *finding = &findings->items[i];

		if (!finding->is_error)
			continue;
		if (finding->line == 0)
			return error_set(error, CODE_INVALID, "%s", finding->text);
		return error_set(error, CODE_INVALID, "line %u: %s", finding->line, finding->text);
	}
	return error_set(error, CODE_INVALID, "the configuration file has too many errors");
}

/* Reads the file and finds this host in it by its public key. Blocks. On failure `error` has the
 * first mistake with its line, and the configuration must not be used. */
static enum code reading_take(struct reading *reading, const char *path,
                              const struct public_key *self, struct error *error)
{
	const struct setup *setup = &reading->config.setup;
	size_t length = 0;
	const enum code code = file_read(path, reading->text, sizeof reading->text, &length, error);

	if (code != CODE_OK)
		return code;
	if (config_load((const char *)reading->text, length, self, &reading->config,
	                &reading->findings) != CODE_OK)
		return first_error(&reading->findings, error);
	if (setup->members[setup->self].is_node)
		return error_set(error, CODE_INVALID,
		                 "the file lists this host as node %s, not as a witness; expected "
		                 "a section [witness NAME] with its key",
		                 setup->members[setup->self].name);
	return CODE_OK;
}

enum {
	STDERR = 2,
	/* How often the worker shows that it is alive. The guard kills a worker whose loop does not
	 * turn for some seconds. */
	ALIVE_MS = 250,
	/* The time that a shutdown allows for the last heartbeats to be sent. */
	LAST_WORDS_MS = 200,
};

struct clusters {
	struct clusters_settings settings;
	struct public_key public;
	struct secret_key *secret; /* owned, in locked memory */
	struct log *log;           /* owned */
	struct cluster_context context;
	uv_loop_t loop;
	bool is_open;  /* the loop is initialized */
	bool is_ready; /* every configuration file has been read once */
	struct realtime realtime;
	struct reading *reading; /* owned */
	struct config_dir files;
	struct table table;
	struct console console;
	struct host_requests *requests;
	uv_timer_t alive, last_words;
};

/* --- files */

static void refuse(struct clusters *witness, struct file *file, const struct error *error)
{
	char refusal[CONFIG_DIR_REFUSAL_BYTES];

	(void)snprintf(refusal, sizeof refusal, "%.*s", (int)sizeof refusal - 1, error->text);
	/* Each refusal is logged only once, although the file is read again whenever another file
	 * changes. */
	if (strcmp(refusal, file->refusal) != 0)
		log_write(witness->log, LEVEL_ERROR, "%s: refused: %s%s", file->name, error->text,
		          file->cluster != NULL ? "; the file's previous content stays in use"
		                                : "");
	memcpy(file->refusal, refusal, sizeof refusal);
}

static void end_cluster(struct clusters *witness, struct cluster *cluster)
{
	log_write(witness->log, LEVEL_INFO, "%s: this host is no longer a witness of this cluster",
	          cluster_name(cluster));
	table_remove(&witness->table, table_id(&witness->table, cluster_name(cluster)));
	cluster_leave(cluster);
	cluster_close(cluster);
}

/* Checks that the file is named after its cluster. A tenant writes the text, but the administrator
 * of this host names the file. If the text decided, the file that is read first would get the state
 * and the vote of any cluster that it names. */
static enum code check_name(const struct file *file, const char *cluster, struct error *error)
{
	char expected[NAME_BYTES + sizeof CONFIG_DIR_ENDING];

	(void)snprintf(expected, sizeof expected, "%s" CONFIG_DIR_ENDING, cluster);
	if (strcmp(file->name, expected) == 0)
		return CODE_OK;
	return error_set(error, CODE_DENIED,
	                 "wrong file name: only the file %s may define cluster %s", expected,
	                 cluster);
}

static enum code begin_cluster(struct clusters *witness, struct file *file, struct error *error)
{
	const struct config *config = &witness->reading->config;
	const uint64_t id = table_id(&witness->table, config->cluster);
	struct cluster *made = NULL;
	enum code code;

	if (table_find(&witness->table, id) != NULL)
		return error_set(error, CODE_EXISTS,
		                 "the cluster name %s has the same hash as that of another cluster "
		                 "on this witness: rename the cluster",
		                 config->cluster);
	code = cluster_open(&made, &witness->context, config, error);
	if (code != CODE_OK)
		return code;
	code = table_add(&witness->table, id, made, error);
	if (code != CODE_OK) {
		cluster_close(made);
		return code;
	}
	file->cluster = made;
	return CODE_OK;
}

static void changed(void *context, struct file *file)
{
	struct clusters *witness = context;
	const struct config *config = &witness->reading->config;
	char path[FILE_PATH_BYTES];
	struct error error;
	enum code code = file_path(path, witness->settings.directory, file->name, &error);

	if (code == CODE_OK)
		code = reading_take(witness->reading, path, &witness->public, &error);
	if (code == CODE_OK)
		code = check_name(file, config->cluster, &error);
	if (code == CODE_OK)
		code = file->cluster != NULL ? cluster_change(file->cluster, config, &error)
		                             : begin_cluster(witness, file, &error);
	if (code != CODE_OK) {
		refuse(witness, file, &error);
		return;
	}
	file->refusal[0] = '\0';
	log_write(witness->log, LEVEL_INFO, "%s: witness %s runs on this host, as configured in %s",
	          config->cluster, config->setup.members[config->setup.self].name, file->name);
}

static void gone(void *context, struct file *file)
{
	if (file->cluster != NULL)
		end_cluster(context, file->cluster);
}

static void awaited_closed(void *context)
{
	struct clusters *witness = context;

	/* The scan reads refused files again, including the one that was waiting. */
	(void)config_dir_scan(&witness->files, NULL);
}

static void all_read(void *context)
{
	struct clusters *witness = context;

	if (witness->is_ready)
		return;
	witness->is_ready = true;
	log_write(witness->log, LEVEL_INFO,
	          "failoverd %s: witness of %zu clusters, configured in directory %s",
	          failoverd_version, witness->table.count, witness->settings.directory);
	if (witness->settings.guard != NULL)
		guard_channel_ready(witness->settings.guard);
}

/* --- datagrams */

/* The unauthenticated header only selects the cluster that verifies the datagram. */
static void received(void *context, const struct port *port, const struct sockaddr *from,
                     const uint8_t *bytes, size_t length)
{
	const struct clusters *witness = context;
	struct envelope_head head;
	struct cluster *cluster;

	if (envelope_peek(bytes, length, &head) != CODE_OK)
		return;
	cluster = table_find(&witness->table, head.pseudonyms.cluster);
	if (cluster != NULL)
		cluster_receive(cluster, port, from, bytes, length);
}

/* --- shutdown */

static void stop(uv_timer_t *timer)
{
	uv_stop(timer->loop);
}

static void asked(void *context, enum host_request request)
{
	struct clusters *witness = context;
	struct error error;

	if (request == HOST_RELOAD) {
		if (config_dir_scan(&witness->files, &error) != CODE_OK)
			log_write(witness->log, LEVEL_ERROR, "%s", error.text);
		return;
	}
	if (uv_is_active((const uv_handle_t *)&witness->last_words))
		return;
	log_write(witness->log, LEVEL_INFO, "shutting down");
	for (size_t i = 0; i < witness->table.count; i++)
		cluster_leave(witness->table.rows[i].cluster);
	(void)uv_timer_start(&witness->last_words, stop, LAST_WORDS_MS, 0);
}

/* Exits when the guard has died. A service manager then starts a new guard, which starts a new
 * worker. */
static void guard_is_gone(void *context)
{
	struct clusters *witness = context;

	log_write(witness->log, LEVEL_ERROR,
	          "the guard of this process has died: this witness exits, so that a service "
	          "manager can start it again");
	uv_stop(&witness->loop);
}

static void show_alive(uv_timer_t *timer)
{
	const struct clusters *witness = timer->data;

	if (witness->settings.memory != NULL)
		atomic_store(&witness->settings.memory->worker_turned_at, platform_now().ns);
}

/* --- opening and closing */

static enum code copy_secrets(struct clusters *witness, struct error *error)
{
	witness->table.key = witness->public = *witness->settings.public;
	witness->secret = sodium_malloc(sizeof *witness->secret);
	witness->reading = malloc(sizeof *witness->reading);
	if (witness->secret == NULL || witness->reading == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	platform_keep_from_children(witness->secret, sizeof *witness->secret);
	*witness->secret = *witness->settings.secret;
	return CODE_OK;
}

static enum code open_parts(struct clusters *witness, struct error *error)
{
	const struct clusters_settings *settings = &witness->settings;
	const struct ports_hooks ports = {.context = witness,
	                                  .received = received,
	                                  .guard = settings->guard,
	                                  .log = witness->log};
	const struct config_dir_hooks files = {
	    .context = witness, .changed = changed, .gone = gone, .all_read = all_read};
	const struct console_settings console = {.loop = &witness->loop,
	                                         .run_dir = settings->run_dir,
	                                         .files = &witness->files,
	                                         .table = &witness->table};
	enum code code = CODE_OK;

	if (settings->guard != NULL)
		code = guard_channel_watch(settings->guard, &witness->loop, guard_is_gone, witness,
		                           error);
	if (code == CODE_OK)
		code = host_requests_open(&witness->requests, &witness->loop,
		                          HOST_STOP | HOST_INTERRUPT | HOST_RELOAD, asked, witness,
		                          error);
	if (code == CODE_OK)
		code = ports_open(&witness->context.ports, &witness->loop, &ports, error);
	if (code == CODE_OK)
		code = config_dir_open(&witness->files, &witness->loop, settings->directory, &files,
		                       error);
	if (code == CODE_OK)
		code = console_open(&witness->console, &console, error);
	return code;
}

static enum code open_loop(struct clusters *witness, struct error *error)
{
	const int failed = uv_loop_init(&witness->loop);

	if (failed != 0)
		return error_set(error, CODE_SYSTEM, "event loop: %s", uv_strerror(failed));
	witness->is_open = true;
	realtime_open(&witness->realtime, &witness->loop, witness->log);
	(void)uv_timer_init(&witness->loop, &witness->alive);
	(void)uv_timer_init(&witness->loop, &witness->last_words);
	witness->alive.data = witness;
	(void)uv_timer_start(&witness->alive, show_alive, 0, ALIVE_MS);
	agenda_open(&witness->context.agenda, &witness->loop, cluster_wake);
	witness->context.loop = &witness->loop;
	witness->context.log = witness->log;
	witness->context.secret = witness->secret;
	witness->context.state_dir = witness->settings.state_dir;
	witness->context.context = witness;
	witness->context.awaited_closed = awaited_closed;
	return open_parts(witness, error);
}

enum code clusters_open(struct clusters **witness, const struct clusters_settings *settings,
                        struct error *error)
{
	struct clusters *made = calloc(1, sizeof *made);
	enum code code;

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->settings = *settings;
	(void)platform_outlive_readers(true);
	realtime_begin(&made->realtime, NULL);
	code = copy_secrets(made, error);
	if (code == CODE_OK)
		code = file_make_directory(settings->state_dir, 0700, error);
	if (code == CODE_OK)
		code = log_open(&made->log, STDERR, settings->log_level, error);
	if (code == CODE_OK)
		code = open_loop(made, error);
	if (code != CODE_OK) {
		clusters_close(made);
		return code;
	}
	*witness = made;
	return CODE_OK;
}

void clusters_run(struct clusters *witness)
{
	(void)uv_run(&witness->loop, UV_RUN_DEFAULT);
}

static void close_loop(struct clusters *witness)
{
	console_close(&witness->console);
	config_dir_close(&witness->files);
	for (size_t i = 0; i < witness->table.count; i++)
		cluster_close(witness->table.rows[i].cluster);
	agenda_close(&witness->context.agenda);
	host_requests_close(witness->requests);
	realtime_close(&witness->realtime);
	uv_close((uv_handle_t *)&witness->alive, NULL);
	uv_close((uv_handle_t *)&witness->last_words, NULL);
	guard_channel_close(witness->settings.guard);
	/* A late signal may stop the loop before everything is closed. */
	while (uv_run(&witness->loop, UV_RUN_DEFAULT) != 0)
		;
	(void)uv_loop_close(&witness->loop);
	ports_free(witness->context.ports);
	table_free(&witness->table);
}

void clusters_close(struct clusters *witness)
{
	if (witness->is_open)
		close_loop(witness);
	log_close(witness->log);
	free(witness->reading);
	sodium_free(witness->secret);
	free(witness);
}
