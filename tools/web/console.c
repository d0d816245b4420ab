/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Every user of this host and every page in the browser can send requests here. So each request
 * passes the same checks in `answer`, and only the page itself, which holds no data, and the
 * exchange of the token need no session.
 */
#include "tools/web/console.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "config/value.h"
#include "daemon/base/json.h"
#include "daemon/platform/console.h"
#include "daemon/platform/loop.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/process.h"
#include "tools/client/client.h"
#include "tools/web/command.h"
#include "tools/web/jobs.h"
#include "tools/web/session.h"

enum { TICK_MS = 200, USER_BYTES = 256, URL_BYTES = 256, TOO_LARGE = 413 };

struct local_console {
	uv_mutex_t lock; /* protects the fields up to the blank line */
	struct console_session session;
	bool is_ending;

	struct site *site;
	const struct options *options;
	struct jobs *jobs;
	char user[USER_BYTES];
	/* a file with the token, for the browser; "" if there is none */
	char redirect[FILE_PATH_BYTES];
	uv_loop_t loop;
	uv_timer_t tick;
	uv_thread_t thread;
	struct host_requests *requests;
};

struct body {
	size_t length;
	char bytes[WORDS_BODY_BYTES];
};

/* --- responses */

/* Sends the response, and releases it. */
static enum MHD_Result send_response(const struct console_call *call, unsigned status,
                                     const char *type, struct MHD_Response *response)
{
	if (response == NULL)
		return MHD_NO; /* closes the connection */
	(void)MHD_add_response_header(response, "Content-Type", type);
	(void)MHD_add_response_header(response, "Cache-Control", "no-store");
	(void)MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
	if (status == MHD_HTTP_UNAUTHORIZED)
		(void)MHD_add_response_header(response, "WWW-Authenticate", "Bearer");
	const enum MHD_Result result = MHD_queue_response(call->connection, status, response);
	MHD_destroy_response(response);
	return result;
}

static struct MHD_Response *response_of(const char *text)
{
	return text == NULL ? NULL
	                    : MHD_create_response_from_buffer(strlen(text), (void *)(uintptr_t)text,
	                                                      MHD_RESPMEM_MUST_COPY);
}

static enum MHD_Result send_text(const struct console_call *call, unsigned status, const char *text)
{
	return send_response(call, status, "text/plain; charset=utf-8", response_of(text));
}

static const char *header(const struct console_call *call, const char *name)
{
	return MHD_lookup_connection_value(call->connection, MHD_HEADER_KIND, name);
}

/* --- requests; these functions run under the lock */

static enum MHD_Result answer_site(struct local_console *console, struct console_call *call)
{
	return site_answer(console->site, call->connection, call->method, call->path);
}

static enum MHD_Result answer_session(struct local_console *console, struct console_call *call)
{
	if (!session_open(&console->session, header(call, "Authorization"), platform_now()))
		return send_text(
		    call, MHD_HTTP_FORBIDDEN,
		    "this console link is wrong or has been used; start the console again");
	cJSON *json = cJSON_CreateObject();

	json_text(json, "session", console->session.secret, true);
	json_text(json, "user", console->user, true);
	json_bool(json, "windows", CONSOLE_IS_WINDOWS);
	char *text = cJSON_PrintUnformatted(json);
	struct MHD_Response *response = response_of(text);
	cJSON_free(text);
	cJSON_Delete(json);
	return send_response(call, MHD_HTTP_OK, "application/json", response);
}

static enum MHD_Result answer_alive(struct local_console *console, struct console_call *call)
{
	console->session.used = platform_now();
	return send_text(call, MHD_HTTP_NO_CONTENT, "");
}

static enum MHD_Result answer_abandon(struct local_console *console, struct console_call *call)
{
	jobs_abandon_dry_runs(console->jobs);
	return send_text(call, MHD_HTTP_NO_CONTENT, "");
}

static enum MHD_Result answer_run(struct local_console *console, struct console_call *call)
{
	const struct body *body = *call->request;
	struct words words;
	struct error error;
	const enum code code = words_read(body->bytes, body->length, &words, &error);

