/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What `check --all` and `config diff` conclude from what members answered.
 */
#include "tools/check/cluster.h"

#include <check.h>
#include <stdio.h>
#include <string.h>

#include "tests/suite.h"
#include "tools/config/diff.h"

/* Three members, of which each hears the two others on both networks, but for what `beta` and
 * `gamma` say. */
static cJSON *cluster(const char *beta, const char *gamma)
{
	char text[4096];
	cJSON *found;

	(void)snprintf(
	    text, sizeof text,
	    "{\"self\":\"alpha\",\"members\":["
	    "{\"name\":\"alpha\",\"ok\":true,\"document\":{\"version\":\"1.0\",\"config\":\"c\","
	    "\"voters\":\"v\",\"hears\":[{\"member\":\"beta\",\"paths\":[true,true]},"
	    "{\"member\":\"gamma\",\"paths\":[true,true]}]}},{\"name\":\"beta\",%s},"
	    "{\"name\":\"gamma\",%s}]}",
	    beta, gamma);
	found = cJSON_Parse(text);
	ck_assert_msg(found != NULL, "%s", text);
	findings_all(found);
	return found;
}

#define FINE "\"ok\":true,\"document\":{\"version\":\"1.0\",\"config\":\"c\",\"voters\":\"v\"}"

/* "beta gamma TEXT|" for each finding of the list, with the first 76 characters of its text. */
static const char *list(const cJSON *found, const char *name)
{
	static char out[2048];
	const cJSON *item, *member;
	size_t used = 0;

	out[0] = '\0';
	cJSON_ArrayForEach(item, cJSON_GetObjectItem(found, name))
	{
		const char *text = cJSON_GetStringValue(cJSON_GetObjectItem(item, "text"));

		cJSON_ArrayForEach(member, cJSON_GetObjectItem(item, "members")) used +=
		    (size_t)snprintf(out + used, sizeof out - used, "%s ",
		                     cJSON_GetStringValue(member));
		used += (size_t)snprintf(out + used, sizeof out - used, "%.76s|", text);
	}
	return out;
}

static void finds(const char *beta, const char *gamma, const char *problems, const char *warnings)
{
	cJSON *found = cluster(beta, gamma);

	ck_assert_str_eq(list(found, "problems"), problems);
	ck_assert_str_eq(list(found, "warnings"), warnings);
	cJSON_Delete(found);
}

START_TEST(members_that_are_alike_are_fine)
{
	finds(FINE, FINE, "", "");
}
END_TEST

START_TEST(what_is_wrong_on_several_members_is_said_once)
{
	finds("\"ok\":false,\"error\":\"silent\"", "\"ok\":false,\"error\":\"silent\"",
	      "beta gamma silent|", "");
}
END_TEST

#define DISK                                                                                       \
	"\"ok\":true,\"document\":{\"version\":\"1.0\",\"config\":\"c\",\"voters\":\"v\","         \
	"\"disk\":"

START_TEST(a_slow_or_full_disk_is_named)
{
	finds(DISK "{\"sync_ms\":900,\"slowest_sync_ms\":9000}}", DISK "{\"free_mib\":16}}", "",
	      "");
	finds(
	    DISK "{\"sync_ms\":1100}}", DISK "{\"free_mib\":15}}", "",
	    "beta the disk of the state directory is slow, which delays operator commands and |"
	    "gamma the state disk is almost full: the journal and the event recording will have|");
}
END_TEST

#define CHECKED                                                                                    \
	"\"ok\":true,\"document\":{\"version\":\"1.0\",\"config\":\"c\",\"voters\":\"v\","         \
	"\"check\":{\"ago_ms\":"

START_TEST(a_host_without_a_recent_check_is_named)
{
	finds(CHECKED "2000}}", CHECKED "null}}", "",
	      "gamma the host has not been checked yet: run `failoverd check` there|");
	finds(CHECKED "60000}}", FINE, "",
	      "beta the host's check results are not current: run `failoverd check` there|");
}
END_TEST

START_TEST(what_should_be_the_same_is_compared)
{
	finds("\"ok\":true,\"document\":{\"version\":\"1.1\",\"config\":\"d\",\"voters\":\"w\"}",
	      FINE,
	      "beta this member's set of voters differs from that of alpha: the two members do n|",
	      "beta the configuration differs from that of alpha|"
	      "beta the failoverd versions differ: this member runs 1.1, but 1.0 runs on alpha|");
}
END_TEST

