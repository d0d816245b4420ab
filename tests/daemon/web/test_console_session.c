/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tools/web/session.c: for how long the secrets of the local console work, and from where.
 */
#include "tools/web/session.h"

#include <check.h>

#include "tests/suite.h"

#define TOKEN  "1111111111111111111111111111111111111111111111111111111111111111"
#define SECRET "2222222222222222222222222222222222222222222222222222222222222222"

enum { IDLE_MS = 3 * SESSION_TOKEN_MS };

static struct instant at(int64_t ms)
{
	return instant_plus((struct instant){0}, span_ms(ms));
}

static struct console_session fresh(void)
{
	return (struct console_session){.token = TOKEN, .secret = SECRET, .idle = span_ms(IDLE_MS)};
}

START_TEST(only_the_token_opens_it_and_only_once)
{
	const char *const wrong[] = {
	    NULL, "", "Bearer ", "Bearer 1", TOKEN, "Bearer " TOKEN "1", "Bearer " SECRET};
	struct console_session session = fresh();

	for (size_t i = 0; i < sizeof wrong / sizeof *wrong; i++)
		ck_assert(!session_open(&session, wrong[i], at(0)) &&
		          !session_admits(&session, wrong[i], at(0)));
	ck_assert(session_open(&session, "Bearer " TOKEN, at(0)));
	ck_assert(!session_open(&session, "Bearer " TOKEN, at(0)));
	ck_assert(!session_admits(&session, "Bearer " TOKEN, at(0)));
	ck_assert(session_admits(&session, "Bearer " SECRET, at(0)));
}
END_TEST

START_TEST(the_token_expires_and_so_does_the_session)
{
	const int64_t opened = SESSION_TOKEN_MS - 1;
	struct console_session session = fresh();

	ck_assert(!session_open(&session, "Bearer " TOKEN, at(SESSION_TOKEN_MS)));
	ck_assert(session_open(&session, "Bearer " TOKEN, at(opened)));
	ck_assert(session_admits(&session, "Bearer " SECRET, at(opened + IDLE_MS - 1)));
	ck_assert(!session_admits(&session, "Bearer " SECRET, at(opened + IDLE_MS)));
}
END_TEST

START_TEST(only_loopback_is_local)
{
	const char *const local[] = {"localhost", "LocalHost:9", "127.0.0.2:7362", "[::1]:7362"};
	const char *const others[] = {NULL,        "",       "localhost.example", "localhosts",
	                              "0.0.0.0:1", "[::]:1", "127.0.0.1.example", "10.0.0.1"};

	for (size_t i = 0; i < sizeof local / sizeof *local; i++)
		ck_assert_msg(session_is_local(local[i]), "%s", local[i]);
	for (size_t i = 0; i < sizeof others / sizeof *others; i++)
		ck_assert_msg(!session_is_local(others[i]), "row %u", (unsigned)i);
}
END_TEST

START_TEST(another_port_is_another_origin)
{
	ck_assert(!session_is_foreign("localhost:80", NULL, NULL));
	ck_assert(!session_is_foreign("localhost:80", "http://localhost:80", "same-origin"));
	ck_assert(session_is_foreign("localhost:80", "http://localhost:8080", NULL));
	ck_assert(session_is_foreign("localhost:80", "null", "same-origin"));
	ck_assert(session_is_foreign("localhost:80", NULL, "same-site"));
	ck_assert(session_is_foreign("localhost:80", NULL, "cross-site"));
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    only_the_token_opens_it_and_only_once,
	    the_token_expires_and_so_does_the_session,
	    only_loopback_is_local,
	    another_port_is_another_origin,
	};
	return suite_run(&(struct suite){.name = "console_session"}, tests);
}
