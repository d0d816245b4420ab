/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the protocol needs to know of the configuration: who the members are, which roles there
 * are, and the timing. Plain data, filled in by config/ or by a test, without files, addresses or
 * keys.
 */
#pragma once

#include <assert.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/identities.h"
#include "proto/base/limits.h"

/* Index into setup.members. */
enum { NO_MEMBER = 0xff };

/* Identity of a cluster, member or role on the wire: a hash of its name, never 0. */
uint64_t name_id(const char *name);
/* The same of any bytes. */
uint64_t hash_id(const uint8_t *bytes, size_t length);

struct timing {
	struct span heartbeat; /* one datagram to every other member this often */
	struct span lease;     /* how long a vote supports an owner, from its heartbeat's send */
	struct span release;   /* forced release of all resources takes at most this long */
};

/* How long a voter's grant to a claimant with this timing binds it, on the voter's own clock:
 * (lease + release) * (1 + drift) / (1 - drift), rounded up. */
struct span timing_promise(struct timing timing);
/* The same with the release of a role that the packet gate silences; see gated.c. */
struct timing timing_gated(struct timing timing);
/* No longer than that of the longest timing. A longer one is capped, not refused. */
struct span promise_capped(struct span promise);

struct setup_member {
	char name[NAME_BYTES];
	uint64_t id;
	bool is_node; /* may own roles; false: a witness */
	bool votes;
	bool has_status;    /* its fence agent may be asked whether it is off; see power_status.c */
	bool has_test;      /* one of its fence agents has a status, believed early or not */
	bool is_passive;    /* a witness without a process; see passive.c. One at most */
	uint16_t capacity;  /* sum of the loads of its roles at most; 0: any */
	uint8_t path_count; /* addresses; path i to a peer exists while both have an address i */
	struct span fence_limit; /* switching it off takes at most so long; 0: it cannot be done */
};

/* A node's probes have no result yet. It is worse than any sum of weights. */
enum { PENALTY_UNKNOWN = UINT16_MAX };

static inline uint16_t penalty_add(uint16_t a, uint16_t b)
{
	return a + b < PENALTY_UNKNOWN ? (uint16_t)(a + b) : PENALTY_UNKNOWN;
}

/* The least and the greatest penalty_wait of the resources whose probes fail on a node. Both are 0
 * if none fails, or if they are not known. */
struct penalty_waits {
	struct span shortest, longest;
};

struct setup_role {
	char name[NAME_BYTES];
	uint64_t id;
	uint32_t definition; /* digest of the role and its resources; differs: config mismatch */
	struct identities identities; /* of its resources */
	uint8_t paths; /* bit i: an address of it is on the network of path i; for client_path.c */
	uint8_t node_count;
	uint8_t nodes[MEMBERS_MAX]; /* indexes of members, best first */
	bool fails_back;
	struct span failback; /* with fails_back: after the better node was fit for this long */
	/* Only at this time of the day, in minutes since midnight; both the same: always. */
	uint16_t failback_from, failback_to;
	/* Each node probes itself for it, and reports a penalty; see penalty.c. */
	bool probes_nodes;
	/* It runs only where another system is, so its failures move nothing; see retry.c. */
	bool follows;
	/* How far apart two nodes may notice the same change; 0: no probe has a weight. */
	struct span penalty_wait;
	/* It fails over so often within that time, and then more slowly; 0: any. See flapping.c. */
	uint8_t failovers;
	struct span failover_window;
	bool holds;    /* its owner keeps it without a majority: see hold.c */
	bool fences;   /* the old owner is switched off before this role starts elsewhere */
	bool on_proof; /* it is not; but the role need not wait for one that is found to be off */
	bool is_gated; /* only addresses: behind a packet gate it needs no release; see gated.c */
	/* Sets of other roles of this setup, a bit for each index; both ways. See placement.c. */
	uint64_t never_with; /* it is never on a node with one of them */
	uint64_t avoid;      /* and not with one of these while there is another node */
	/* Likewise, one way. */
	uint64_t with;             /* one at most: it is only where that role is owned */
	uint64_t with_replica;     /* one at most: it needs a current copy; see read_only.c */
	uint64_t after;            /* it starts when they are up, wherever that is, ... */
	struct span after_timeout; /* ... or after it was owned for so long */
	bool lacks_influence;      /* this follower never makes its leader move */
	uint16_t load;             /* of the capacity of its node; 0 counts as 1 */
	uint16_t priority;         /* the higher one stays where not both can be */
	/* Of replicated data; see in_sync.c. */
	uint8_t copies;      /* the size that the in-sync set aims at; 0: the role has none */
	uint8_t min_copies;  /* writes wait rather than go to fewer */
	struct span max_lag; /* a replica that is further behind leaves the set */
	/* This member is among `nodes` only for what it still has of it: its file does not let it
	 * own the role any more, see retire.c. */
	bool retired;
	bool forgotten; /* and no role of the file has this name */
};

