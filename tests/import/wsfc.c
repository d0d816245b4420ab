/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Exports of Windows clusters (golden.h), their encodings and command lines.
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/import/golden.h"
#include "tests/suite.h"
#include "tools/import/wsfc/cluster.h"
#include "tools/import/wsfc/import.h"

static const char *const names[] = {"staying",
                                    "branches",
                                    "generic-service",
                                    "ssis-master-beside-sql",
                                    "ssis-master-own-role",
                                    "ssis-shared-by-two"};
enum { CASES = sizeof names / sizeof *names };

static void import_bytes(const uint8_t *bytes, size_t length, struct output *output)
{
	struct import *import = golden_allocate(sizeof *import);
	struct wsfc wsfc;
	struct error error;
	enum code code = wsfc_read(bytes, length, &wsfc, &error);
	if (code == CODE_OK)
		code = import_wsfc(import, &wsfc, &error);
	if (code == CODE_OK)
		sheet_write(&import->sheet, &(struct sink){.write = golden_add, .context = output});
	else
		golden_add(output, error.text, strlen(error.text));
	wsfc_free(&wsfc);
	free(import);
}

static void import_case(const char *name, struct output *output)
{
	size_t length;
	uint8_t *bytes = golden_read(name, ".json", &length);
	import_bytes(bytes, length, output);
	free(bytes);
}

/* --- encodings */

/* `>` of Windows PowerShell 5.1 writes UTF-16. */
START_TEST(utf16_is_read_as_well)
{
	size_t length;
	struct output *output = golden_allocate(sizeof *output);
	struct output *other = golden_allocate(sizeof *other);
	uint8_t *bytes = golden_read(names[_i], ".json", &length);
	uint8_t *wide = golden_allocate(2 * length + 2);
	wide[0] = 0xff, wide[1] = 0xfe;
	for (size_t i = 0; i < length; i++)
		wide[2 * i + 2] = bytes[i];
	import_bytes(bytes, length, output);
	import_bytes(wide, 2 * length + 2, other);
	ck_assert_str_eq(other->text, output->text);
	free(wide);
	free(bytes);
	free(other);
	free(output);
}
END_TEST

START_TEST(text_of_windows_becomes_utf8)
{
	static const struct {
		const char *bytes;
		size_t length;
		const char *text;
	} cases[] = {
	    {"a\xc3\xa4", 3, "a\xc3\xa4"},
	    {"\xef\xbb\xbfz", 4, "z"},
	    {"\xff\xfe\xe4\0\xac\x20", 6, "\xc3\xa4\xe2\x82\xac"},
	    {"\xff\xfe\x3d\xd8\x00\xde", 6, "\xf0\x9f\x98\x80"}, /* a surrogate pair */
	    {"\xff\xfe\x3d\xd8z\0", 6, "?z"},                    /* half of one */
	    {"\xff\xfez\0!", 5, "z"},
	};
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		char *out = golden_allocate(encoding_room(cases[i].length) + 1);
		const size_t length =
		    encoding_to_utf8((const uint8_t *)cases[i].bytes, cases[i].length, out);
		ck_assert_str_eq(out, cases[i].text);
		ck_assert_uint_eq(length, strlen(cases[i].text));
		free(out);
	}
}
END_TEST

START_TEST(what_is_no_export_is_refused)
{
	static const struct {
		const char *text, *sentence;
	} cases[] = {
	    {"", "the file is not JSON; expected the output of export-wsfc.ps1"},
	    {"[cluster]\n", "the file is not JSON; expected the output of export-wsfc.ps1"},
	    {"{}",
	     "the file has no output of Get-ClusterNode; expected what export-wsfc.ps1 writes"},
	};
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		struct output *output = golden_allocate(sizeof *output);
		import_bytes((const uint8_t *)cases[i].text, strlen(cases[i].text), output);
		ck_assert_str_eq(output->text, cases[i].sentence);
		free(output);
	}
}
END_TEST

