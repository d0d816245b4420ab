/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads functions from a library on demand, so that processes that do not use it neither load nor
 * depend on it.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct library_function {
	const char *name;
	void *at; /* of a pointer to it, which is set */
};

/* Loads the first of the files that there is, and finds all the functions; false: one is missing.
 * Neither PATH nor the working directory is searched. The library stays loaded until the process
 * ends. Blocks on the disk. */
bool library_load(const char *const *files, size_t file_count,
                  const struct library_function *functions, size_t function_count);

/* --- libraries and programs that were replaced on the disk, and are still in use. Windows does not
 * report them. Both functions name the first such file. */

enum { LIBRARY_PATH_BYTES = 160 };
struct child_id;

/* Whether this process uses one. Does not block. */
bool library_is_replaced_here(char file[LIBRARY_PATH_BYTES]);
/* A process of that child or unit that uses one; 0: none that this process may inspect. Blocks. */
int64_t library_find_replaced(const struct child_id *child, char file[LIBRARY_PATH_BYTES]);
