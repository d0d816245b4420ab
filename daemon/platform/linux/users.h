/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Users and groups of this host by their numbers.
 */
#pragma once

#include <stdbool.h>
#include <sys/types.h>

#include "daemon/platform/platform.h"
#include "proto/base/error.h"

enum { USER_GROUPS_MAX = 64 };

/* What struct user is on Linux. */
struct identity {
	uid_t user;
	gid_t group;
	uint32_t group_count;
	gid_t groups[USER_GROUPS_MAX];
};

/* Safe between fork and exec. */
struct identity credentials_of(const struct user *user);

/* Blocks on the name service. CODE_NOT_FOUND: there is no such group. */
enum code credentials_group(const char *name, gid_t *group, struct error *error);