/* --- command lines */

START_TEST(command_lines_are_split_as_windows_does)
{
	static const struct {
		const char *text, *words; /* with '|' between them */
	} cases[] = {
	    {"C:\\a.exe", "C:\\a.exe"},
	    {"  C:\\a.exe   -x\ty ", "C:\\a.exe|-x|y"},
	    {"\"C:\\Program Files\\a.exe\" \"b c\"d", "C:\\Program Files\\a.exe|b cd"},
	    {"a \"\" b", "a||b"},
	    {"a \"b\\\\\" c", "a|b\\|c"},
	    {"a b\\\"c d", "a|b\"c|d"},
	    {"a C:\\ b", "a|C:\\|b"},
	    {"", ""},
	};
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		struct command command;
		const bool has_words = command_line_read(cases[i].text, &command);
		for (unsigned at = 0; at + 1U < command.length; at++)
			if (command.words[at] == '\0')
				command.words[at] = '|';
		ck_assert_int_eq(has_words, *cases[i].words != '\0');
		ck_assert_str_eq(command.words, cases[i].words);
	}
}
END_TEST

/* --- what differs from the Windows cluster */

/* Imports a case with the first `old` after `place` replaced. */
static bool says(const char *name, const char *place, const char *old, const char *new,
                 const char *said)
{
	size_t length;
	struct output *output = golden_allocate(sizeof *output);
	char *text = (char *)golden_read(name, ".json", &length);
	const size_t size = length + strlen(new) + 1;
	char *changed = golden_allocate(size);
	const char *at = strstr(strstr(text, place), old);
	text_append(changed, size, "%.*s%s%s", (int)(at - text), text, new, at + strlen(old));
	import_bytes((const uint8_t *)changed, strlen(changed), output);
	const bool is_said = strstr(output->text, said) != NULL;
	free(changed);
	free(text);
	free(output);
	return is_said;
}

START_TEST(a_paused_node_is_reported)
{
	static const char nodes[] = "\"Get-ClusterNode\"", up[] = "\"State\":  0";
	ck_assert(says("generic-service", nodes, up, "\"State\": 2", "was paused"));
	ck_assert(says("generic-service", nodes, up, "\"State\": \"Paused\"", "was paused"));
	ck_assert(!says("generic-service", nodes, up, "\"State\": 1", "was paused"));
}
END_TEST

START_TEST(a_changed_prefix_is_reported)
{
	static const char own[] = "\"Value\":  \"10.0.0.60\"", mask[] = "255.255.255.0";
	ck_assert(says("generic-service", own, mask, "255.255.255.255", "/32"));
	ck_assert(!says("generic-service", own, mask, mask, "/32"));
}
END_TEST

START_TEST(a_probe_port_becomes_a_health_port)
{
	static const char own[] =
	    "10.0.0.60\",\n                                     \"IsReadOnly\":  false,\n"
	    "                                     \"Name\":  \"ProbePort\"";
	static const char off[] = "\"Value\":  0", on[] = "\"Value\": 59999";
	ck_assert(says("generic-service", own, off, on, "= health_port\nport"));
	ck_assert(says("generic-service", own, off, on, "= 59999\n"));
	ck_assert(says("generic-service", own, off, on, ", health-port\n"));
	ck_assert(says("generic-service", own, off, "\"Value\": 70000", "it was 70000>"));
	ck_assert(!says("generic-service", own, off, off, "health_port"));
}
END_TEST

START_TEST(a_name_with_brackets_keeps_its_place_in_the_order)
{
	static const char name[] = "Ledger name";
	size_t length;
	struct output *output = golden_allocate(sizeof *output);
	char *text = (char *)golden_read("generic-service", ".json", &length);
	for (char *at = strstr(text, name); at != NULL; at = strstr(at, name))
		memcpy(at, "Ledger [01]", strlen(name));
	import_bytes((const uint8_t *)text, length, output);
	ck_assert(strstr(output->text, "= ip-address-10.0.0.60, LedgerService\n") != NULL);
	free(text);
	free(output);
}
END_TEST

