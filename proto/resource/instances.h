/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of this node's resource instances, and of the roles that list them. An instance is one
 * version of one resource on this host, however many roles share it.
 *
 * The caller provides the memory, all zero, fills in the fields that are marked as given, and calls
 * instances_link. From then on only reconcile.h and adoption.h write to the table. Anybody may read
 * it. README.md is the specification.
 */
#pragma once

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/resource/instance_set.h"

enum { RESTARTS_MAX = 32 }; /* the most restarts in one window */

/* What a stop command proves when it succeeds. */
enum stop_proof {
	STOP_IS_BELIEVED,  /* A script is down unless its status command contradicts. */
	STOP_NEEDS_STATUS, /* An OCF agent is down only when its status command agrees. */
	STOP_IS_PROOF,     /* A service manager knows that nothing of the unit runs. */
};

/* What the file, or for an orphan its run record, says about an instance. */
struct instance_definition {
	uint64_t name;     /* a hash of the name, only ever compared for equality */
	uint32_t identity; /* Resources with one identity are the same thing under any name. */
	struct span start_timeout, stop_timeout;
	uint8_t restarts; /* This many restarts in place are allowed within `window`. */
	struct span window;
	enum stop_proof stop_proof;
	bool is_address;       /* A forced release removes addresses first. */
	bool is_in_background; /* No dependent waits for the start. */
	bool is_everywhere;    /* The resource runs on every node of its roles, without a lease. */
	/* A role of the resource follows an outside system, which may be slow. */
	bool is_following;
	/* Nothing of the resource outlives the worker, so it has no run record. */
	bool is_stateless;
	bool restarts_dependents;
	bool leaves_strays; /* A stray of this resource is only reported, not stopped. */
};

enum instance_state {
	INSTANCE_DOWN,
	INSTANCE_STARTING,
	INSTANCE_UP,
	INSTANCE_PENDING, /* The instance has failed or is to restart, and waits for its stop. */
	/* The instance is believed down, but a release stops it as a precaution. */
	INSTANCE_UNKNOWN,
	INSTANCE_STOPPING,
	INSTANCE_KILLING,
};
enum { INSTANCE_STATES = INSTANCE_KILLING + 1 };

/* The last failure of an instance, which is forgotten when the instance comes up. */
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
	STOP_IS_HOPELESS, /* The stop needs an operator, or has lasted three timeouts. */
};

/* The part of an instance that the next worker continues with. */
struct instance_history {
	enum instance_state state;
	enum failure failure;
	struct instant since; /* when the current state began; 0 if unknown */
	/* When the current operation times out. For an instance that is down, the earliest next
	 * start. */
	struct instant deadline;
	/* When the instance came up; INSTANT_PAST if it has not been up since its role came
	 * here. */
	struct instant up_at;
	/* the end of the instance's own maintenance, or INSTANT_PAST */
	struct instant maintenance_until;
	uint64_t refused_for; /* the roles that had no valid lease for the last start */
	/* The dependents that restart with the instance stay down until its next start ends. */
	bool is_restarting;
	uint8_t retries; /* counts the start attempts after the restarts were used up */
	uint8_t recent_count;
	uint32_t restarts; /* counts restarts since the instance's role came here or was edited */
	struct instant recent[RESTARTS_MAX]; /* the times of the last restarts, oldest first */
};

/* A stray is an instance that runs although no role of this node asks for it. */
enum stray_state {
	STRAY_NONE,
	STRAY_FOUND,       /* The stray's first stop is still to come, or is in progress. */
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
	uint64_t roles; /* the roles that do not start before a stop of the stray was attempted */
	enum stray_state state;
	enum stray_outcome outcome; /* how the last stray ended */
	uint32_t count;             /* how often the instance has become a stray */
	bool is_left;               /* The last stray was reported as FINDING_LEFT. */
	uint32_t attempts;          /* how many stops the last stray has had */
	struct instant stop_at;     /* the earliest time for the stray's next stop */
	/* A drained node spares the stray until this time; INSTANT_PAST afterwards. */
	struct instant spared_until;
	struct instant seen_at; /* when a stop last ended or the monitor last answered */
	/* The instance's dependencies are not stopped until the monitor answers, or until this
	 * time. INSTANT_PAST if no answer is awaited. */
	struct instant confirm_by;
	/* A release has stopped the script twice, and its status command has never said "down". */
	bool is_always_up;
};

/* What adoption decides about a run record. Every fate but FATE_KEPT makes the instance an
 * orphan. */
enum fate {
	FATE_KEPT,
	FATE_DROPPED,     /* The record's role no longer lists the resource. */
	FATE_CHANGED,     /* The file defines a different resource under the same name. */
	FATE_STALE,       /* The record is left from another epoch of its role. */
	FATE_STOPPING,    /* A stop was under way. */
	FATE_INTERRUPTED, /* A start was under way, and its result cannot be found out. */
	FATE_DEPENDENT,   /* The resource restarts with an orphan, or with a new resource. */
};

