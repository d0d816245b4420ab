/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Long pages are written once for each document, short answers for each request.
 */
#include "daemon/web/site.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/base/buffer.h"
#include "daemon/cli/view_values.h"
#include "daemon/control/watchers.h"
#include "daemon/platform/platform.h"
#include "daemon/web/dashboard.h"
#include "daemon/web/events.h"
#include "daemon/web/history.h"
#include "daemon/web/metrics.h"
#include "daemon/web/openmetrics.h"
#include "daemon/web/verdicts.h"

enum { WHY_BYTES = 256 };

/* The same series in each format. Both are owned; NULL: there was no memory. */
struct metrics_pages {
	struct MHD_Response *plain, *open;
};

struct site {
	uv_mutex_t lock; /* of what follows, up to the blank line; only one thread publishes */
	cJSON *status;   /* owned; NULL: the daemon does not answer */
	struct instant valid_until;
	struct metrics_pages metrics; /* of `status` */

	struct MHD_Response *dashboard;
	struct metrics_pages no_metrics;
	struct events *events;
	cJSON *last; /* owned, or `status`: to compare the next one with */
	char why[WHY_BYTES];
	struct history history;
};

/* --- responses */

static void set_header(struct MHD_Response *response, const char *name, const char *value)
{
	(void)MHD_add_response_header(response, name, value);
}

/* Takes the text out of the buffer. NULL without memory. */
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

static struct metrics_pages make_metrics(const cJSON *status)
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

/* --- what the daemon says */

enum code site_open(struct site **site, struct error *error)
{
	struct site *made = calloc(1, sizeof *made);

	if (made == NULL || uv_mutex_init(&made->lock) != 0 ||
	    (made->events = events_open()) == NULL ||
	    (made->dashboard = make_dashboard()) == NULL ||
	    !is_made(made->no_metrics = make_metrics(NULL)))
		return error_set(error, CODE_SYSTEM, "out of memory");
	*site = made;
	return CODE_OK;
}

static void set_time(struct history *history)
{
	uv_timeval64_t now = {0};

	(void)uv_gettimeofday(&now);
	history->unix_ms = now.tv_sec * 1000 + now.tv_usec / 1000;
}

/* `status` and what goes with it replace what was there. */
static void replace(struct site *site, cJSON *status)
{
	const struct metrics_pages metrics =
	    status != NULL ? make_metrics(status) : (struct metrics_pages){0};
	struct metrics_pages old;

	uv_mutex_lock(&site->lock);
	old = site->metrics;
	site->metrics = metrics;
	site->status = status;
	/* Both on the clock of this host. */
	site->valid_until =
	    instant_plus((struct instant){0}, span_ms((int64_t)view_number(status, "clock_ms") +
	                                              3 * WATCHERS_REPEAT_MS));
	uv_mutex_unlock(&site->lock);
	if (old.plain != NULL)
		MHD_destroy_response(old.plain);
	if (old.open != NULL)
		MHD_destroy_response(old.open);
}

static void tell_browsers(struct site *site)
{
	cJSON *json = cJSON_CreateObject();
	char *text;

	(void)cJSON_AddItemToObject(json, "history", history_json(&site->history));
	if (site->status != NULL)
		(void)cJSON_AddItemReferenceToObject(json, "status", site->status);
	else
		(void)cJSON_AddStringToObject(json, "lost", site->why);
	text = cJSON_PrintUnformatted(json);
	cJSON_Delete(json);
	if (text != NULL)
		events_publish(site->events, text, strlen(text));
	cJSON_free(text);
}

void site_publish(struct site *site, cJSON *status)
{
	cJSON *last = site->last;

	set_time(&site->history);
	if (site->status == NULL && last != NULL)
		history_note(&site->history, false, "the daemon of this host answers again");
	if (last != NULL)
		history_compare(&site->history, last, status);
	replace(site, status);
	site->last = status;
	cJSON_Delete(last);
	tell_browsers(site);
}

void site_lose(struct site *site, const char *why)
{
	set_time(&site->history);
	if (site->status != NULL)
		history_note(&site->history, true, "the daemon of this host does not answer");
	(void)snprintf(site->why, sizeof site->why, "%s", why);
	replace(site, NULL);
	tell_browsers(site);
}

/* --- requests */

/* Sends it, and lets go of it. */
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
		buffer_add(&text, "too many browsers at once\n");
		return send_text(connection, MHD_HTTP_SERVICE_UNAVAILABLE, &text);
	}
	set_header(response, "Content-Type", "text/event-stream");
	set_header(response, "Cache-Control", "no-store");
	return send_response(connection, MHD_HTTP_OK, response);
}

/* What depends on the document, under the lock. False: there is no such page. */
static bool answer_status(struct site *site, struct MHD_Connection *connection, const char *path,
                          enum MHD_Result *result)
{
	static const char role[] = "/role/";
	const struct instant now = platform_now();
	const cJSON *status = instant_before(now, site->valid_until) ? site->status : NULL;
	struct buffer text = {0};

	if (strcmp(path, "/metrics") == 0) {
		const struct metrics_pages pages =
		    status != NULL && is_made(site->metrics) ? site->metrics : site->no_metrics;
		const bool is_open = openmetrics_is_preferred(
		    MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Accept"));

		*result =
		    MHD_queue_response(connection, MHD_HTTP_OK, is_open ? pages.open : pages.plain);
	} else if (strcmp(path, "/healthz") == 0) {
		const unsigned code = verdicts_health(status, &text);

		*result = send_text(connection, code, &text);
	} else if (strncmp(path, role, strlen(role)) == 0) {
		const unsigned code = verdicts_role(status, path + strlen(role), now, &text);

		*result = send_text(connection, code, &text);
	} else {
		return false;
	}
	return true;
}

enum MHD_Result site_answer(struct site *site, struct MHD_Connection *connection,
                            const char *method, const char *path)
{
	struct buffer text = {0};
	enum MHD_Result result = MHD_NO;
	bool is_found;

	if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0) {
		buffer_add(&text, "nothing can be changed here\n");
		return send_text(connection, MHD_HTTP_METHOD_NOT_ALLOWED, &text);
	}
	if (strcmp(path, "/") == 0)
		return MHD_queue_response(connection, MHD_HTTP_OK, site->dashboard);
	if (strcmp(path, "/events") == 0)
		return answer_events(site, connection);
	uv_mutex_lock(&site->lock);
	is_found = answer_status(site, connection, path, &result);
	uv_mutex_unlock(&site->lock);
	if (is_found)
		return result;
	buffer_add(&text, "no such page; there are /, /metrics, /healthz and /role/NAME\n");
	return send_text(connection, MHD_HTTP_NOT_FOUND, &text);
}
