/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Every bound of the protocol, each with its reason. Nothing here is tunable at run time: a change
 * of a number here is a change of what the program promises, and of the manual pages.
 */
#pragma once

#include <assert.h>
#include <stdint.h>

enum {
	/* Members of one cluster, nodes and witnesses together. Every member talks to every other,
	 * so traffic grows with the square; 16 keeps all echoes of a heartbeat in one datagram. */
	MEMBERS_MAX = 16,
	/* Roles one member votes for, its own and those it only hears of. */
	ROLES_MAX = 64,
	/* Addresses of one member; address i of one member and address i of another form path i. */
	PATHS_MAX = 4,
	/* A name of a cluster, member, role or resource with its terminating zero. */
	NAME_BYTES = 32,

	/* What any IPv6 link carries (RFC 8200: 1,280 bytes, less the headers of IPv6 and UDP), so
	 * a heartbeat never depends on fragmentation. */
	DATAGRAM_BYTES = 1232,
	/* Roles reported in one page: all, where they are brief (role_sections.c). Of long reports,
	 * at most so many. */
	PAGE_ROLES_MAX = ROLES_MAX,
	PAGE_LONG_ROLES_MAX = 32,
	/* Pages of one heartbeat: all roles with their identities must fit (see wire.c). */
	PAGES_MAX = 52,
	/* Commands one member may have under way at once, and answers it may owe to the others at a
	 * time: as many as fit into the first page beside 15 echoes of 4 paths. */
	REQUESTS_MAX = 4,
	ANSWERS_MAX = 4,
	/* Resources a page may speak of, and what it says of each with its terminating zero: they
	 * take what room is left, and the others have their turn on the next page. */
	RESOURCES_PER_PAGE = 6,
	RESOURCE_DETAIL_BYTES = 80,
	/* Things to compare that a page may speak of, likewise in turn; and the version of a
	 * program with its terminating zero. */
	MATCHES_PER_PAGE = 4,
	VERSION_BYTES = 24,

	/* Replicated data: the nodes of such a role, and the members of its in-sync set, which has
	 * room for the target of a move beyond `copies`. With these, and with no more than so many
	 * resources, its report fits one page; each such role may need one more page. */
	COPIES_MAX = 5,
	IN_SYNC_MAX = 4,
	REPLICATED_RESOURCES_MAX = 32,
	REPLICATED_ROLES_MAX = 8,

	/* Send times kept to date a vote. At the fastest allowed heartbeat (2 ms) this covers 2 s
	 * of single-page heartbeats; a vote for something older is not counted, which is safe. */
	SENT_MAX = 1024,
	/* The same of a witness, which dates no votes. */
	SENT_SHORT = 256,
	/* The heartbeat of the fastest preset. Unless its own file says so, a member keeps up a
	 * faster one only for the holder of its vote, and where there are few pages to check. */
	PACE_LEAST_MS = 5,
	/* The release of a role that the packet gate silences; see gated.c. */
	GATED_RELEASE_MS = 1,
	/* A lease of an owner whose program is about to be changed, at least. A busy host takes a
	 * few hundred milliseconds to end one process and start two. */
	CHANGE_LEASE_MS = 2000,
	/* The longest lease, and the longest release, that a file may have and a page declare. */
	TIMING_MAX_MS = 600 * 1000,
	/* A longer lease is more likely a mistake than meant: `check` warns of it, and voters do
	 * not prepare for it. */
	LONG_LEASE_MS = 60 * 1000,
	/* Sequence numbers over which loss of a path is counted. */
	LOSS_WINDOW = 64,
	/* A vote of a passive witness binds it for so long at most: after that time a witness that
	 * forgot its votes has promised nothing any more. Longer timings have none. */
	WITNESS_PROMISE_MS = 60000,
	/* Effects of one step other than decisions: every role may release and start, and every
	 * member be switched off and asked about. */
	ACTS_MAX = ROLES_MAX * 2 + MEMBERS_MAX * 2,
	/* With what is to be said of them. */
	EFFECTS_MAX = ACTS_MAX + ROLES_MAX * 4 + MEMBERS_MAX * 2 + 16,

	/* Epochs are reserved on disk in blocks of this many. A block lasts for as many takeovers.
	 */
	EPOCH_BLOCK = 1000,
	/* From the first epoch of one generation of voters to that of the next. */
	GENERATION_EPOCHS = 1000000,

	/* Clocks of two members may differ in rate by this much, in parts per thousand (1 %). */
	DRIFT_PER_MILLE = 10,
};

/* Numbers that only grow: far beyond what a cluster ever uses, and far from where the next block of
 * epochs, or the next incarnation, would wrap around. */
static const uint64_t EPOCH_MAX = UINT64_C(1) << 62;
static const uint32_t INCARNATION_MAX = UINT32_C(1) << 31;

/* Of the clock of a sender, in ns: no host runs for 36 years, and differences of such clocks, and
 * of their differences, do not overflow. */
static const int64_t CLOCK_MAX_NS = INT64_C(1) << 60;

/* Of a wall clock, in ms: some ten thousand years, so that differences fit a signed number. */
static const uint64_t WALL_MAX_MS = UINT64_C(1) << 48;

/* How far beyond its own epochs a member follows another at a time: a host that restarts a million
 * times while it is cut off gets so far. */
static const uint64_t EPOCH_LEAP = UINT64_C(1) << 30;

/* The end of the block to reserve where epochs up to `used` may have been used. */
static inline uint64_t epoch_block_end(uint64_t used)
{
	return used < EPOCH_MAX - EPOCH_BLOCK ? used + EPOCH_BLOCK : EPOCH_MAX;
}

static_assert(PAGE_LONG_ROLES_MAX * PAGES_MAX >= ROLES_MAX, "every role has a place on some page");
static_assert(ANSWERS_MAX >= REQUESTS_MAX, "one peer's requests can all be answered");
