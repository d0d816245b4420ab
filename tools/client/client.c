/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A client is one connection to the daemon with a private event loop. Each call runs the loop until
 * the call has a result.
 */
#include "tools/client/client.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/text.h"
#include "daemon/control/watch.h"
#include "daemon/io/file.h"
#include "daemon/io/wait.h"
#include "daemon/platform/process.h"
#include "daemon/platform/run_as.h"
#include "daemon/platform/sockets.h"
#include "tools/client/document.h"

enum {
	/* Enough for the status of the largest cluster. */
	LINE_BYTES_MAX = 4 * 1024 * 1024,
	LINE_BYTES_FIRST = 16 * 1024,
	/* Added to the time limit, so that the daemon, which has the same limit, can report the
	 * timeout itself. */
	MARGIN_MS = 2000,
	/* The time limit for the reply to the first request on a connection (the greeting). A
	 * healthy daemon answers within milliseconds. */
	GREETING_MS = 2000,
};

struct client {
	char path[FILE_PATH_BYTES];
	uv_loop_t loop;
	uv_pipe_t pipe;
	uv_timer_t limit;
	uv_write_t write;
	char *request; /* owned; the request that is being written */
	bool connected, expired, written;
	uint64_t limit_ms; /* the duration of the `limit` timer */
	int failed;        /* the libuv error code, or 0 */
	char *bytes;       /* owned */
	size_t size, have;
};

static void on_limit(uv_timer_t *timer)
{
	struct client *client = timer->data;

	client->expired = true;
	uv_stop(&client->loop);
}

static void on_connected(uv_connect_t *connect, int status)
{
	struct client *client = connect->handle->data;

	client->connected = status == 0;
	client->failed = status;
	uv_stop(&client->loop);
}

static void on_written(uv_write_t *write, int status)
{
	struct client *client = write->handle->data;

	client->written = status == 0;
	if (status != 0)
		client->failed = status;
}

static void lend(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
	struct client *client = handle->data;

	(void)suggested;
	if (client->have == client->size && client->size < LINE_BYTES_MAX) {
		size_t size = client->size == 0 ? LINE_BYTES_FIRST : client->size * 2;
		char *bytes = realloc(client->bytes, size);

		if (bytes != NULL) {
			client->bytes = bytes;
			client->size = size;
		}
	}
	*buffer =
	    uv_buf_init(client->bytes + client->have, (unsigned)(client->size - client->have));
}

static void on_read(uv_stream_t *stream, ssize_t length, const uv_buf_t *buffer)
{
	struct client *client = stream->data;

	(void)buffer;
	if (length < 0)
		client->failed = (int)length;
	else
		client->have += (size_t)length;
	uv_stop(&client->loop);
}

static void close_all(struct client *client)
{
	uv_close((uv_handle_t *)&client->pipe, NULL);
	uv_close((uv_handle_t *)&client->limit, NULL);
	(void)uv_run(&client->loop, UV_RUN_DEFAULT);
	(void)uv_loop_close(&client->loop);
}

/* On Windows, testing the lock takes it for a moment, which would make a starting guard fail. So
 * the lock is not tested if its last holder has exited. */
int64_t client_lock_holder(const char *run_dir)
{
	char path[FILE_PATH_BYTES];
	struct error error;

	if (file_path(path, run_dir, "lock", &error) != CODE_OK)
		return 0;
	const int64_t pid = platform_lock_holder(path);
	if (pid == LOCK_HOLDER_HIDDEN ||
	    (pid < 0 && platform_may_use(NULL, path, USE_READ, &error) == CODE_DENIED))
		return -1;
	const bool lives = pid > 0 && uv_kill((int)pid, 0) != UV_ESRCH;
	return lives && platform_check_lock(path, &error) == CODE_EXISTS ? pid : 0;
}

