/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A lock in the state directory that shows that `failoverd roll` is running on this host. The
 * system frees it however that process ends.
 */
#pragma once

#include <stdbool.h>

#include "proto/base/error.h"

/* Takes the lock for the life of this process. CODE_EXISTS: another process holds it. */
enum code roll_lock_take(const char *state_dir, struct error *error);
bool roll_lock_is_taken(const char *state_dir);
