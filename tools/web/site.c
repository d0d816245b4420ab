/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The pages of failoverd-web. Long ones are rendered once for each status document, short ones for
 * each request.
 */
#include "tools/web/site.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/base/buffer.h"
#include "daemon/control/watch.h"
#include "daemon/platform/platform.h"
#include "tools/client/document.h"
#include "tools/web/hosts.h"
#include "tools/web/metrics.h"
#include "tools/web/outages.h"

/* Server-sent events (https://html.spec.whatwg.org/multipage/server-sent-events.html). A slow
 * browser skips to the latest event, and holds one text in memory. An idle stream is suspended;
 * suspending and resuming happen under the lock, so no wake-up is lost. */

enum { EVENTS_STREAMS_MAX = 32 };

enum { BLOCK_BYTES = 16 * 1024 };

/* One event, in the form in which it is sent. */
struct news {
	unsigned users; /* a reference count, under the lock; the last user frees the event */
	size_t length;
	char text[];
};

struct stream {
	struct events *events;             /* borrowed, as is `connection` */
	struct MHD_Connection *connection; /* NULL if the slot is free */
	struct news *sending;              /* NULL if all events up to `taken` have been sent */
	size_t sent;
	uint64_t taken;
	bool is_suspended;
};

struct events {
	uv_mutex_t lock;
	struct news *latest;
	uint64_t count;
	struct stream streams[EVENTS_STREAMS_MAX];
};

static void let_go(struct news *news)
{
	if (news != NULL && --news->users == 0)
		free(news);
}

/* Creates the event source, which lives as long as the process. Returns NULL if out of memory. */
static struct events *events_open(void)
{
	struct events *events = calloc(1, sizeof *events);

	if (events != NULL && uv_mutex_init(&events->lock) == 0)
		return events;
	free(events);
	return NULL;
}

/* Sends `text`, which has no line ends, to every stream, now or once it has read the previous one.
 * Thread-safe. */
static void events_publish(struct events *events, const char *text, size_t length)
{
	static const char before[] = "data: ", behind[] = "\n\n";
	struct news *news = malloc(sizeof *news + length + sizeof before + sizeof behind);

	if (news == NULL)
		return;
	news->users = 1;
	memcpy(news->text, before, strlen(before));
	memcpy(news->text + strlen(before), text, length);
	memcpy(news->text + strlen(before) + length, behind, strlen(behind));
	news->length = strlen(before) + length + strlen(behind);
	uv_mutex_lock(&events->lock);
	let_go(events->latest);
	events->latest = news;
	events->count++;
	for (unsigned i = 0; i < EVENTS_STREAMS_MAX; i++) {
		struct stream *stream = &events->streams[i];

		if (!stream->is_suspended)
			continue;
		stream->is_suspended = false;
		MHD_resume_connection(stream->connection);
	}
	uv_mutex_unlock(&events->lock);
}

static ssize_t read_stream(void *context, uint64_t position, char *out, size_t size)
{
	struct stream *stream = context;
	struct events *events = stream->events;
	size_t length = 0;

	(void)position;
	uv_mutex_lock(&events->lock);
	if (stream->sending == NULL && stream->taken != events->count) {
		stream->sending = events->latest;
		stream->sending->users++;
		stream->sent = 0;
		stream->taken = events->count;
	}
	if (stream->sending == NULL) {
		stream->is_suspended = true;
		MHD_suspend_connection(stream->connection);
	} else {
		length = stream->sending->length - stream->sent;
		length = length < size ? length : size;
		memcpy(out, stream->sending->text + stream->sent, length);
		stream->sent += length;
		if (stream->sent == stream->sending->length) {
			let_go(stream->sending);
			stream->sending = NULL;
		}
	}
	uv_mutex_unlock(&events->lock);
	return (ssize_t)length;
}

static void end_stream(void *context)
{
	struct stream *stream = context;
	struct events *events = stream->events;

	uv_mutex_lock(&events->lock);
	let_go(stream->sending);
	*stream = (struct stream){0};
	uv_mutex_unlock(&events->lock);
}

/* Opens a stream for a connection; NULL if there are too many. */
static struct MHD_Response *events_stream(struct events *events, struct MHD_Connection *connection)
{
	struct MHD_Response *response = NULL;
	struct stream *stream = NULL;

