/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One decoded page of a heartbeat: everything that a member sends to the others. A page is a
 * complete statement about its sender and the roles that it names, and says nothing about other
 * roles. wire.h has its encoding.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/condition.h"
#include "proto/base/disk_state.h"
#include "proto/base/error.h"
#include "proto/base/generation.h"
#include "proto/base/limits.h"
#include "proto/base/setup.h"
#include "proto/base/stamp.h"
#include "proto/wire/activity_report.h"
#include "proto/wire/copies.h"
#include "proto/wire/reach_report.h"
#include "proto/wire/reports.h"

enum claim_state { CLAIM_NONE, CLAIM_SEEKING, CLAIM_HOLDING, CLAIM_RELEASING };
enum { CLAIM_STATES = CLAIM_RELEASING + 1 };

/* The state of a role's resources on the sender. */
enum role_phase { PHASE_DOWN, PHASE_STARTING, PHASE_UP, PHASE_STOPPING };
enum { ROLE_PHASES = PHASE_STOPPING + 1 };

/* How much of a role is in maintenance on its owner; see maintenance.c. */
enum maintained { MAINTAINED_NOTHING, MAINTAINED_RESOURCES, MAINTAINED_ROLE };

enum wanted { WANTED_STARTED, WANTED_STOPPED };

/* What operators decided for a role, and which copies of its data are current. Only a lease holder
 * writes it; the greater (epoch, counter, in_sync.version) replaces the smaller whole, nothing is
 * merged. All zero is the record of a new role. */
struct record {
	uint64_t epoch;   /* the epoch of the owner that wrote or confirmed the record */
	uint32_t counter; /* counts the decisions; a new owner confirms the last without counting */
	enum wanted wanted;
	struct in_sync_set in_sync;
};

bool record_newer(const struct record *a, const struct record *than);

enum request_kind {
	REQUEST_MOVE,
	REQUEST_STOP,
	REQUEST_START,
	REQUEST_PAUSE,
	REQUEST_RESUME,
	REQUEST_CLEAR,
	REQUEST_RESTART,
	REQUEST_RELOAD,   /* one resource rereads its own configuration files */
	REQUEST_SEED,     /* the target's copy becomes the first copy of the role's data */
	REQUEST_RESEED,   /* a seed that replaces an existing in-sync set, so writes may be lost */
	REQUEST_MAINTAIN, /* begins or ends the maintenance of a role or one of its resources */
	REQUEST_RELOAD_COPY,
	REQUEST_RESTART_COPY,
	REQUEST_REBUILD_COPY,
	REQUEST_RESEED_BLANK, /* a reseed even from a new installation without user data */
};
enum { REQUEST_KINDS = REQUEST_RESEED_BLANK + 1 };
enum { REQUEST_NOTE_BYTES = 128 };

static inline bool request_is_seed(enum request_kind kind)
{
	return kind == REQUEST_SEED || kind == REQUEST_RESEED || kind == REQUEST_RESEED_BLANK;
}

/* What a move is for. */
enum move_purpose {
	MOVE_PLACES,  /* an operator chooses the node, and no failback undoes the move */
	MOVE_RETURNS, /* a procedure puts the role back where the scheduler had placed it */
	MOVE_VACATES, /* the role leaves a paused node, even if no other node can take it */
};
enum { MOVE_PURPOSES = MOVE_VACATES + 1 };

/* Returns whether the target carries the request out on its copy of replicated data; see
 * policy/copy_command.c. */
static inline bool request_is_for_copy(enum request_kind kind)
{
	return kind >= REQUEST_RELOAD_COPY && kind <= REQUEST_REBUILD_COPY;
}

/* Returns whether the owner's resources carry the request out, and the answer waits for them; see
 * restart.c. */
static inline bool request_is_restart(enum request_kind kind)
{
	return kind == REQUEST_RESTART || kind == REQUEST_RELOAD;
}

/* Returns whether the request is meant for the resources on the present owner, and not for a later
 * owner or daemon. */
static inline bool request_is_for_resources(enum request_kind kind)
{
	return request_is_restart(kind) || kind == REQUEST_MAINTAIN;
}

/* A command typed at the sender, repeated in its heartbeats until it is answered. */
struct request {
	uint64_t id; /* unique for its sender, even across restarts; 0: none */
	enum request_kind kind;
	/* the purpose of a move; MOVE_PLACES for every other kind of request */
	enum move_purpose purpose;
	uint64_t role; /* the role's id; 0 for pause and resume */
	/* The target's member id; for a move, 0 means the best other node. For restart and reload,
	 * the name_id of a resource, or 0 for the whole role. For a maintenance see
	 * maintenance_target. */
	uint64_t target;
	/* The state that the command was given in, so that it is not applied twice or after a later
	 * change: for move the owner's epoch, for stop and start the role's record.counter, for
	 * pause and resume the node's pause_counter, for restart and reload see restart_follows,
	 * for seed and reseed the version of the in-sync set, for a copy see incarnation_follows.
	 * 0 for clear, which is idempotent. */
	uint64_t follows;
	char note[REQUEST_NOTE_BYTES]; /* the reason for a maintenance; see byte_of_text */
};

