/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A slot is one resource in a group: its state, its dependencies, and its restart policy. Pure.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "config/config.h"
#include "proto/base/clock.h"

enum { GROUP_SLOTS_MAX = CONFIG_ROLE_RESOURCES_MAX };

/* One resource in the group. Each state reads as "the resource is ...". */
enum slot_state {
	SLOT_DOWN,
	SLOT_WAITING, /* down, and due to start after a delay; a release stops it */
	SLOT_STARTING,
	SLOT_UP,
	SLOT_PENDING,    /* to be restarted: it is stopped as soon as its dependents are down */
	SLOT_RESTARTING, /* being stopped in order to start again */
	SLOT_CLEARING,   /* the same, and the stop took too long: being killed */
	SLOT_BROKEN,     /* it failed, and that is why the role fails; not cleaned up yet */
	SLOT_STOPPING,
	SLOT_KILLING,
};
enum { SLOT_STATES = SLOT_KILLING + 1 };

struct group_slot_options {
	bool critical;
	bool is_address;       /* forced release takes these first */
	bool is_in_background; /* those that need it do not wait until it is up */
	/* Not critical, and yet those that need it wait for it, and it is retried without end. */
	bool is_persistent;
	bool restarts_followers; /* the roles `with` its own are among its dependents */
	/* Slots, as bits: it starts when they are up, and they stop when it is down. With what
	 * those need, and never itself. */
	slot_set needs;
	slot_set dependents; /* those of the slots that need it which restart with it */
	struct span start_timeout, stop_timeout;
	uint8_t restarts;
	struct span window;
};

struct group_slot {
	struct group_slot_options options;
	enum slot_state state;
	struct instant since;  /* it is in this state; 0: from the beginning */
	bool is_start_adopted; /* it began to start before `since`, under an earlier worker */
	struct instant until;  /* when the state has lasted too long, or WAITING long enough */
	struct instant up_at;  /* when it last came up */
	struct instant seen_down_at; /* by its stop, or by group_confirm */
	bool was_up;                 /* since the role was started */
	bool has_failed;             /* since the role was started */
	bool given_up;      /* not critical, restarts used up: tried again after a window */
	bool is_failed;     /* it has failed and has not been started since */
	bool is_omitted;    /* set by the caller: it is not started, and nothing waits for it */
	bool is_restarting; /* its dependents wait for the outcome of its next start */
	uint8_t cause;      /* the slot whose restart last stopped it, or GROUP_NO_SLOT */
	uint32_t restarts;  /* since the role was started */
	uint8_t recent_count;
	uint8_t retries;      /* of a persistent one, since it last stayed up for a while */
	uint16_t times_stuck; /* reports that it is stuck since it was last killed */
	struct instant recent[CONFIG_TIMES_MAX]; /* the last restarts, oldest first */
};

/* Slots, as bits, that must not start yet because of what they need. */
slot_set group_slots_blocked(const struct group_slot *slots, uint8_t count);
/* Whether the pending slot `index` has to wait for another one to stop. */
bool group_slot_must_wait(const struct group_slot *slots, uint8_t count, uint8_t index);
/* Slots, as bits, that one which is not down needs: they must not be stopped yet. */
slot_set group_slots_needed(const struct group_slot *slots, uint8_t count);
/* Within the window that ends now. */
uint8_t group_slot_restarts(const struct group_slot *slot, struct instant now);
void group_slot_count_restart(struct group_slot *slot, struct instant now);
/* Whether it is pointless to wait for its end; times_stuck grows once in each `interval`. */
bool group_slot_is_hopeless(const struct group_slot *slot, struct span interval);
/* Other time-outs, also for a start or stop under way. */
void group_slot_retime(struct group_slot *slot, struct span start, struct span stop);

/* The consequence of trouble with a resource depends on `critical`, `restart` and any maintenance.
 * The group acts on failures, and the role on the other kinds of trouble. */

enum trouble {
	TROUBLE_FAILED, /* its start failed, or it broke */
	TROUBLE_UNFIT,  /* the host lacks something that it needs, such as a carrier */
	TROUBLE_STALE,  /* with probe_lease: a probe has not succeeded for as long as the lease */
};

enum consequence {
	CONSEQUENCE_NONE,     /* it is stopped on purpose, and does not have to work */
	CONSEQUENCE_DEFERRED, /* until the maintenance ends */
	CONSEQUENCE_RESTART,  /* in place */
	CONSEQUENCE_OMISSION, /* the role continues without it */
	CONSEQUENCE_FAILOVER, /* the role leaves this node */
};

struct circumstances {
	struct instant now;
	bool is_maintained; /* the resource or its role */
	bool is_released;   /* its role is down or on its way down */
};

enum consequence consequence_of(enum trouble trouble, const struct group_slot *slot,
                                struct circumstances circumstances);
