/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A lease that the document tells of counts until it expires, whatever became of the daemon since:
 * so an owner that is lost says no before another node says yes.
 */
#include "daemon/web/verdicts.h"

#include <string.h>

#include "daemon/cli/view_values.h"

enum { OK = 200, NOT_FOUND = 404, UNAVAILABLE = 503 };

static void add_sentences(struct buffer *text, const cJSON *list)
{
	const cJSON *sentence;

	cJSON_ArrayForEach(sentence, list) buffer_add(text, "%s\n", cJSON_GetStringValue(sentence));
}

unsigned verdicts_health(const cJSON *status, struct buffer *text)
{
	if (status == NULL) {
		buffer_add(text, "the daemon of this host does not answer\n");
		return UNAVAILABLE;
	}
	if (!view_is(status, "healthy")) {
		buffer_add(text, "not healthy\n");
		add_sentences(text, view_get(status, "problems"));
		return UNAVAILABLE;
	}
	buffer_add(text, view_is(status, "degraded") ? "degraded\n" : "healthy\n");
	add_sentences(text, view_get(status, "risks"));
	return OK;
}

static bool has_lease(const cJSON *status, const cJSON *role, struct instant now)
{
	const double until = view_number(status, "clock_ms") + view_number(role, "lease_left_ms");

	return strcmp(view_text(role, "claim", ""), "holding") == 0 &&
	       (double)(now.ns / span_ms(1).ns) < until;
}

unsigned verdicts_role(const cJSON *status, const char *name, struct instant now,
                       struct buffer *text)
{
	const cJSON *role = view_named(view_get(status, "roles"), name);
	const char *owner = view_text(role, "owner", ""), *phase = view_text(role, "phase", "down");
	const bool is_here = strcmp(owner, view_text(status, "self", "?")) == 0;
	const char *missing = is_here ? view_missing(role) : NULL;

	if (status == NULL)
		return verdicts_health(status, text);
	if (role == NULL) {
		buffer_add(text, "no such role\n");
		return NOT_FOUND;
	}
	if (is_here && strcmp(phase, "up") == 0 && missing == NULL &&
	    has_lease(status, role, now)) {
		buffer_add(text, "up here\n");
		return OK;
	}
	if (view_is(role, "owner_unknown"))
		buffer_add(text, "owner unknown: no quorum here\n");
	else if (owner[0] == '\0')
		buffer_add(text, "no owner\n");
	else if (missing != NULL)
		buffer_add(text, "%s is not up on %s\n", missing, owner);
	else if (is_here && strcmp(phase, "up") == 0)
		buffer_add(text, "the lease of this host has expired\n");
	else
		buffer_add(text, "%s on %s\n", phase, owner);
	return UNAVAILABLE;
}