struct setup {
	uint64_t name_hash;     /* of the name of the cluster */
	uint64_t config_digest; /* of the whole file's meaning */
	struct timing timing;
	struct span boot_wait; /* after its start a member waits so long for better ones */
	bool has_watchdog;     /* every owner has one; see retract.c */
	bool keeps_step;       /* see pace.c */
	uint8_t self;          /* index of this member */
	struct span
	    drop_voter_after; /* a voter that is silent for so long loses its vote; 0: never */
	uint8_t min_voters;   /* but so many stay */
	/* Two nodes that vote and can fence each other, and no other member; see two_node.c. */
	bool is_pair;
	struct span fence_delay; /* the length of a turn; see two_node.c */
	uint8_t member_count;
	struct setup_member members[MEMBERS_MAX];
	uint8_t role_count;
	struct setup_role roles[ROLES_MAX];
};

static_assert(ROLES_MAX <= 64, "a set of roles fits 64 bits");
static_assert(MEMBERS_MAX <= 16, "a set of members fits 16 bits");

static inline uint64_t role_bit(uint8_t role)
{
	return UINT64_C(1) << role;
}

/* For sets of roles and of members. No set has NO_MEMBER. */
static inline bool set_has(uint64_t set, uint8_t index)
{
	return index != NO_MEMBER && (set >> index & 1) != 0;
}

static inline unsigned set_size(uint64_t set)
{
	unsigned size = 0;
	for (; set != 0; set &= set - 1)
		size++;
	return size;
}

/* The empty set for NO_MEMBER. */
static inline uint16_t member_bit(uint8_t member)
{
	return member == NO_MEMBER ? 0 : (uint16_t)(1u << member);
}

/* Index of the member or role with this id; NO_MEMBER, or role_count, when there is none. */
uint8_t setup_member_of(const struct setup *setup, uint64_t id);
uint8_t setup_role_of(const struct setup *setup, uint64_t id);
/* Whether the member with this index is among the nodes of the role. */
bool setup_role_lists(const struct setup_role *role, uint8_t member);
/* What the role takes of the capacity of its node. */
static inline unsigned setup_role_load(const struct setup_role *role)
{
	return role->load == 0 ? 1 : role->load;
}
/* What the takeover of a gated role waits for: the whole promise if it needs a passive witness,
 * which makes no shorter one. */
struct span setup_gated_promise(const struct setup *setup);
/* In a pair: from the last heartbeat of a lost owner until the other node may start its roles, if
 * the first run of the agents succeeds. */
struct span setup_pair_takeover(const struct setup *setup);
/* Whether fence agents are run for the role, if only to ask them. */
bool setup_role_uses_agents(const struct setup_role *role);
/* The passive witness; NO_MEMBER: this cluster has none. */
uint8_t setup_passive(const struct setup *setup);
/* How many voters `drop_voter_after` leaves in effect. */
uint8_t setup_min_voters(const struct setup *setup);

/* The set of members with a vote. Remembered, not reread: see member.h. */
struct voters {
	uint8_t count;
	uint64_t ids[MEMBERS_MAX];       /* ascending */
	uint32_t state_ids[MEMBERS_MAX]; /* with which each was admitted; see recovery.c */
};

struct voters setup_voters(const struct setup *setup);
bool voters_contain(const struct voters *voters, uint64_t id);
uint64_t voters_digest(const struct voters *voters);

/* Of the roles of this setup in their order, with what each is. A list with a retired role is that
 * of this member alone. Never 0. */
uint64_t roles_digest(const struct setup *setup);
