/* SPDX-License-Identifier: Apache-2.0 */
/*
 * That a `failoverd roll` runs on this host: a lock in the state directory. The system frees it
 * when that process ends, however it ends, so nothing is left to clean up. Knows no other host.
 */
#pragma once

#include <stdbool.h>

#include "proto/base/error.h"

/* For as long as this process lives. CODE_EXISTS: another one has it. */
enum code roll_lock_take(const char *state_dir, struct error *error);
bool roll_lock_is_taken(const char *state_dir);
