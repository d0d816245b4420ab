/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What other members may read of a configuration, its digests and its programs' output tells
 * nothing about its private values.
 */
#include "config/print.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "config/command.h"
#include "config/digest.h"
#include "config/load.h"
#include "config/redact.h"
#include "tests/suite.h"

/* Follows the head of [cluster]. Each "hunter2" is a private value. */
static const char file[] =
    "name = ledger\nnotify = /opt/tell hunter2\n"
    "[node alpha]\naddress = 10.0.0.1\nkey = W63ugvYOMQEzJgFXS76qPgBQRE6WoXALhZnA9xcaJj0=\n"
    "[node beta]\naddress = 10.0.0.2\nkey = 6zwrjYb+M24zPt+ZT/yAavEG4x2tNYMrTjqOkFRPLT8=\n"
    "[role ledger]\nnodes = alpha, beta\nresources = app, plain, agent\n"
    "hook = /opt/hook hunter2\n"
    "[resource app]\ntype = process\ncommand = /opt/app -phunter2\n"
    "command.beta = /opt/other -u a:hunter2\nenvironment = MODE=fast X=hunter2\n"
    "probe = http http://localhost/a?b=hunter2 status 200 match hunter2\n"
    "probe = exec /opt/ask hunter2\nprobe = tcp localhost:80\n"
    "[resource plain]\ntype = process\ncommand = /opt/plain\nsecret_files = A=/etc/a\n"
    "[resource agent]\ntype = ocf\nagent = ocf:heartbeat:Dummy\nparam.x = hunter2\n"
    "[fence beta]\nagent = fence_x\npin = hunter2\n"
    "[match m]\nrole = ledger\ncommand = /opt/print hunter2\n";
static const char KEY[] = "digest_key = 00112233445566778899aabbccddeeff\n";
static const char OTHER_KEY[] = "digest_key = 10112233445566778899aabbccddeeff\n";

enum { TEXT_BYTES = 64 * 1024, PRIVATE_VALUES = 11 };

static void take(void *context, const char *line)
{
	char *text = context;

	ck_assert_uint_lt(strlen(text) + strlen(line) + 2, TEXT_BYTES);
	ck_assert_ptr_null(strchr(line, '\n'));
	memcpy(text + strlen(text), line, strlen(line) + 1);
	memcpy(text + strlen(text), "\n", 2);
}

struct loaded {
	struct config config;
	char lines[TEXT_BYTES];
};

/* Changes the private value with this number; -1: none. */
static struct loaded *load(const char *key, int changed)
{
	struct loaded *loaded = calloc(1, sizeof *loaded);
	struct findings findings;
	char text[2 * sizeof file], *at = text;

	ck_assert_ptr_nonnull(loaded);
	snprintf(text, sizeof text, "[cluster]\n%s%s", key, file);
	for (int i = 0; (at = strstr(at + 1, "hunter2")) != NULL; i++)
		*at = i == changed ? 'H' : 'h';
	ck_assert_msg(config_load(text, strlen(text), NULL, &loaded->config, &findings) == CODE_OK,
	              "%s", findings.items[0].text);
	config_list_redacted(&loaded->config, take, loaded->lines);
	return loaded;
}

START_TEST(private_values_are_hidden_and_no_others)
{
	static const char *const shown[] = {
	    "\ndigest_key = *** #",
	    "\ncommand = /opt/app *** #",
	    "\ncommand.beta = /opt/other *** #",
	    "\nenvironment = MODE=*** X=*** #",
	    "\nprobe = http http://localhost/a?*** status 200 match *** #",
	    "\nprobe = tcp localhost:80\n",
	    "\ncommand = /opt/plain\n",
	    "\nsecret_files = A=/etc/a\n",
	    "\nparam.x = *** #",
	    "\nkey = W63ugvYOMQEzJgFXS76qPgBQRE6WoXALhZnA9xcaJj0=\n",
	};
	struct loaded *loaded = load(KEY, -1);

	ck_assert_ptr_null(strstr(loaded->lines, "hunter2"));
	for (size_t i = 0; i < sizeof shown / sizeof *shown; i++)
		ck_assert_msg(strstr(loaded->lines, shown[i]) != NULL, "%s is missing", shown[i]);
	free(loaded);
}
END_TEST

