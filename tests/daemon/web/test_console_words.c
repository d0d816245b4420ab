/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tools/web/words.c: which command lines the local console runs.
 */
#include "tools/web/words.h"

#include <check.h>
#include <string.h>

#include "daemon/base/buffer.h"
#include "tests/suite.h"

/* Words are separated by "|". */
static const char *const permitted[] = {
    "move|web|beta|--wait",
    "move|web|beta|--dry-run",
    "start|web|--wait",
    "stop|web|--dry-run",
    "restart|app@1.x",
    "clear|web|alpha|--dry-run",
    "drain|alpha",
    "resume|alpha|--failback|--dry-run",
    "maintenance|--cluster|--for=1h|--reason=--force, <b>\xc3\xa4</b>",
    "maintenance|web|--end",
    "check|--all",
    "what-if",
    "what-if|a|b|c|d|e|f|g|h|i|j|k|l|m|n|o|p",
    "config|add-role|MSSQL$INST 1|10.0.0.9/24|--role-name=db|--nodes=a,b|--dns-name=x|--by-hand",
    "config|add-role|nginx|fd00::9|--dry-run|--|ssh|-o|BatchMode=yes|root@%m",
};

static const char *const denied[] = {
    "force-quorum",
    "run",
    "config",
    "config|push",
    "config add-role|nginx|10.0.0.9",
    "--run-dir=/tmp|stop|web",
    "move|web|beta|--accept-data-loss",
    "move|web|--accept-data-loss",
    "move|web|beta|--force",
    "move|web|beta|gamma",
    "move|--|--force",
    "move|web|beta|--wai",
    "move|web|beta|--wait=1",
    "move|web|beta|--waiting",
    "move|-",
    "stop|web|--run-dir=/tmp",
    "stop|../web",
    "drain|alpha|--keep-roles",
    "maintenance|--reason|web",
    "check|--html=/etc/passwd",
    "check|--config=/etc/shadow",
    "check|file",
    "what-if|--|ssh|-o|BatchMode=yes|root@%m",
    "config|add-role|-x|10.0.0.9",
    "config|add-role|/tmp/x.service|10.0.0.9",
    "config|add-role|nginx|sh",
    "config|add-role|nginx|10.0.0.9|dd",
    "config|add-role|nginx|10.0.0.9|--without=beta",
    "config|add-role|nginx|10.0.0.9|--",
    "config|add-role|nginx|10.0.0.9|--|sh|-c|id|%m",
    "config|add-role|nginx|10.0.0.9|--|ssh|-o|ProxyCommand=id|root@%m",
    "config|add-role|nginx|10.0.0.9|--|ssh|-o|BatchMode=yes|root@%m|id",
    "config|add-role|nginx|--|ssh|-o|BatchMode=yes|root@%m",
};

static const char *const malformed[] = {
    "",
    "[\"stop\"]",
    "{\"words\":[]}",
    "{\"words\":{\"a\":\"what-if\"}}",
    "{\"words\":[\"stop\",1]}",
    "{\"words\":[\"stop\",\"\"]}",
    "{\"words\":[\"maintenance\",\"--reason=a\\nb\"]}",
    "{\"words\":[\"maintenance\",\"--reason=\xff\"]}",
};

static enum code read_line(const char *line, struct words *words)
{
	struct buffer body = {0};
	struct error error;

	buffer_add(&body, "{\"words\":[\"");
	for (; *line != '\0'; line++)
		buffer_add(&body, *line == '|' ? "\",\"" : "%c", *line);
	buffer_add(&body, "\"]}");
	const enum code code = words_read(body.text, body.length, words, &error);
	buffer_clear(&body);
	return code;
}

START_TEST(the_words_of_the_page_are_permitted)
{
	struct words words;

	ck_assert_msg(read_line(permitted[_i], &words) == CODE_OK, "%s", permitted[_i]);
	ck_assert_uint_eq(words.name_count, strcmp(words.items[0], "config") == 0 ? 2 : 1);
}
END_TEST

START_TEST(other_words_are_denied)
{
	struct words words;

	ck_assert_msg(read_line(denied[_i], &words) == CODE_DENIED, "%s", denied[_i]);
}
END_TEST

START_TEST(other_bodies_are_invalid)
{
	struct words words;

	ck_assert_int_eq(words_read(malformed[_i], strlen(malformed[_i]), &words, NULL),
	                 CODE_INVALID);
}
END_TEST

START_TEST(words_are_bounded)
{
	struct buffer many = {0}, wide = {0};
	struct words words;

	buffer_add(&many, "check");
	for (unsigned i = 1; i < WORDS_MAX; i++)
		buffer_add(&many, "|--all");
	buffer_add(&wide, "maintenance|--reason=%*s", WORD_BYTES - 1 - (int)strlen("--reason="),
	           "");
	ck_assert(read_line(many.text, &words) == CODE_OK &&
	          read_line(wide.text, &words) == CODE_OK);
	buffer_add(&many, "|--all");
	buffer_add(&wide, "x");
	ck_assert_int_eq(read_line(many.text, &words), CODE_INVALID);
	ck_assert_int_eq(read_line(wide.text, &words), CODE_INVALID);
	buffer_clear(&many);
	buffer_clear(&wide);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {words_are_bounded};
	const struct suite suite = {
	    .name = "console_words",
	    .loops = {{the_words_of_the_page_are_permitted, sizeof permitted / sizeof *permitted},
	              {other_words_are_denied, sizeof denied / sizeof *denied},
	              {other_bodies_are_invalid, sizeof malformed / sizeof *malformed}}};

	return suite_run(&suite, tests);
}