	uv_mutex_lock(&events->lock);
	for (unsigned i = 0; i < EVENTS_STREAMS_MAX && stream == NULL; i++) {
		if (events->streams[i].connection == NULL)
			stream = &events->streams[i];
	}
	if (stream != NULL)
		*stream = (struct stream){.events = events, .connection = connection};
	uv_mutex_unlock(&events->lock);
	if (stream == NULL)
		return NULL;
	response = MHD_create_response_from_callback(MHD_SIZE_UNKNOWN, BLOCK_BYTES, read_stream,
	                                             stream, end_stream);
	if (response == NULL)
		end_stream(stream);
	return response;
}

/* Health checks. A lease in the document counts until it expires, whatever has become of the
 * daemon, so a lost owner fails its check before another node passes. */

enum { OK = 200, NOT_FOUND = 404, UNAVAILABLE = 503 };

static void add_sentences(struct buffer *text, struct text_list sentences)
{
	FOR_EACH (sentence, sentences)
		buffer_add(text, "%s\n", *sentence);
}

/* Returns 200 if the cluster is healthy, even if degraded, and otherwise 503. Here and below,
 * `status` is NULL if the daemon does not answer. */
static unsigned verdicts_health(const struct status *status, struct buffer *text)
{
	if (status == NULL) {
		buffer_add(text, "the daemon of this host does not answer\n");
		return UNAVAILABLE;
	}
	if (!status->healthy) {
		buffer_add(text, "not healthy\n");
		add_sentences(text, status->problems);
		return UNAVAILABLE;
	}
	buffer_add(text, status->degraded ? "degraded\n" : "healthy\n");
	add_sentences(text, status->risks);
	return OK;
}

static bool has_lease(const struct status *status, const struct status_role *role,
                      struct instant now)
{
	const double until = status->clock_ms + role->lease_left_ms;

	return role->claim == STATUS_ROLE_CLAIM_HOLDING && (double)(now.ns / span_ms(1).ns) < until;
}

unsigned verdicts_role(const struct status *status, const char *name, struct instant now,
                       struct buffer *text)
{
	if (status == NULL)
		return verdicts_health(status, text);
	const struct status_role *role = status_role_named(&status->roles, name);
	const char *owner = role->owner;
	const bool is_here = text_is_set(owner) && strcmp(owner, status->self) == 0;
	const char *missing = is_here ? view_missing(role) : NULL;

	if (!role->is_present) {
		buffer_add(text, "no such role\n");
		return NOT_FOUND;
	}
	if (is_here && role->phase == STATUS_ROLE_PHASE_UP && missing == NULL &&
	    has_lease(status, role, now)) {
		buffer_add(text, "up here\n");
		return OK;
	}
	if (role->owner_unknown)
		buffer_add(text, "the role's owner is unknown: this host has no quorum\n");
	else if (owner[0] == '\0')
		buffer_add(text, "no owner\n");
	else if (missing != NULL)
		buffer_add(text, "resource %s is not up on node %s\n", missing, owner);
	else if (is_here && role->phase == STATUS_ROLE_PHASE_UP)
		buffer_add(text, "this host's lease on the role has expired\n");
	else
		buffer_add(text, "%s on %s\n", text_or(role->phase_text, "down"), owner);
	return UNAVAILABLE;
}

enum { WHY_BYTES = 256 };

/* The same metrics in both formats. Each response is owned, and is NULL if memory ran out. */
struct metrics_pages {
	struct MHD_Response *plain, *open;
};

struct site {
	uv_mutex_t lock; /* protects the fields up to the blank line; only one thread publishes */
	struct status *status; /* owned; NULL if the daemon does not answer */
	struct instant valid_until;
	struct metrics_pages metrics; /* rendered from `status` */

	struct host_names hosts;
	struct MHD_Response *dashboard;
	struct metrics_pages no_metrics;
	struct events *events;
	struct outages *outages;
	char why[WHY_BYTES];
};

/* --- responses */

static void set_header(struct MHD_Response *response, const char *name, const char *value)
{
	(void)MHD_add_response_header(response, name, value);
}

/* Makes a response from the buffer's text, and clears the buffer. Returns NULL if out of memory. */
static struct MHD_Response *make_response(struct buffer *buffer, const char *type)
{
	struct MHD_Response *response = NULL;