struct instance {
	struct instance_definition is; /* given by the caller */
	uint64_t roles;                /* the roles that list the instance; none for an orphan */
	uint64_t critical_for;         /* the roles that cannot run without the instance */
	uint8_t role; /* The instance runs under this role's lease; see instances_node. */
	/* The instance's dependencies, before which it stops. The relation has no cycle. */
	struct instance_set needs;
	struct instance_set restarts_with; /* the `needs` whose restart stops this instance */
	/* other versions of the resource, which must not run at the same time */
	struct instance_set conflicts;
	enum fate fate;
	bool was_shared; /* Several roles listed the orphan. */

	struct instance_history now;
	bool has_history; /* An earlier worker has left the history in `now`. */
	/* The instance counts as up or starting, but does not run. A maintenance, or the grace
	 * period of a service that was stopped by hand, defers the reaction. */
	bool is_seen_down;
	bool is_unfit; /* The host lacks something that the resource needs. */
	enum stop_trouble stop_trouble;
	uint32_t times_stuck; /* counts the reports that the instance has survived the last kill */
	struct stray_watch stray;
};

/* One entry in a role's list of resources. The caller fills in all fields. */
struct listing {
	uint16_t instance;
	bool is_critical;
	/* the instance's direct and indirect dependencies in this role */
	struct instance_set needs;
	/* The dependencies whose restart stops the instance. instances_link adds the indirect ones,
	 * and those in the roles that this role follows. */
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
	/* The caller fills in the first five fields. */
	struct listing *listings; /* borrowed */
	uint8_t listing_count;
	/* the role that this role is `with`; instances_link adds that role's leaders */
	uint64_t leaders;
	bool has_hook;
	/* The file no longer lets this node own the role, so the role starts nothing. */
	bool is_retired;

	enum local_phase phase;
	enum before_start before_start;
	uint64_t epoch;
	bool is_adopted;   /* An earlier worker has started the role. */
	bool has_orphans;  /* ACTION_DROPPED is still to come. */
	bool is_kill_due;  /* A forced release has been requested, and not yet acted on. */
	struct span limit; /* the time that a forced release leaves for stop commands */
	struct instant maintenance_until; /* the end of the role's maintenance, or INSTANT_PAST */
	struct instance_set awaited; /* An operator's restart waits until these instances are up. */
};

struct instances {
	/* The caller fills in the first four fields. The arrays are borrowed. */
	struct instance *all; /* the resources of the file, and after them the run records */
	uint16_t count;
	struct local_role *roles; /* has role_count + 1 entries; see instances_node */
	uint8_t role_count;

	uint64_t retired;    /* the roles with is_retired */
	uint64_t active;     /* the roles that are starting, up or failed */
	uint64_t present;    /* the roles that are not down */
	uint64_t enabled;    /* the roles that list this node and that no operator has stopped */
	bool is_drained;     /* The node is drained, so the stops of its strays are delayed. */
	bool is_order_stale; /* The order of the shared instances has to be derived again. */
	struct instant starts_from; /* No instance starts before this time. */
	struct instance_set wanted; /* the instances that should run, as of the last step */
	struct instant deadline;    /* when the next step is due, or INSTANT_NEVER */
};

/* Returns the index after the last role, which stands for the node itself. Resources that run
 * everywhere run for this pseudo-role, and a shutdown releases it like a role. It has no listings,
 * and no bit in any set of roles. */
static inline uint8_t instances_node(const struct instances *table)
{
	return table->role_count;
}

static inline bool roles_have(uint64_t roles, uint8_t role)
{
	return role < ROLES_MAX && (roles >> role & 1) != 0;
}

/* Returns whether the instance is from the worker's own file, and not from an earlier one. */
static inline bool instance_is_current(const struct instances *table,
                                       const struct instance *instance)
{
	return (instance->roles & ~table->retired) != 0;
}

/* Completes a table after the caller has filled in its fields. Every instance and role is then
 * down. */
void instances_link(struct instances *table);
/* Sets the dependencies before which the instance stops, leaving out any that would close a
 * cycle. */
void instances_order(struct instances *table, uint16_t index, const struct instance_set *needs,
                     const struct instance_set *restarts_with);
/* Derives the order of the shared instances from the roles that they run for now. */
void instances_reorder(struct instances *table);
/* Makes the instance conflict with every other instance that has its name or its identity. */
void instances_find_conflicts(struct instances *table, uint16_t index);

/* Returns the roles that want the instance on this node, even if a restart keeps it down for
 * now. */
uint64_t instance_users(const struct instances *table, const struct instance *instance);
/* Returns when the last maintenance that covers the instance ends: its own, or that of a role here
 * that lists it. Returns INSTANT_PAST if no maintenance covers it. */
struct instant instance_maintained_until(const struct instances *table,
                                         const struct instance *instance);
/* Returns whether the instance has failed with consequences, and has not been started since. */
bool instance_has_failed(const struct instance *instance);
/* Returns whether the instance has been up since its role came to this node. */
bool instance_was_up(const struct instance *instance);
/* Returns how many restarts of the instance fall into the window that ends at `at`. */
uint8_t instance_recent_restarts(const struct instance *instance, struct instant at);
/* Returns whether the instance is a stray that awaits its first stop, or is being stopped now. */
bool instance_is_pending_stray(const struct instances *table, const struct instance *instance);
/* Returns true while a drain delays the stop of the instance as a stray. */
bool instance_is_spared_stray(const struct instances *table, const struct instance *instance);
