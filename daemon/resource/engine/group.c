/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state machine of a resource group: a transition table for one resource, and the rules for
 * whose turn it is. Only `step` assigns a slot's state.
 */
#include "daemon/resource/engine/group.h"

#include <assert.h>
#include <stddef.h>
#include <string.h>

#include "daemon/resource/engine/slot.h"
#include "proto/base/backoff.h"

/* Delay of the first restart; it doubles, so that a crash loop does not eat the host. */
static const struct span RESTART_DELAY = {200 * 1000000LL};
static const struct span RESTART_DELAY_MAX = {5 * 1000000000LL};
/* Of a persistent resource whose restarts are used up. */
static const struct span RETRY_DELAY = {2 * 1000000000LL};
static const struct span RETRY_DELAY_MAX = {60 * 1000000000LL};
/* Retry delay without a valid lease: a renewal arrives within a round trip, or a release does. */
static const struct span REFUSED_DELAY = {20 * 1000000LL};
/* How often to report a resource that does not die. */
static const struct span STUCK_INTERVAL = {5 * 1000000000LL};
/* How long a release relies on having seen a resource down, so that a quick one checks nothing. */
static const struct span SEEN_DOWN_FOR = {100 * 1000000LL};

enum slot_event {
	EVENT_TURN = 1 << 0, /* everything it needs is up */
	EVENT_UP = 1 << 1,
	EVENT_BROKE = 1 << 2,
	EVENT_REFUSED = 1 << 3,
	EVENT_GONE = 1 << 4,
	EVENT_LATE = 1 << 5, /* the state lasted too long */
	EVENT_END = 1 << 6,  /* the role is stopping, and it is this slot's turn */
	EVENT_FORCE = 1 << 7,
	EVENT_FOUND = 1 << 8,    /* by group_adopt: it is up */
	EVENT_REMAINS = 1 << 9,  /* by group_adopt: something is left of it */
	EVENT_BEGUN = 1 << 15,   /* by group_adopt: it is starting */
	EVENT_RESTART = 1 << 10, /* on request, or with what it needs */
	EVENT_FREE = 1 << 11,    /* its dependents are down */
	EVENT_DOUBT = 1 << 12,   /* a release begins, and it is believed to be down */
};

static void step(struct group *group, struct group_slot *slot, enum slot_event event);

static uint8_t index_of(const struct group *group, const struct group_slot *slot)
{
	return (uint8_t)(slot - group->slots);
}

static slot_set bit_of(const struct group *group, const struct group_slot *slot)
{
	return slot_bit(index_of(group, slot));
}

static void emit(struct group *group, enum group_action_kind kind, const struct group_slot *slot)
{
	assert(group->action_count < GROUP_ACTIONS_MAX);
	struct group_action *action = &group->actions[group->action_count++];
	*action = (struct group_action){.kind = kind, .epoch = group->epoch};
	action->slot = slot != NULL ? index_of(group, slot) : GROUP_NO_SLOT;
}

static struct instant after(const struct group *group, struct span limit)
{
	return limit.ns > 0 ? instant_plus(group->now, limit) : INSTANT_NEVER;
}

static bool is_due(const struct group *group, const struct group_slot *slot)
{
	return instant_reached(group->now, slot->until);
}

/* Failures that a maintenance defers are not reported to the group. */
static enum consequence of_failure(const struct group *group, const struct group_slot *slot)
{
	return consequence_of(TROUBLE_FAILED, slot, (struct circumstances){.now = group->now});
}

static bool is_fatal(const struct group *group, const struct group_slot *slot)
{
	return of_failure(group, slot) == CONSEQUENCE_FAILOVER;
}

static void begin_start(struct group *group, struct group_slot *slot)
{
	slot->until = after(group, slot->options.start_timeout);
	slot->is_failed = false;
	emit(group, ACTION_START, slot);
}

static void begin_stop(struct group *group, struct group_slot *slot)
{
	slot->until = after(group, slot->options.stop_timeout);
	emit(group, ACTION_STOP, slot);
}

