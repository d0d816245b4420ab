/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares the versions of members. A member yields only to a member whose version is near, and
 * such a member never yields, so two members cannot wait for each other.
 */
#include "proto/explain/version_skew.h"

#include <stddef.h>
#include <string.h>

/* Parses the number at *text, and advances *text past the number and its dot. Returns -1 if there
 * is no number. */
static int32_t take_number(const char **text)
{
	enum { DIGITS_MAX = 6 };
	int32_t number = 0;
	size_t digits = strspn(*text, "0123456789");

	if (digits == 0 || digits > DIGITS_MAX)
		return -1;
	for (; digits > 0; digits--)
		number = number * 10 + (*(*text)++ - '0');
	*text += **text == '.';
	return number;
}

bool version_is_older(const char *a, const char *b)
{
	while (*a != '\0' && *b != '\0') {
		const int32_t one = take_number(&a), other = take_number(&b);

		if (one != other || one < 0)
			return one >= 0 && other >= 0 && one < other;
	}
	return *a == '\0' && take_number(&b) > 0;
}

struct minor_version {
	int32_t major, minor; /* -1 if the version is unknown */
};

static struct minor_version minor_of(const char *text)
{
	struct minor_version version = {-1, -1};

	if (text != NULL)
		version.major = take_number(&text);
	if (version.major >= 0)
		version.minor = take_number(&text);
	return version;
}

/* Returns true if `a` is more than one minor version behind `b`. Any 0.x may turn out to be the
 * last version before 1.0. */
static bool is_far_behind(struct minor_version a, struct minor_version b)
{
	return a.major != b.major ? a.major < b.major - (b.minor == 0) : a.minor < b.minor - 1;
}

static enum version_standing standing_of(const struct minor_version versions[MEMBERS_MAX],
                                         uint8_t member)
{
	uint8_t known = 0, behind = 0, ahead = 0;

	for (uint8_t i = 0; i < MEMBERS_MAX; i++) {
		if (versions[i].minor < 0)
			continue;
		known++;
		behind += is_far_behind(versions[i], versions[member]);
		ahead += is_far_behind(versions[member], versions[i]);
	}
	if (versions[member].minor < 0)
		return VERSION_NEAR;
	return 2 * ahead > known    ? VERSION_TOO_OLD
	       : 2 * behind > known ? VERSION_TOO_NEW
	                            : VERSION_NEAR;
}

void version_judge(const char *const versions[MEMBERS_MAX], enum version_standing out[MEMBERS_MAX])
{
	struct minor_version minors[MEMBERS_MAX];

	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		minors[i] = minor_of(versions[i]);
	for (uint8_t i = 0; i < MEMBERS_MAX; i++)
		out[i] = standing_of(minors, i);
}

/* Returns true if the candidate owns the role or could take it. A role that is up here is not
 * handed to a node where it has just failed. */
static bool can_have_it(const struct candidate_view *candidate, const struct role_view *view)
{
	if (candidate->member == view->owner)
		return candidate->reachable;
	return candidate_is_ready(candidate) &&
	       (view->claim == CLAIM_NONE || candidate->failures == 0);
}

bool version_yields(const enum version_standing standings[MEMBERS_MAX],
                    const struct role_view *view, uint8_t self)
{
	if (standings[self] == VERSION_NEAR)
		return false;
	for (uint8_t i = 0; i < view->candidate_count; i++)
		if (view->candidates[i].member != self &&
		    standings[view->candidates[i].member] == VERSION_NEAR &&
		    can_have_it(&view->candidates[i], view))
			return true;
	return false;
}
