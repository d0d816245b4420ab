/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Members that run different versions of failoverd: which of them are too far from the others to
 * own a role, and when such a member leaves a role to another node. A version is a text such as
 * "0.2.0": numbers between dots, of which the first two name the minor version.
 */
#pragma once

#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/member.h"

enum version_standing {
	VERSION_NEAR, /* the version is close enough to the others, or unknown */
	VERSION_TOO_OLD,
	VERSION_TOO_NEW,
};

/* Returns true if version `a` is older than `b`. Returns false if either text is not a version. */
bool version_is_older(const char *a, const char *b);

/* Judges each member's version against the others. Neighbouring minor versions work together: 0.2
 * with 0.1 and 0.3. A member is too old if more than half of the members, itself included, are
 * further ahead than that, and too new if they are further behind. The median version is never too
 * old or too new. `versions` has an entry for each member; NULL or "" is unknown, and is not
 * counted. */
void version_judge(const char *const versions[MEMBERS_MAX], enum version_standing out[MEMBERS_MAX]);

/* Returns true if `self` is too old or too new, and leaves the role to a node with a near version
 * that owns the role or could take it now. Without such a node, running the role matters more than
 * the version. */
bool version_yields(const enum version_standing standings[MEMBERS_MAX],
                    const struct role_view *view, uint8_t self);
