/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd check --all`: every member at once, as its own daemon sees it. What is wrong comes
 * first, then a row for each member.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/cli/check_columns.h"
#include "daemon/cli/check_disk.h"
#include "daemon/cli/check_html.h"
#include "daemon/cli/client.h"
#include "daemon/cli/config_diff.h"
#include "daemon/cli/findings_all.h"
#include "daemon/cli/gather.h"
#include "daemon/cli/paint.h"
#include "daemon/cli/view_values.h"
#include "daemon/platform/platform.h"
#include "proto/base/limits.h"

enum {
	NAME_WIDTH = 16,
	TEXT_BYTES = 1024,
	/* For all three questions, so that the command takes less than three seconds. */
	LIMIT_MS = 2800,
	/* For the first: the checks of the hosts. The others share what it leaves. */
	REFRESH_MS = 800,
};

/* For the next of so many questions. */
static struct span share_of(struct instant end, int questions)
{
	const struct span share = span_divided(instant_since(end, platform_now()), questions);

	return share.ns > span_ms(REFRESH_MS).ns ? share : span_ms(REFRESH_MS);
}

/* Adds "differences" to each member with another configuration. */
static void add_differences(const struct options *options, cJSON *found, struct span limit)
{
	char names[MEMBERS_MAX * NAME_BYTES] = "";
	const struct gather_question question = {"check", "config", names, limit};
	cJSON *configs = NULL, *member;
	size_t used = 0;

	cJSON_ArrayForEach(member, view_get(found, "members"))
	{
		if (check_config_differs(found, member) && used < sizeof names)
			used +=
			    (size_t)snprintf(names + used, sizeof names - used, "%s%s",
			                     used > 0 ? "," : "", view_text(member, "name", "?"));
	}
	if (used == 0 || gather(options, &question, &configs) != EXIT_DONE)
		return;
	cJSON_ArrayForEach(member, view_get(found, "members"))
	{
		const cJSON *theirs = view_get(
		    view_named(view_get(configs, "members"), view_text(member, "name", "?")),
		    "document");

		if (check_config_differs(found, member) && theirs != NULL)
			(void)cJSON_AddItemToObject(
			    member, "differences",
			    config_diff(check_own_document(configs), theirs));
	}
	cJSON_Delete(configs);
}

/* --- for people */

static void print_findings(const cJSON *found, const char *list, char mark,
                           enum paint_colour colour, const struct paint *paint)
{
	const cJSON *item;

	cJSON_ArrayForEach(item, view_get(found, list))
	{
		char names[TEXT_BYTES / 2], text[TEXT_BYTES];

		check_members_text(found, item, names, sizeof names);
		(void)snprintf(text, sizeof text, "%s: %s", names, view_text(item, "text", "?"));
		paint_sentence(paint, colour, mark, text);
	}
}

static void print_differences(const cJSON *found, const struct paint *paint)
{
	const cJSON *member;

	cJSON_ArrayForEach(member, view_get(found, "members"))
	{
		const cJSON *lines = view_get(member, "differences");

		if (lines == NULL)
			continue;
		(void)printf("\nConfiguration: - is on %s, + is on %s\n",
		             view_text(found, "self", "?"), view_text(member, "name", "?"));
		config_diff_print(lines, paint);
	}
}

static void print_member(const cJSON *found, const cJSON *member, const struct paint *paint)
{
	int used = NAME_WIDTH + 1;
	char cell[VIEW_CELL_BYTES];

	paint_cell(paint, PAINT_PLAIN, view_text(member, "name", "?"), NAME_WIDTH);
	if (!view_is(member, "ok")) {
		paint_rest(paint, PAINT_BAD, "no answer", used);
		return;
	}
	for (unsigned i = 0; i < CHECK_COLUMNS; i++) {
		const struct check_column *column = &check_columns[i];

		column->text(found, member, cell);
		if (i + 1 == CHECK_COLUMNS)
			paint_rest(paint, PAINT_PLAIN, cell, used);
		else
			paint_cell(paint, strcmp(cell, "differs") == 0 ? PAINT_WARN : PAINT_PLAIN,
			           cell, column->width);
		used += column->width + 1;
	}
}

static void print_table(const cJSON *found, const struct paint *paint)
{
	const cJSON *member;
	int used = NAME_WIDTH + 1;

	(void)printf("\n");
	paint_cell(paint, PAINT_HEAD, "MEMBER", NAME_WIDTH);
	for (unsigned i = 0; i + 1 < CHECK_COLUMNS; i++) {
		paint_cell(paint, PAINT_HEAD, check_columns[i].title, check_columns[i].width);
		used += check_columns[i].width + 1;
	}
	paint_rest(paint, PAINT_HEAD, check_columns[CHECK_COLUMNS - 1].title, used);
	cJSON_ArrayForEach(member, view_get(found, "members")) print_member(found, member, paint);
}

/* The table has no room for them in 80 columns. */
static void print_disks(const cJSON *members)
{
	const cJSON *member;
	char text[CHECK_DISK_BYTES];

	(void)printf("\nState disks:\n");
	cJSON_ArrayForEach(member, members)
	{
		check_disk_text(member, text);
		(void)printf("  %-*s %s\n", NAME_WIDTH - 2, view_text(member, "name", "?"), text);
	}
}

static void print_roles(const cJSON *found)
{
	const cJSON *roles = view_get(check_own_document(found), "roles"), *role;

	if (cJSON_GetArraySize(roles) > 0)
		(void)printf("\nAt worst, a role whose owner fails starts elsewhere after:\n");
	cJSON_ArrayForEach(role, roles)
	{
		(void)printf(
		    "  %-*s %.3f s, and its resources take at most %.0f s to start%s\n",
		    NAME_WIDTH - 2, view_text(role, "name", "?"),
		    check_takeover_ms(found, role) / 1000, view_number(role, "start_ms") / 1000,
		    view_is(role, "may_start_longer") ? ", or what their units allow" : "");
	}
}

static void print(const cJSON *found)
{
	const struct paint paint = paint_stdout();
	const cJSON *members = view_get(found, "members"), *member;
	int answers = 0;

	cJSON_ArrayForEach(member, members) answers += view_is(member, "ok");
	(void)printf("cluster %s, asked by %s: %d of %d members answered\n",
	             view_text(found, "cluster", "?"), view_text(found, "self", "?"), answers,
	             cJSON_GetArraySize(members));
	print_findings(found, "problems", '!', PAINT_BAD, &paint);
	print_findings(found, "warnings", '-', PAINT_PLAIN, &paint);
	print_differences(found, &paint);
	print_table(found, &paint);
	print_disks(members);
	print_roles(found);
}

enum exit_code command_check_all(const struct options *options)
{
	const struct instant end = instant_plus(platform_now(), span_ms(LIMIT_MS));
	cJSON *found = NULL;
	struct error error;

	if (gather_refresh(options->run_dir, NULL, span_ms(REFRESH_MS), &error) != CODE_OK)
		return client_failed("check", &error);
	const struct gather_question question = {"check", "facts", NULL, share_of(end, 2)};
	enum exit_code result = gather(options, &question, &found);

	if (result != EXIT_DONE)
		return result;
	findings_all(found);
	add_differences(options, found, share_of(end, 1));
	if (options->html) {
		check_html(found);
	} else if (options->json) {
		char *text = cJSON_Print(found);

		(void)printf("%s\n", text != NULL ? text : "");
		cJSON_free(text);
	} else {
		print(found);
	}
	if (cJSON_GetArraySize(view_get(found, "problems")) > 0)
		result = EXIT_REFUSED;
	cJSON_Delete(found);
	return result;
}
