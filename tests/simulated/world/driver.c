/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What daemon/replica/ does with child processes and timers.
 */
#include "tests/simulated/world/driver.h"

#include <inttypes.h>

#include "proto/replica/silence.h"
#include "tests/simulated/world/world.h"

/* Of status_interval: the pause before an urgent status; the start_timeout. */
enum { URGENT_PARTS = 8, START_INTERVALS = 12 };

static void plan(struct world *world, uint8_t h, enum happening_kind kind, int64_t after)
{
	struct host *host = &world->hosts[h];
	world_plan(
	    world, after,
	    &(struct happening){
		.kind = kind, .host = h, .life = host->life, .serial = ++host->driver.serial});
}

static void poll_within(struct world *world, uint8_t h, int64_t after)
{
	struct driver *driver = &world->hosts[h].driver;
	if (driver->poll_at <= world->now + after)
		return;
	driver->poll_at = world->now + after;
	plan(world, h, HAPPEN_DRIVER, after);
}

static void become_idle(struct world *world, uint8_t h, int64_t pause)
{
	world->hosts[h].driver.state = DRIVER_IDLE;
	world->hosts[h].driver.poll_at = INT64_MAX;
	poll_within(world, h, pause);
}

void driver_begin(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	host->driver = (struct driver){.serial = host->driver.serial};
	if (world->plan.roles[DATA_ROLE].copies > 0 && host->setup.role_count > DATA_ROLE &&
	    setup_role_lists(&host->setup.roles[DATA_ROLE], h))
		become_idle(world, h, 0);
}

static bool is_unlucky(struct world *world)
{
	return !world->check.data.is_calm && rng_chance(&world->rng, world->plan.verb_permille);
}

static bool lease_is_over(const struct host *host)
{
	return host->member->roles[DATA_ROLE].claim.forced;
}

void driver_end(struct world *world, uint8_t h, bool power)
{
	struct host *host = &world->hosts[h];
	if (host->driver.state == DRIVER_BUSY && rng_chance(&world->rng, 500))
		(void)database_obey(world, h, &host->driver.order, true);
	host->driver.state = DRIVER_OFF;
	host->driver.serial++;
	if (power && world->plan.roles[DATA_ROLE].copies > 0)
		database_crash(world, h, true);
}

static void begin_verb(struct world *world, uint8_t h, const struct copy_order *order)
{
	struct host *host = &world->hosts[h];
	int64_t most = world->plan.verb_max;
	host->driver.state = DRIVER_BUSY;
	host->driver.order = *order;
	host->driver.status = (struct copy_status){.verb = order->verb,
	                                           .epoch = order->epoch,
	                                           .is_requested = order->is_requested,
	                                           .asked_at = clock_show(&host->clock, world->now),
	                                           .follows = NO_MEMBER};
	check_verb(world, h, order);
	if (order->verb != VERB_STATUS)
		story_tell(world, h, "(%s: primary %s, wait for 0x%x, epoch %" PRIu64 ")",
		           verb_word(order->verb), story_host(world, order->primary),
		           order->wait_for, order->epoch);
	if (order->verb == VERB_REBUILD) {
		(void)database_give_way(world, h, order);
		most *= 4;
	}
	if (is_unlucky(world))
		most = 8 * world->plan.status_interval;
	plan(world, h, HAPPEN_VERB, rng_between(&world->rng, 1, most));
}

/* A server on a hung disk may still answer from its memory. */
static bool hangs(struct world *world, uint8_t h)
{
	const struct database *db = &world->hosts[h].database;
	return db->is_hung && (db->has_remains || rng_chance(&world->rng, 700));
}

void driver_act(struct world *world, const struct happening *item)
{
	const uint8_t h = item->host;
	struct host *host = &world->hosts[h];
	struct driver *driver = &host->driver;
	if (item->serial != driver->serial)
		return;
	database_run(world);
	const bool is_done =
	    !is_unlucky(world) && database_obey(world, h, &driver->order, lease_is_over(host));
	driver->status.has_failed = is_done == is_unlucky(world);
	database_run(world);
	if (hangs(world, h) || (is_unlucky(world) && rng_chance(&world->rng, 200)))
		driver->status.state = COPY_UNRESPONSIVE;
	else
		database_status(world, h, &driver->status);
	driver->state = DRIVER_DONE;
	plan(world, h, HAPPEN_DRIVER, rng_between(&world->rng, 0, world->plan.verb_max / 2));
}

static bool is_starting(const struct host *host)
{
	return host->member->roles[DATA_ROLE].phase == PHASE_STARTING;
}

/* In place, at the same epoch. */
static bool is_restarting(const struct host *host)
{
	return host->member->roles[DATA_ROLE].phase == PHASE_UP && host->driver.is_restarting;
}

