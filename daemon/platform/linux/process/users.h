/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Users and groups of this host by their numeric ids.
 */
#pragma once

#include <sys/types.h>

#include "daemon/platform/platform.h"
#include "proto/base/error.h"

enum { USER_GROUPS_MAX = 64 };

/* The content of a struct user's `identity` on Linux. */
struct identity {
	uid_t user;
	gid_t group;
	uint32_t group_count;
	gid_t groups[USER_GROUPS_MAX];
};

/* Returns a user's numeric ids. Safe between fork and exec. */
struct identity credentials_of(const struct user *user);

/* Looks up a group's id; blocks on the name service. Returns CODE_NOT_FOUND if there is no such
 * group. */
enum code credentials_group(const char *name, gid_t *group, struct error *error);