/* CreateProcess tries each blank as the end of a path that has no quotes. */
START_TEST(an_unquoted_path_with_a_blank_is_not_split)
{
	ck_assert(
	    says("staying", "", "job.exe two", "my job.exe two", "<absolute path of the program"));
	ck_assert(says("staying", "", "job.exe two", "job.exe 2", "job.exe' 2"));
}
END_TEST

/* --- nothing is dropped in silence */

enum { SPARE_BYTES = 64 };

struct trial {
	char *text, *changed;
	size_t length;
	struct output before, after;
};

/* Imports the case with `cut` bytes at `at` replaced; no line moves. */
static const char *import_changed(struct trial *trial, const char *at, size_t cut, const char *new)
{
	const int length = snprintf(trial->changed, trial->length + SPARE_BYTES, "%.*s%s%s",
	                            (int)(at - trial->text), trial->text, new, at + cut);
	trial->after.length = 0;
	import_bytes((const uint8_t *)trial->changed, (size_t)length, &trial->after);
	trial->after.text[trial->after.length] = '\0';
	return trial->after.text;
}

/* Whether the lines in brackets behind some `word` of the output include this one. */
static bool reports(const char *output, const char *word, long line)
{
	for (const char *at = output; (at = strstr(at + 1, word)) != NULL;) {
		const char *list = at + strcspn(at, "(");
		for (char *end; *list != '\0' && *list != ')'; list = end) {
			list += strspn(list, "(, \n;");
			if (strtol(list, &end, 10) == line)
				return true;
			if (end == list)
				break;
		}
	}
	return false;
}

/* The value of a parameter is not shown, as it may be secret; its line must be. */
static void check_change(struct trial *trial, const char *at, size_t cut, const char *new,
                         long line, bool may_be_secret)
{
	const char *output = import_changed(trial, at, cut, new);
	ck_assert_msg(strcmp(output, trial->before.text) != 0 ||
	                  (may_be_secret && reports(output, " ...", line)),
	              "the value in line %ld makes no difference", line);
}

/* Changes the value that begins at `at` as little as possible. Returns its end. */
static const char *check_value(struct trial *trial, const char *at, const char *key, long line)
{
	const bool is_parameter = strncmp(key, "\"Value\"", strlen("\"Value\"")) == 0;
	const char *end = at + strcspn(at, ",]} \r\n");
	if (*at == '"') {
		for (end = at + 1; *end != '"'; end++)
			end += *end == '\\';
		if (end[1] != ':')
			check_change(trial, end, 0, "x", line, is_parameter);
		return end + 1;
	}
	if (strchr("tfn", *at) != NULL)
		check_change(trial, at, (size_t)(end - at), *at == 't' ? "false" : "true", line,
		             is_parameter);
	else
		check_change(trial, end - 1, 1, (const char[]){(char)(end[-1] ^ 1), '\0'}, line,
		             is_parameter);
	return end;
}

START_TEST(every_value_and_every_unknown_key_makes_a_difference)
{
	struct trial *trial = golden_allocate(sizeof *trial);
	const char *key = "";
	long line = 1;
	trial->text = (char *)golden_read(names[_i], ".json", &trial->length);
	trial->changed = golden_allocate(trial->length + SPARE_BYTES);
	import_case(names[_i], &trial->before);
	for (const char *at = strchr(trial->text, '{'); *at != '\0';) {
		if (*at == '{')
			ck_assert_msg(reports(import_changed(trial, at + 1, 0, "\"Unheard\":1,"),
			                      "Unheard", line),
			              "a key in line %ld is not reported", line);
		if (strchr("{}[],: \r\n", *at) != NULL) {
			line += *at++ == '\n';
			continue;
		}
		const char *end = check_value(trial, at, key, line);
		key = *end == ':' ? at : key;
		at = end;
	}
	free(trial->changed);
	free(trial->text);
	free(trial);
}
END_TEST