static void begin_kill(struct group *group, struct group_slot *slot)
{
	bool is_forced = group->phase == GROUP_FORCING;
	struct span limit = is_forced ? group->limit : (struct span){0};
	slot->until = after(group, limit.ns > 0 ? limit : STUCK_INTERVAL);
	slot->times_stuck = 0;
	emit(group, ACTION_KILL, slot);
	group->actions[group->action_count - 1].limit = limit;
}

static bool is_running(const struct group *group)
{
	return group->phase == GROUP_STARTING || group->phase == GROUP_UP;
}

/* `slot` NULL: because of a release. */
static void abandon_restart(struct group *group, const struct group_slot *slot)
{
	if (group->awaited != 0)
		emit(group, ACTION_NOT_RESTARTED, slot);
	group->awaited = 0;
}

/* Schedules its restart and that of its dependents. Recurses through `step`. */
static void schedule(struct group *group, struct group_slot *slot)
{
	slot->until = INSTANT_NEVER;
	slot->is_restarting = true;
	for (uint8_t i = 0; i < group->count && is_running(group); i++) {
		struct group_slot *dependent = &group->slots[i];
		if ((slot->options.dependents >> i & 1) == 0 ||
		    (dependent->state != SLOT_STARTING && dependent->state != SLOT_UP))
			continue;
		dependent->cause = slot->cause;
		if ((group->awaited & bit_of(group, slot)) != 0)
			group->awaited |= bit_of(group, dependent);
		step(group, dependent, EVENT_RESTART);
	}
}

static void note_failure(struct group *group, struct group_slot *slot)
{
	slot->has_failed = slot->is_failed = true;
	slot->is_restarting = slot->is_restarting && slot->options.critical;
	slot->cause = index_of(group, slot);
	slot->until = INSTANT_NEVER;
	if ((group->awaited & bit_of(group, slot)) != 0)
		abandon_restart(group, slot);
}

/* After a failed start: what is up beside it did not depend on it. */
static void try_again(struct group *group, struct group_slot *slot)
{
	note_failure(group, slot);
	slot->given_up = of_failure(group, slot) == CONSEQUENCE_OMISSION;
	if (!slot->given_up)
		group_slot_count_restart(slot, group->now);
}

static void restart_failed(struct group *group, struct group_slot *slot)
{
	if (instant_since(group->now, slot->up_at).ns > RETRY_DELAY_MAX.ns)
		slot->retries = 0;
	try_again(group, slot);
	schedule(group, slot);
}

static void report_failure(struct group *group, const struct group_slot *slot)
{
	if (!is_running(group))
		return;
	group->phase = GROUP_FAILED;
	abandon_restart(group, slot);
	emit(group, ACTION_FAILED, slot);
}

static void fail_role(struct group *group, struct group_slot *slot)
{
	note_failure(group, slot);
	report_failure(group, slot);
}

static bool delays_critical(const struct group *group, const struct group_slot *stuck)
{
	for (uint8_t i = 0; i < group->count; i++)
		if (group->slots[i].options.critical && group->slots[i].state == SLOT_PENDING &&
		    (stuck->options.needs >> i & 1) != 0)
			return true;
	return false;
}

static void report_stuck(struct group *group, struct group_slot *slot)
{
	slot->until = after(group, STUCK_INTERVAL);
	if (slot->times_stuck < UINT16_MAX)
		slot->times_stuck++;
	emit(group, ACTION_STUCK, slot);
	if (!group_slot_is_hopeless(slot, STUCK_INTERVAL))
		return;
	/* Otherwise the role would count as up while its restart hangs. */
	if (slot->options.critical || group->is_suspended || delays_critical(group, slot))
		report_failure(group, slot);
	if ((group->awaited & bit_of(group, slot)) != 0)
		abandon_restart(group, slot);
	/* A resource that never came up may be misconfigured, and would take down one host after
	 * another. */
	if (group->phase == GROUP_STOPPING && slot->was_up)
		emit(group, ACTION_ESCALATE, slot);
}

