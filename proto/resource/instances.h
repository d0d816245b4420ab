/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of this node's resource instances, and of the roles that list them. An instance is one
 * version of one resource on this host, however many roles share it.
 *
 * The caller provides the memory, all zero, fills in the fields that are marked as given, and calls
 * instances_link. From then on only reconcile.h and adoption.h write to the table. Anybody may read
 * it. "Resources" in ARCHITECTURE.md is the specification.
 */
#pragma once

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/resource/instance_set.h"

enum { RESTARTS_MAX = 32 }; /* in one window */

/* What a stop command proves when it succeeds. */
enum stop_proof {
	STOP_IS_BELIEVED,  /* A script is down unless its status command contradicts. */
	STOP_NEEDS_STATUS, /* An OCF agent is down only when its status command agrees. */
	STOP_IS_PROOF,     /* A service manager knows that nothing of the unit runs. */
};

/* What the file, or for an orphan its run record, says about an instance. */
struct instance_definition {
	uint64_t name;     /* The hash of the name is only ever compared for equality. */
	uint32_t identity; /* Resources with one identity are the same thing under any name. */
	struct span start_timeout, stop_timeout;
	uint8_t restarts; /* So many restarts in place are allowed within `window`. */
	struct span window;
	enum stop_proof stop_proof;
	bool is_address;       /* A forced release removes addresses first. */
	bool is_in_background; /* No dependent waits for the start. */
	bool is_everywhere;    /* The resource runs on every node of its roles, without a lease. */
	bool is_following;     /* One of its roles follows another system, which may be slow. */
	bool is_stateless;     /* Nothing outlives the worker, so there is no run record. */
	bool restarts_dependents;
	bool leaves_strays; /* A stray is only reported. */
};

enum instance_state {
	INSTANCE_DOWN,
	INSTANCE_STARTING,
	INSTANCE_UP,
	INSTANCE_PENDING, /* The instance has failed or is to restart, and waits for its stop. */
	INSTANCE_UNKNOWN, /* It is believed to be down, but a release stops it as a precaution. */
	INSTANCE_STOPPING,
	INSTANCE_KILLING,
};
enum { INSTANCE_STATES = INSTANCE_KILLING + 1 };

/* The last failure of an instance. It is forgotten when the instance comes up. */
enum failure {
	FAILURE_NONE,
	FAILURE_SUSPECTED, /* The resource was last seen down, and its kind is about to report. */
	FAILURE_IGNORED,   /* A maintenance defers the reaction, so the state has not changed. */
	FAILURE_RESTARTS,  /* The instance is restarted in place. */
	FAILURE_FINAL,     /* No restarts are left. */
};

enum stop_trouble {
	STOP_IS_FINE,
	STOP_HAS_FAILED,  /* The resource may still run, and its kind repeats the stop. */
	STOP_IS_HOPELESS, /* The stop needs an operator, or has lasted three time-outs. */
};

/* The part of an instance that the next worker continues with. */
struct instance_history {
	enum instance_state state;
	enum failure failure;
	struct instant since; /* The state began then; 0: that is unknown. */
	/* The operation times out then. An instance that is down does not start earlier. */
	struct instant deadline;
	struct instant up_at; /* INSTANT_PAST: it has not been up since its role came here. */
	struct instant maintenance_until; /* INSTANT_PAST: it has no maintenance of its own. */
	uint64_t refused_for; /* These roles have had no valid lease for the last start. */
	/* The dependents that restart with the instance stay down until its next start ends. */
	bool is_restarting;
	uint8_t retries; /* counts the attempts after the restarts were used up */
	uint8_t recent_count;
	uint32_t restarts;                   /* since its role came here, or was edited */
	struct instant recent[RESTARTS_MAX]; /* the times of the last restarts, oldest first */
};

/* A stray is an instance that runs although no role of this node asks for it. */
enum stray_state {
	STRAY_NONE,
	STRAY_FOUND,       /* The first stop is still to come, or under way. */
	STRAY_STOPPED,     /* A stop has succeeded, and the monitor has yet to answer. */
	STRAY_STOP_FAILED, /* A stop has failed, and the monitor has yet to answer. */
	STRAY_PERSISTS,    /* The stray still ran after a stop, which is repeated. */
	STRAY_DOUBTFUL,    /* A unit's stop has failed, and another would only seem to succeed. */
	STRAY_CLEARED,     /* An operator vouches that the doubtful unit is down. */
};

enum stray_outcome { OUTCOME_ENDED, OUTCOME_STOPPED, OUTCOME_CLEARED, OUTCOME_RELEASED };

/* What is known about an instance while it should be down. */
struct stray_watch {
	bool is_on;     /* A monitor reports whether the instance runs. */
	uint64_t roles; /* These roles do not start before the stray has had a stop. */
	enum stray_state state;
	enum stray_outcome outcome; /* how the last stray ended */
	uint32_t count;             /* how often the instance has become a stray */
	uint32_t attempts;          /* how many stops the last stray has had */
	struct instant stop_at;     /* The next stop does not begin earlier. */
	struct instant seen_at;     /* A stop ended or the monitor answered then. */
	/* What the instance needs is not stopped until the monitor answers, or until this time.
	 * INSTANT_PAST: no answer is awaited. */
	struct instant confirm_by;
	/* A release has stopped the script twice, and its status command has never said "down". */
	bool is_always_up;
};

/* What adoption decides about a run record. All but the first make its instance an orphan. */
enum fate {
	FATE_KEPT,
	FATE_DROPPED,     /* Its role does not list the resource any more. */
	FATE_CHANGED,     /* The file describes another thing under that name. */
	FATE_STALE,       /* The record is left from another epoch of its role. */
	FATE_STOPPING,    /* A stop was under way. */
	FATE_INTERRUPTED, /* A start was under way, and its result cannot be found out. */
	FATE_DEPENDENT,   /* The resource restarts with an orphan, or with a new resource. */
};

