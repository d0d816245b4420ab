/* SPDX-License-Identifier: Apache-2.0 */
/*
 * `failoverd check --all`: every member at once, as its own daemon sees it. What is wrong comes
 * first, then a row for each member.
 */
#include "daemon/check/cluster_report.h"

#include <stdio.h>
#include <string.h>
#include <uv.h>

#include "config/text.h"
#include "daemon/base/utc.h"
#include "daemon/check/checks.h"
#include "daemon/check/cluster.h"
#include "daemon/cli/base/client.h"
#include "daemon/cli/base/document.h"
#include "daemon/cli/base/gather.h"
#include "daemon/cli/base/paint.h"
#include "daemon/cli/rollout/diff.h"
#include "daemon/platform/platform.h"
#include "proto/base/limits.h"

/*
 * One function for each column.
 */

enum { MILLION = 1000000 };

/* What this host answered itself; NULL: nothing. */
static const cJSON *check_own_document(const cJSON *found)
{
	return json_get(json_named(json_get(found, "members"), json_string(found, "self", "?")),
	                "document");
}

/* For a role of that document. The shorter time of `release = gate` only if every member confirms
 * it: one may lack the gate, or be of a version that promises the longer time. */
static double check_takeover_ms(const cJSON *found, const cJSON *role)
{
	const cJSON *member;
	double longest = 0;

	cJSON_ArrayForEach(member, json_get(found, "members"))
	{
		const cJSON *theirs = json_named(json_get(json_get(member, "document"), "roles"),
		                                 json_string(role, "name", "?"));
		const cJSON *gated = json_get(theirs, "gated_takeover_ms");

		if (!cJSON_IsNumber(gated))
			return json_double(role, "takeover_ms");
		if (cJSON_GetNumberValue(gated) > longest)
			longest = cJSON_GetNumberValue(gated);
	}
	return longest;
}

/* Whether a member has answered whose configuration differs from that of this host. */
static bool check_config_differs(const cJSON *found, const cJSON *member)
{
	const char *ours = json_string(check_own_document(found), "config", "");

	return json_is(member, "ok") &&
	       strcmp(json_string(json_get(member, "document"), "config", ""), ours) != 0;
}

/* The members of a finding, "alpha, beta", or "every member". */
static void check_members_text(const cJSON *found, const cJSON *finding, char *out, size_t size)
{
	const int all = cJSON_GetArraySize(json_get(found, "members"));
	const cJSON *names = json_get(finding, "members"), *name;

	out[0] = '\0';
	if (all > 1 && cJSON_GetArraySize(names) == all) {
		(void)snprintf(out, size, "every member");
		return;
	}
	cJSON_ArrayForEach(name, names)
	{
		text_append_item(out, size, ", ", cJSON_GetStringValue(name));
	}
}

static void version_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	(void)found;
	(void)snprintf(out, VIEW_CELL_BYTES, "%s",
	               json_string(json_get(member, "document"), "version", "?"));
}

static void clock_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	const double ahead = json_double(member, "clock_ahead_us");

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
	cJSON_ArrayForEach(other, json_get(json_get(member, "document"), "hears"))
	{
		all += cJSON_GetArraySize(json_get(other, "paths"));
		cJSON_ArrayForEach(path, json_get(other, "paths")) heard += cJSON_IsTrue(path);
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
	const cJSON *check = json_get(json_get(member, "document"), "check");
	const int missing = cJSON_GetArraySize(json_get(check, "missing"));
	const int warnings = cJSON_GetArraySize(json_get(check, "warnings"));

	(void)found;
	if (missing > 0)
		(void)snprintf(out, VIEW_CELL_BYTES, "%d lack", missing);
	else if (warnings > 0)
		(void)snprintf(out, VIEW_CELL_BYTES, "%d warn", warnings);
	else
		(void)snprintf(out, VIEW_CELL_BYTES, "%s",
		               cJSON_IsNumber(json_get(check, "ago_ms")) ? "ok" : "not yet");
}

