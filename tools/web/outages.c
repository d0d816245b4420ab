/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A thread of its own fetches the journals and makes the page, without the lock, so that no other
 * request waits for it. Connections are suspended and resumed under the lock, so no wake-up is
 * lost.
 */
#include "tools/web/outages.h"

#include <stdlib.h>
#include <string.h>
#include <uv.h>

#include "daemon/base/buffer.h"
#include "daemon/io/wait.h"
#include "tools/history/inquiry.h"

enum { WAITERS_MAX = 32, PAUSE_MS = 1000 };

struct waiter {
	struct MHD_Connection *connection; /* borrowed; NULL if the slot is free */
	uint64_t needs; /* the value of outages.changes when the request arrived */
	bool is_resumed;
};

struct page {
	struct MHD_Response *response; /* owned; NULL if there is no page yet */
	unsigned code;
	uint64_t changes; /* the number of changes that the page includes */
};

struct outages {
	const char *run_dir;
	struct buffer seen; /* the last result of summarize; used only by the status thread */
	uv_mutex_t lock;    /* protects the fields below */
	uv_cond_t wake;
	uint64_t changes;
	bool is_wanted;
	struct page page;
	struct waiter waiters[WAITERS_MAX];
};

/* --- changes */

/* Summarizes the parts of the status that can begin, prolong or end an outage, and that decide
 * whose journals are available. */
static void summarize(const struct status *status, struct buffer *out)
{
	buffer_add(out, "%.0f %d", status->incarnation, status->quorum.seen);
	FOR_EACH (member, status->members)
		buffer_add(out, " %s", member->state_text);
	FOR_EACH (role, status->roles) {
		buffer_add(out, "\n%s %s %s %s %s %s", role->name, role->owner, role->phase_text,
		           role->epoch_text, role->wanted_text, role->planned_text);
		buffer_add(out, " %s %d %s", role->change.epoch_text, role->change.planned,
		           role->change.text);
		FOR_EACH (node, role->nodes)
			buffer_add(out, " %.0f", node->failures);
	}
}

/* Returns whether a resource has only just changed state. A restart in place may begin and end
 * between two documents, and then shows only in the resource's age, which is counted in whole
 * seconds. */
static bool has_young_resource(const struct status *status)
{
	FOR_EACH (role, status->roles)
		FOR_EACH (resource, role->resources)
			if (resource->since_ms.is_known && resource->since_ms.value < 1)
				return true;
	return false;
}

void outages_note_status(struct outages *outages, const struct status *status)
{
	struct buffer now = {0};
	static const struct status none;

	if (status == NULL)
		status = &none;
	summarize(status, &now);
	const bool is_same = !now.has_failed && outages->seen.text != NULL &&
	                     strcmp(now.text, outages->seen.text) == 0 &&
	                     !has_young_resource(status);

	buffer_clear(&outages->seen);
	outages->seen = now;
	uv_mutex_lock(&outages->lock);
	outages->changes += !is_same;
	uv_mutex_unlock(&outages->lock);
}

/* --- the thread */

static struct MHD_Response *make_response(const char *text, const char *type)
{
	struct MHD_Response *response = MHD_create_response_from_buffer(
	    strlen(text), (void *)(uintptr_t)text, MHD_RESPMEM_MUST_COPY);

	if (response == NULL)
		return NULL;
	(void)MHD_add_response_header(response, "Content-Type", type);
	(void)MHD_add_response_header(response, "Cache-Control", "no-store");
	(void)MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
	return response;
}

static struct page make_page(const char *run_dir, uint64_t changes)
{
	struct inquiry inquiry = {.run_dir = run_dir};
	struct page page = {NULL, MHD_HTTP_SERVICE_UNAVAILABLE, changes};
	cJSON *document = NULL;
	struct error error;

	inquiry_begin(&inquiry, INT64_MAX);
	if (inquiry_outages(&inquiry, 0, &document, &error) != CODE_OK)
		page.response = make_response(error.text, "text/plain; charset=utf-8");
	entries_free(&inquiry.entries);
	char *text = document != NULL ? cJSON_PrintUnformatted(document) : NULL;

