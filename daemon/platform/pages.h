/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide, part thirteen: memory for tables that have room for the
 * largest cluster and are mostly empty. Only what was written costs anything.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

/* Returns memory that is all zero; NULL: there is none. */
void *platform_pages_take(size_t size);
/* Accepts NULL. `size` as it was taken. */
void platform_pages_return(void *pages, size_t size);

/* True: malloc and calloc take every table from such pages, too. That is slow, and for the start of
 * a process that keeps its tables. False: they reuse memory again; what is free now is returned. */
void platform_pages_for_tables(bool is_wanted);
