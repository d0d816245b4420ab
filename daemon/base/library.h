/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Functions of a library that few processes need, found when they are needed: the others neither
 * load it nor depend on it. Knows no library.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

struct library_function {
	const char *name;
	void *at; /* of a pointer to it, which is set */
};

/* Loads the first of the files that there is, and finds all the functions; false: one is missing.
 * The library stays loaded until the process ends. Blocks on the disk. */
bool library_load(const char *const *files, size_t file_count,
                  const struct library_function *functions, size_t function_count);