static void layers_text(const cJSON *found, const cJSON *member, char out[VIEW_CELL_BYTES])
{
	const cJSON *layer;

	(void)found;
	out[0] = '\0';
	cJSON_ArrayForEach(layer, json_get(json_get(member, "document"), "layers"))
	{
		if (cJSON_IsString(layer))
			text_append_item(out, VIEW_CELL_BYTES, " ", cJSON_GetStringValue(layer));
	}
}

const struct check_column check_columns[CHECK_COLUMNS] = {
    {"VERSION", 8, version_text}, {"CLOCK", 9, clock_text}, {"HEARS", 7, hears_text},
    {"CONFIG", 7, config_text},   {"CHECK", 9, check_text}, {"LAYERS", 0, layers_text},
};

/*
 * Whatever comes from members and files goes through print_text: in the page it is text, whatever
 * it contains. The policy in the head would stop a script all the same.
 */

enum { NAMES_BYTES = 1024 };

/* Colour never says anything alone: a word stands beside it. */
static const char HEAD[] =
    "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
    "<meta http-equiv=\"Content-Security-Policy\" "
    "content=\"default-src 'none'; style-src 'unsafe-inline'\">\n"
    "<meta name=\"viewport\" content=\"width=device-width\">\n"
    "<style>\n"
    ":root { color-scheme: light dark; --line: #8886; --bad: #b3161b; --warn: #8a5300; }\n"
    "@media (prefers-color-scheme: dark) { :root { --bad: #ff8a86; --warn: #f0b45a; } }\n"
    "body { margin: 0 auto; padding: 1rem; max-width: 70rem; "
    "font: 1rem/1.45 system-ui, sans-serif; overflow-wrap: anywhere; }\n"
    "h1 { font-size: 1.4rem; } h2 { font-size: 1.1rem; margin-top: 1.8rem; }\n"
    "li { margin: .4rem 0; } .bad { color: var(--bad); } .warn { color: var(--warn); }\n"
    "table { border-collapse: collapse; }\n"
    "th, td { padding: .25rem .6rem; border: 1px solid var(--line); text-align: left; }\n"
    "@media print { body { max-width: none; font-size: 9pt; } "
    "tr, li { break-inside: avoid; } }\n"
    "</style>\n<title>";

static void print_text(const char *text)
{
	for (; *text != '\0'; text++) {
		switch (*text) {
		case '&':
			(void)fputs("&amp;", stdout);
			break;
		case '<':
			(void)fputs("&lt;", stdout);
			break;
		case '>':
			(void)fputs("&gt;", stdout);
			break;
		case '"':
			(void)fputs("&quot;", stdout);
			break;
		case '\'':
			(void)fputs("&#39;", stdout);
			break;
		default:
			(void)putchar(*text);
		}
	}
}

/* <TAG>text</TAG>, and the end of the line. */
static void print_element(const char *tag, const char *text)
{
	(void)printf("<%s>", tag);
	print_text(text);
	(void)printf("</%.*s>\n", (int)strcspn(tag, " "), tag);
}

static void print_title(const cJSON *found)
{
	char when[UTC_BYTES], text[NAMES_BYTES];
	uv_timeval64_t now = {0};
	int answers = 0;
	const cJSON *members = json_get(found, "members"), *member;

	cJSON_ArrayForEach(member, members) answers += json_is(member, "ok");
	(void)uv_gettimeofday(&now);
	utc_format(now.tv_sec * 1000, when);
	(void)snprintf(text, sizeof text, "Cluster %s", json_string(found, "cluster", "?"));
	print_text(text);
	(void)printf("</title>\n</head>\n<body>\n");
	print_element("h1", text);
	(void)snprintf(text, sizeof text, "%d of %d members answered %s at %s.", answers,
	               cJSON_GetArraySize(members), json_string(found, "self", "?"), when);
	print_element("p", text);
}