START_TEST(a_version_that_is_too_new_for_most_is_named)
{
	finds("\"ok\":true,\"document\":{\"version\":\"1.2\",\"config\":\"c\",\"voters\":\"v\"}",
	      FINE, "",
	      "beta failoverd version 1.2 on this member is too new for most members: this membe|");
}
END_TEST

START_TEST(clocks_may_differ_a_little)
{
	finds(
	    FINE ",\"clock_ahead_us\":900000", FINE ",\"clock_ahead_us\":-2000000", "",
	    "gamma this member's clock is 2.0 s behind that of alpha: times in their logs do no|");
	finds("\"ok\":true,\"document\":{\"version\":\"1.0\",\"config\":\"c\",\"voters\":\"v\","
	      "\"clock_slow_ppm\":6000}",
	      FINE, "",
	      "beta a time daemon makes the clock run 0.6 % too slow, and leases tolerate only 1|");
}
END_TEST

START_TEST(a_member_that_is_off_a_network_is_named_once)
{
	finds("\"ok\":true,\"document\":{\"version\":\"1.0\",\"config\":\"c\",\"voters\":\"v\","
	      "\"hears\":[{\"member\":\"alpha\",\"paths\":[true,false]},"
	      "{\"member\":\"gamma\",\"paths\":[true,false]}]}",
	      "\"ok\":true,\"document\":{\"version\":\"1.0\",\"config\":\"c\",\"voters\":\"v\","
	      "\"hears\":[{\"member\":\"alpha\",\"paths\":[true,true]},"
	      "{\"member\":\"beta\",\"paths\":[true,false]}]}",
	      "", "beta this member receives no heartbeats from any other member on network 2|");
	finds("\"ok\":true,\"document\":{\"version\":\"1.0\",\"config\":\"c\",\"voters\":\"v\","
	      "\"hears\":[{\"member\":\"alpha\",\"paths\":[false,false]},"
	      "{\"member\":\"gamma\",\"paths\":[true,true]}]}",
	      FINE, "beta this member receives no heartbeats from alpha on any network|",
	      "beta this member receives no heartbeats from alpha on network 1|"
	      "beta this member receives no heartbeats from alpha on network 2|");
}
END_TEST

START_TEST(a_member_may_answer_anything)
{
	finds(
	    "\"ok\":true,\"document\":{\"hears\":7,\"check\":[],\"voters\":{}}",
	    "\"ok\":true,\"document\":{\"version\":\"1.0\",\"config\":\"c\",\"voters\":\"v\","
	    "\"hears\":[1,{\"member\":\"nobody\",\"paths\":[false]}],\"check\":{\"missing\":[5]}}",
	    "beta this member's set of voters differs from that of alpha: the two members do n|",
	    "beta the configuration differs from that of alpha|"
	    "beta the failoverd versions differ: this member runs ?, but 1.0 runs on alpha|");
}
END_TEST

START_TEST(only_lines_with_another_meaning_differ)
{
	cJSON *ours = cJSON_Parse("{\"lines\":[\"[a]\",\"x = 1\",\"y = 2\",\"\",\"[b]\",\"z = 3\","
	                          "\"[gone]\",\"q = 1\"]}");
	cJSON *theirs = cJSON_Parse("{\"lines\":[\"[b]\",\"z = 3\",\"\",\"[a]\",\"y = 2\","
	                            "\"x = 5\",\"[new]\"]}");
	cJSON *lines = config_diff(ours, theirs);
	char *text = cJSON_PrintUnformatted(lines);

	ck_assert_str_eq(text,
	                 "[\"[a]\",\"- x = 1\",\"+ x = 5\",\"[gone]\",\"- q = 1\",\"[new]\"]");
	cJSON_free(text);
	cJSON_Delete(lines);
	cJSON_Delete(ours);
	cJSON_Delete(theirs);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {
	    members_that_are_alike_are_fine,     what_is_wrong_on_several_members_is_said_once,
	    what_should_be_the_same_is_compared, a_version_that_is_too_new_for_most_is_named,
	    a_slow_or_full_disk_is_named,        a_host_without_a_recent_check_is_named,
	    clocks_may_differ_a_little,          a_member_that_is_off_a_network_is_named_once,
	    a_member_may_answer_anything,        only_lines_with_another_meaning_differ,
	};
	return suite_run(&(struct suite){.name = "findings_all"}, tests);
}
