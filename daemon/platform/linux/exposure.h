/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether others can change what a command runs. Safe between fork and exec.
 */
#pragma once

#include <sys/types.h>

#include "config/config.h"
#include "proto/base/error.h"

/* The circumstances of a command. Root and the command's own user and group may change it. */
struct exposure {
	uid_t user;
	gid_t group;
	const char *directory; /* the working directory; empty means / */
	const char *search;    /* the value of PATH */
};

/* Returns CODE_DENIED, with the command that mends it, if anyone else can change a program or a
 * script that `command` visibly runs. Returns CODE_NOT_FOUND if one of them is missing from a
 * directory in which anyone may create it. Blocks on the disk. */
enum code exposure_check(const struct exposure *of, const struct command *command,
                         struct error *error);