	console->session.used = platform_now();
	if (code != CODE_OK)
		return send_text(call,
		                 code == CODE_DENIED ? MHD_HTTP_FORBIDDEN : MHD_HTTP_BAD_REQUEST,
		                 error.text);
	if (console->is_ending)
		return send_text(call, MHD_HTTP_SERVICE_UNAVAILABLE,
		                 "the web console is shutting down; start it again");
	struct MHD_Response *response = jobs_start(console->jobs, &words, call->connection);
	if (response == NULL)
		return send_text(call, MHD_HTTP_SERVICE_UNAVAILABLE,
		                 "too many commands are running; wait for one to finish");
	call->is_streamed = true;
	return send_response(call, MHD_HTTP_OK, "application/x-ndjson", response);
}

/* What a route requires of a request; each level includes those before it. The page itself needs
 * only loopback, because it is opened from elsewhere: by a link, or by the file that holds the
 * token. */
enum need { NEEDS_LOOPBACK, NEEDS_ORIGIN, NEEDS_SESSION };

static const struct route {
	const char *method, *path;
	enum need need;
	enum MHD_Result (*answer)(struct local_console *console, struct console_call *call);
} routes[] = {
    {"GET", "/", NEEDS_LOOPBACK, answer_site},
    {"POST", "/session", NEEDS_ORIGIN, answer_session},
    {"GET", "/events", NEEDS_SESSION, answer_site},
    {"GET", "/outages", NEEDS_SESSION, answer_site},
    {"POST", "/run", NEEDS_SESSION, answer_run},
    {"POST", "/abandon", NEEDS_SESSION, answer_abandon},
    {"POST", "/alive", NEEDS_SESSION, answer_alive},
};

static const struct route *find_route(const struct console_call *call)
{
	for (size_t i = 0; i < sizeof routes / sizeof *routes; i++)
		if (strcmp(routes[i].method, call->method) == 0 &&
		    strcmp(routes[i].path, call->path) == 0)
			return &routes[i];
	return NULL;
}

static enum MHD_Result answer(struct local_console *console, struct console_call *call)
{
	const struct route *route = find_route(call);
	const enum need need = route != NULL ? route->need : NEEDS_SESSION;
	const char *host = header(call, "Host");

	if (!session_is_local(host))
		return send_text(call, MHD_HTTP_MISDIRECTED_REQUEST,
		                 "request refused: the web console answers only as localhost or "
		                 "under a loopback address");
	if (need >= NEEDS_ORIGIN &&
	    session_is_foreign(host, header(call, "Origin"), header(call, "Sec-Fetch-Site")))
		return send_text(
		    call, MHD_HTTP_FORBIDDEN,
		    "request refused: the web console answers only requests from its own page");
	if (need >= NEEDS_SESSION &&
	    !session_admits(&console->session, header(call, "Authorization"), platform_now()))
		return send_text(
		    call, MHD_HTTP_UNAUTHORIZED,
		    "the web console does not know this session; start the console again");
	if (route == NULL)
		return send_text(call, MHD_HTTP_NOT_FOUND, "the console has no such page");
	return route->answer(console, call);
}

/* The first call for a request carries the headers, the following calls the body, and the last call
 * nothing. */
enum MHD_Result local_console_answer(struct local_console *console, struct console_call *call)
{
	struct body *body = *call->request;
	const size_t length = *call->upload_length;

	if (body == NULL) {
		const char *announced = header(call, "Content-Length");

		if (announced != NULL && strtoul(announced, NULL, 10) > WORDS_BODY_BYTES)
			return send_text(call, TOO_LARGE,
			                 "the request is too long for the web console");
		*call->request = calloc(1, sizeof *body);
		return *call->request != NULL ? MHD_YES : MHD_NO;
	}
	if (length > sizeof body->bytes - body->length)
		return MHD_NO;
	if (length > 0) {
		memcpy(body->bytes + body->length, call->upload, length);
		body->length += length;
		*call->upload_length = 0;
		return MHD_YES;
	}
	uv_mutex_lock(&console->lock);
	const enum MHD_Result result = answer(console, call);
	uv_mutex_unlock(&console->lock);
	return result;
}

/* --- starting and stopping */

static void remove_redirect(struct local_console *console)
{
	if (console->redirect[0] != '\0')
		(void)platform_file_remove(console->redirect);
	console->redirect[0] = '\0';
}

