/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Members that run different versions of failoverd: which of them are too far from the others to
 * own a role, and when such a member leaves a role to another node. A version is a text such as
 * "0.2.0": numbers between dots, of which the first two name the minor version.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/member.h"

enum version_standing {
	VERSION_NEAR, /* or unknown */
	VERSION_TOO_OLD,
	VERSION_TOO_NEW,
};

/* Whether version `a` is older than `b`; false if one of them is none. */
bool version_is_older(const char *a, const char *b);

/* Neighbouring minor versions work together: 0.2 with 0.1 and 0.3. A member is too old if more than
 * half of the members, itself included, are further ahead of it, and too new if they are further
 * behind. The version in the middle is never either. `versions` are those of all members; NULL or
 * "": not known, and not counted. */
void version_judge(const char *const versions[MEMBERS_MAX], enum version_standing out[MEMBERS_MAX]);

/* Whether `self` is too old or too new, and leaves the role to a node that is neither: one that
 * owns the role, or could take it now. Where there is none, to run the role matters more than the
 * version. */
bool version_yields(const enum version_standing standings[MEMBERS_MAX],
                    const struct role_view *view, uint8_t self);
