/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The permit of a command: a digest of all that decides what the command does. That is its
 * arguments, user, directory, input, secrets and environment, except for variables that only report
 * why it runs.
 */
#pragma once

#include "daemon/platform/child.h"
#include "daemon/platform/permits.h"

/* Computes a command's permit. `user` is the user that the command runs as, even if options->user
 * is NULL. */
struct permit permit_of(const struct child_options *options, const struct user *user);