/* Exits the process. The lock is held, so no command can begin. _Exit is used because other threads
 * still use what `exit` would clean up. */
static void end(struct local_console *console)
{
	const struct console_session *session = &console->session;

	remove_redirect(console);
	if (console->is_ending)
		(void)fputs("failoverd-web: the console has ended\n", stderr);
	else
		(void)fprintf(stderr, "failoverd-web: the console has ended: %s for %s\n",
		              session->is_open ? "it was idle"
		                               : "nobody opened its link in a browser",
		              span_string(session_limit(session)).text);
	(void)fflush(stderr);
	_Exit(EXIT_DONE);
}

static void on_tick(uv_timer_t *tick)
{
	struct local_console *console = tick->data;

	uv_mutex_lock(&console->lock);
	if (console->session.is_open)
		remove_redirect(console);
	if (jobs_are_busy(console->jobs))
		console->session.used = platform_now();
	else if (console->is_ending || session_is_over(&console->session, platform_now()))
		end(console);
	uv_mutex_unlock(&console->lock);
}

/* On a request to stop, the console waits for its commands, because a command whose output nobody
 * reads would die at its next line. */
static void on_asked(void *context, enum host_request request)
{
	struct local_console *console = context;

	(void)request;
	uv_mutex_lock(&console->lock);
	console->is_ending = true;
	uv_mutex_unlock(&console->lock);
	jobs_report(console->jobs);
}

static void make_secret(char secret[SESSION_SECRET_BYTES])
{
	unsigned char bytes[SESSION_SECRET_BYTES / 2];

	randombytes_buf(bytes, sizeof bytes);
	(void)sodium_bin2hex(secret, SESSION_SECRET_BYTES, bytes, sizeof bytes);
}

enum code local_console_open(struct local_console **console, struct site *site,
                             const struct options *options, struct error *error)
{
	/* HOST_RELOAD also stops the console, because a closed terminal sends that request. */
	const unsigned endings = HOST_STOP | HOST_INTERRUPT | HOST_RELOAD;

	if (client_check_commands(options->run_dir, error) != CODE_OK)
		return error_wrap(
		    error, "the web console needs permission to send commands to the daemon");
	struct local_console *made = *console = calloc(1, sizeof *made);

	if (made == NULL || sodium_init() < 0 || uv_mutex_init(&made->lock) != 0 ||
	    uv_loop_init(&made->loop) != 0)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->site = site;
	made->options = options;
	console_user(made->user, sizeof made->user);
	platform_no_core_dumps();
	(void)platform_outlive_readers(true);
	make_secret(made->session.token);
	make_secret(made->session.secret);
	made->session.idle = option_span(options, &web_idle);
	made->session.used = platform_now();
	if (jobs_open(&made->jobs, &made->loop, options, error) != CODE_OK)
		return error->code;
	return host_requests_open(&made->requests, &made->loop, endings, on_asked, made, error);
}

static void run_loop(void *context)
{
	struct local_console *console = context;

	(void)uv_run(&console->loop, UV_RUN_DEFAULT);
}

enum code local_console_begin(struct local_console *console, const char *authority,
                              struct error *error)
{
	char url[URL_BYTES];

	(void)snprintf(url, sizeof url, "http://%s/#token=%s", authority, console->session.token);
	(void)fprintf(stderr,
	              "failoverd-web: this link opens the console once, with the rights of user "
	              "%s. The console ends when it has been idle for %s, or with Ctrl-C.\n",
	              console->user, span_string(console->session.idle).text);
	if (option_is_set(console->options, &web_open) &&
	    console_open_browser(&console->loop, url, console->redirect, error) != CODE_OK)
		(void)fprintf(stderr,
		              "failoverd-web: %s; open the console's link in a browser yourself\n",
		              error->text);
	(void)fflush(stderr);
	(void)printf("%s\n", url);
	(void)fflush(stdout);
	(void)uv_timer_init(&console->loop, &console->tick);
	console->tick.data = console;
	(void)uv_timer_start(&console->tick, on_tick, TICK_MS, TICK_MS);
	const int failed = uv_thread_create(&console->thread, run_loop, console);
	if (failed == 0)
		return CODE_OK;
	remove_redirect(console);
	return error_set(error, CODE_SYSTEM, "cannot start a thread: %s", uv_strerror(failed));
}
