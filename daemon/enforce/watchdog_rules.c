/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules of the watchdog. Safety needs only that every feeding is checked against the earliest
 * time by which the host must be reset; the rest avoids needless resets.
 */
#include "daemon/enforce/watchdog_rules.h"

#include <assert.h>
#include <string.h>

#include "config/watchdog.h"

enum { WARN_PERCENT = 60, NS_PER_MS = 1000000 };

/* Between confirmations, each feeding comes after half of the time left to the limit, until the
 * step is shorter than this. */
static const struct span STEP_LEAST = {5 * NS_PER_MS};
static const struct span RETRY = {1000000000};

static struct span half(struct span span)
{
	return span_divided(span, 2);
}

void watchdog_init(struct watchdog *watchdog, struct span timeout, bool left_running)
{
	assert(timeout.ns > 0);
	memset(watchdog, 0, sizeof *watchdog);
	watchdog->timeout = timeout;
	watchdog->left_running = left_running;
	watchdog->pet_at = INSTANT_NEVER;
	watchdog->arm_at = watchdog->disarm_at = INSTANT_PAST;
}

/* Reconsiders feeding and arming after the reset deadline has moved: a feeding that was too late
 * may be possible now. Retries of failures keep their time. */
static void recheck(struct watchdog *watchdog)
{
	watchdog->pet_at = INSTANT_PAST;
	if (watchdog->arm_at.ns == INSTANT_NEVER.ns)
		watchdog->arm_at = INSTANT_PAST;
}

void watchdog_set_timeout(struct watchdog *watchdog, struct span timeout)
{
	assert(timeout.ns > 0);
	watchdog->timeout = timeout;
	recheck(watchdog);
}

void watchdog_hold(struct watchdog *watchdog, uint8_t role, struct instant lease_end,
                   struct span release)
{
	assert(role < ROLES_MAX);
	watchdog->owns[role] = true;
	watchdog->reset_by[role] = instant_minus(instant_plus(lease_end, release),
	                                         watchdog_margin(release, watchdog->timeout));
	recheck(watchdog);
}

void watchdog_released(struct watchdog *watchdog, uint8_t role)
{
	assert(role < ROLES_MAX);
	watchdog->owns[role] = false;
	recheck(watchdog); /* the remaining roles may allow a later reset */
}

static bool owns_any(const struct watchdog *watchdog)
{
	for (uint8_t i = 0; i < ROLES_MAX; i++)
		if (watchdog->owns[i])
			return true;
	return false;
}

static bool is_armed(const struct watchdog *watchdog)
{
	return watchdog->armed.ns > 0;
}

static bool needs_device(const struct watchdog *watchdog)
{
	return owns_any(watchdog) || watchdog->left_running;
}

/* Returns whether the device was armed before a reload that asks for a shorter timeout. */
static bool is_too_long(const struct watchdog *watchdog)
{
	return watchdog->armed.ns > watchdog->timeout.ns;
}

/* By when the host must be reset; INSTANT_NEVER if no role is owned. */
static struct instant reset_limit(const struct watchdog *watchdog)
{
	struct instant limit = INSTANT_NEVER;
	for (uint8_t i = 0; i < ROLES_MAX; i++)
		if (watchdog->owns[i])
			limit = instant_earlier(limit, watchdog->reset_by[i]);
	return limit;
}

/* Returns the last moment at which a device with this timeout may begin to count. */
static struct instant pet_limit(const struct watchdog *watchdog, struct span timeout)
{
	return instant_minus(reset_limit(watchdog), timeout);
}

bool watchdog_covers(const struct watchdog *watchdog, uint8_t role)
{
	assert(role < ROLES_MAX);
	if (!is_armed(watchdog) || !watchdog->owns[role])
		return false;
	struct instant fires = instant_plus(watchdog->fed, watchdog->armed);
	return instant_reached(watchdog->reset_by[role], fires);
}

static struct instant warn_at(const struct watchdog *watchdog)
{
	struct span silent = {watchdog->armed.ns / 100 * WARN_PERCENT};
	return instant_plus(watchdog->fed, silent);
}

static bool may_arm(struct watchdog *watchdog, struct instant now)
{
	if (!instant_reached(now, watchdog->arm_at))
		return false;
	if (instant_reached(pet_limit(watchdog, watchdog->timeout), now))
		return true;
	watchdog->arm_at = INSTANT_NEVER; /* do not arm until a majority confirms again */
	return false;
}

