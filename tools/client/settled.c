/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides from the status fields, not from the status sentences, which may change in any release.
 */
#include "tools/client/settled.h"

#include "tools/client/document.h"
#include "tools/client/turns.h"

/* Returns whether all reachable members have the same configuration file. Only then does the voter
 * set follow the configuration. */
static bool do_files_agree(const struct status *status)
{
	FOR_EACH (member, status->members)
		if (turns_is_up(member) && member->config_differs)
			return false;
	return true;
}

static bool is_member_settled(const struct status_member *member, bool should_follow_file)
{
	if (!turns_is_up(member) || view_is_passive(member))
		return true;
	if (member->relearning || member->abstaining || member->voters_differ)
		return false;
	return !should_follow_file || member->votes == member->votes_in_file;
}

bool status_is_settled(const struct status *status)
{
	const bool should_follow_file = do_files_agree(status);

	if (!status->healthy || status->starting || status->abstaining || status->relearning ||
	    status->generation.change.is_present)
		return false;
	FOR_EACH (member, status->members)
		if (!is_member_settled(member, should_follow_file))
			return false;
	return true;
}