/* A new worker may have missed its success, so a failure is no verdict on this node. */
static void resume_start(struct group *group, struct group_slot *slot)
{
	slot->until = after(group, slot->options.start_timeout);
	slot->was_up = true;
}

static void come_up(struct group *group, struct group_slot *slot)
{
	slot->until = INSTANT_NEVER;
	slot->up_at = group->now;
	slot->was_up = true;
	slot->given_up = slot->is_restarting = false;
	if (group->awaited == bit_of(group, slot))
		emit(group, ACTION_RESTARTED, NULL);
	group->awaited &= ~bit_of(group, slot);
}

static void wait_again(struct group *group, struct group_slot *slot)
{
	if (slot->given_up && slot->options.is_persistent) {
		slot->until = after(group, backoff(RETRY_DELAY, RETRY_DELAY_MAX, slot->retries));
		if (slot->retries < UINT8_MAX)
			slot->retries++;
		return;
	}
	if (slot->given_up) {
		slot->is_restarting = false;
		/* Never is what `restart = none` asks for. */
		slot->until = slot->options.restarts == 0 ? INSTANT_NEVER
		                                          : after(group, slot->options.window);
		return;
	}
	const unsigned restarts = slot->is_failed ? group_slot_restarts(slot, group->now) : 0;
	slot->until = after(
	    group, backoff(RESTART_DELAY, RESTART_DELAY_MAX, restarts > 0 ? restarts - 1 : 0));
}

static void ask_later(struct group *group, struct group_slot *slot)
{
	slot->until = after(group, REFUSED_DELAY);
}

static void rest(struct group *group, struct group_slot *slot)
{
	(void)group;
	slot->until = INSTANT_NEVER;
}

/* A resource that was stopped a while ago may have been started again. */
static void doubt_stopped(struct group *group)
{
	for (uint8_t i = 0; i < group->count && group->phase == GROUP_STOPPING; i++)
		if (group->slots[i].state == SLOT_DOWN &&
		    instant_since(group->now, group->slots[i].seen_down_at).ns > SEEN_DOWN_FOR.ns)
			group->unconfirmed |= group->watched & slot_bit(i);
}

static void go_down(struct group *group, struct group_slot *slot)
{
	rest(group, slot);
	slot->seen_down_at = group->now;
	doubt_stopped(group);
}

/* Sets of states, for the table. */
enum {
	DOWN = 1 << SLOT_DOWN,
	WAITING = 1 << SLOT_WAITING,
	STARTING = 1 << SLOT_STARTING,
	UP = 1 << SLOT_UP,
	PENDING = 1 << SLOT_PENDING,
	RESTARTING = 1 << SLOT_RESTARTING,
	CLEARING = 1 << SLOT_CLEARING,
	BROKEN = 1 << SLOT_BROKEN,
	STOPPING = 1 << SLOT_STOPPING,
	KILLING = 1 << SLOT_KILLING,
	NOT_CLEAN =
	    WAITING | STARTING | UP | PENDING | RESTARTING | CLEARING | BROKEN | STOPPING | KILLING,
};

