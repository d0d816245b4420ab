/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Runs a program that asks or tells a name server, and collects what it prints. For short-lived
 * processes: what it starts stays in their process group, and so ends with them.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

enum { TOOL_OUTPUT_BYTES = 16 * 1024 };

struct tool_output {
	int64_t status;               /* its exit status */
	size_t length;                /* without the zero */
	char text[TOOL_OUTPUT_BYTES]; /* of both its outputs; more is left out */
};

/* Blocks until it ends. `words` ends with NULL; the first is looked up in PATH. `input` NULL: it
 * reads nothing. CODE_SYSTEM: it could not be run. */
enum code dns_tool_run(const char *const *words, const char *input, struct tool_output *output,
                       struct error *error);