	cJSON_Delete(document);
	if (text != NULL)
		page = (struct page){make_response(text, "application/json"), MHD_HTTP_OK, changes};
	cJSON_free(text);
	return page;
}

/* Installs a new page and resumes its waiters; the caller holds the lock. A connection that was
 * resumed for the previous page and has not returned is gone. */
static void publish(struct outages *outages, struct page page)
{
	if (outages->page.response != NULL)
		MHD_destroy_response(outages->page.response);
	outages->page = page;
	outages->is_wanted = false;
	for (unsigned i = 0; i < WAITERS_MAX; i++) {
		struct waiter *waiter = &outages->waiters[i];

		if (waiter->is_resumed)
			*waiter = (struct waiter){0};
		if (waiter->connection == NULL)
			continue;
		waiter->is_resumed = waiter->needs <= page.changes;
		outages->is_wanted |= !waiter->is_resumed;
		if (waiter->is_resumed)
			MHD_resume_connection(waiter->connection);
	}
}

static void work(void *context)
{
	struct outages *outages = context;

	for (;;) {
		uv_mutex_lock(&outages->lock);
		while (!outages->is_wanted)
			uv_cond_wait(&outages->wake, &outages->lock);
		const uint64_t changes = outages->changes;

		uv_mutex_unlock(&outages->lock);
		const struct page page = make_page(outages->run_dir, changes);

		uv_mutex_lock(&outages->lock);
		publish(outages, page);
		uv_mutex_unlock(&outages->lock);
		(void)wait_again(INSTANT_NEVER, PAUSE_MS);
	}
}

struct outages *outages_open(const char *run_dir)
{
	struct outages *outages = calloc(1, sizeof *outages);
	uv_thread_t thread;

	if (outages == NULL)
		return NULL;
	outages->run_dir = run_dir;
	if (uv_mutex_init(&outages->lock) == 0 && uv_cond_init(&outages->wake) == 0 &&
	    uv_thread_create(&thread, work, outages) == 0)
		return outages;
	free(outages);
	return NULL;
}

/* --- requests */

/* Returns the slot of a waiting connection, or a free slot if `connection` is NULL. */
static struct waiter *find_waiter(struct outages *outages, const struct MHD_Connection *connection)
{
	for (unsigned i = 0; i < WAITERS_MAX; i++)
		if (outages->waiters[i].connection == connection)
			return &outages->waiters[i];
	return NULL;
}

static enum MHD_Result refuse(struct MHD_Connection *connection)
{
	struct MHD_Response *response = make_response(
	    "too many requests are waiting for the outage list (/outages); try again later\n",
	    "text/plain; charset=utf-8");

	if (response == NULL)
		return MHD_NO;
	const enum MHD_Result result =
	    MHD_queue_response(connection, MHD_HTTP_SERVICE_UNAVAILABLE, response);

	MHD_destroy_response(response);
	return result;
}

enum MHD_Result outages_answer(struct outages *outages, struct MHD_Connection *connection)
{
	const struct page *page = &outages->page;
	enum MHD_Result result = MHD_YES;

	uv_mutex_lock(&outages->lock);
	struct waiter *returned = find_waiter(outages, connection),
		      *place = find_waiter(outages, NULL);

	if (returned != NULL || (page->code == MHD_HTTP_OK && page->changes == outages->changes)) {
		result = page->response != NULL
		             ? MHD_queue_response(connection, page->code, page->response)
		             : MHD_NO;
	} else if (place != NULL) {
		*place = (struct waiter){.connection = connection, .needs = outages->changes};
		outages->is_wanted = true;
		MHD_suspend_connection(connection);
		uv_cond_signal(&outages->wake);
	} else {
		/* a new page also frees the slots of connections that are gone */
		outages->is_wanted = true;
		uv_cond_signal(&outages->wake);
		result = refuse(connection);
	}
	if (returned != NULL)
		*returned = (struct waiter){0};
	uv_mutex_unlock(&outages->lock);
	return result;
}
