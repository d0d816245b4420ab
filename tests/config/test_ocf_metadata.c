/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is read of an agent's meta-data, also of some that nobody should write.
 */
#include "config/ocf.h"

#include <check.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/suite.h"

static const char HEAD[] = "<?xml version=\"1.0\"?>\n"
			   "<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\">\n"
			   "<resource-agent name=\"x\" version=\"1.1\">\n";

static struct ocf_metadata read_text(const char *before, const char *text)
{
	static char all[METADATA_BYTES];
	struct ocf_metadata metadata;
	ck_assert_int_lt(snprintf(all, sizeof all, "%s%s", before, text), (int)sizeof all);
	/* Without a zero behind it. */
	char *copy = malloc(strlen(all) + 1);
	ck_assert_ptr_nonnull(copy);
	memcpy(copy, all, strlen(all));
	ocf_metadata_read(copy, strlen(all), 0, &metadata);
	free(copy);
	return metadata;
}

START_TEST(parameters_and_time_outs_are_found)
{
	const struct ocf_metadata metadata =
	    read_text(HEAD, "<parameters>\n"
	                    "<parameter name=\"device\" unique=\"0\" required=\"1\">\n"
	                    "<longdesc lang=\"en\">a > b, or <b>this</b></longdesc>\n"
	                    "<content type=\"string\" default=\"\" /></parameter>\n"
	                    "<parameter\n  required = 'true'\n  name = 'fstype' >\n"
	                    "<content type=\"string\" default=\"ext4\"/></parameter>\n"
	                    "<!-- <parameter name=\"old\" required=\"1\"/> -->\n"
	                    "<parameter name=\"options\"><content/></parameter>\n"
	                    "</parameters><actions>\n"
	                    "<action name=\"start\" timeout=\"60s\" />\n"
	                    "<action name=\"stop\" timeout=\"2min\"/>\n"
	                    "<action name=\"monitor\" depth=\"0\" timeout=\"40\" interval=\"9\"/>\n"
	                    "<action name=\"monitor\" depth=\"10\" timeout=\"10s\"/>\n"
	                    "</actions></resource-agent>\n");
	ck_assert_uint_eq(metadata.parameter_count, 3);
	ck_assert_str_eq(metadata.parameters[0].name, "device");
	ck_assert(metadata.parameters[0].is_required);
	ck_assert_str_eq(metadata.parameters[1].name, "fstype");
	ck_assert(!metadata.parameters[1].is_required); /* it has a default */
	ck_assert_str_eq(metadata.parameters[2].name, "options");
	ck_assert(!metadata.parameters[2].is_required);
	ck_assert_int_eq(metadata.advised.start.ns, span_ms(60000).ns);
	ck_assert_int_eq(metadata.advised.stop.ns, span_ms(120000).ns);
	ck_assert_int_eq(metadata.advised.status.ns, span_ms(40000).ns);
}
END_TEST

START_TEST(what_is_broken_is_skipped)
{
	static const char *const texts[] = {
	    "",
	    "<",
	    "<parameter",
	    "<parameter name",
	    "<parameter name=",
	    "<parameter name=\"",
	    "<parameter name=\"device",
	    "<parameter name=\"device\"",
	    "<parameter name=\"\">",
	    "<parameter name=\"a-name-that-is-longer-than-any-agent-of-this-world-has\">",
	    "<!-- <parameter name=\"device\">",
	    "<action name=\"start\" timeout=\"soon\">",
	    "<= = = ' \" />",
	};
	for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
		const struct ocf_metadata metadata = read_text("", texts[i]);
		ck_assert_msg(metadata.parameter_count == 0, "%s", texts[i]);
		ck_assert_int_eq(metadata.advised.start.ns, 0);
	}
}
END_TEST

START_TEST(of_too_many_parameters_the_first_count)
{
	static char text[METADATA_BYTES];
	size_t used = 0;
	for (int i = 0; i < METADATA_PARAMETERS_MAX + 5; i++)
		used += (size_t)snprintf(text + used, sizeof text - used,
		                         "<parameter name=\"p%d\"/>", i);
	ck_assert_uint_eq(read_text("", text).parameter_count, METADATA_PARAMETERS_MAX);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    parameters_and_time_outs_are_found,
	    what_is_broken_is_skipped,
	    of_too_many_parameters_the_first_count,
	};
	return suite_run(&(struct suite){.name = "ocf metadata"}, tests);
}