/* Heartbeats and recordings are made from the setup. */
START_TEST(without_a_key_nothing_public_depends_on_a_private_value)
{
	struct loaded *a = load("", -1), *b = load("", _i);

	ck_assert(strcmp(a->lines, b->lines) == 0);
	ck_assert_mem_eq(&a->config.setup, &b->config.setup, sizeof a->config.setup);
	ck_assert_uint_ne(a->config.local_digest, b->config.local_digest);
	ck_assert(config_lacks_digest_key(&a->config));
	free(a);
	free(b);
}
END_TEST

START_TEST(with_a_key_a_private_value_changes_its_line_and_the_digest)
{
	struct loaded *a = load(KEY, -1), *b = load(KEY, _i);
	size_t at = 0;

	ck_assert_uint_ne(a->config.setup.config_digest, b->config.setup.config_digest);
	ck_assert(strcmp(a->lines, b->lines) != 0);
	while (a->lines[at] == b->lines[at])
		at++;
	at += strcspn(a->lines + at, "\n");
	ck_assert(strcmp(a->lines + at, b->lines + at) == 0);
	free(a);
	free(b);
}
END_TEST

START_TEST(the_digest_of_each_line_depends_on_the_key)
{
	struct loaded *a = load(KEY, -1), *b = load(OTHER_KEY, -1);

	for (const char *at = a->lines; (at = strchr(at + 1, '#')) != NULL;)
		ck_assert(strncmp(at, b->lines + (at - a->lines), strcspn(at, "\n")) != 0);
	free(a);
	free(b);
}
END_TEST

static const struct {
	const char *command, *line, *redacted;
} outputs[] = {
    {"/a -phunter2", "bad option -phunter2", "bad option ***"},
    {"/a -phunter2", "password 'hunter2' refused", "password '***' refused"},
    {"/a -u a:hunter2", "hunter2, hunter2", "***, ***"},
    {"/a 'http://h/?t=hunter2&b'", "GET /?t=hunter2&b failed", "GET /?*** failed"},
    {"/bin/sh -c 'db -phunter2 x'", "not hunter2", "not ***"},
    {"/a 'a&b;c d'", "got a&b;c d.", "got ***."},
    {"/a pass pass-word", "a pass-word!", "a ***!"},
    {"/a swordfish", "xswordfishx", "x***x"},
    {"/a swordfish", "cut at sword...", "cut at ***..."},
    {"/a swordfish", "cut at sword", "cut at ***"},
    {"/opt/a stop 1 /opt/b port", "/opt/a: stop: 1 report", "/opt/a: stop: 1 report"},
};

START_TEST(output_loses_what_the_program_was_given)
{
	struct command command;
	struct error error;
	char line[64];

	ck_assert_int_eq(value_command(outputs[_i].command, &command, &error), CODE_OK);
	snprintf(line, sizeof line, "%s", outputs[_i].line);
	redact_output(&(struct given){.command = &command}, line);
	ck_assert_str_eq(line, outputs[_i].redacted);
}
END_TEST

START_TEST(one_program_in_two_roles_needs_a_key)
{
	static struct config config;
	struct findings findings;
	struct error error;
	char text[2 * sizeof file];

	(void)snprintf(text, sizeof text,
	               "[cluster]\n%s%s[role more]\nnodes = alpha, beta\nresources = twin\n"
	               "[resource twin]\ntype = process\ncommand = /opt/plain 2\n",
	               _i ? KEY : "", file);
	ck_assert_int_eq(config_load(text, strlen(text), NULL, &config, &findings), CODE_OK);
	ck_assert_int_eq(digest_check_identities(&config, &error), _i ? CODE_OK : CODE_INVALID);
	if (_i == 0)
		ck_assert_str_eq(
		    error.text,
		    "[resource plain] and [resource twin] run the same program, and voters cannot "
		    "tell the two resources apart without a digest_key; set digest_key in "
		    "[cluster] to the output of `openssl rand -hex 16`");
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    private_values_are_hidden_and_no_others,
	    the_digest_of_each_line_depends_on_the_key,
	};
	const struct suite suite = {
	    .name = "redact",
	    .loops = {{without_a_key_nothing_public_depends_on_a_private_value, PRIVATE_VALUES},
	              {with_a_key_a_private_value_changes_its_line_and_the_digest, PRIVATE_VALUES},
	              {one_program_in_two_roles_needs_a_key, 2},
	              {output_loses_what_the_program_was_given, sizeof outputs / sizeof *outputs}},
	};
	return suite_run(&suite, tests);
}