static void html_findings(const cJSON *found, const char *list, const char *title,
                          const char *start)
{
	const cJSON *items = json_get(found, list), *item;
	char names[NAMES_BYTES];

	if (cJSON_GetArraySize(items) == 0)
		return;
	print_element("h2", title);
	(void)printf("<ul>\n");
	cJSON_ArrayForEach(item, items)
	{
		check_members_text(found, item, names, sizeof names);
		(void)printf("<li>%s", start);
		print_text(names);
		(void)printf("</b>: ");
		print_text(json_string(item, "text", "?"));
		(void)printf("</li>\n");
	}
	(void)printf("</ul>\n");
}

static void print_members(const cJSON *found)
{
	const cJSON *member;
	char cell[VIEW_CELL_BYTES], disk[CHECK_DISK_BYTES];

	print_element("h2", "Members");
	(void)printf("<table>\n<tr><th>MEMBER</th>");
	for (unsigned i = 0; i < CHECK_COLUMNS; i++)
		print_element("th", check_columns[i].title);
	print_element("th", "DISK");
	(void)printf("</tr>\n");
	cJSON_ArrayForEach(member, json_get(found, "members"))
	{
		(void)printf("<tr>");
		print_element("th", json_string(member, "name", "?"));
		for (unsigned i = 0; i < CHECK_COLUMNS && json_is(member, "ok"); i++) {
			check_columns[i].text(found, member, cell);
			print_element("td", cell);
		}
		if (!json_is(member, "ok"))
			(void)printf("<td colspan=\"%d\" class=\"bad\">no answer</td>",
			             CHECK_COLUMNS);
		check_disk_text(member, disk);
		print_element("td", disk);
		(void)printf("</tr>\n");
	}
	(void)printf("</table>\n");
}

static void html_roles(const cJSON *found)
{
	const cJSON *roles = json_get(check_own_document(found), "roles"), *role;

	if (cJSON_GetArraySize(roles) == 0)
		return;
	print_element("h2", "At worst, a role whose owner fails starts elsewhere after");
	(void)printf("<table>\n<tr><th>ROLE</th><th>TAKEOVER</th><th>START</th></tr>\n");
	cJSON_ArrayForEach(role, roles)
	{
		(void)printf("<tr>");
		print_element("th", json_string(role, "name", "?"));
		(void)printf("<td>%.3f s</td><td>at most %.0f s%s</td></tr>\n",
		             check_takeover_ms(found, role) / 1000,
		             json_double(role, "start_ms") / 1000,
		             json_is(role, "may_start_longer") ? ", or what its units allow" : "");
	}
	(void)printf("</table>\n");
}

static void html_differences(const cJSON *found)
{
	const cJSON *member, *line;
	char title[NAMES_BYTES];

	cJSON_ArrayForEach(member, json_get(found, "members"))
	{
		const cJSON *lines = json_get(member, "differences");

		if (lines == NULL)
			continue;
		(void)snprintf(title, sizeof title, "Configuration: - is on %s, + is on %s",
		               json_string(found, "self", "?"), json_string(member, "name", "?"));
		print_element("h2", title);
		(void)printf("<pre>");
		cJSON_ArrayForEach(line, lines)
		{
			print_text(cJSON_IsString(line) ? cJSON_GetStringValue(line) : "?");
			(void)printf("\n");
		}
		(void)printf("</pre>\n");
	}
}

