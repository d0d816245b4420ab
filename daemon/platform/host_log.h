/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The host's own log with its event numbers, where there is one, and rotation of the log file.
 */
#pragma once

#include "proto/explain/decision.h"

/*
 * The event numbers in the host's log, from 1 to EVENT_ID_MAX. Administrators filter by them, so a
 * number is never reused for something else. failoverd-windows(7) lists them.
 */
enum event_id {
	EVENT_ID_OTHER = 1, /* any event without a number of its own */
	EVENT_ID_REFUSED = 2,
	EVENT_ID_GUARD = 3,

	EVENT_ID_UP = 10,
	EVENT_ID_RELEASED = 11,
	EVENT_ID_FAILED = 12,
	EVENT_ID_LEASE_OVER = 13,
	EVENT_ID_MAY_RUN = 14,
	EVENT_ID_UNOWNED = 15,
	EVENT_ID_RESOURCE_FAILED = 16,
	EVENT_ID_STRAY = 17,
	EVENT_ID_STRAY_GONE = 18,

	EVENT_ID_MEMBER_LOST = 20,
	EVENT_ID_MEMBER_LEAVING = 21,
	EVENT_ID_MEMBER_BACK = 22,
	EVENT_ID_FENCED = 23,
	EVENT_ID_FENCE_FAILED = 24,

	EVENT_ID_QUORUM_LOST = 30,
	EVENT_ID_QUORUM_BACK = 31,
	EVENT_ID_NETWORK_LOST = 32,
	EVENT_ID_NETWORK_BACK = 33,
	EVENT_ID_VOTERS_CHANGED = 34,
	EVENT_ID_QUORUM_FORCED = 35,

	EVENT_ID_DISARMED = 40,
	EVENT_ID_ARMED = 41,

	EVENT_ID_PENALTY = 50,
	EVENT_ID_PENALTY_GONE = 51,

	EVENT_ID_COPY_STALE = 60,
	EVENT_ID_COPY_IN_SYNC = 61,
	EVENT_ID_COPY_ROLLED_BACK = 62,
	EVENT_ID_SEEDED = 63,
	EVENT_ID_DATA_LOSS = 64,

	EVENT_ID_MAX = 99, /* the Windows program has a message text for each number up to this */
};

/* Writes a log line, without its prefix, to the host's log. Drops the line rather than block. Call
 * this from one thread at a time. */
void host_log_write(enum event_id id, enum log_level level, const char *line);
/* Waits at most half a second for pending log lines; call this before exiting. */
void host_log_finish(void);

/* Writes a line that a resource printed to the host's journal, as "failoverd/RESOURCE". Neither
 * text has a newline. May block. Returns false if the line was not written. */
bool host_log_output(const char *resource, int priority, const char *line);

/* Rotates the log file if the daemon opened it itself and it has grown long. Call this after
 * writing a line to `out`, which is standard error. Blocks on the disk. */
void host_log_trim(int out);
