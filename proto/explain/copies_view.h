/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The copies of a role's replicated data, as any member can know them: from the in-sync set that
 * the voters store, and from what each node last said. Changes nothing in the member.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/member.h"

enum copy_condition {
	CONDITION_UNKNOWN, /* this member cannot know the newest set */
	CONDITION_UNSEEDED,
	CONDITION_PRIMARY,
	CONDITION_IN_SYNC,
	CONDITION_FOLLOWING, /* within max_lag, but enough others are in sync */
	CONDITION_CATCHING_UP,
	CONDITION_REBUILDING,
	CONDITION_STALE,
	CONDITION_BROKEN,
};
enum { COPY_CONDITIONS = CONDITION_BROKEN + 1 };

/* What is wrong with a copy now; the first that applies. */
enum copy_fault {
	FAULT_NONE,
	FAULT_UNREACHABLE,
	FAULT_UNASKED,
	FAULT_UNRESPONSIVE,
	FAULT_BROKEN,
	FAULT_EMPTY,
	FAULT_FOREIGN,
	FAULT_ROLLED_BACK,
	FAULT_WRITABLE, /* it is a primary, and its node has no claim */
	FAULT_DIVERGED,
	FAULT_STOPPED,
	FAULT_STARTING,
	FAULT_DISCONNECTED,
};
enum { COPY_FAULTS = FAULT_DISCONNECTED + 1 };

struct copy_view {
	uint8_t member;
	enum copy_condition condition;
	enum copy_fault fault;
	bool is_in_set;
	/* As its node last said, which may be long ago. */
	enum copy_state state;
	uint32_t data;
	bool has_kept;
	uint64_t position; /* in the role's data, or in any if the role has none; 0: not known */
	/* As the primary says. */
	bool is_connected;
	uint64_t behind;
	struct span lag;
};

/* Sets have a bit for each index in setup.members. */
struct copies_view {
	uint32_t data;      /* its id; 0: the role is not seeded */
	bool is_void;       /* a forced quorum or an unclean recovery may have lost a later set */
	bool was_recovered; /* the later of those two was the recovery */
	bool is_async;
	bool counts_transactions; /* the positions are no bytes */
	bool has_quorum;
	/* A node that is not heard renews its lease at a witness, so it may be the primary. */
	bool has_unheard_owner;
	uint8_t primary;   /* NO_MEMBER: none is known */
	uint16_t in_sync;  /* the primary is one of them */
	uint16_t last_set; /* the members of the newest set, even if it does not count */
	uint16_t missing;  /* writes wait until these connect, or have left the set */
	bool lacks_copies; /* writes wait for min_copies */
	uint32_t shrunk_s; /* since 1970: no copy outside the set was in it later */
	uint8_t count;
	struct copy_view copies[COPIES_MAX]; /* in the order of the role's nodes */
};

/* `role` is below member_role_count. False, and *view has no copies: it has no replicated data. */
bool member_view_copies(const struct member *m, uint8_t role, struct instant now,
                        struct copies_view *view);
/* NULL: that member is no node of the role. */
const struct copy_view *copies_find(const struct copies_view *view, uint8_t member);

/* Whether no copy can be promoted now, nor once it has started. False without a quorum. */
bool copies_lack_current(const struct copies_view *view);

/* Whether its driver has told what data the copy has now. */
bool copy_is_seen(const struct copy_view *copy);

/* What remains if members fail. */
struct copies_outlook {
	uint8_t in_sync;
	uint8_t receiving; /* those, and the others that follow the primary */
};
struct copies_outlook copies_without(const struct copies_view *view, uint16_t down);
/* The members whose failing disks would make writes wait if the replicas in `down` failed, because
 * the in-sync set could not shrink. */
uint16_t copies_blocking_disks(const struct member *m, const struct copies_view *view,
                               uint16_t down);

/* For JSON; "" for FAULT_NONE. */
const char *condition_word(enum copy_condition condition);
const char *fault_word(enum copy_fault fault);
/* A clause about the copy, such as "it is empty"; "" for FAULT_NONE. */
const char *fault_text(enum copy_fault fault);
