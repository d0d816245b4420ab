/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads a keepalived.conf(5) with its includes expanded.
 */
#pragma once

#include <stddef.h>

#include "daemon/tools/import/keepalived/parser.h"
#include "proto/base/error.h"

struct included {
	unsigned file_count;
	char files[1024]; /* those that were included, with commas */
	size_t length;
	char text[KEEPALIVED_BYTES]; /* NUL-terminated */
};

/* Reads `path`, or standard input for "-". Blocks on the disk. The line of an include without a
 * file stays where it is. */
enum code include_read(const char *path, struct included *out, struct error *error);