static const struct transition {
	unsigned from;                                                          /* set of states */
	unsigned on;                                                            /* set of events */
	bool (*when)(const struct group *group, const struct group_slot *slot); /* NULL: always */
	enum slot_state to;
	void (*then)(struct group *group, struct group_slot *slot); /* NULL: nothing */
} transitions[] = {
    /* clang-format off */
    /* from                   on                       when      to               then */
    {DOWN,                   EVENT_TURN,               NULL,     SLOT_STARTING,   begin_start},
    {DOWN,                   EVENT_FOUND,              NULL,     SLOT_UP,         come_up},
    {DOWN,                   EVENT_BEGUN,              NULL,     SLOT_STARTING,   resume_start},
    {DOWN,                   EVENT_REMAINS,            NULL,     SLOT_PENDING,    schedule},
    {WAITING,                EVENT_TURN,               is_due,   SLOT_STARTING,   begin_start},
    {DOWN | WAITING,         EVENT_DOUBT,              NULL,     SLOT_WAITING,    rest},
    {WAITING,                EVENT_END,                NULL,     SLOT_STOPPING,   begin_stop},
    {STARTING,               EVENT_UP,                 NULL,     SLOT_UP,         come_up},
    {STARTING | PENDING,     EVENT_REFUSED,            NULL,     SLOT_WAITING,    ask_later},
    {STARTING | UP,          EVENT_BROKE | EVENT_LATE, is_fatal, SLOT_BROKEN,     fail_role},
    {STARTING,               EVENT_BROKE | EVENT_LATE, NULL,     SLOT_PENDING,    try_again},
    {UP,                     EVENT_BROKE,              NULL,     SLOT_PENDING,    restart_failed},
    {STARTING | UP | BROKEN, EVENT_RESTART,            NULL,     SLOT_PENDING,    schedule},
    {PENDING,                EVENT_FREE,               NULL,     SLOT_RESTARTING, begin_stop},
    {PENDING,                EVENT_END,                NULL,     SLOT_STOPPING,   begin_stop},
    {RESTARTING | CLEARING,  EVENT_GONE,               NULL,     SLOT_WAITING,    wait_again},
    {RESTARTING,             EVENT_LATE,               NULL,     SLOT_CLEARING,   begin_kill},
    {RESTARTING,             EVENT_END,                NULL,     SLOT_STOPPING,   NULL},
    {CLEARING,               EVENT_END,                NULL,     SLOT_KILLING,    NULL},
    {STARTING | UP | BROKEN, EVENT_END,                NULL,     SLOT_STOPPING,   begin_stop},
    {STOPPING,               EVENT_LATE,               NULL,     SLOT_KILLING,    begin_kill},
    {STOPPING | KILLING,     EVENT_GONE,               NULL,     SLOT_DOWN,       go_down},
    {KILLING,                EVENT_LATE,               NULL,     SLOT_KILLING,    report_stuck},
    {CLEARING,               EVENT_LATE,               NULL,     SLOT_CLEARING,   report_stuck},
    {NOT_CLEAN,              EVENT_FORCE,              NULL,     SLOT_KILLING,    begin_kill},
    /* clang-format on */
};

/* Events without a row are late and ignored, such as the death of a resource that is being
 * stopped. */
static void step(struct group *group, struct group_slot *slot, enum slot_event event)
{
	for (size_t i = 0; i < sizeof transitions / sizeof transitions[0]; i++) {
		const struct transition *row = &transitions[i];
		if ((row->from & 1U << slot->state) == 0 || (row->on & event) == 0)
			continue;
		if (row->when != NULL && !row->when(group, slot))
			continue;
		if (slot->state != row->to) {
			slot->since = group->now;
			slot->is_start_adopted = event == EVENT_BEGUN;
		}
		slot->state = row->to;
		if (row->then != NULL)
			row->then(group, slot);
		return;
	}
}

static void stop_pending(struct group *group)
{
	if (group->has_followers && !group->followers_are_down && group_interrupts_followers(group))
		return;
	for (uint8_t i = group->count; i > 0; i--)
		if (group->slots[i - 1].state == SLOT_PENDING &&
		    (group->pinned >> (i - 1) & 1) == 0 &&
		    !group_slot_must_wait(group->slots, group->count, i - 1))
			step(group, &group->slots[i - 1], EVENT_FREE);
}

/* Once nothing else is awaited: an omitted resource may not start for a long time. */
static void give_up_on_omitted(struct group *group)
{
	const struct group_slot *omitted = NULL;
	for (uint8_t i = 0; i < group->count; i++) {
		const struct group_slot *slot = &group->slots[i];
		if ((group->awaited >> i & 1) == 0)
			continue;
		if (!slot->is_omitted || (slot->state != SLOT_DOWN && slot->state != SLOT_WAITING))
			return;
		omitted = slot;
	}
	abandon_restart(group, omitted);
}

