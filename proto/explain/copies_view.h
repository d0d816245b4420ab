/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The copies of a role's replicated data, as any member can know them: from the in-sync set that
 * the voters store, and from what each node last reported. Changes nothing in the member.
 */
#pragma once

#include <stdint.h>

#include "proto/member.h"

enum copy_sync {
	SYNC_UNKNOWN, /* this member cannot know the newest in-sync set */
	SYNC_UNSEEDED,
	SYNC_PRIMARY,
	SYNC_CURRENT,
	SYNC_FOLLOWING, /* the copy is within max_lag, but enough other copies are in sync */
	SYNC_CATCHING_UP,
	SYNC_REBUILDING,
	SYNC_STALE,
	SYNC_BROKEN,
};
enum { COPY_SYNCS = SYNC_BROKEN + 1 };

/* What is wrong with a copy now. The first fault that applies is reported. */
enum copy_fault {
	FAULT_NONE,
	FAULT_UNREACHABLE,
	FAULT_UNASKED,
	FAULT_UNRESPONSIVE,
	FAULT_BROKEN,
	FAULT_EMPTY,
	FAULT_FOREIGN,
	FAULT_ROLLED_BACK,
	FAULT_WRITABLE, /* the copy is a primary, but its node has no claim to the role */
	FAULT_DIVERGED,
	FAULT_STOPPED,
	FAULT_STARTING,
	FAULT_DISCONNECTED,
};
enum { COPY_FAULTS = FAULT_DISCONNECTED + 1 };

struct copy_view {
	uint8_t member;
	enum copy_sync sync;
	enum copy_fault fault;
	bool is_in_set;
	/* The next four fields are what the copy's node last reported, which may be long ago. */
	enum copy_state state;
	uint32_t data;
	bool has_kept;
	/* The copy's position in the role's data, or in any data if the role has none; 0:
	 * unknown. */
	uint64_t position;
	/* The remaining fields are what the primary reports about this copy. */
	bool is_connected;
	uint64_t behind;
	struct span lag;
	struct span probation; /* how long it has yet to keep up before it joins the set */
};

/* The state of all copies of a role. Sets have a bit for each index in setup.members. */
struct copies_view {
	uint32_t data; /* the id of the role's data; 0: the role is not seeded */
	bool is_void; /* a forced quorum or an unclean recovery may have lost a later in-sync set */
	bool was_recovered; /* an unclean recovery, not a forced quorum, was the later such event */
	bool is_async;
	bool counts_transactions; /* the copies' positions count transactions, not bytes */
	bool has_quorum;
	/* An unheard node renews its lease at a witness, so that node may be the primary. */
	bool has_unheard_owner;
	uint8_t primary;  /* the node with the primary; NO_MEMBER: none is known */
	uint16_t in_sync; /* the nodes whose copies are in sync, including the primary */
	/* The members of the newest in-sync set, even if that set does not count. */
	uint16_t last_set;
	uint16_t missing;  /* writes wait until these nodes connect or leave the in-sync set */
	bool lacks_copies; /* writes wait because fewer than min_copies copies receive them */
	uint32_t shrunk_s; /* when the in-sync set last shrank, in seconds since 1970 */
	uint8_t count;
	struct copy_view copies[COPIES_MAX]; /* in the order of the role's nodes */
};

/* Fills *view for `role`, which must be below member_role_count. Returns false, with no copies in
 * *view, if the role has no replicated data. */
bool member_view_copies(const struct member *m, uint8_t role, struct instant now,
                        struct copies_view *view);
/* Returns the copy on `member`, or NULL if that member is not a node of the role. */
const struct copy_view *copies_find(const struct copies_view *view, uint8_t member);

/* Returns true if no copy can be promoted, either now or once it has started. Returns false without
 * a quorum. */
bool copies_lack_current(const struct copies_view *view);

/* Returns true if the driver has reported which data the copy has now. */
bool copy_is_seen(const struct copy_view *copy);

/* The numbers of copies that remain if some members fail. */
struct copies_outlook {
	uint8_t in_sync;
	uint8_t receiving; /* the in-sync copies plus the others that follow the primary */
};
struct copies_outlook copies_without(const struct copies_view *view, uint16_t down);
/* The members whose failing disks would make writes wait if the replicas in `down` failed, because
 * the in-sync set could not shrink. */
uint16_t copies_blocking_disks(const struct member *m, const struct copies_view *view,
                               uint16_t down);

/* These functions return the word for JSON output; "" for FAULT_NONE. */
const char *sync_word(enum copy_sync sync);
const char *fault_word(enum copy_fault fault);
/* A clause about the copy, such as "it is empty"; "" for FAULT_NONE. */
const char *fault_text(enum copy_fault fault);
