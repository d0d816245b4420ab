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

/* This size is enough for the image of the largest member. */
enum { IMAGE_BYTES_MAX = 512 * 1024 };

/* Serializes a member between two steps. Returns the length, or 0 if `size` is too small. */
size_t image_write(const struct member *m, uint8_t *bytes, size_t size);

/* Reads an image into *m, which must be all zero, and *setup, which must outlive *m. Returns
 * CODE_INVALID if the bytes are not a valid image; neither output may be used then. The next step
 * checks whether the state is possible. */
enum code image_read(const uint8_t *bytes, size_t length, struct setup *setup, struct member *m,
                     struct error *error);