static enum code explain(const struct client *client, struct error *error)
{
	/* Report a timeout for UV_EAGAIN too: it means that the daemon accepts no connections and
	 * its backlog is full. */
	if (client->expired || client->failed == UV_EAGAIN)
		return error_set(error, CODE_TIMEOUT,
		                 "%s: the daemon has not answered for %" PRIu64
		                 " s: it hangs, or this host is overloaded",
		                 client->path, client->limit_ms / 1000);
	if (client->failed == UV_EACCES || client->failed == UV_EPERM)
		return error_set(
		    error, CODE_DENIED,
		    "%s: access is denied: %s, or as a member of the configuration's `group`",
		    client->path, platform_elevation_advice());
	if (client->failed == UV_ENOENT || client->failed == UV_ECONNREFUSED)
		return error_set(error, CODE_NOT_FOUND,
		                 "the daemon is not running: no answer at %s", client->path);
	if (client->failed == UV_EOF || client->failed == UV_ECONNRESET ||
	    client->failed == UV_EPIPE)
		return error_set(
		    error, CODE_NOT_FOUND,
		    "the daemon closed the connection: it is shutting down, its worker is being "
		    "replaced, or it is too busy; a command that it had received may still be "
		    "carried out");
	if (client->failed == UV_ENOBUFS)
		return error_set(error, CODE_TOO_LARGE, "the daemon's response is too long");
	return error_set(error, CODE_SYSTEM, "%s: %s", client->path, uv_strerror(client->failed));
}

static void start_limit(struct client *client, uint64_t ms)
{
	client->limit_ms = ms;
	uv_update_time(&client->loop);
	(void)uv_timer_start(&client->limit, on_limit, ms, 0);
}

/* Sends a harmless request first, to see that the daemon answers. A hung daemon would otherwise
 * carry out the command much later, when it resumes. */
static enum code greet(struct client *client, struct error *error)
{
	const struct control_request greeting = {.action = "version"};
	cJSON *answer = NULL;
	enum code code = client_send(client, &greeting, error);

	if (code == CODE_OK)
		code = client_receive(client, &answer, error);
	if (code == CODE_OK && !json_is(answer, "ok")) {
		const char *why = json_string(answer, "error", NULL);

		/* A daemon that is too busy has not refused anything; it only does not answer. */
		code = error_set(
		    error, json_equals(answer, "error", CONTROL_FULL) ? CODE_TIMEOUT : CODE_DENIED,
		    "%s", why != NULL ? why : "unexpected response from the daemon");
	}
	cJSON_Delete(answer);
	return code;
}

static enum code open_socket(struct client **client, const char *run_dir, const char *name,
                             bool *is_denied, struct error *error)
{
	struct client *made = calloc(1, sizeof *made);
	uv_connect_t connect;
	enum code code;

	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	code = file_path(made->path, run_dir, name, error);
	if (code != CODE_OK || uv_loop_init(&made->loop) != 0) {
		free(made);
		return code != CODE_OK
		           ? code
		           : error_set(error, CODE_SYSTEM, "cannot create an event loop");
	}
	(void)uv_pipe_init(&made->loop, &made->pipe, 0);
	(void)uv_timer_init(&made->loop, &made->limit);
	made->pipe.data = made;
	made->limit.data = made;
	start_limit(made, GREETING_MS);
	platform_access_connect(&connect, &made->pipe, made->path, on_connected);
	(void)uv_run(&made->loop, UV_RUN_DEFAULT);
	if (made->connected)
		made->failed = uv_read_start((uv_stream_t *)&made->pipe, lend, on_read);
	code = made->connected && made->failed == 0 ? greet(made, error) : explain(made, error);
	const int64_t holder =
	    code == CODE_NOT_FOUND && !made->connected ? client_lock_holder(run_dir) : 0;
	if (holder < 0)
		(void)error_set(error, code,
		                "the daemon is not running, or is still starting its worker "
		                "process: no answer at %s",
		                made->path);
	else if (holder > 0)
		(void)error_set(error, code,
		                "no answer at %s: process %" PRId64
		                " of failoverd is still starting its worker process or stopping "
		                "resources; see the log",
		                made->path, holder);
	*is_denied = made->failed == UV_EACCES || made->failed == UV_EPERM;
	if (code == CODE_OK)
		*client = made;
	else
		client_close(made);
	return code;
}

/* Tries the command socket, and falls back to the status socket if access is denied: a user who may
 * not give commands may still read the status. */
enum code client_open(struct client **client, const char *run_dir, struct span limit,
                      struct error *error)
{
	bool is_denied = false;
	struct error other;
	enum code code = open_socket(client, run_dir, "control.sock", &is_denied, error);

	if (is_denied && open_socket(client, run_dir, "status.sock", &is_denied, &other) == CODE_OK)
		code = CODE_OK;
	if (code == CODE_OK)
		client_extend(*client, limit);
	return code;
}

enum code client_check_commands(const char *run_dir, struct error *error)
{
	struct client *client = NULL;
	bool is_denied = false;
	const enum code code = open_socket(&client, run_dir, "control.sock", &is_denied, error);

	client_close(client);
	return code;
}

