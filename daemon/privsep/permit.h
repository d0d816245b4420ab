/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The permit of a command: a digest of all that decides what it does. That is its words, user,
 * directory, input, secrets and environment, except for variables that only report the occasion.
 */
#pragma once

#include <stdbool.h>

#include "daemon/platform/child.h"
#include "daemon/platform/permits.h"

/* `user` is the one that it runs as, also if options->user is NULL. */
struct permit permit_of(const struct child_options *options, const struct user *user);
