/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd explain`: which node would acquire a role next, and why each other one would not. The
 * daemon ranks the nodes; this only puts its status into words.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/cli/client.h"
#include "daemon/cli/view_values.h"

static bool is_named(const cJSON *role, const char *key, const cJSON *node)
{
	return strcmp(view_text(role, key, ""), view_text(node, "member", "?")) == 0;
}

/* NULL: the node is not ready. `is_later`: the role lists it after the next owner. */
static const char *standing_of(const cJSON *role, const cJSON *node, bool is_later,
                               bool is_quarantined)
{
	if (is_named(role, "owner", node))
		return view_is(role, "placed") ? "owns it: an operator moved it there" : "owns it";
	if (is_named(role, "next", node))
		return "would acquire it next";
	if (!view_is(node, "ready"))
		return NULL;
	if (view_number(node, "failures") > 0)
		return "ready, but the role has failed there";
	if (view_text(role, "next", NULL) == NULL)
		return "ready, but it might not get the role: see `failoverd what-if`";
	if (is_quarantined)
		return "ready, but only as a last resort";
	return is_later ? "ready, but listed later"
	                : "ready, but ranked lower because of another role";
}

static void print_role(const cJSON *role, const cJSON *members)
{
	const cJSON *node;
	bool is_later = false;

	if (strcmp(view_text(role, "wanted", ""), "stopped") == 0)
		(void)puts("stopped by an operator: no node acquires it until it is started");
	if (view_is(role, "owner_unknown"))
		(void)puts("no quorum here: the owner is unknown, and no node here can acquire it");
	cJSON_ArrayForEach(node, view_get(role, "nodes"))
	{
		const char *name = view_text(node, "member", "?");
		const long quarantine_ms =
		    (long)view_number(view_named(members, name), "quarantine_ms");
		const char *standing = standing_of(role, node, is_later, quarantine_ms > 0);
		const char *detail = view_text(node, "detail", "");

		(void)printf("%s: ", name);
		if (standing != NULL)
			(void)fputs(standing, stdout);
		else
			(void)printf("not ready: %s%s%s", view_text(node, "reason", "?"),
			             detail[0] != '\0' ? ": " : "", detail);
		if (quarantine_ms > 0)
			(void)printf("; in quarantine for another %lds",
			             (quarantine_ms + 999) / 1000);
		(void)putchar('\n');
		is_later = is_later || is_named(role, "next", node);
	}
}

enum exit_code command_explain(const struct options *options)
{
	cJSON *status = NULL;
	enum exit_code result = client_status(options, &status);
	const cJSON *role = view_named(view_get(status, "roles"), options->operands[0]);

	if (role != NULL) {
		print_role(role, view_get(status, "members"));
	} else if (result == EXIT_DONE) {
		(void)fprintf(
		    stderr, "failoverd: explain: unknown role %s; `failoverd status` lists them\n",
		    options->operands[0]);
		result = EXIT_REFUSED;
	}
	cJSON_Delete(status);
	return result;
}