/* Prints the page. `found` is as findings_all() leaves it. */
static void check_html(const cJSON *found)
{
	(void)fputs(HEAD, stdout);
	print_title(found);
	if (cJSON_GetArraySize(json_get(found, "problems")) == 0)
		print_element("p", "No problems were found.");
	html_findings(found, "problems", "Problems", "<b class=\"bad\">");
	html_findings(found, "warnings", "Warnings", "<b class=\"warn\">");
	print_members(found);
	html_roles(found);
	html_differences(found);
	(void)printf("</body>\n</html>\n");
}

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

	cJSON_ArrayForEach(member, json_get(found, "members"))
	{
		if (check_config_differs(found, member))
			text_append_item(names, sizeof names, ",",
			                 json_string(member, "name", "?"));
	}
	if (names[0] == '\0' || gather(options, &question, &configs) != EXIT_DONE)
		return;
	cJSON_ArrayForEach(member, json_get(found, "members"))
	{
		const cJSON *theirs = json_get(
		    json_named(json_get(configs, "members"), json_string(member, "name", "?")),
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

	cJSON_ArrayForEach(item, json_get(found, list))
	{
		char names[TEXT_BYTES / 2], text[TEXT_BYTES];

		check_members_text(found, item, names, sizeof names);
		(void)snprintf(text, sizeof text, "%s: %s", names, json_string(item, "text", "?"));
		paint_sentence(paint, colour, mark, text);
	}
}

static void print_differences(const cJSON *found, const struct paint *paint)
{
	const cJSON *member;

	cJSON_ArrayForEach(member, json_get(found, "members"))
	{
		const cJSON *lines = json_get(member, "differences");

		if (lines == NULL)
			continue;
		(void)printf("\nConfiguration: - is on %s, + is on %s\n",
		             json_string(found, "self", "?"), json_string(member, "name", "?"));
		config_diff_print(lines, paint);
	}
}

static void print_member(const cJSON *found, const cJSON *member, const struct paint *paint)
{
	int used = NAME_WIDTH + 1;
	char cell[VIEW_CELL_BYTES];

	paint_cell(paint, PAINT_PLAIN, json_string(member, "name", "?"), NAME_WIDTH);
	if (!json_is(member, "ok")) {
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
	cJSON_ArrayForEach(member, json_get(found, "members")) print_member(found, member, paint);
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
		(void)printf("  %-*s %s\n", NAME_WIDTH - 2, json_string(member, "name", "?"), text);
	}
}

static void print_roles(const cJSON *found)
{
	const cJSON *roles = json_get(check_own_document(found), "roles"), *role;

	if (cJSON_GetArraySize(roles) > 0)
		(void)printf("\nAt worst, a role whose owner fails starts elsewhere after:\n");
	cJSON_ArrayForEach(role, roles)
	{
		(void)printf(
		    "  %-*s %.3f s, and its resources take at most %.0f s to start%s\n",
		    NAME_WIDTH - 2, json_string(role, "name", "?"),
		    check_takeover_ms(found, role) / 1000, json_double(role, "start_ms") / 1000,
		    json_is(role, "may_start_longer") ? ", or what their units allow" : "");
	}
}

static void print(const cJSON *found)
{
	const struct paint paint = paint_stdout();
	const cJSON *members = json_get(found, "members"), *member;
	int answers = 0;

	cJSON_ArrayForEach(member, members) answers += json_is(member, "ok");
	(void)printf("cluster %s, asked by %s: %d of %d members answered\n",
	             json_string(found, "cluster", "?"), json_string(found, "self", "?"), answers,
	             cJSON_GetArraySize(members));
	print_findings(found, "problems", '!', PAINT_BAD, &paint);
	print_findings(found, "warnings", '-', PAINT_PLAIN, &paint);
	print_differences(found, &paint);
	print_table(found, &paint);
	print_disks(members);
	print_roles(found);
}

enum exit_code check_all_members(const struct options *options, bool is_html)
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
	if (is_html) {
		check_html(found);
	} else if (options->json) {
		char *text = cJSON_Print(found);

		(void)printf("%s\n", text != NULL ? text : "");
		cJSON_free(text);
	} else {
		print(found);
	}
	if (cJSON_GetArraySize(json_get(found, "problems")) > 0)
		result = EXIT_REFUSED;
	cJSON_Delete(found);
	return result;
}
