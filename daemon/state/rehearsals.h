/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When each role was last rehearsed from this host, and its longest outage then. Kept in the state
 * directory, for the status only.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "daemon/io/writer.h"
#include "proto/base/clock.h"
#include "proto/base/setup.h"

struct rehearsal_record {
	int64_t at; /* when the role was rehearsed, in seconds since 1970; 0 if never */
	struct span longest;
};

struct rehearsals {
	const struct setup *setup;                /* borrowed */
	struct rehearsal_record roles[ROLES_MAX]; /* by index in setup.roles */
	struct writer *writer;                    /* owned */
};

/* Reads the rehearsals file if it exists. Blocks. Returns CODE_TOO_LARGE if the path is too
 * long. */
enum code rehearsals_open(struct rehearsals *rehearsals, const struct setup *setup, uv_loop_t *loop,
                          struct log *log, const char *state_dir, struct error *error);
/* Records that the role was rehearsed just now. Another thread writes the file. */
void rehearsals_note(struct rehearsals *rehearsals, uint8_t role, struct span longest);
/* Closes the rehearsals file. Accepts a zeroed struct. */
void rehearsals_close(struct rehearsals *rehearsals);