static enum watchdog_action choose(struct watchdog *watchdog, struct instant now)
{
	if (!is_armed(watchdog))
		return needs_device(watchdog) && may_arm(watchdog, now) ? WATCHDOG_ARM
		                                                        : WATCHDOG_NOTHING;
	if (!owns_any(watchdog) && instant_reached(now, watchdog->disarm_at))
		return WATCHDOG_DISARM;
	if (is_too_long(watchdog) && may_arm(watchdog, now))
		return WATCHDOG_ARM;
	if (!instant_reached(now, watchdog->pet_at))
		return WATCHDOG_NOTHING;
	if (instant_reached(pet_limit(watchdog, watchdog->armed), now))
		return WATCHDOG_PET;
	watchdog->pet_at = INSTANT_NEVER; /* do not feed until a majority confirms again */
	return WATCHDOG_NOTHING;
}

struct watchdog_order watchdog_next(struct watchdog *watchdog, struct instant now)
{
	struct watchdog_order order = {0};
	if (is_armed(watchdog) && !watchdog->has_warned &&
	    instant_reached(now, warn_at(watchdog))) {
		watchdog->has_warned = true;
		order.silent = instant_since(now, watchdog->fed);
	}
	order.action = choose(watchdog, now);
	return order;
}

/* Records that the device began to count at `now`, and schedules the next feeding. Returns how late
 * this feeding was. */
static struct span note_fed(struct watchdog *watchdog, struct instant now)
{
	struct instant limit = pet_limit(watchdog, watchdog->armed);
	const struct span left = instant_since(limit, now);
	/* A device may fire after a third of its time. */
	const struct span step = span_shorter(half(left), span_divided(watchdog->armed, 4));
	watchdog->fed = now;
	watchdog->has_warned = false;
	watchdog->pet_at = step.ns < STEP_LEAST.ns ? INSTANT_NEVER : instant_plus(now, step);
	return (struct span){left.ns < 0 ? -left.ns : 0};
}

struct span watchdog_done(struct watchdog *watchdog, enum watchdog_action action,
                          struct instant after, struct span armed)
{
	switch (action) {
	case WATCHDOG_NOTHING:
		return (struct span){0};
	case WATCHDOG_ARM:
		assert(armed.ns > 0);
		watchdog->armed = armed;
		watchdog->left_running = false;
		return note_fed(watchdog, after);
	case WATCHDOG_PET:
		return note_fed(watchdog, after);
	case WATCHDOG_DISARM:
		watchdog->armed = (struct span){0};
		watchdog->pet_at = INSTANT_NEVER;
		return (struct span){0};
	}
	return (struct span){0};
}

void watchdog_failed(struct watchdog *watchdog, enum watchdog_action action, struct instant now)
{
	switch (action) {
	case WATCHDOG_NOTHING:
		return;
	case WATCHDOG_ARM:
		/* Arming is retried even if no role is owned: a node that requires the device must
		 * learn when it works again. */
		watchdog->left_running = true;
		watchdog->arm_at = instant_plus(now, RETRY);
		return;
	case WATCHDOG_PET:
		/* Feeding is retried at the next lease confirmation; the device keeps counting
		 * until then. */
		watchdog->pet_at = INSTANT_NEVER;
		return;
	case WATCHDOG_DISARM:
		/* The device is counting although no role is owned: arm it again, feed it, and
		 * retry disarming. */
		watchdog->armed = (struct span){0};
		watchdog->left_running = true;
		watchdog->disarm_at = instant_plus(now, RETRY);
		return;
	}
}

struct instant watchdog_deadline(const struct watchdog *watchdog)
{
	if (!is_armed(watchdog))
		return needs_device(watchdog) ? watchdog->arm_at : INSTANT_NEVER;
	struct instant deadline = watchdog->pet_at;
	if (!watchdog->has_warned)
		deadline = instant_earlier(deadline, warn_at(watchdog));
	if (!owns_any(watchdog))
		deadline = instant_earlier(deadline, watchdog->disarm_at);
	if (is_too_long(watchdog))
		deadline = instant_earlier(deadline, watchdog->arm_at);
	return deadline;
}