static void settle_up(struct group *group)
{
	bool all_critical = true;
	if (group->is_suspended)
		return;
	/* Nothing that is started here is up at once. */
	const slot_set blocked = group_slots_blocked(group->slots, group->count);
	for (uint8_t i = 0; i < group->count; i++) {
		struct group_slot *slot = &group->slots[i];
		if ((blocked >> i & 1) == 0)
			step(group, slot, EVENT_TURN);
		all_critical = all_critical && (slot->state == SLOT_UP || !slot->options.critical);
	}
	give_up_on_omitted(group);
	if (all_critical && group->phase == GROUP_STARTING) {
		group->phase = GROUP_UP;
		emit(group, ACTION_STARTED, NULL);
	}
}

static void settle_down(struct group *group)
{
	slot_set needed = group_slots_needed(group->slots, group->count);
	bool is_down = group->unconfirmed == 0;
	for (uint8_t i = 0; i < group->count; i++)
		if ((group->unconfirmed >> i & 1) != 0)
			needed |= group->slots[i].options.needs;
	for (uint8_t i = group->count; i > 0; i--) {
		struct group_slot *slot = &group->slots[i - 1];
		if (group->phase == GROUP_STOPPING && (needed >> (i - 1) & 1) == 0)
			step(group, slot, EVENT_END);
		is_down = is_down && slot->state == SLOT_DOWN;
	}
	if (!is_down)
		return;
	group->phase = GROUP_DOWN;
	emit(group, ACTION_RELEASED, NULL);
	group->actions[group->action_count - 1].epoch = group->release_epoch;
}

static void settle(struct group *group)
{
	if (is_running(group) || (group->is_suspended && group->phase == GROUP_FAILED))
		stop_pending(group);
	if ((group->phase == GROUP_STARTING && !group->is_held) || group->phase == GROUP_UP)
		settle_up(group);
	else if (group->phase == GROUP_STOPPING || group->phase == GROUP_FORCING)
		settle_down(group);
}

void group_init(struct group *group, const struct group_slot_options *options, uint8_t count)
{
	assert(count <= GROUP_SLOTS_MAX);
	/* Unused slots are not touched, so they take up no memory. */
	memset(group, 0, offsetof(struct group, slots) + count * sizeof group->slots[0]);
	group->count = count;
	for (uint8_t i = 0; i < count; i++) {
		group->slots[i].options = options[i];
		group->slots[i].until = INSTANT_NEVER;
	}
}

void group_start(struct group *group, uint64_t epoch, struct instant now)
{
	group_adopt(group, epoch, (enum group_found[GROUP_SLOTS_MAX]){FOUND_NOTHING}, now);
}

void group_adopt(struct group *group, uint64_t epoch, const enum group_found *found,
                 struct instant now)
{
	assert(group->phase == GROUP_DOWN);
	group->now = now;
	group->epoch = epoch;
	group->phase = GROUP_STARTING;
	for (uint8_t i = 0; i < group->count; i++) {
		struct group_slot *slot = &group->slots[i];
		assert(slot->state == SLOT_DOWN);
		slot->was_up = slot->has_failed = slot->given_up = false;
		slot->is_failed = slot->is_restarting = false;
		slot->restarts = slot->recent_count = 0;
		slot->cause = i;
		if (found[i] == FOUND_UP || found[i] == FOUND_STARTING)
			step(group, slot, found[i] == FOUND_UP ? EVENT_FOUND : EVENT_BEGUN);
	}
	for (uint8_t i = 0; i < group->count; i++)
		if (found[i] == FOUND_REMAINS)
			step(group, &group->slots[i], EVENT_REMAINS);
	settle(group);
}