enum verdict {
	/* the owner has begun a move; any other request is done and stored by a majority */
	VERDICT_ACCEPTED,
	VERDICT_ALREADY,     /* the requested state already holds */
	VERDICT_UNLISTED,    /* the target is not among the role's nodes */
	VERDICT_PAUSED,      /* the target is paused */
	VERDICT_UNREACHABLE, /* the target is not heard by the owner */
	VERDICT_UNFIT,       /* the target cannot own the role; `detail` is a condition_general */
	VERDICT_MISMATCH,    /* the target has another definition of the role */
	VERDICT_NO_TARGET,   /* no other node could take the role now */
	VERDICT_BUSY,        /* another request for the role is under way */
	VERDICT_SUPERSEDED,  /* another owner or command came in between */
	VERDICT_STOPPED,     /* the role is stopped by an operator; start it first */
	VERDICT_NO_OWNER,    /* the role has no owner to move it from */
	VERDICT_TIMEOUT,     /* no answer in time; set by the requester */
	VERDICT_TABLE_FULL,  /* too many requests at once, on either side */
	VERDICT_HELD, /* the role is held without a majority, so the command cannot be stored */
	/* The next three verdicts answer restart and reload. */
	VERDICT_FAILED,      /* the restart or reload was carried out, and failed */
	VERDICT_NOT_UP,      /* the role or the resource is not up on the owner */
	VERDICT_UNSUPPORTED, /* the resource does not support the restart or reload */
	/* The next two verdicts answer seed; `target` is the node that they refer to. */
	VERDICT_DATA_UNSEEN, /* it is unknown what data the node has */
	VERDICT_DATA_EXISTS, /* the node has data that was seeded before */
	/* The next two verdicts answer the restart or rebuild of a copy. */
	VERDICT_PRIMARY,     /* the target runs the role */
	VERDICT_MAINTENANCE, /* the role is in maintenance, so replicas are left alone */
};
enum { VERDICTS = VERDICT_MAINTENANCE + 1 };

struct answer {
	uint64_t requester; /* member id */
	uint64_t request;   /* the id of the request that is answered */
	enum verdict verdict;
	uint8_t detail;
	/* the node that a move chose or refused; the owner for restart and reload; else 0 */
	uint64_t target;
};

/* What the sender has heard on one path from the peer that the enclosing echo names. */
struct path_echo {
	/* echo.stamp.seq minus the newest seq heard on this path. Values from 255 up arrive as
	 * UINT32_MAX. */
	uint32_t seq_behind;
	/* The time since the newest page arrived on this path. UINT32_MAX means that nothing was
	 * heard yet; values from 16.7 s up also arrive as UINT32_MAX. */
	uint32_t age_us;
	uint8_t loss_percent;
};

/* The newest stamp heard from a peer, and how long before this page it arrived. An echo measures
 * the round trip and proves freshness. It is not a vote: see role_report.by. */
struct echo {
	uint64_t member;
	struct stamp stamp;
	uint32_t age_us; /* the time since the echoed page arrived, clamped to UINT32_MAX */
	uint8_t path_count;
	struct path_echo paths[PATHS_MAX];
};

/* The reasons in role_report.no_takeover, by their number on the wire. */
static const enum condition_code REPORTED_NO_TAKEOVER[] = {CONDITION_NONE, CONDITION_DISK,
                                                           CONDITION_FENCE, CONDITION_LIMIT};

struct role_report {
	uint64_t role;
	/* For a brief report, the position of the role, from 1, in the list that heartbeat.roles_id
	 * names; role, definition, identities and a gated release then come from that list. 0 for a
	 * full report. */
	uint8_t number;

	/* The next fields describe the sender's claim. */

	/* the sender lists itself for the role; only then are the claim fields valid */
	bool is_candidate;
	enum claim_state claim;
	/* the last epoch that the sender used; kept after `none` for display */
	uint64_t claim_epoch;
	enum condition_effect effect; /* the effect of all the sender's conditions for the role */
	enum role_phase phase;
	uint8_t failures;    /* recent failures of the role on the sender, clamped */
	uint16_t penalty;    /* the weight of the sender's failing probes, or PENALTY_UNKNOWN */
	uint32_t definition; /* the sender's digest of the role; see setup_role.definition */
	/* with CLAIM_NONE after a move, the node that should seek now; else 0 */
	uint64_t successor;
	bool fences; /* the claim binds a vote until the sender frees it, or is switched off */
	/* the sender is releasing, and did not prove in time that its resources are down */
	bool may_run;
	bool expired; /* the sender is releasing, and counts no further vote; see retract.c */
	bool placed;  /* an operator chose the node, and no failback undoes that */
	/* the claim's own release, as timing_with_release takes it; see lease/release.c */
	struct span release;
	bool in_maintenance; /* the sender holds the role, and it or a resource is in maintenance */
	/* the time left of the whole role's maintenance, rounded up, or 0 */
	uint32_t maintenance_s;
	/* Why the sender could not take over if the owner failed; one of REPORTED_NO_TAKEOVER. */
	enum condition_code no_takeover;
	struct copy_report copy;