void client_limit(struct client *client, struct span limit)
{
	client->expired = false;
	start_limit(client, limit.ns > 0 ? (uint64_t)(limit.ns / 1000000) : 0);
}

void client_extend(struct client *client, struct span limit)
{
	client_limit(client, span_plus(limit, span_ms(MARGIN_MS)));
}

void client_close(struct client *client)
{
	if (client == NULL)
		return;
	close_all(client);
	cJSON_free(client->request);
	free(client->bytes);
	free(client);
}

enum code client_send(struct client *client, const struct control_request *request,
                      struct error *error)
{
	uv_buf_t parts[2];
	bool outlives;

	cJSON_free(client->request);
	client->request = request_format(request);
	if (client->request == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	parts[0] = uv_buf_init(client->request, (unsigned)strlen(client->request));
	parts[1] = uv_buf_init((char *)(uintptr_t)"\n", 1);
	/* A closed connection is an ordinary error and must not raise SIGPIPE; a closed stdout
	 * still does. */
	outlives = platform_outlive_readers(true);
	client->written = false;
	client->failed =
	    uv_write(&client->write, (uv_stream_t *)&client->pipe, parts, 2, on_written);
	while (client->failed == 0 && !client->written && !client->expired)
		(void)uv_run(&client->loop, UV_RUN_ONCE);
	(void)platform_outlive_readers(outlives);
	/* A failed write is no error if a reply has arrived: the daemon may refuse without reading
	 * the request. */
	return client->written || client->have > 0 ? CODE_OK : explain(client, error);
}

/* Makes all strings in a reply safe for a terminal, since the peer may not be the real daemon. */
static void make_plain(cJSON *json)
{
	for (; json != NULL; json = json->next) {
		if (json->valuestring != NULL)
			plain_make(json->valuestring);
		if (json->string != NULL)
			plain_make(json->string);
		make_plain(json->child);
	}
}

cJSON *client_parse(const char *text)
{
	cJSON *json = cJSON_Parse(text);

	make_plain(json);
	return json;
}

/* Removes the first complete line from the input and parses it. Returns false if there is none. */
static bool take_line(struct client *client, cJSON **answer)
{
	char *end = client->have == 0 ? NULL : memchr(client->bytes, '\n', client->have);
	size_t length;

	if (end == NULL)
		return false;
	length = (size_t)(end - client->bytes);
	*answer = cJSON_ParseWithLength(client->bytes, length);
	make_plain(*answer);
	client->have -= length + 1;
	memmove(client->bytes, end + 1, client->have);
	return true;
}

/* Rewords an "unknown request" error: a daemon of this version knows every request, so the daemon
 * must be older. All versions use the words matched here. */
static void explain_refusal(cJSON *answer)
{
	const char *said = json_string(answer, "error", NULL);

	if (said != NULL && (strstr(said, " is unknown; expected verb, ") != NULL ||
	                     strncmp(said, "unknown verb ", strlen("unknown verb ")) == 0))
		(void)cJSON_ReplaceItemInObjectCaseSensitive(
		    answer, "error",
		    cJSON_CreateString(
			"the daemon here runs an older version without this command; "
			"`failoverd reload` replaces it"));
}

bool client_is_waiting(struct client *client)
{
	(void)uv_run(&client->loop, UV_RUN_NOWAIT);
	return client->have == 0 && client->failed == 0 && !client->expired;
}

enum code client_receive(struct client *client, cJSON **answer, struct error *error)
{
	cJSON *found = NULL;

	while (!take_line(client, &found)) {
		if (client->failed != 0 || client->expired)
			return explain(client, error);
		(void)uv_run(&client->loop, UV_RUN_DEFAULT);
	}
	if (found == NULL)
		return error_set(error, CODE_INVALID,
		                 "the daemon's response on socket %s is not JSON", client->path);
	explain_refusal(found);
	*answer = found;
	return CODE_OK;
}

/* --- one request, with the messages and exit codes of a command */

enum { ASK_AGAIN_MS = 20 };

enum exit_code client_failed(const char *caller, const struct error *error)
{
	(void)fprintf(stderr, "failoverd: %s: %s\n", caller, error->text);
	return error->code == CODE_NOT_FOUND || error->code == CODE_TIMEOUT ? EXIT_NOT_RUNNING
	                                                                    : EXIT_REFUSED;
}

enum exit_code client_print(const char *caller, const cJSON *answer)
{
	const bool done = json_is(answer, "ok");
	const char *text = json_string(answer, done ? "text" : "error", NULL);

