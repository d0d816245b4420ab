/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Passes on what a driver says about its progress: to the copy's text in the status, to the log,
 * and to the resource that waits for the copy.
 */
#include <string.h>

#include "config/text.h"
#include "daemon/replica/copy.h"
#include "proto/replica/copy.h"

/* Brief work is not logged. */
constexpr int64_t LOG_FIRST_MS = 1000;
constexpr int64_t LOG_EVERY_MS = 10000;

void copy_log_progress(struct copy *copy)
{
	if (copy->log_progress_at.ns == 0 || instant_before(platform_now(), copy->log_progress_at))
		return;
	copy->log_progress_at = instant_plus(platform_now(), span_ms(LOG_EVERY_MS));
	log_write(copy->settings->log, LEVEL_INFO, "resource %s: %s", copy->name, copy->progress);
}

void copy_progressed(void *context)
{
	struct copy *copy = context;
	/* A status reports the progress of a start that has outlasted its verb. */
	const enum copy_verb verb = copy->verb == VERB_STATUS ? VERB_START : copy->verb;
	char text[DETAIL_BYTES], shown[DETAIL_BYTES] = "";

	if (verb == VERB_REBUILD)
		return;
	driver_progress(copy->driver, text);
	text_append(shown, sizeof shown, "%s: %s", verb_word(verb), text);
	plain_make(shown); /* the truncated text may end within a UTF-8 character */
	if (copy->verb == VERB_STATUS && strcmp(shown, copy->progress) == 0)
		return;
	memcpy(copy->progress, shown, sizeof shown);
	/* The log has the progress of a role's start already. */
	if ((verb == VERB_PROMOTE && copy->goal == GOAL_PRIMARY) ||
	    (verb == VERB_START && copy->goal == GOAL_PROMOTE))
		copy->client->progressed(copy->client->resource, text);
	else if (copy->log_progress_at.ns == 0)
		copy->log_progress_at = instant_plus(platform_now(), span_ms(LOG_FIRST_MS));
}

void copy_end_progress(struct copy *copy, const struct driver_result *result)
{
	if (result->has_status && result->status.state == COPY_STARTING &&
	    copy->verb != VERB_REBUILD)
		return;
	copy->progress[0] = '\0';
	copy->log_progress_at = (struct instant){};
}