static void forgive(struct group *group, struct group_slot *slot)
{
	if (slot->given_up)
		slot->recent_count = slot->retries = 0;
	slot->given_up = false;
	if (slot->state == SLOT_WAITING)
		slot->until = group->now;
}

/* Resources that failed while the group awaited its release have not restarted their dependents. */
static void resume_restarts(struct group *group)
{
	for (uint8_t i = 0; i < group->count; i++)
		if (group->slots[i].state == SLOT_PENDING && group->slots[i].is_restarting)
			schedule(group, &group->slots[i]);
}

void group_restart(struct group *group, slot_set slots, struct instant now)
{
	assert(group_is_active(group) && group->awaited == 0);
	assert(slots != 0 && slots <= slot_bit(group->count) - 1);
	group->now = now;
	for (uint8_t i = 0; i < group->count; i++)
		slots |= (slot_set)(group->slots[i].state == SLOT_BROKEN) << i;
	group->awaited = slots;
	if (group->phase == GROUP_FAILED) {
		group->phase = GROUP_STARTING;
		resume_restarts(group);
	}
	for (uint8_t i = 0; i < group->count; i++) {
		if ((slots >> i & 1) == 0)
			continue;
		group->slots[i].cause = i;
		forgive(group, &group->slots[i]);
		step(group, &group->slots[i], EVENT_RESTART);
	}
	settle(group);
}

void group_defer(struct group *group, uint8_t index, struct instant now)
{
	struct group_slot *slot = &group->slots[index];
	assert(slot->state == SLOT_STARTING);
	group->now = now;
	slot->until = INSTANT_NEVER;
	slot->has_failed = true;
	slot->is_restarting = slot->is_restarting && slot->options.critical;
	if (slot->options.critical || (group->awaited & bit_of(group, slot)) != 0)
		abandon_restart(group, slot);
	settle(group);
}

void group_resume(struct group *group, uint8_t index, struct instant now)
{
	struct group_slot *slot = &group->slots[index];
	assert(slot->state == SLOT_STARTING);
	group->now = slot->since = now;
	slot->until = after(group, slot->options.start_timeout);
}

slot_set group_retry(struct group *group, slot_set slots, struct instant now)
{
	slot_set retried = 0;
	group->now = now;
	for (uint8_t i = 0; i < group->count && is_running(group); i++) {
		if ((slots >> i & 1) == 0 || !group->slots[i].given_up)
			continue;
		forgive(group, &group->slots[i]);
		retried |= slot_bit(i);
	}
	settle(group);
	return retried;
}

/* A resource believed to be down may have been started by hand, so a release stops it too. While
 * the group is held, it does not yet own what it has not started. */
static void distrust_down(struct group *group)
{
	for (uint8_t i = 0; i < group->count; i++) {
		struct group_slot *slot = &group->slots[i];
		if (slot->state == SLOT_WAITING || (slot->state == SLOT_DOWN && !group->is_held))
			step(group, slot, EVENT_DOUBT);
	}
}

static void interrupt(struct group *group, struct group_slot *slot)
{
	if (slot->state != SLOT_STARTING && slot->state != SLOT_UP && slot->state != SLOT_BROKEN)
		return;
	slot->cause = GROUP_NO_SLOT;
	step(group, slot, EVENT_RESTART);
}

void group_interrupt(struct group *group, uint8_t slot, struct instant now)
{
	assert(slot < group->count);
	group_interrupt_all(group, slot_bit(slot), now);
}

void group_interrupt_all(struct group *group, slot_set slots, struct instant now)
{
	group->now = now;
	for (uint8_t i = 0; i < group->count && is_running(group); i++)
		if ((slots >> i & 1) != 0)
			interrupt(group, &group->slots[i]);
	settle(group);
}

void group_suspend(struct group *group, bool is_suspended, struct instant now)
{
	group->now = now;
	group->is_suspended = is_suspended;
	for (uint8_t i = 0; i < group->count && is_suspended && group_is_active(group); i++)
		interrupt(group, &group->slots[i]);
	settle(group);
}

