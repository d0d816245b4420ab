/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One role on this node: its resources, its group, and the callbacks that are pending. Private to
 * the runner and role*.c.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/base/timer.h"
#include "daemon/resource/callbacks.h"
#include "daemon/resource/engine/group.h"
#include "daemon/resource/engine/hook.h"
#include "daemon/resource/engine/maintenance.h"
#include "daemon/resource/engine/outgoing.h"
#include "daemon/resource/engine/slot.h"
#include "daemon/resource/resource.h"

enum { WHY_BYTES = DETAIL_BYTES + NAME_BYTES + 16 };

/* Callbacks to run in the next turn of the loop. */
struct pending {
	bool fitness, dropped, started, failed, released, proven, maintenance, restarted;
	bool answered, stop_failed, penalty;
	enum verdict verdict; /* of runner_command */
	uint64_t epoch;       /* of the release */
	char why[WHY_BYTES];
	char restart_problem[WHY_BYTES]; /* "": none */
};

/* Shared by all roles of a runner. */
struct role_site {
	const struct config *config;
	struct resource_site resources;
	struct runner_callbacks hooks;
	struct hook_debts *debts;  /* owned by the runner; NULL: no role has a hook */
	bool followers_are_due;    /* role_followers_update is, with the next role_run_callbacks */
	struct outgoing *outgoing; /* owned by the runner; NULL: there are none */
	struct local_role *implicit; /* see config/everywhere.h; the last role, or NULL */
	struct role_demand demand;
	/* Whether the role must not start anything yet. role_resume follows when that may be
	 * over. */
	bool (*is_blocked)(struct role_site *site, uint8_t role);
	void (*retired)(struct role_site *site); /* a role that was retiring is down */
	void (*schedule_callbacks)(
	    struct role_site *site); /* has role_run_callbacks called from the loop */
};

/* Whether clients are served, as the journal last had it. */
enum service { SERVICE_STARTING, SERVICE_ADOPTED, SERVICE_UP, SERVICE_INTERRUPTED };

struct local_role {
	struct role_site *site; /* borrowed */
	uint8_t index;          /* in config->roles */
	bool is_listed;         /* this node may own it; if not, there are no resources */
	bool is_implicit;
	slot_set unwanted; /* of the implicit role: all roles that list them are stopped */
	bool is_busy;      /* actions are being performed further up the stack */
	struct group group;
	struct resource resources[CONFIG_ROLE_RESOURCES_MAX];
	struct timer *alarm; /* owned */
	struct hook *hook;   /* owned; NULL: it has none */
	struct pending pending;
	enum service service;
	struct instant interrupted_at; /* while SERVICE_INTERRUPTED or SERVICE_ADOPTED */
	struct occasion occasion;      /* of the last start or release */
	struct maintenance maintenance[MAINTENANCE_SCOPES];
	bool is_ignored[CONFIG_ROLE_RESOURCES_MAX]; /* it failed in that time */
	bool awaits_followers;    /* its restart on request is not answered before they are up */
	bool is_dropping;         /* unwanted adopted resources may still be up */
	struct instant proven_at; /* as the callback `proven` last had it */
	bool awaits_hook;         /* its start does */
	bool awaits_leader;       /* its start does, until that is up; see role.h */
	bool awaits_turn;         /* its start does, for a later turn of the loop */
	bool is_retiring;         /* adopted only to be given up, and not down yet */
	bool is_releasing;        /* from the request of a release until its answer */
	bool is_release_due;      /* its release waits for outgoing resources */
	struct instant expected_until; /* of runner_expect; 0: it never was */
};

static inline const char *role_name(const struct local_role *role)
{
	return role->site->config->setup.roles[role->index].name;
}

/* The worker knows nothing of the implicit role. */
static inline const struct runner_callbacks *role_hooks(const struct local_role *role)
{
	static const struct runner_callbacks none = {0};
	return role->is_implicit ? &none : &role->site->hooks;
}

static inline struct log *role_log(const struct local_role *role)
{
	return role->site->resources.log;
}

/* --- role_events.c: the journal and the log */

/* The resource is not running, but the group treats it as up until its grace period or maintenance
 * ends. */
bool role_is_left_alone(const struct local_role *role, uint8_t slot);
/* Fills in the role and its epoch. */
void role_journal(const struct local_role *role, struct resource_change change);
/* After any change: records where an outage begins, and where one ends without a new owner. */
void role_track_outage(struct local_role *role);

/* Logs the change of the resource's slot from `before`. */
void role_log_change(const struct local_role *role, struct resource *resource,
                     const struct group_slot *before);
