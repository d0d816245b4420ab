/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A lock in the state directory that shows that `failoverd roll` is running on this host. The
 * system releases the lock however that process exits.
 */
#pragma once

#include "proto/base/error.h"

/* Takes the roll lock for the life of this process. Returns CODE_EXISTS if another process holds
 * it. */
enum code roll_lock_take(const char *state_dir, struct error *error);
bool roll_lock_is_taken(const char *state_dir);
