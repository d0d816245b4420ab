/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tools/web/site.c: until when a host says that it has a role.
 */
#include "tools/web/site.h"

#include <check.h>
#include <stdio.h>

#include "tests/suite.h"

/* On alpha at 5 s of its clock, with 1.5 s of the lease left. */
static cJSON *make_status(const char *owner, const char *phase, const char *claim)
{
	char text[512];

	(void)snprintf(
	    text, sizeof text,
	    "{\"self\":\"alpha\",\"clock_ms\":5000,\"healthy\":true,\"roles\":[{\"name\":"
	    "\"web\",\"owner\":%s,\"phase\":%s,\"claim\":\"%s\",\"lease_left_ms\":1500}]}",
	    owner, phase, claim);
	return cJSON_Parse(text);
}

static unsigned ask(cJSON *document, const char *role, int64_t clock_us)
{
	const struct instant now = instant_plus((struct instant){0}, span_us(clock_us));
	struct buffer text = {0};
	struct status *status = document == NULL ? NULL : status_take(document);
	const unsigned code = verdicts_role(status, role, now, &text);

	ck_assert(!text.has_failed && text.length > 0);
	buffer_clear(&text);
	decode_free(status);
	return code;
}

static cJSON *owned(void)
{
	return make_status("\"alpha\"", "\"up\"", "holding");
}

START_TEST(an_owner_says_so_until_its_lease_expires)
{
	ck_assert_uint_eq(ask(owned(), "web", 5000000), 200);
	ck_assert_uint_eq(ask(owned(), "web", 6499999), 200);
	ck_assert_uint_eq(ask(owned(), "web", 6500000), 503);
	ck_assert_uint_eq(ask(owned(), "web", INT64_C(1) << 50), 503);
}
END_TEST

START_TEST(nobody_else_says_so)
{
	ck_assert_uint_eq(ask(make_status("\"beta\"", "\"up\"", "none"), "web", 5000000), 503);
	ck_assert_uint_eq(ask(make_status("null", "null", "none"), "web", 5000000), 503);
	ck_assert_uint_eq(ask(make_status("\"alpha\"", "\"starting\"", "holding"), "web", 5000000),
	                  503);
	ck_assert_uint_eq(ask(make_status("\"alpha\"", "\"up\"", "releasing"), "web", 5000000),
	                  503);
	ck_assert_uint_eq(ask(owned(), "mail", 5000000), 404);
	ck_assert_uint_eq(ask(NULL, "web", 5000000), 503);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    an_owner_says_so_until_its_lease_expires,
	    nobody_else_says_so,
	};
	return suite_run(&(struct suite){.name = "web_verdicts"}, tests);
}
