/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A member and its setup as bytes, for recordings: a copy made from them decides as the original
 * does. The state that a member persists for itself is in snapshot_state.h.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"
#include "proto/member.h"

/* Enough for the largest member. */
enum { IMAGE_BYTES_MAX = 512 * 1024 };

/* Between two steps. Returns the length; 0: `size` is too small. */
size_t image_write(const struct member *m, uint8_t *bytes, size_t size);

/* Fills *m, which is all zero, and *setup, which has to outlive it. CODE_INVALID: these bytes are
 * no member; then neither is to be used. The next step finds out whether the state is possible. */
enum code image_read(const uint8_t *bytes, size_t length, struct setup *setup, struct member *m,
                     struct error *error);