	/* The next fields describe the sender's vote. */
	uint64_t holder;  /* the member that has the sender's vote; 0 if the vote is free */
	uint64_t granted; /* the epoch of the grant to `holder` */
	struct stamp by;  /* the holder's page that last granted or renewed the vote */
	bool endless;     /* the promise does not expire */
	bool abstains;    /* no seeker gets the vote for now; see long_promise.c */
	uint64_t top;     /* highest epoch ever granted or seen claimed */

	struct record record; /* the role's record, as stored on the sender's disk */

	/* The resources that the sender's claim covers; empty if not reported. */
	struct identities identities;
};

enum { CAUSES_SECTION_BYTES = 896 };

struct heartbeat {
	uint8_t minor;    /* the minor protocol version that the sender speaks */
	uint64_t cluster; /* the hash of the cluster's name */
	/* The id drawn at the cluster's founding; CLUSTER_ID_NONE if the sender has joined no
	 * cluster. */
	uint64_t cluster_id;
	uint64_t sender;
	struct stamp stamp;
	struct timing timing; /* the declared timing, on which the sender's claims rely */
	/* The longest promise that the sender may have made. A member that has lost its own state
	 * abstains for the longest promise that it hears of. */
	struct span longest_promise;
	uint64_t voters; /* generation_digest of the sender's set of voters */
	uint64_t config; /* the sender's setup.config_digest */
	bool paused;
	uint32_t pause_counter; /* how often the sender was paused or resumed */
	bool relearning; /* the sender has no state, or not the state with which it is a voter */
	uint32_t state_id;
	bool abstaining; /* the sender grants nothing new until its longest possible promise ends */
	bool leaving;    /* the sender is shutting down, so no more pages are expected */
	bool stray;      /* the sender's host runs a resource of a role to which it has no claim */
	/* The sender does not yet know which epochs up to this one it used before its host
	 * restarted; 0 if it knows. */
	uint64_t unsure_epoch;
	struct readiness_report readiness;

	uint8_t echo_count;
	struct echo echoes[MEMBERS_MAX];

	/* Requests and answers travel on the first page only; without has_requests this page says
	 * nothing about them. */
	bool has_requests;
	uint8_t request_count;
	struct request requests[REQUESTS_MAX];
	uint8_t answer_count;
	struct answer answers[ANSWERS_MAX];

	uint64_t roles_id; /* roles_digest of the sender's roles; 0: this page has no room for it */
	uint8_t role_count;
	struct role_report roles[PAGE_ROLES_MAX];

	struct disarm_report disarm;
	struct dropout_report dropouts;
	struct drain reminder;
	bool has_disks; /* only on a page with a roles_id */
	struct disk_report disks;

	/* The sender's lease clock when this page was made, in whole microseconds; it counts from
	 * any moment that is the same for one incarnation. */
	bool has_clock;
	struct instant clock;

	uint8_t fenced_count;
	struct fenced fenced[MEMBERS_MAX];
	uint8_t released_count;
	struct released released[RELEASED_MAX];

	/* Reports on some of the sender's resources; a page says nothing about the others. */
	uint8_t resource_count;
	struct resource_report resources[RESOURCES_PER_PAGE];
	uint8_t activity_count;
	struct activity_report activities[ACTIVITIES_PER_PAGE];

	/* These reports are for display, and for a node's judgment of its own fitness. No protocol
	 * rule reads them. */
	struct host_report host;
	uint8_t condition_count;
	struct condition_report conditions[CONDITIONS_PER_PAGE];
	uint8_t match_count;
	struct match_report matches[MATCHES_PER_PAGE];
	uint8_t reach_count;
	struct reach_report reach[REACH_REPORTS_PER_PAGE];

	/* Records of why roles changed, still encoded; proto/cause/ writes and reads them. */
	uint16_t causes_length;
	uint8_t causes[CAUSES_SECTION_BYTES];

	bool has_generation; /* some page of this heartbeat has a generation section */
	struct generation_report generation;
};

/* Checks what the encoding cannot: values in range, no duplicate or zero ids, and a plausible
 * timing (positive, a lease of at most ten minutes). Runs on every decoded page. CODE_INVALID names
 * the field. */
enum code heartbeat_check(const struct heartbeat *heartbeat, struct error *error);

/* These return the names of enum values for display, logs and JSON; never NULL. */
const char *claim_word(enum claim_state state);
const char *phase_word(enum role_phase phase);
const char *resource_word(enum resource_state state);
const char *wanted_word(enum wanted wanted);
const char *request_word(enum request_kind kind);
const char *verdict_word(enum verdict verdict);

/* Three quarters of a page are room for role reports, and most pages have one or two. For speed,
 * heartbeat_clear and heartbeat_copy touch only the reports in use. */

/* After heartbeat_clear, the caller must write every field of each role report that it adds. */
void heartbeat_clear(struct heartbeat *page);
void heartbeat_copy(struct heartbeat *to, const struct heartbeat *from);