	if (text == NULL)
		text = "unexpected response from the daemon";
	if (done)
		(void)printf("%s\n", text);
	else
		(void)fprintf(stderr, "failoverd: %s: %s\n", caller, text);
	return done ? EXIT_DONE : EXIT_REFUSED;
}

enum code client_query(const char *run_dir, struct span limit,
                       const struct control_request *request, cJSON **answer, struct error *error)
{
	struct client *client = NULL;
	enum code code = client_open(&client, run_dir, limit, error);

	*answer = NULL;
	if (code == CODE_OK)
		code = client_send(client, request, error);
	if (code == CODE_OK)
		code = client_receive(client, answer, error);
	client_close(client);
	return code;
}

uint64_t client_local_digest(const char *run_dir, struct span limit, uint64_t otherwise)
{
	const struct control_request request = {.action = "digest"};
	cJSON *answer = NULL;
	struct error error;

	(void)client_query(run_dir, limit, &request, &answer, &error);
	const char *text = json_string(answer, "digest", NULL);
	const uint64_t digest = text != NULL ? strtoull(text, NULL, 16) : otherwise;
	cJSON_Delete(answer);
	return digest;
}

enum exit_code client_fetch(const struct options *options, const struct control_request *request,
                            cJSON **answer)
{
	struct error error;

	if (client_query(options->run_dir, options->timeout, request, answer, &error) == CODE_OK)
		return EXIT_DONE;
	command_note_failure(options, error.text);
	return client_failed(options->command->name, &error);
}

enum exit_code client_status(const struct options *options, struct status **status)
{
	const struct control_request request = {.action = "status"};
	const struct instant until = wait_deadline(options->timeout);

	for (;;) {
		cJSON *document = nullptr;
		const enum exit_code result = client_fetch(options, &request, &document);

		*status = status_take(document);
		if (!(*status)->starting || !wait_again(until, ASK_AGAIN_MS))
			return result;
		decode_free(*status);
	}
}

/* Returns whether the guard has exited. Tests the guard's process, not its lock, because the guard
 * drops the lock for a moment when a reload replaces its program. */
static bool has_guard_exited(const char *run_dir)
{
	char path[FILE_PATH_BYTES];
	struct error error;

	if (file_path(path, run_dir, "lock", &error) != CODE_OK)
		return true;
	const int64_t pid = platform_lock_holder(path);
	return pid > 0 && uv_kill((int)pid, 0) == UV_ESRCH;
}

bool client_await_worker(const struct options *options)
{
	const struct instant until = wait_deadline(options->timeout);
	struct client *client = NULL;
	struct error error;

	while (client_open(&client, options->run_dir, options->timeout, &error) == CODE_NOT_FOUND &&
	       !has_guard_exited(options->run_dir) && wait_again(until, ASK_AGAIN_MS))
		continue;
	const bool answers = client != nullptr;

	client_close(client);
	return answers;
}

enum exit_code client_request(const struct options *options, const struct control_request *request)
{
	cJSON *answer = NULL;
	enum exit_code result = client_fetch(options, request, &answer);

	if (result == EXIT_DONE)
		result = client_print(options->command->name, answer);
	cJSON_Delete(answer);
	return result;
}

enum exit_code client_command(const struct options *options, const char *action, const char *role,
                              const char *node)
{
	const struct control_request request = {
	    .action = action, .role = role, .node = node, .limit = options->timeout};

	return client_request(options, &request);
}

/* --- watching; a daemon that is silent for three seconds counts as hung */

enum code watch_status(const char *run_dir, bool (*take)(void *context, struct status *status),
                       void *context, struct error *error)
{
	const struct control_request request = {.action = "watch"};
	/* client_extend adds a margin of two seconds to this limit. */
	const struct span limit = span_ms(WATCHERS_REPEAT_MS);
	struct client *client = NULL;
	enum code code = client_open(&client, run_dir, limit, error);

	if (code == CODE_OK)
		code = client_send(client, &request, error);
	while (code == CODE_OK) {
		cJSON *answer = nullptr;

		client_extend(client, limit);
		code = client_receive(client, &answer, error);
		struct status *status = status_take(answer);

		/* A refusal has no schema. */
		if (code == CODE_OK && status->schema == 0)
			code = error_set(
			    error, CODE_DENIED, "%s",
			    json_string(answer, "error", "unexpected response from the daemon"));
		if (code != CODE_OK)
			decode_free(status);
		else if (!take(context, status))
			break;
	}
	client_close(client);
	return code;
}
