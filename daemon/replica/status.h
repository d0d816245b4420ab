/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads a status from the output of a driver; see STATUS in failoverd-driver(7). Pure. The output
 * may be of any length, and lines for people may be mixed in.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"
#include "proto/base/setup.h"
#include "proto/state/copy_state.h"

enum { STATUS_LINE_BYTES = 512, STATUS_DETAIL_BYTES = 256 };

struct status_reader {
	const struct setup *setup;        /* borrowed */
	struct copy_status status;        /* only what a driver prints is filled in */
	char detail[STATUS_DETAIL_BYTES]; /* printable, but not redacted */
	bool is_unready;                  /* the driver has printed ready=no */
	bool is_recovering;               /* recovering=yes */
	bool fails_to_archive;            /* archiving-fails=yes */
	bool can_reside;                  /* resident=yes */
	uint64_t max_nodes;               /* 0: the driver names no limit */
	struct error error;               /* the first; CODE_OK: none */
	uint32_t seen;                    /* keys, a bit each */
	size_t length;                    /* of the line so far; more than fits: it is too long */
	char line[STATUS_LINE_BYTES];
};

/* A node that `setup` does not have counts as setup->self in `follows` and `waits_for`: no order
 * names that one, so the driver is corrected. */
void status_reader_begin(struct status_reader *reader, const struct setup *setup);
void status_reader_feed(struct status_reader *reader, const char *bytes, size_t length);
/* CODE_OK: see reader->status. CODE_NOT_FOUND: there was no state. CODE_INVALID: a value is wrong,
 * a key is repeated, or the output ends within a line. */
enum code status_reader_end(struct status_reader *reader, struct error *error);
/* Call it after status_reader_end. Returns true if a role of `nodes` exceeds max-nodes, which
 * `detail` then says. A copy without an id becomes broken, so that it is neither seeded nor filled.
 * One with an id is only not ready, because a reload must not take a running role down. */
bool status_reader_limit(struct status_reader *reader, unsigned nodes);

/* Whether a line has the form key=value, and so is not for people. */
bool status_has_line(const char *line);
/* The state that this line reports; COPY_UNKNOWN: it is another line. */
enum copy_state status_state_of(const char *line);
