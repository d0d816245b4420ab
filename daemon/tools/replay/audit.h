/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks recordings for the cluster's promises: no role had two owners, epochs grew, and no
 * acknowledged command was lost. It observes members as they are replayed in time order. What was
 * not recorded proves nothing.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/tools/replay/player.h"

/* The last acknowledged command of one kind: for a role, its owner, or a node. */
struct acknowledgement {
	struct request request; /* id 0: there is none */
	int64_t at_ns;
};

struct acknowledged_role {
	struct acknowledgement wanted; /* stop or start */
	struct acknowledgement move;
	uint32_t counters[MEMBERS_MAX]; /* of the record that each member has */
};

struct acknowledged_member {
	struct acknowledgement pause; /* or resume */
	uint8_t open_count;
	struct own_request open[REQUESTS_MAX]; /* given there, as of its last step */
};

/* Members and roles get slots in the order in which they appear. */
struct acknowledged {
	uint64_t member_ids[MEMBERS_MAX], role_ids[ROLES_MAX]; /* 0: the slot is free */
	struct acknowledged_member members[MEMBERS_MAX];
	struct acknowledged_role roles[ROLES_MAX];
	uint32_t recorded; /* the set of members seen so far */
	uint64_t count;    /* of commands */
};

enum { AUDIT_TEXT_BYTES = 400 };

/* A role as it was on one member. */
struct audit_reign {
	bool may_be_up; /* since its start, and until something proves otherwise */
	bool is_held;   /* without a majority, as configured: then two owners are possible */
	bool is_gated;  /* its lease rests on the packet gate */
	uint64_t epoch;
	int64_t until_ns;         /* by then its lease and `release` are over */
	int64_t ungated_until_ns; /* and not before this, since it ceased to rest on the gate */
	/* Another member started it before that. A recording may lack its end, so only this
	 * member's next entry shows whether it had released the role by then. */
	bool has_rival;
	unsigned rival; /* as in audit.members */
	uint64_t rival_epoch;
	int64_t rival_ns;
};

struct audit_role {
	uint64_t id; /* 0: the slot is free */
	char name[NAME_BYTES];
	uint64_t epoch;                         /* the last that was taken, ... */
	uint64_t owner;                         /* ... by this member */
	struct audit_reign reigns[MEMBERS_MAX]; /* as in audit.members */
	int64_t start_typed_ns;                 /* 0: never */
	bool is_stopped;                        /* by a command; no start was typed since */
};

struct audit_request {
	uint64_t member, handle; /* 0: the slot is free */
	enum request_kind kind;
	uint64_t role;
};

enum { AUDIT_REQUESTS_MAX = 64 };

/* All zero at first. */
struct audit {
	uint64_t members[MEMBERS_MAX];
	char names[MEMBERS_MAX][NAME_BYTES];
	unsigned member_count;
	struct audit_role roles[ROLES_MAX];
	struct audit_request requests[AUDIT_REQUESTS_MAX];
	unsigned next_request;
	struct acknowledged acknowledged;
	int64_t from_ns, to_ns;
	uint64_t reigns;                  /* how many were checked */
	bool has_held;                    /* an owner without a majority, which is not checked */
	char violation[AUDIT_TEXT_BYTES]; /* the first; "": none */
};

/* Call it after each turn; `now_ns` is on a clock that all players share. Returns false on a
 * violation, which audit->violation describes. */
bool audit_look(struct audit *audit, const struct player *player, int64_t now_ns);
