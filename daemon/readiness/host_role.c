/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides which of the reasons against running a role on this host count at the moment.
 */
#include "daemon/readiness/host_role.h"

#include <stdio.h>
#include <string.h>

#include "proto/member.h"

static bool is_prediction(unsigned source)
{
	return source == FIT_INSTALLED || source == FIT_DRIVER || source == FIT_CHECK;
}

static bool is_difference(unsigned source)
{
	return source == FIT_MATCH || source == FIT_CLOCK || source == FIT_VERSION ||
	       source == FIT_YIELDED;
}

static bool counts(const struct host_role *role, unsigned source)
{
	return role->unfit[source][0] != '\0' && (role->stands_back || !is_prediction(source));
}

/* FIT_RESOURCES and FIT_MATCH always count as changed, because the runner and the matcher also
 * report when only the kind of their reason has changed. */
bool host_role_set(struct host_role *role, enum fitness_source source, const char *why)
{
	const char *text = why != NULL ? why : "";
	const bool is_new = strncmp(role->unfit[source], text, HOST_ROLE_WHY_BYTES - 1) != 0;

	(void)snprintf(role->unfit[source], HOST_ROLE_WHY_BYTES, "%s", text);
	return is_new || source == FIT_RESOURCES || source == FIT_MATCH;
}

const char *host_role_why(const struct host_role *role)
{
	for (unsigned i = 0; i < FITNESS_SOURCES; i++)
		if (counts(role, i))
			return role->unfit[i];
	return "";
}

bool host_role_lacks_only(const struct host_role *role, enum fitness_source source)
{
	for (unsigned i = 0; i < FITNESS_SOURCES; i++)
		if (counts(role, i) != (i == source))
			return false;
	return true;
}

bool host_role_only_yields(const struct host_role *role)
{
	for (unsigned i = 0; i < FITNESS_SOURCES; i++)
		if (counts(role, i) &&
		    (!is_difference(i) || (i == FIT_MATCH && !role->is_last_resort)))
			return false;
	return host_role_why(role)[0] != '\0';
}

bool host_role_has_other_node(const struct role_view *view, uint8_t self)
{
	for (uint8_t i = 0; i < view->candidate_count; i++)
		if (view->candidates[i].member != self && candidate_is_ready(&view->candidates[i]))
			return true;
	return false;
}

bool host_role_is_doubted(const struct host_role *role)
{
	for (unsigned i = 0; i < FITNESS_SOURCES; i++)
		if (is_prediction(i) && role->unfit[i][0] != '\0')
			return true;
	return false;
}

/*
 * A predicted failure may be wrong, so it must never cause an outage. The prediction does not count
 * on a node that has a claim, and so stops nothing. It begins to count only while another node owns
 * the role; otherwise two nodes that lack the same thing could give way to each other forever.
 * Without an owner it counts only as long as another node can take over, so the last node always
 * tries.
 */
bool host_role_must_stand_back(const struct host_role *role, const struct role_view *view)
{
	if (!host_role_is_doubted(role) || view->claim != CLAIM_NONE)
		return false;
	for (uint8_t i = 0; role->stands_back && i < view->candidate_count; i++)
		if (candidate_is_ready(&view->candidates[i]) &&
		    view->candidates[i].readiness == READY)
			return true;
	return view->owner != NO_MEMBER;
}