/* A probe of it failed; `fall` in a row are a failure of the resource. */
void role_log_probe(const struct local_role *role, const struct resource *resource, unsigned fall);
/* Logs that a non-critical resource has become unfit, or fit again. */
void role_log_omission(const struct local_role *role, const struct resource *resource);
/* Only to the journal: the resource has logged it. */
void role_log_failed_stop(const struct local_role *role, const struct resource *resource);

/* --- role_describe.c */

struct resource_view;
void role_describe(const struct local_role *role, uint8_t slot, struct resource_view *view);
/* Only `maintenance_s` and `reason`. */
void role_describe_maintenance(const struct local_role *role, uint8_t slot,
                               struct resource_view *view);

/* --- role_actions.c */

/* Whether failures of its resources have no consequences now. */
bool role_is_maintained(const struct local_role *role, uint8_t scope);
/* Whether a maintenance ignores a failure of this slot. */
void role_set_ignored(struct local_role *role, uint8_t slot, bool is_ignored);
/* The consequence that this trouble with the resource in `slot` would have now. */
enum consequence role_consequence(const struct local_role *role, uint8_t slot,
                                  enum trouble trouble);
/* When the resources last proved that they work, of those whose stale probes would end the lease.
 * INSTANT_NEVER: there are none. */
struct instant role_proven_at(const struct local_role *role);

/* Does all that the group asks for. Resources may answer from inside, which adds to the list. */
void role_run_actions(struct local_role *role);
/* Calls the callback `stopped`. */
void role_note_stopped(const struct local_role *role);
/* See struct resource_listener. */
void role_on_stop_failed(struct resource *resource);
/* The same for an outgoing resource; see struct outgoing_events. */
void role_on_outgoing_failed(struct local_role *role, const struct resource *outgoing,
                             bool is_fatal);
/* For the next time at which the group, or a maintenance, wants to be woken. */
void role_set_alarm(struct local_role *role);
/* Slots, as bits, that have outgoing dependents in any role. */
slot_set role_pinned(const struct local_role *role);
/* Holds up its start and its restarts, or lets them continue at the next call of the group. */
void role_hold(struct local_role *role);
/* Whether it is not critical and cannot start now: it is unfit, or its earlier version may still
 * run. */
bool role_omits(const struct local_role *role, uint8_t slot);
/* Opens the role's hook, if it has one. It delays starts and releases. */
enum code role_open_hook(struct local_role *role, struct error *error);
/* Whether any callback is pending. */
bool role_has_pending(const struct local_role *role);

/* --- role.c */

/* *role is all zero before. On failure what was opened is closed again. */
enum code role_open(struct local_role *role, struct role_site *site, uint8_t index,
                    struct error *error);
void role_close(struct local_role *role);

void role_start(struct local_role *role, uint64_t epoch);
enum code role_adopt(struct local_role *role, uint64_t epoch, struct error *error);
void role_release(struct local_role *role, uint64_t epoch, bool forced, struct span limit);
enum code role_restart(struct local_role *role, uint8_t scope, struct error *error);
unsigned role_retry(struct local_role *role, uint8_t scope);
/* After a change of what its group waits for. */
void role_wake(struct local_role *role);
/* Continues after an outgoing resource or a retired role has gone down. */
void role_resume(struct local_role *role);
unsigned role_announce(struct local_role *role);
/* Replaces the one before; one whose end has passed ends it now. */
void role_maintain(struct local_role *role, uint8_t scope, const struct maintenance *maintenance);
void role_network_changed(struct local_role *role, const struct network_change *change);
/* Runs the pending callbacks. */
void role_run_callbacks(struct local_role *role);

/* As runner_command. */
void role_command(struct local_role *role, uint64_t resource, bool reloads);

/* --- role_colocation.c */

/* Suspends the followers of roles that restart, lets those stop whose followers are down, and
 * resumes the followers of those that are up again. Called from the loop after each change of a
 * role that leads or follows; `roles` are all of the configuration. */
void role_followers_update(struct local_role *roles, uint8_t count);

/* --- role_everywhere.c; `implicit` may be NULL, except for the adoption */

/* GROUP_NO_SLOT: the role is NULL, or does not have it on this node. */
uint8_t role_slot_of(const struct local_role *role, const struct config_resource *resource);
/* Before the other roles are adopted. */
enum code role_everywhere_adopt(struct local_role *implicit, struct error *error);
/* Whether the role must not start anything yet, for the sake of an outgoing resource. */
bool role_everywhere_waits(const struct local_role *roles, const struct local_role *role);
/* Called from the loop after each change of any role, or of site->demand. */
void role_everywhere_update(struct local_role *roles, struct local_role *implicit);
/* Retries at once those resources of the role whose restarts are used up. */
void role_everywhere_clear(const struct local_role *role, struct local_role *implicit);
