/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One function for each column.
 */
#include "daemon/cli/check_columns.h"

#include <stdio.h>
#include <string.h>

enum { MILLION = 1000000 };

const cJSON *check_own_document(const cJSON *found)
{
	return view_get(view_named(view_get(found, "members"), view_text(found, "self", "?")),
	                "document");
}

double check_takeover_ms(const cJSON *found, const cJSON *role)
{
	const cJSON *member;
	double longest = 0;

	cJSON_ArrayForEach(member, view_get(found, "members"))
	{
		const cJSON *theirs = view_named(view_get(view_get(member, "document"), "roles"),
		                                 view_text(role, "name", "?"));
		const cJSON *gated = view_get(theirs, "gated_takeover_ms");

		if (!cJSON_IsNumber(gated))
			return view_number(role, "takeover_ms");
		if (cJSON_GetNumberValue(gated) > longest)
			longest = cJSON_GetNumberValue(gated);
	}
	return longest;
}

bool check_config_differs(const cJSON *found, const cJSON *member)
{
	const char *ours = view_text(check_own_document(found), "config", "");

	return view_is(member, "ok") &&
	       strcmp(view_text(view_get(member, "document"), "config", ""), ours) != 0;
}

void check_members_text(const cJSON *found, const cJSON *finding, char *out, size_t size)
{
	const int all = cJSON_GetArraySize(view_get(found, "members"));
	const cJSON *names = view_get(finding, "members"), *name;
	size_t used = 0;

	out[0] = '\0';
	if (all > 1 && cJSON_GetArraySize(names) == all) {
		(void)snprintf(out, size, "every member");
		return;
	}
	cJSON_ArrayForEach(name, names)
	{
		if (used < size)
			used += (size_t)snprintf(out + used, size - used, "%s%s",
			                         used > 0 ? ", " : "", cJSON_GetStringValue(name));
	}
}

static void version_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	(void)found;
	(void)snprintf(out, VIEW_CELL_BYTES, "%s",
	               view_text(view_get(member, "document"), "version", "?"));
}

static void clock_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	const double ahead = view_number(member, "clock_ahead_us");

	(void)found;
	if (ahead >= MILLION || ahead <= -MILLION)
		(void)snprintf(out, VIEW_CELL_BYTES, "%+.1f s", ahead / MILLION);
	else
		(void)snprintf(out, VIEW_CELL_BYTES, "%+d ms", (int)ahead / 1000);
}

/* "5/6": heartbeats arrive on 5 of the 6 paths from the others. */
static void hears_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	const cJSON *other, *path;
	int heard = 0, all = 0;

	(void)found;
	cJSON_ArrayForEach(other, view_get(view_get(member, "document"), "hears"))
	{
		all += cJSON_GetArraySize(view_get(other, "paths"));
		cJSON_ArrayForEach(path, view_get(other, "paths")) heard += cJSON_IsTrue(path);
	}
	(void)snprintf(out, VIEW_CELL_BYTES, "%d/%d", heard, all);
}

static void config_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	(void)snprintf(out, VIEW_CELL_BYTES, "%s",
	               check_config_differs(found, member) ? "differs" : "same");
}

static void check_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	const cJSON *check = view_get(view_get(member, "document"), "check");
	const int missing = cJSON_GetArraySize(view_get(check, "missing"));
	const int warnings = cJSON_GetArraySize(view_get(check, "warnings"));

	(void)found;
	if (missing > 0)
		(void)snprintf(out, VIEW_CELL_BYTES, "%d lack", missing);
	else if (warnings > 0)
		(void)snprintf(out, VIEW_CELL_BYTES, "%d warn", warnings);
	else
		(void)snprintf(out, VIEW_CELL_BYTES, "%s",
		               cJSON_IsNumber(view_get(check, "ago_ms")) ? "ok" : "not yet");
}

static void layers_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	const cJSON *layer;
	size_t used = 0;

	(void)found;
	out[0] = '\0';
	cJSON_ArrayForEach(layer, view_get(view_get(member, "document"), "layers"))
	{
		if (cJSON_IsString(layer) && used < VIEW_CELL_BYTES)
			used += (size_t)snprintf(out + used, VIEW_CELL_BYTES - used, "%s%s",
			                         used > 0 ? " " : "", cJSON_GetStringValue(layer));
	}
}

const struct check_column check_columns[CHECK_COLUMNS] = {
    {"VERSION", 8, version_text}, {"CLOCK", 9, clock_text}, {"HEARS", 7, hears_text},
    {"CONFIG", 7, config_text},   {"CHECK", 9, check_text}, {"LAYERS", 0, layers_text},
};
