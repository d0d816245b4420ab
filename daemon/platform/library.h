/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads functions from a library on demand, so that processes that do not use it neither load nor
 * depend on it.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

struct library_function {
	const char *name;
	void *at; /* the address of the function pointer to set */
};

/* Loads the first of `files` that exists, and finds all the `functions` in it. Returns false if the
 * library or a function is missing. Neither PATH nor the working directory is searched. The library
 * stays loaded until the process exits. Blocks on the disk. */
bool library_load(const char *const *files, size_t file_count,
                  const struct library_function *functions, size_t function_count);

/* --- libraries and programs that were replaced on the disk, and are still in use. Windows does not
 * report them. Both functions name the first such file. */

enum { LIBRARY_PATH_BYTES = 160 };
struct child_id;

/* Returns whether this process uses a library or program that was replaced on disk, and names the
 * first in `file`. Does not block. */
bool library_is_replaced_here(char file[LIBRARY_PATH_BYTES]);
/* Returns a process of the child or unit that uses a library or program that was replaced on disk,
 * or 0 if there is none that this process may inspect. Blocks. */
int64_t library_find_replaced(const struct child_id *child, char file[LIBRARY_PATH_BYTES]);
