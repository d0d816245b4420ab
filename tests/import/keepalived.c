/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Files of keepalived (golden.h): NAME.conf, and NAME.2.conf of the other host where there is one;
 * and what is no such file.
 */
#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/tools/import.h"
#include "daemon/tools/import/keepalived/import.h"
#include "daemon/tools/import/keepalived/parser.h"
#include "tests/import/golden.h"
#include "tests/suite.h"

static const char *const names[] = {"conditions", "groups", "includes", "one-file", "two-files"};
enum { CASES = sizeof names / sizeof *names };

static void import_texts(const struct keepalived_source *sources, unsigned count,
                         struct output *output)
{
	struct keepalived *import = golden_allocate(sizeof *import);
	struct error error;
	if (keepalived_import(import, sources, count, &error) == CODE_OK)
		sheet_write(&import->sheet, &(struct sink){.write = golden_add, .context = output});
	else
		golden_add(output, error.text, strlen(error.text));
	keepalived_free(import);
	free(import);
}

static struct included *read_file(const char *name, const char *ending)
{
	char path[GOLDEN_PATH_BYTES];
	struct included *text = golden_allocate(sizeof *text);
	struct error error;
	golden_path(name, ending, path);
	if (include_read(path, text, &error) != CODE_OK)
		(void)fprintf(stderr, "%s\n", error.text);
	return text;
}

static void import_case(const char *name, struct output *output)
{
	const bool has_other = strcmp(name, "two-files") == 0;
	struct included *one = read_file(name, ".conf");
	struct included *other = has_other ? read_file(name, ".2.conf") : NULL;
	const struct keepalived_source sources[] = {
	    {"keepalived.conf", "", one->text}, {"other.conf", "", has_other ? other->text : ""}};
	import_texts(sources, has_other ? 2 : 1, output);
	free(other);
	free(one);
}

START_TEST(lines_are_those_of_the_host)
{
	static const struct {
		const char *id, *text, *lines;
	} cases[] = {
	    {"a", "x 1 # comment\n! comment \\\ny \"#2\" !3\n", "x 1 \n\ny \"#2\" \n"},
	    {"a", "@a x\n@b y\n@^a z\n@^b w\n", "x\nw\n"},
	    {"a", "$N=eth0\ninterface $N\ndev ${N}.5 $NO ${NO}\n",
	     "interface eth0\ndev eth0.5 $NO ${NO}\n"},
	    {"a", "$A=1.${B}\n$B=2\nx ${A}\n$B=3\nx ${A}\n", "x 1.2\nx 1.3\n"},
	    {"b", "@a $P=1\n@b $P=2\npriority $P\n", "priority 2\n"},
	    {"a", "$I= \\\nx ${N} { \\\n@a y \\\n@b z \\\n}\n$N=7\n$I\n", "\nx 7 { \ny \n}\n"},
	    {"a", "x \\\n y\n", "x   y\n"},
	    {"a", "$A=$A\nx $A\n", "x $A\n"}, /* it ends */
	};
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		struct expansion *expansion = golden_allocate(sizeof *expansion);
		memcpy(expansion->id, cases[i].id, strlen(cases[i].id));
		ck_assert(expand(expansion, cases[i].text));
		ck_assert_str_eq(expansion->text, cases[i].lines);
		free(expansion);
	}
}
END_TEST

/* Each line of $A is ten of $B, and so on. */
START_TEST(parameters_that_grow_are_refused)
{
	static const char text[] =
	    "$A=${B}${B}${B}${B}${B}${B}${B}${B}${B}${B}\n$B=${C}${C}${C}${C}${C}${C}${C}${C}\n"
	    "$C=${D}${D}${D}${D}${D}${D}${D}${D}${D}${D}\n$D=${E}${E}${E}${E}${E}${E}${E}${E}\n"
	    "$E=${F}${F}${F}${F}${F}${F}${F}${F}${F}${F}\n$F=0123456789\nx $A\n";
	struct expansion *expansion = golden_allocate(sizeof *expansion);
	ck_assert(!expand(expansion, text));
	free(expansion);
}
END_TEST

START_TEST(what_is_no_file_of_keepalived_is_refused)
{
	static const struct {
		const char *text, *sentence;
	} cases[] = {
	    {"", "f: no vrrp_instance in it; expected a keepalived.conf(5) with the addresses that "
	         "move (virtual_server has no equivalent: keep keepalived for that)"},
	    {"vrrp_instance VI_1 {\n state MASTER\n",
	     "f: no '}' closes the block 'vrrp_instance VI_1'"},
	    {"a {\n b\n}\n}\n", "f: a '}' closes nothing, after the line that begins with 'b'"},
	    {"{\n}\n", "f: a '{' has no keyword before it"},
	};
	for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
		struct output *output = golden_allocate(sizeof *output);
		import_texts(&(struct keepalived_source){"f", "", cases[i].text}, 1, output);
		ck_assert_str_eq(output->text, cases[i].sentence);
		free(output);
	}
}
END_TEST

int main(int argc, char **argv)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    lines_are_those_of_the_host,
	    parameters_that_grow_are_refused,
	    what_is_no_file_of_keepalived_is_refused,
	};
	const struct suite suite = {.name = "import"};
	const struct golden golden = {names, CASES, import_case};
	return golden_main(argc, argv, &golden, &suite, tests);
}