struct instance {
	struct instance_definition is; /* given */
	uint64_t roles;                /* the roles that list the instance; none for an orphan */
	uint64_t critical_for;         /* those roles that cannot run without it */
	uint8_t role; /* The instance runs under this role's lease; see instances_node. */
	/* The instance stops before these others. The relation has no cycle. */
	struct instance_set needs;
	struct instance_set restarts_with; /* those of `needs` whose restart stops it */
	struct instance_set conflicts;     /* other versions, which must not run at the same time */
	enum fate fate;
	bool was_shared; /* Several roles listed the orphan. */

	struct instance_history now;
	bool has_history; /* An earlier worker has left `now`. */
	/* The instance counts as up or starting, but does not run. A maintenance, or the grace
	 * period of a service that was stopped by hand, defers the reaction. */
	bool is_seen_down;
	bool is_unfit; /* The host lacks something that the resource needs. */
	enum stop_trouble stop_trouble;
	uint32_t times_stuck; /* counts the reports that the last kill has not ended it */
	struct stray_watch stray;
};

/* One entry in a role's list of resources. All fields are given. */
struct listing {
	uint16_t instance;
	bool is_critical;
	struct instance_set needs; /* in this role, directly or not */
	/* The needs whose restart stops the instance. instances_link adds the indirect ones, and
	 * those in the roles that this role follows. */
	struct instance_set restarts_with;
};

enum local_phase {
	LOCAL_DOWN,
	LOCAL_STARTING,
	LOCAL_UP,     /* The role has been reported up. Restarts in place do not change that. */
	LOCAL_FAILED, /* The failure has been reported, and the role waits for its release. */
	LOCAL_STOPPING,
	LOCAL_FORCING,
	LOCAL_FINISHING, /* The resources are down, and the after-stop hook runs. */
};

enum before_start { BEFORE_START_DONE, BEFORE_START_DUE, BEFORE_START_RUNS };

struct local_role {
	/* The first five fields are given. */
	struct listing *listings; /* borrowed */
	uint8_t listing_count;
	uint64_t leaders; /* the role that this one is `with`; instances_link adds that role's */
	bool has_hook;
	bool is_retired; /* The file no longer lets this node own the role, so it starts nothing. */

	enum local_phase phase;
	enum before_start before_start;
	uint64_t epoch;
	bool is_adopted;   /* An earlier worker has started the role. */
	bool has_orphans;  /* ACTION_DROPPED is still to come. */
	bool is_kill_due;  /* A forced release has been requested, and not yet acted on. */
	struct span limit; /* A forced release leaves this much time for stop commands. */
	struct instant maintenance_until; /* INSTANT_PAST: there is no maintenance. */
	struct instance_set awaited;      /* An operator's restart waits until these are up. */
};

struct instances {
	/* The first four fields are given. The arrays are borrowed. */
	struct instance *all; /* the resources of the file, and after them the run records */
	uint16_t count;
	struct local_role *roles; /* has role_count + 1 entries; see instances_node */
	uint8_t role_count;

	uint64_t retired;    /* the roles with is_retired */
	uint64_t active;     /* the roles that are starting, up or failed */
	uint64_t present;    /* the roles that are not down */
	uint64_t enabled;    /* the roles that list this node and that no operator has stopped */
	bool is_drained;     /* Strays are left alone. */
	bool is_order_stale; /* The order of the shared instances has to be derived again. */
	struct instant starts_from; /* Nothing starts earlier. */
	struct instance_set wanted; /* the instances that should run, as of the last step */
	struct instant deadline;    /* The next step is due then; INSTANT_NEVER: none is. */
};

/* The index after the last role stands for the node itself. What runs everywhere runs for it, and
 * a shutdown releases it like a role. It has no listings, and no bit in any set of roles. */
static inline uint8_t instances_node(const struct instances *table)
{
	return table->role_count;
}

static inline bool roles_have(uint64_t roles, uint8_t role)
{
	return role < ROLES_MAX && (roles >> role & 1) != 0;
}

/* Whether the instance is from the worker's own file, and not from an earlier one. */
static inline bool instance_is_current(const struct instances *table,
                                       const struct instance *instance)
{
	return (instance->roles & ~table->retired) != 0;
}

/* Completes a table whose given fields are filled in. Every instance and role is then down. */
void instances_link(struct instances *table);
/* Sets what the instance stops before, but leaves out any need that would close a cycle. */
void instances_order(struct instances *table, uint16_t index, const struct instance_set *needs,
                     const struct instance_set *restarts_with);
/* Derives the order of the shared instances from the roles that they run for now. */
void instances_reorder(struct instances *table);
/* Makes the instance conflict with every other one that has its name or its identity. */
void instances_find_conflicts(struct instances *table, uint16_t index);

/* The roles that ask for the instance on this node, even if a restart keeps it down for now. */
uint64_t instance_users(const struct instances *table, const struct instance *instance);
/* When the last maintenance that covers the instance ends: its own, or that of a role here that
 * lists it. INSTANT_PAST: none covers it. */
struct instant instance_maintained_until(const struct instances *table,
                                         const struct instance *instance);
/* Whether the instance has failed with consequences, and has not been started since. */
bool instance_has_failed(const struct instance *instance);
/* Whether the instance has been up since its role came to this node. */
bool instance_was_up(const struct instance *instance);
/* How many restarts fall into the window that ends at `at`. */
uint8_t instance_recent_restarts(const struct instance *instance, struct instant at);
/* Whether the instance is a stray whose first stop is to come, or any of whose stops runs. */
bool instance_is_pending_stray(const struct instances *table, const struct instance *instance);
