/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The result of a check as one self-contained HTML page. All text from members and files is
 * escaped by print_text; the page's content security policy forbids scripts in any case.
 */
#include <stdio.h>
#include <string.h>

#include "daemon/base/utc.h"
#include "daemon/base/wall_clock.h"
#include "tools/check/check.h"
#include "tools/check/cluster.h"

enum { NAMES_BYTES = 1024 };

/* The start of the page, with its style sheet. A colour is always accompanied by a word. */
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
	static const char special[] = "&<>\"'";
	static const char *const entities[] = {"&amp;", "&lt;", "&gt;", "&quot;", "&#39;"};

	for (; *text != '\0'; text++) {
		const char *at = strchr(special, *text);

		if (at != NULL)
			(void)fputs(entities[at - special], stdout);
		else
			(void)putchar(*text);
	}
}

/* Prints <TAG>text</TAG> and a newline. */
static void print_element(const char *tag, const char *text)
{
	(void)printf("<%s>", tag);
	print_text(text);
	(void)printf("</%.*s>\n", (int)strcspn(tag, " "), tag);
}

static void print_head(const char *cluster, const char *self, const char *summary)
{
	char when[UTC_BYTES], text[NAMES_BYTES];

	utc_format(wall_clock_s() * 1000, when);
	(void)snprintf(text, sizeof text, "Cluster %s", text_or(cluster, "?"));
	(void)fputs(HEAD, stdout);
	print_text(text);
	(void)printf("</title>\n</head>\n<body>\n");
	print_element("h1", text);
	(void)snprintf(text, sizeof text, "%s %s at %s.", summary, text_or(self, "?"), when);
	print_element("p", text);
}

static void print_findings(const struct cluster_check *found,
                           struct cluster_check_finding_list items, const char *title,
                           const char *start)
{
	char names[NAMES_BYTES];

	if (items.count == 0)
		return;
	print_element("h2", title);
	(void)printf("<ul>\n");
	FOR_EACH (item, items) {
		check_members_text(found, item, names, sizeof names);
		(void)printf("<li>%s", start);
		print_text(names);
		(void)printf("</b>: ");
		print_text(item->text);
		(void)printf("</li>\n");
	}
	(void)printf("</ul>\n");
}

static void print_members(const struct cluster_check *found)
{
	char cell[VIEW_CELL_BYTES], disk[CHECK_DISK_BYTES];

	print_element("h2", "Members");
	(void)printf("<table>\n<tr><th>MEMBER</th>");
	for (unsigned i = 0; i < CHECK_COLUMNS; i++)
		print_element("th", check_columns[i].title);
	print_element("th", "DISK");
	(void)printf("</tr>\n");
	FOR_EACH (member, found->members) {
		(void)printf("<tr>");
		print_element("th", member->name);
		for (unsigned i = 0; i < CHECK_COLUMNS && member->ok; i++) {
			check_columns[i].text(found, member, cell);
			print_element("td", cell);
		}
		if (!member->ok)
			(void)printf("<td colspan=\"%d\" class=\"bad\">no answer</td>",
			             CHECK_COLUMNS);
		check_disk_text(&member->document.disk, disk);
		print_element("td", disk);
		(void)printf("</tr>\n");
	}
	(void)printf("</table>\n");
}

static void print_roles(const struct cluster_check *found)
{
	const struct facts_role_list roles = check_own_facts(found)->roles;

	if (roles.count == 0)
		return;
	print_element("h2", "At worst, a role whose owner fails starts elsewhere after");
	(void)printf("<table>\n<tr><th>ROLE</th><th>TAKEOVER</th><th>START</th></tr>\n");
	FOR_EACH (role, roles) {
		(void)printf("<tr>");
		print_element("th", role->name);
		(void)printf("<td>%.3f s</td><td>at most %.0f s%s</td></tr>\n",
		             check_takeover_ms(found, role) / 1000, role->start_ms / 1000,
		             role->may_start_longer ? ", or as long as its service units allow"
		                                    : "");
	}
	(void)printf("</table>\n");
}

static void print_differences(const struct cluster_check *found)
{
	char title[NAMES_BYTES];

	FOR_EACH (member, found->members) {
		if (member->differences.count == 0)
			continue;
		(void)snprintf(title, sizeof title,
		               "Configuration differences: - is on %s, + is on %s", found->self,
		               member->name);
		print_element("h2", title);
		(void)printf("<pre>");
		FOR_EACH (line, member->differences) {
			print_text(*line);
			(void)printf("\n");
		}
		(void)printf("</pre>\n");
	}
}

void check_cluster_html(const struct cluster_check *found)
{
	char summary[64];

	(void)snprintf(summary, sizeof summary, "%d of %d members answered",
	               check_count_answers(found), (int)found->members.count);
	print_head(found->cluster, found->self, summary);
	if (found->problems.count == 0)
		print_element("p", "No problems were found.");
	print_findings(found, found->problems, "Problems", "<b class=\"bad\">");
	print_findings(found, found->warnings, "Warnings", "<b class=\"warn\">");
	print_members(found);
	print_roles(found);
	print_differences(found);
	(void)printf("</body>\n</html>\n");
}

void check_host_html(const struct host_check *result)
{
	char summary[64];

	(void)snprintf(summary, sizeof summary, "Missing: %.0f, warnings: %.0f; checked on",
	               result->missing, result->warnings);
	print_head(result->cluster, result->self, summary);
	(void)printf("<table>\n<tr><th>VERDICT</th><th>SUBJECT</th><th>FINDING</th></tr>\n");
	FOR_EACH (row, result->rows) {
		(void)printf("<tr>");
		print_element(row->verdict == HOST_CHECK_ROW_VERDICT_MISSING   ? "td class=\"bad\""
		              : row->verdict == HOST_CHECK_ROW_VERDICT_WARNING ? "td class=\"warn\""
		                                                               : "td",
		              row->verdict_text);
		print_element("td", row->subject);
		print_element("td", row->text);
		(void)printf("</tr>\n");
	}
	(void)printf("</table>\n<p>A failed owner is replaced within %.3f s, plus the time the "
	             "resources need to start.</p>\n</body>\n</html>\n",
	             result->takeover_ms.value / 1000);
}
