/* SPDX-License-Identifier: Apache-2.0 */
/*
 * tools/client/decode.h: the status of any release, or of a liar, can be read without a test.
 */
#include "tools/client/decode.h"

#include <check.h>

#include "tests/suite.h"
#include "tools/status_types.h"

START_TEST(each_kind_of_value_is_read)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status =
	    status_take(cJSON_Parse("{\"self\":\"alpha\",\"healthy\":true,\"risks\":[\"a\",\"b\"],"
	                            "\"quorum\":{\"voters_heard\":2},\"roles\":[{\"name\":\"db\"},"
	                            "{\"name\":\"web\",\"phase\":\"up\",\"retry_in_ms\":0}]}"));
	const struct status_role *web = status_role_named(&status->roles, "web");

	ck_assert_str_eq(status->self, "alpha");
	ck_assert(status->healthy && status->quorum.voters_heard == 2);
	ck_assert(text_list_has(&status->risks, "b") && !text_list_has(&status->risks, "c"));
	ck_assert_ptr_eq(web, &status->roles.at[1]);
	ck_assert_int_eq(web->phase, STATUS_ROLE_PHASE_UP);
	ck_assert(web->retry_in_ms.is_known && !web->maintenance_ms.is_known);
}
END_TEST

START_TEST(what_is_missing_or_of_the_wrong_type_is_absent)
{
	static const char *const documents[] = {
	    "", "[1]", "{}", "{\"self\":1,\"quorum\":[],\"roles\":{\"name\":\"web\"}}",
	    "{\"self\":null,\"roles\":[null,3,{\"name\":[]}]}"};

	for (size_t i = 0; i < sizeof documents / sizeof documents[0]; i++) {
		[[gnu::cleanup(cleanup_status)]] struct status *status =
		    status_take(cJSON_Parse(documents[i]));
		const struct status_role *web = status_role_named(&status->roles, "web");

		ck_assert_str_eq(status->self, "");
		ck_assert(!status->quorum.is_present && !web->is_present);
		ck_assert_str_eq(web->replication.outage, "");
		ck_assert_str_eq(web->phase_text, "");
	}
}
END_TEST

START_TEST(the_word_of_a_later_release_can_still_be_shown)
{
	[[gnu::cleanup(cleanup_status)]] struct status *status =
	    status_take(cJSON_Parse("{\"roles\":[{\"phase\":\"hovering\"}]}"));

	ck_assert_int_eq(status->roles.at[0].phase, STATUS_ROLE_PHASE_ABSENT);
	ck_assert_str_eq(status->roles.at[0].phase_text, "hovering");
}
END_TEST

START_TEST(a_member_leads_to_its_value_in_the_document)
{
	cJSON *json = cJSON_Parse("{\"generation\":{\"change\":{\"accepted\":2}}}");

	ck_assert(
	    decode_source(&status_type, json, offsetof(struct status, generation.change.accepted))
		->valuedouble == 2);
	ck_assert_ptr_null(decode_source(&status_type, json, offsetof(struct status, quorum.seen)));
	cJSON_Delete(json);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    each_kind_of_value_is_read,
	    a_member_leads_to_its_value_in_the_document,
	    what_is_missing_or_of_the_wrong_type_is_absent,
	    the_word_of_a_later_release_can_still_be_shown,
	};
	return suite_run(&(struct suite){.name = "decode"}, tests);
}