	if (!buffer->has_failed)
		response = MHD_create_response_from_buffer(buffer->length, buffer->text,
		                                           MHD_RESPMEM_MUST_COPY);
	buffer_clear(buffer);
	if (response == NULL)
		return NULL;
	set_header(response, "Content-Type", type);
	set_header(response, "Cache-Control", "no-store");
	set_header(response, "X-Content-Type-Options", "nosniff");
	return response;
}

static struct MHD_Response *make_format(struct buffer *buffer, const char *type)
{
	struct MHD_Response *response = make_response(buffer, type);

	if (response != NULL)
		set_header(response, "Vary", "Accept");
	return response;
}

static struct metrics_pages make_metrics(const struct status *status)
{
	struct buffer plain = {0}, open = {0};

	metrics_write(&plain, status);
	open.has_failed = plain.has_failed;
	if (!plain.has_failed)
		openmetrics_write(&open, plain.text);
	return (struct metrics_pages){
	    make_format(&plain, "text/plain; version=0.0.4; charset=utf-8"),
	    make_format(&open, "application/openmetrics-text; version=1.0.0; charset=utf-8")};
}

static bool is_made(struct metrics_pages pages)
{
	return pages.plain != NULL && pages.open != NULL;
}

static struct MHD_Response *make_dashboard(void)
{
	struct buffer buffer = {0};
	struct MHD_Response *response;

	buffer_add(&buffer, "%s", dashboard_page());
	response = make_response(&buffer, "text/html; charset=utf-8");
	if (response == NULL)
		return NULL;
	set_header(response, "Content-Security-Policy", dashboard_policy());
	set_header(response, "Referrer-Policy", "no-referrer");
	return response;
}

/* --- status documents */

enum code site_open(struct site **site, const char *hosts, const char *run_dir, struct error *error)
{
	struct site *made = calloc(1, sizeof *made);

	if (made == NULL || uv_mutex_init(&made->lock) != 0 ||
	    (made->events = events_open()) == NULL ||
	    (made->outages = outages_open(run_dir)) == NULL ||
	    (made->dashboard = make_dashboard()) == NULL ||
	    !is_made(made->no_metrics = make_metrics(NULL)))
		return error_set(error, CODE_SYSTEM, "out of memory");
	host_names_init(&made->hosts, hosts);
	*site = made;
	return CODE_OK;
}

/* Replaces the status and its metrics. Returns the previous status, which the caller frees. */
static struct status *replace(struct site *site, struct status *status)
{
	const struct metrics_pages metrics =
	    status != NULL ? make_metrics(status) : (struct metrics_pages){0};
	struct status *previous = site->status;
	struct metrics_pages old;

	outages_note_status(site->outages, status);
	uv_mutex_lock(&site->lock);
	old = site->metrics;
	site->metrics = metrics;
	site->status = status;
	/* The document's clock_ms and valid_until are both on this host's clock. */
	site->valid_until = instant_plus(
	    (struct instant){0},
	    span_ms((int64_t)(status != NULL ? status->clock_ms : 0) + 3 * WATCHERS_REPEAT_MS));
	uv_mutex_unlock(&site->lock);
	if (old.plain != NULL)
		MHD_destroy_response(old.plain);
	if (old.open != NULL)
		MHD_destroy_response(old.open);
	return previous;
}

static void notify_browsers(struct site *site)
{
	cJSON *json = cJSON_CreateObject();
	char *text;

	if (site->status != NULL)
		(void)cJSON_AddItemToObject(json, "status",
		                            cJSON_CreateObjectReference(site->status->json->child));
	else
		(void)cJSON_AddStringToObject(json, "lost", site->why);
	text = cJSON_PrintUnformatted(json);
	cJSON_Delete(json);
	if (text != NULL)
		events_publish(site->events, text, strlen(text));
	cJSON_free(text);
}

void site_publish(struct site *site, struct status *status)
{
	decode_free(replace(site, status));
	notify_browsers(site);
}

void site_lose(struct site *site, const char *why)
{
	(void)snprintf(site->why, sizeof site->why, "%s", why);
	decode_free(replace(site, NULL));
	notify_browsers(site);
}

/* --- requests */

/* Sends the response, and releases it. */
static enum MHD_Result send_response(struct MHD_Connection *connection, unsigned status,
                                     struct MHD_Response *response)
{
	enum MHD_Result result;

	if (response == NULL)
		return MHD_NO; /* closes the connection */
	result = MHD_queue_response(connection, status, response);
	MHD_destroy_response(response);
	return result;
}

