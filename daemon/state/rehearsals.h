/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When each role was last rehearsed from this host, and its longest outage then. Kept in the state
 * directory, for the status only.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "daemon/io/file.h"
#include "proto/base/clock.h"
#include "proto/base/setup.h"

struct log;

struct rehearsal_record {
	int64_t at; /* seconds since 1970; 0: never */
	struct span longest;
};

enum { REHEARSAL_LINE_BYTES = NAME_BYTES + 48 };

struct rehearsals {
	const struct setup *setup; /* borrowed, as are the next two */
	uv_loop_t *loop;
	struct log *log;
	struct rehearsal_record roles[ROLES_MAX]; /* by index in setup.roles */
	uv_work_t work;
	bool is_writing; /* `work` is with its thread, which alone uses the last four */
	bool is_behind;  /* there is something newer to write */
	char path[FILE_PATH_BYTES];
	char text[ROLES_MAX * REHEARSAL_LINE_BYTES];
	size_t length;
	struct error error;
};

/* Reads the file if it exists. Blocks. CODE_TOO_LARGE: the path is too long. */
enum code rehearsals_open(struct rehearsals *rehearsals, const struct setup *setup, uv_loop_t *loop,
                          struct log *log, const char *state_dir, struct error *error);
/* The role was rehearsed just now. Another thread writes the file. */
void rehearsals_note(struct rehearsals *rehearsals, uint8_t role, struct span longest);