static void force_all(struct group *group, bool addresses)
{
	for (uint8_t i = 0; i < group->count; i++)
		if (group->slots[i].options.is_address == addresses)
			step(group, &group->slots[i], EVENT_FORCE);
}

void group_release(struct group *group, uint64_t epoch, bool forced, struct span limit,
                   struct instant now)
{
	group->now = now;
	group->release_epoch = epoch;
	abandon_restart(group, NULL);
	if (group_is_active(group))
		distrust_down(group);
	if (forced) {
		group->phase = GROUP_FORCING;
		group->limit = limit;
		group->unconfirmed = 0;
		/* Clients must not reach this node any more, whatever the rest takes. */
		force_all(group, true);
		force_all(group, false);
	} else if (group->phase != GROUP_FORCING) {
		group->phase = GROUP_STOPPING;
	}
	settle(group);
}

void group_confirm(struct group *group, uint8_t index, bool is_down, struct instant now)
{
	assert(index < group->count);
	struct group_slot *slot = &group->slots[index];
	if (group->phase != GROUP_STOPPING || slot->state != SLOT_DOWN)
		return;
	group->now = now;
	group->unconfirmed &= ~bit_of(group, slot);
	if (is_down)
		slot->seen_down_at = now;
	else
		step(group, slot, EVENT_DOUBT);
	settle(group);
}

void group_report(struct group *group, uint8_t slot, enum group_report report, struct instant now)
{
	static const enum slot_event events[] = {
	    [REPORT_UP] = EVENT_UP,
	    [REPORT_FAILED] = EVENT_BROKE,
	    [REPORT_REFUSED] = EVENT_REFUSED,
	    [REPORT_DOWN] = EVENT_GONE,
	};
	assert(slot < group->count);
	group->now = now;
	step(group, &group->slots[slot], events[report]);
	settle(group);
}

void group_tick(struct group *group, struct instant now)
{
	group->now = now;
	for (uint8_t i = 0; i < group->count; i++) {
		struct group_slot *slot = &group->slots[i];
		if (slot->state != SLOT_WAITING && instant_reached(now, slot->until))
			step(group, slot, EVENT_LATE);
	}
	settle(group);
}

bool group_is_active(const struct group *group)
{
	return is_running(group) || group->phase == GROUP_FAILED;
}

bool group_is_up(const struct group *group)
{
	for (uint8_t i = 0; i < group->count; i++)
		if (group->slots[i].options.critical && group->slots[i].state != SLOT_UP)
			return false;
	return group->phase == GROUP_UP && !group->is_suspended;
}

bool group_is_idle(const struct group *group)
{
	for (uint8_t i = 0; i < group->count; i++)
		if (group->slots[i].state != SLOT_DOWN && group->slots[i].state != SLOT_WAITING)
			return false;
	return group->is_suspended || !group_is_active(group);
}

bool group_interrupts_followers(const struct group *group)
{
	bool interrupts = group->is_suspended;
	for (uint8_t i = 0; i < group->count; i++)
		interrupts = interrupts || (group->slots[i].is_restarting &&
		                            group->slots[i].options.restarts_followers);
	return interrupts && group_is_active(group);
}

struct instant group_deadline(const struct group *group)
{
	struct instant deadline = INSTANT_NEVER;
	for (uint8_t i = 0; i < group->count; i++) {
		const struct group_slot *slot = &group->slots[i];
		/* Its delay is over, so it is waiting for other slots. */
		if (slot->state == SLOT_WAITING && instant_reached(group->now, slot->until))
			continue;
		deadline = instant_earlier(deadline, slot->until);
	}
	return deadline;
}

bool group_next(struct group *group, struct group_action *action)
{
	if (group->action_count == 0)
		return false;
	*action = group->actions[0];
	group->action_count--;
	memmove(group->actions, group->actions + 1, group->action_count * sizeof group->actions[0]);
	return true;
}
