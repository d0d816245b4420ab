/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides from the status fields, not from the status sentences, which may change in any release.
 */
#include "tools/client/settled.h"

#include "tools/client/document.h"

static bool is_reachable(const cJSON *member)
{
	return json_equals(member, "state", "self") || json_equals(member, "state", "up");
}

/* Returns whether all reachable members have the same configuration file. Only then does the voter
 * set follow the configuration. */
static bool do_files_agree(const cJSON *members)
{
	const cJSON *member;

	cJSON_ArrayForEach(member, members)
	{
		if (is_reachable(member) && json_is(member, "config_differs"))
			return false;
	}
	return true;
}

static bool is_member_settled(const cJSON *member, bool should_follow_file)
{
	if (!is_reachable(member) || view_is_passive(member))
		return true;
	if (json_is(member, "relearning") || json_is(member, "abstaining") ||
	    json_is(member, "voters_differ"))
		return false;
	return !should_follow_file || json_is(member, "votes") == json_is(member, "votes_in_file");
}

bool status_is_settled(const cJSON *status)
{
	const cJSON *members = json_get(status, "members"), *member;
	const bool should_follow_file = do_files_agree(members);

	if (!json_is(status, "healthy") || json_is(status, "starting") ||
	    json_is(status, "abstaining") || json_is(status, "relearning") ||
	    cJSON_IsObject(json_get(json_get(status, "generation"), "change")))
		return false;
	cJSON_ArrayForEach(member, members)
	{
		if (!is_member_settled(member, should_follow_file))
			return false;
	}
	return true;
}
