/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Looks things up in a status document. All results are borrowed from it.
 */
#include "tools/config/reports.h"

#include <stdio.h>

#include "daemon/platform/platform.h"
#include "tools/client/document.h"

const cJSON *report_role(const cJSON *status, const char *name)
{
	return json_named(json_get(status, "roles"), name);
}

const cJSON *report_own(const cJSON *status, const char *role)
{
	return view_node(report_role(status, role), json_string(status, "self", "?"));
}

void report_raise_to(struct span *span, double ms)
{
	if (span_ms((int64_t)ms).ns > span->ns)
		*span = span_ms((int64_t)ms);
}

bool report_has_failed_since(const cJSON *report, struct instant since)
{
	const cJSON *ago = json_get(report, "failed_ago_ms");

	return cJSON_IsNumber(ago) &&
	       ago->valuedouble * 1e6 <= (double)instant_since(platform_now(), since).ns;
}

bool report_is_critical(const cJSON *resource, const char *role)
{
	return json_equals(resource, "role", role) && json_is(resource, "critical");
}

const cJSON *report_missing(const cJSON *role)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(role, "resources"))
	{
		if (json_is(resource, "critical") && !json_equals(resource, "state", "up"))
			return resource;
	}
	return NULL;
}

const cJSON *report_unverified(const cJSON *status, const char *role)
{
	const cJSON *resource;

	cJSON_ArrayForEach(resource, json_get(status, "resources"))
	{
		const cJSON *due = json_get(resource, "unverified_ms");

		if (report_is_critical(resource, role) && cJSON_IsNumber(due) &&
		    cJSON_GetNumberValue(due) < MONITOR_MS)
			return resource;
	}
	return NULL;
}

double report_restarts(const cJSON *status, const char *role, const cJSON **worst)
{
	const cJSON *resource;
	double count = 0;

	*worst = NULL;
	cJSON_ArrayForEach(resource, json_get(status, "resources"))
	{
		if (!report_is_critical(resource, role))
			continue;
		count += json_double(resource, "restarts");
		if (json_double(resource, "restarts") > json_double(*worst, "restarts"))
			*worst = resource;
	}
	return count;
}

const cJSON *report_instance(const cJSON *status, const char *role, const char *state)
{
	const cJSON *instance, *resource;

	cJSON_ArrayForEach(instance, json_get(report_role(status, role), "instances"))
	{
		if (!json_equals(instance, "member", json_string(status, "self", "?")) ||
		    !json_equals(instance, "state", state))
			continue;
		cJSON_ArrayForEach(resource, json_get(status, "resources"))
		{
			if (report_is_critical(resource, role) &&
			    json_equals(resource, "name", json_string(instance, "name", "?")))
				return instance;
		}
	}
	return NULL;
}

bool report_is_left_down(const cJSON *resource)
{
	return json_is(resource, "failure_ignored") || json_equals(resource, "state", "failed");
}

bool report_has_come_up(const cJSON *role)
{
	return json_equals(view_node(role, json_string(role, "owner", "")), "phase", "up") ||
	       json_equals(role, "phase", "up");
}

bool report_has_transition(const cJSON *status)
{
	const cJSON *role, *node;

	cJSON_ArrayForEach(role, json_get(status, "roles"))
	{
		const cJSON *missing = report_has_come_up(role) ? report_missing(role) : NULL;

		if (missing != NULL && !report_is_left_down(missing))
			return true;
		cJSON_ArrayForEach(node, json_get(role, "nodes"))
		{
			if (json_equals(node, "phase", "starting") ||
			    json_equals(node, "phase", "stopping"))
				return true;
		}
	}
	return false;
}

bool report_is_connected(const cJSON *copy)
{
	return json_equals(copy, "driver_state", "primary") ||
	       cJSON_IsNumber(json_get(copy, "lag_ms"));
}

void report_print_remarks(const cJSON *seen, const char *name)
{
	const cJSON *resource;

	if (!json_is(seen, "configured") || json_equals(seen, "wanted", "stopped"))
		return;
	if (cJSON_IsFalse(json_get(json_get(seen, "replication"), "seeded"))) {
		(void)printf("role %s is down until you choose its initial data with `failoverd "
		             "seed %s NODE`\n",
		             name, name);
		return;
	}
	if (!json_equals(seen, "phase", "up") || report_missing(seen) != NULL) {
		(void)printf("role %s was not up before the configuration change, and is still not "
		             "up; see `failoverd status %s`\n",
		             name, name);
		return;
	}
	cJSON_ArrayForEach(resource, json_get(seen, "resources"))
	{
		if (!json_equals(resource, "state", "up") && !json_equals(resource, "detail", ""))
			(void)printf("role %s runs without resource %s: %s\n", name,
			             json_string(resource, "name", "?"),
			             json_string(resource, "detail", ""));
	}
}

void report_print_not_up(const cJSON *status, const char *name, const cJSON *answers)
{
	const cJSON *member;
	const cJSON *role = report_role(status, name), *resource = report_missing(role);

	if (resource == NULL)
		resource = report_unverified(status, name);
	(void)fprintf(stderr, "failoverd: config: role %s is not up: ", name);
	if (resource != NULL)
		(void)fprintf(stderr, "resource %s on %s: %s", json_string(resource, "name", "?"),
		              json_string(role, "owner", "?"),
		              json_string(resource, "detail", json_string(resource, "state", "?")));
	else
		(void)fputs(role == NULL
		                ? "the daemon on this host does not list the role in its status"
		                : "no node runs the role",
		            stderr);
	cJSON_ArrayForEach(member, json_get(answers, "members"))
	{
		const cJSON *report = report_own(json_get(member, "document"), name);
		const char *why = json_string(report, "detail", json_string(report, "reason", ""));

		if (resource == NULL && why[0] != '\0')
			(void)fprintf(stderr, "; %s: %s", json_string(member, "name", "?"), why);
	}
	(void)fputc('\n', stderr);
}
