/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What nodes tell each other of things that should be the same on all of them: digests, never the
 * things themselves; and what they say of their host.
 */
#pragma once

#include <stdint.h>

#include "proto/base/limits.h"

enum match_state {
	MATCH_READ,
	MATCH_MISSING,    /* there is nothing at that place */
	MATCH_UNREADABLE, /* or the command failed; the node itself says why */
};
enum { MATCH_STATES = MATCH_UNREADABLE + 1 };

/* Made with a key that only the sender and `member` have. The digest that `member` makes for the
 * sender is the same if their contents are; so every member can compare the two, and none but
 * these can try out what the contents are. */
struct match_digest {
	uint64_t member;
	uint64_t digest;
};

enum {
	MATCH_DAYS_NONE = UINT16_MAX, /* it does not end, or nobody knows when */
	MATCH_DIGESTS_MAX = MEMBERS_MAX - 1,
};

struct match_report {
	uint64_t match; /* name_id of its name */
	enum match_state state;
	uint16_t days; /* until the certificate ends, rounded up; 0: it has ended */
	uint8_t digest_count;
	struct match_digest digests[MATCH_DIGESTS_MAX];
};

struct host_report {
	uint64_t wall_ms; /* since 1970, UTC, when the page was made; 0: it does not say */
	char version[VERSION_BYTES]; /* of failoverd there; see byte_of_text */
};