static struct copy_order next_order(struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	const struct instant now = clock_show(&host->clock, world->now);
	struct copy_order order = member_copy_order(host->member, DATA_ROLE, now);
	if (host->driver.is_releasing)
		order.verb = VERB_DEMOTE;
	else if ((is_starting(host) || is_restarting(host)) && order.may_promote)
		order.verb = VERB_PROMOTE;
	return order;
}

void driver_attend(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	struct driver *driver = &host->driver;
	const bool rebuilds = driver->state == DRIVER_BUSY && driver->order.verb == VERB_REBUILD;
	if (host->state != HOST_RUNNING || (driver->state != DRIVER_IDLE && !rebuilds))
		return;
	struct copy_order order = next_order(world, h);
	if (rebuilds && order.epoch != 0 && order.epoch != driver->order.epoch) {
		order.verb = VERB_STATUS;
		begin_verb(world, h, &order);
	} else if (rebuilds) {
		return;
	} else if (order.verb != VERB_STATUS && order.verb != driver->order.verb) {
		begin_verb(world, h, &order);
	} else if (order.verb != VERB_STATUS || order.is_urgent) {
		poll_within(world, h, world->plan.status_interval / URGENT_PARTS);
	}
}

static void report(struct world *world, uint8_t h, enum event_kind kind, uint64_t epoch)
{
	host_step(
	    world, h,
	    &(struct event){.kind = kind, .as.resources = {.role = DATA_ROLE, .epoch = epoch}});
}

static bool has_failed(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	struct driver *driver = &host->driver;
	const struct role *role = &host->member->roles[DATA_ROLE];
	const bool is_down = role->phase == PHASE_UP && driver->status.state != COPY_PRIMARY;
	const bool is_new =
	    is_down ? !driver->is_restarting : driver->started_epoch != role->claim.epoch;
	driver->is_restarting = is_down;
	if (!is_starting(host) && !is_down)
		return false;
	if (is_new) {
		driver->started_epoch = role->claim.epoch;
		driver->started_at = world->now;
		return is_down && rng_chance(&world->rng, 500);
	}
	return world->now - driver->started_at > START_INTERVALS * world->plan.status_interval;
}

/* The daemon kills the server when `demote` hangs, and needs no status if the rule allows that. */
static bool is_silenced(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	if (!host->database.is_hung || host->driver.status.verb != VERB_DEMOTE)
		return false;
	const struct server_facts server = {.is_only_processes = true,
	                                    .is_killed = database_kill(world, h)};
	if (!silence_is_proven(host->member, DATA_ROLE, server))
		return false;
	story_tell(world, h, "(its copy counts as down)");
	world->check.data.killed += server.is_killed;
	world->check.data.outlived += !server.is_killed;
	host->database.is_given_up = true;
	host->driver.status.state = COPY_UNRESPONSIVE;
	return true;
}

static void hear(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	struct driver *driver = &host->driver;
	const bool is_silent = driver->is_releasing && is_silenced(world, h);
	const struct copy_status status = driver->status;
	host_step(world, h, &(struct event){.kind = EVENT_COPY, .as.copy = {DATA_ROLE, &status}});
	check_heard(world, h);
	if (driver->state != DRIVER_DONE)
		return; /* the daemon has died in that step */
	become_idle(world, h, world->plan.status_interval);
	if (host->state != HOST_RUNNING)
		return;
	if (driver->is_releasing &&
	    (is_silent || (status.state != COPY_PRIMARY && status.state != COPY_UNRESPONSIVE))) {
		driver->is_releasing = false;
		report(world, h, EVENT_RELEASED, driver->released_epoch);
	} else if (has_failed(world, h)) {
		report(world, h, EVENT_FAILED, host->member->roles[DATA_ROLE].claim.epoch);
	}
	driver_attend(world, h);
}

void driver_wake(struct world *world, uint8_t h, const struct happening *item)
{
	const struct driver *driver = &world->hosts[h].driver;
	if (item->serial != driver->serial)
		return;
	if (driver->state == DRIVER_DONE) {
		hear(world, h);
		return;
	}
	const struct copy_order order = next_order(world, h);
	begin_verb(world, h, &order);
}

bool driver_holds_start(const struct world *world, uint8_t h, uint8_t role)
{
	const struct host *host = &world->hosts[h];
	return role == DATA_ROLE && host->driver.state != DRIVER_OFF &&
	       (!host->database.has_clients ||
	        host->member->roles[role].replication.status.state != COPY_PRIMARY);
}

bool driver_holds_release(struct world *world, uint8_t h, uint8_t role, uint64_t epoch)
{
	struct driver *driver = &world->hosts[h].driver;
	if (role != DATA_ROLE || driver->state == DRIVER_OFF)
		return false;
	driver->is_releasing = true;
	driver->released_epoch = epoch;
	driver_attend(world, h);
	return true;
}