START_TEST(what_is_not_used_is_named_but_no_secret_is_shown)
{
	static const char list[] = "\"Get-ClusterParameter\"";
	static const char pin[] = "[{\"Object\": \"Job\", \"Name\": \"Pin\", \"Value\": 471147},";
	static const char other[] = "{\"Other\": {\"Pin\": 471147},";
	ck_assert(says("staying", list, "[", pin, "Pin ="));
	ck_assert(!says("staying", list, "[", pin, "471147"));
	ck_assert(says("staying", "", "{", other, "Not imported from Other: Pin = ... (1)."));
	ck_assert(says("staying", "", "{", "{\"Get-ClusterNode\": []}\n{", "from line 2 on"));
}
END_TEST

/* --- the commands for the Windows cluster */

/* Apart from the golden file, which an update would rewrite. */
START_TEST(nothing_that_stays_is_stopped_or_removed)
{
	struct output *output = golden_allocate(sizeof *output);
	char found[1024] = "";
	import_case("staying", output);
	for (const char *at = output->text; (at = strstr(at, " -Name ")) != NULL;) {
		at += strlen(" -Name ");
		text_append(found, sizeof found, "%.*s,", (int)strcspn(at, "\n"), at);
	}
	ck_assert_str_eq(found, "'Backup','Backup' -Force,'Master''s $ervice',"
	                        "'Master''s $ervice' -Force,'Job','Job' -Force,");
	ck_assert_ptr_null(strstr(output->text, "Remove-ClusterGroup"));
	ck_assert_ptr_null(strstr(output->text, "= vip"));
	ck_assert_ptr_null(strstr(output->text, "not know"));
	ck_assert_ptr_nonnull(strstr(output->text, "instead:\n;\n; - \"Disk J\""));
	free(output);
}
END_TEST

START_TEST(names_are_literal_for_powershell)
{
	static const char *const refused[] = {"", "a*", "a?", "[a]", "a\nb", "it\xe2\x80\x99s"};
	char text_bytes[CONFIG_LINE_BYTES];
	struct text text = text_begin(text_bytes, sizeof text_bytes);
	for (size_t i = 0; i < sizeof refused / sizeof *refused; i++)
		ck_assert(!powershell_quote(refused[i], &text));
	ck_assert(powershell_quote("Datentr\xc3\xa4ger; \"$a\" 'b", &text));
	ck_assert_str_eq(text.bytes, "'Datentr\xc3\xa4ger; \"$a\" ''b'");
}
END_TEST

int main(int argc, char **argv)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    text_of_windows_becomes_utf8,
	    what_is_no_export_is_refused,
	    command_lines_are_split_as_windows_does,
	    a_paused_node_is_reported,
	    a_changed_prefix_is_reported,
	    a_probe_port_becomes_a_health_port,
	    a_name_with_brackets_keeps_its_place_in_the_order,
	    an_unquoted_path_with_a_blank_is_not_split,
	    what_is_not_used_is_named_but_no_secret_is_shown,
	    nothing_that_stays_is_stopped_or_removed,
	    names_are_literal_for_powershell,
	};
	/* Changing every value of the large cases takes minutes. The first case is the smallest. */
	const int varied = getenv("IMPORT_VARIES_ALL") != NULL ? CASES : 1;
	const struct suite suite = {
	    .name = "import",
	    .seconds = 300,
	    .loops = {{utf16_is_read_as_well, CASES},
	              {every_value_and_every_unknown_key_makes_a_difference, varied}}};
	const struct golden golden = {names, CASES, import_case};
	return golden_main(argc, argv, &golden, &suite, tests);
}
