/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A resource group: the order in which the resources of one role start and stop, their time-outs,
 * and restarts after failures. Pure: each call takes the time, and actions come out.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/resource/engine/slot.h"
#include "daemon/resource/resource.h"
#include "proto/base/clock.h"

enum { GROUP_ACTIONS_MAX = GROUP_SLOTS_MAX * 4 + 4, GROUP_NO_SLOT = GROUP_SLOTS_MAX };

enum group_phase {
	GROUP_DOWN,
	GROUP_STARTING,
	GROUP_UP,
	GROUP_FAILED, /* reported; waits for the release */
	GROUP_STOPPING,
	GROUP_FORCING,
};

enum group_action_kind {
	ACTION_START,     /* slot */
	ACTION_STOP,      /* slot */
	ACTION_KILL,      /* slot; limit: what an orderly end may still take, 0 for none */
	ACTION_STUCK,     /* slot does not die; for the log only */
	ACTION_ESCALATE,  /* after ACTION_STUCK: slot has held up an orderly release for too long */
	ACTION_STARTED,   /* all critical resources are up */
	ACTION_FAILED,    /* slot is why the role cannot run here */
	ACTION_RELEASED,  /* everything is down */
	ACTION_RESTARTED, /* answers group_restart: all that it stopped is up again */
	ACTION_NOT_RESTARTED, /* answers group_restart: slot has failed; GROUP_NO_SLOT: released */
};

struct group_action {
	enum group_action_kind kind;
	uint8_t slot;
	uint64_t epoch;
	struct span limit;
};

struct group {
	enum group_phase phase;
	uint64_t epoch; /* of the start */
	uint64_t release_epoch;
	struct span limit;  /* of a forced release */
	struct instant now; /* of the call under way */
	bool is_held; /* by the caller: nothing starts until it clears this and calls group_tick */
	bool has_followers; /* set by the caller: other roles are `with` this one */
	/* Likewise, followed by group_tick: the answer to group_interrupts_followers. */
	bool followers_are_down;
	bool is_suspended; /* see group_suspend */
	slot_set awaited;  /* slots, as bits, that group_restart waits for; 0: none is under way */
	/* Set by the caller, followed by group_tick: slots whose restart waits for dependents that
	 * are not in any group of a role. */
	slot_set pinned;
	slot_set watched; /* set by the caller: slots that it can check while they are down */
	/* Those of them that an orderly release waits for: see group_confirm. */
	slot_set unconfirmed;
	uint8_t count;
	uint16_t action_count;
	struct group_slot slots[GROUP_SLOTS_MAX];
	struct group_action actions[GROUP_ACTIONS_MAX];
};

void group_init(struct group *group, const struct group_slot_options *options, uint8_t count);

/* The group must be down. */
void group_start(struct group *group, uint64_t epoch, struct instant now);
/* Replaces group_start when a role is adopted; `found` has an entry for each slot. A resource that
 * is up counts as having come up here, so if it died unobserved it is restarted in place and does
 * not fail the role. The others are started in order. */
void group_adopt(struct group *group, uint64_t epoch, const enum group_found *found,
                 struct instant now);
/* At any time. Stops every resource of an active group, also those that are believed to be down. A
 * graceful release never softens a forced one. */
void group_release(struct group *group, uint64_t epoch, bool forced, struct span limit,
                   struct instant now);
/*
 * The result of checking a slot that an orderly release has stopped. If it runs, it is stopped
 * again. While it is `unconfirmed` or runs, what it needs is not stopped and the release does not
 * end. Ignored at any other time.
 */
void group_confirm(struct group *group, uint8_t slot, bool is_down, struct instant now);
/*
 * Restarts these slots (bits, at least one) and their dependents in order; that counts as no
 * failure. One that is down is started, even if it was given up. The group must be active, and
 * `awaited` 0; one that has failed is starting again. Answered by ACTION_RESTARTED or
 * ACTION_NOT_RESTARTED.
 */
void group_restart(struct group *group, slot_set slots, struct instant now);
/* Defers the consequences of a failed start: the slot stays starting without a time-out, and a
 * restart that waits for it fails. */
void group_defer(struct group *group, uint8_t slot, struct instant now);
/* Ends that: it has its time-out again for a report. */
void group_resume(struct group *group, uint8_t slot, struct instant now);
/* Starts again, with all their restarts, those of these slots that were given up. Returns them. */
slot_set group_retry(struct group *group, slot_set slots, struct instant now);
/* Restarts a slot that is starting or up, and its dependents, for the sake of another role. */
void group_interrupt(struct group *group, uint8_t slot, struct instant now);
/* The same for several, which stop in order. One that is omitted stays down. */
void group_interrupt_all(struct group *group, slot_set slots, struct instant now);
/* While the role that this one is `with` restarts: everything stops in order, and starts again when
 * that is over. At any time; it outlasts a release. */
void group_suspend(struct group *group, bool is_suspended, struct instant now);
void group_report(struct group *group, uint8_t slot, enum group_report report, struct instant now);
/* At group_deadline, harmless at any time. */
void group_tick(struct group *group, struct instant now);

/* Started, and not released since. */
bool group_is_active(const struct group *group);
/* The group is up, and no critical resource is being restarted. */
bool group_is_up(const struct group *group);
/* Nothing of it runs, and nothing is about to start. */
bool group_is_idle(const struct group *group);
/* Whether a restart is under way for which its followers have to be down. It stops nothing for a
 * restart before they are. */
bool group_interrupts_followers(const struct group *group);
/* INSTANT_NEVER: nothing to wait for. */
struct instant group_deadline(const struct group *group);
/* Takes the next action; the caller performs them in order, and may report between two. */
bool group_next(struct group *group, struct group_action *action);