static enum MHD_Result send_text(struct MHD_Connection *connection, unsigned status,
                                 struct buffer *text)
{
	return send_response(connection, status, make_response(text, "text/plain; charset=utf-8"));
}

static enum MHD_Result answer_events(struct site *site, struct MHD_Connection *connection)
{
	struct MHD_Response *response = events_stream(site->events, connection);
	struct buffer text = {0};

	if (response == NULL) {
		buffer_add(&text, "too many browsers at once are connected to the dashboard\n");
		return send_text(connection, MHD_HTTP_SERVICE_UNAVAILABLE, &text);
	}
	set_header(response, "Content-Type", "text/event-stream");
	set_header(response, "X-Accel-Buffering", "no"); /* or nginx would hold the events back */
	set_header(response, "Cache-Control", "no-store");
	return send_response(connection, MHD_HTTP_OK, response);
}

bool site_is_streaming(struct site *site, const struct MHD_Connection *connection)
{
	bool is_found = false;

	uv_mutex_lock(&site->events->lock);
	for (unsigned i = 0; i < EVENTS_STREAMS_MAX; i++)
		is_found |= site->events->streams[i].connection == connection;
	uv_mutex_unlock(&site->events->lock);
	return is_found;
}

/* Returns the status document, or NULL if there is none or it has expired. The caller holds the
 * lock. */
static const struct status *status_at(const struct site *site, struct instant now)
{
	return instant_before(now, site->valid_until) ? site->status : NULL;
}

static enum MHD_Result answer_metrics(struct site *site, struct MHD_Connection *connection)
{
	const bool is_open = openmetrics_is_preferred(
	    MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Accept"));

	uv_mutex_lock(&site->lock);
	const bool has_metrics = status_at(site, platform_now()) != NULL && is_made(site->metrics);
	const struct metrics_pages pages = has_metrics ? site->metrics : site->no_metrics;
	const enum MHD_Result result =
	    MHD_queue_response(connection, MHD_HTTP_OK, is_open ? pages.open : pages.plain);
	uv_mutex_unlock(&site->lock);
	return result;
}

/* Answers the health check of `role`, or of the cluster if `role` is NULL. */
static enum MHD_Result answer_check(struct site *site, struct MHD_Connection *connection,
                                    const char *role, bool has_text)
{
	struct buffer text = {0};

	uv_mutex_lock(&site->lock);
	const struct instant now = platform_now();
	const struct status *status = status_at(site, now);
	const unsigned code =
	    role == NULL ? verdicts_health(status, &text) : verdicts_role(status, role, now, &text);
	uv_mutex_unlock(&site->lock);
	if (!has_text)
		buffer_clear(&text);
	return send_text(connection, code, &text);
}

enum MHD_Result site_answer(struct site *site, struct MHD_Connection *connection,
                            const char *method, const char *path)
{
	static const char role[] = "/role/";
	const bool is_known = host_names_match(
	    &site->hosts, MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Host"));
	struct buffer text = {0};

	if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0) {
		buffer_add(&text, "the dashboard is read-only: nothing can be changed here\n");
		return send_text(connection, MHD_HTTP_METHOD_NOT_ALLOWED, &text);
	}
	/* Answer health checks under any host name: a load balancer may send the name of its
	 * service, and a refusal would take that service down. */
	if (strcmp(path, "/healthz") == 0)
		return answer_check(site, connection, NULL, is_known);
	if (strncmp(path, role, strlen(role)) == 0)
		return answer_check(site, connection, path + strlen(role), is_known);
	if (!is_known) {
		buffer_add(&text, "the dashboard does not answer under this host name; use the "
		                  "address, or add the name to --hosts\n");
		return send_text(connection, MHD_HTTP_MISDIRECTED_REQUEST, &text);
	}
	if (strcmp(path, "/") == 0)
		return MHD_queue_response(connection, MHD_HTTP_OK, site->dashboard);
	if (strcmp(path, "/events") == 0)
		return answer_events(site, connection);
	if (strcmp(path, "/outages") == 0)
		return outages_answer(site->outages, connection);
	if (strcmp(path, "/metrics") == 0)
		return answer_metrics(site, connection);
	buffer_add(&text, "no such page; there are /, /metrics, /healthz and /role/NAME\n");
	return send_text(connection, MHD_HTTP_NOT_FOUND, &text);
}
