/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide, part nine: memory that processes share and that outlives
 * them, by the name of a file. Knows nothing of what is in it. Nothing here logs; each call blocks
 * as long as the file system of that name does, which should be one in memory.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "proto/base/error.h"

/*
 * Maps the first `size` bytes of the file, which is made if it is missing, and which only this user
 * and the owner of its directory may use. All of it has its space when the call returns: no later
 * store can fail. *is_cut: something was missing at its end, as all is in a new one; there are
 * zeros now. CODE_DENIED: not allowed, or it is a link or no file. CODE_SYSTEM.
 */
enum code platform_shared_open(const char *path, size_t size, void **memory, bool *is_cut,
                               struct error *error);
/* The same without making anything. CODE_NOT_FOUND: there is none of exactly that size. */
enum code platform_shared_find(const char *path, size_t size, void **memory, struct error *error);
/* Who opens that name next gets memory of its own; those who have this one keep it. */
enum code platform_shared_forget(const char *path, struct error *error);
void platform_shared_close(void *memory, size_t size); /* accepts NULL */
