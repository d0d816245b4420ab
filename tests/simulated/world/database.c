/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A log is a path in a tree of branches, so two logs are compared without storing any write.
 */
#include "tests/simulated/world/database.h"

#include <assert.h>
#include <string.h>

#include "tests/simulated/world/world.h"

static struct database *database_of(struct world *world, uint8_t h)
{
	return &world->hosts[h].database;
}

/* By the branch on which the last write was made. */
static struct writes shortest(const struct history *history, struct writes writes)
{
	while (writes.branch != 0 && writes.position <= history->forks[writes.branch].position)
		writes.branch = history->forks[writes.branch].branch;
	return writes;
}

bool writes_include(const struct world *world, struct writes all, struct writes part)
{
	const struct writes same_length = {all.branch, part.position};
	return all.position >= part.position && shortest(&world->history, same_length).branch ==
	                                            shortest(&world->history, part).branch;
}

struct writes writes_acknowledged(const struct world *world, struct writes log)
{
	const struct history *history = &world->history;
	for (log = shortest(history, log); log.branch != 0; log = history->forks[log.branch]) {
		const uint64_t last = history->acknowledged[log.branch];
		if (last != 0)
			return (struct writes){log.branch,
			                       last < log.position ? last : log.position};
	}
	return (struct writes){0};
}

static void begin_branch(struct world *world, struct database *db)
{
	assert(world->history.count + 1 < BRANCHES_MAX);
	db->log = shortest(&world->history, db->log);
	world->history.forks[++world->history.count] = db->log;
	world->history.acknowledged[world->history.count] = 0;
	db->log.branch = world->history.count;
	db->synced = db->log.position;
}

static void enter(struct database *db, enum copy_state state)
{
	db->state = state;
	db->follows = NO_MEMBER;
	db->connected = db->waits_for = 0;
	db->has_clients = db->has_crashed = db->is_given_up = false;
}

static bool runs(const struct database *db)
{
	return db->state != COPY_EMPTY && !copy_is_stopped(db->state);
}

/* Some nodes have data from before failoverd. */
void database_reset(struct world *world)
{
	world->history.count = 0;
	if (world->plan.roles[DATA_ROLE].copies == 0)
		return;
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		struct database *db = database_of(world, h);
		enter(db, rng_chance(&world->rng, 500) ? COPY_EMPTY : COPY_STOPPED);
		if (db->state != COPY_EMPTY)
			database_install(world, h, false);
	}
	world_plan(world, 0, &(struct happening){.kind = HAPPEN_DATA});
}

/* --- replication */

static bool is_awake(const struct world *world, uint8_t h)
{
	const struct host *host = &world->hosts[h];
	return host->powered && !host->halt.is_on && !host->is_suspended;
}

static bool arrives(const struct world *world, uint8_t from, uint8_t to)
{
	const struct net_link *link = &world->net.links[from][to][0];
	return is_awake(world, from) && is_awake(world, to) && !link->cut && !link->severed;
}

/* False: the replica does not receive from that primary now. */
static bool send_log(struct world *world, uint8_t from, uint8_t to, bool is_whole)
{
	struct database *primary = database_of(world, from), *db = database_of(world, to);
	if (db->state != COPY_REPLICA || db->follows != from || db->id != primary->id ||
	    !arrives(world, from, to))
		return false;
	if (!writes_include(world, primary->log, db->log)) {
		story_tell(world, to, "(its copy has diverged)");
		enter(db, COPY_DIVERGED);
		return false;
	}
	const uint64_t lacks = primary->log.position - db->log.position;
	if (db->is_stalled || db->is_hung)
		return true;
	db->log = primary->log;
	if (!is_whole)
		db->log.position -= rng_below(&world->rng, lacks + 1);
	else
		db->complete_at = world->now;
	if (is_whole || rng_chance(&world->rng, 500))
		db->synced = db->log.position;
	return true;
}

/* A connection that has ended may be listed for a while. */
static void stream(struct world *world, uint8_t from, uint8_t to)
{
	struct database *primary = database_of(world, from);
	const bool is_calm = world->check.data.is_calm;
	if (send_log(world, from, to, is_calm || rng_chance(&world->rng, 700)) &&
	    arrives(world, to, from)) {
		primary->connected |= member_bit(to);
		primary->confirmed[to] = database_of(world, to)->synced;
	} else if (set_has(primary->connected, to) && rng_chance(&world->rng, 150)) {
		primary->connected &= (uint16_t)~member_bit(to);
	}
}

static void run_primary(struct world *world, uint8_t h)
{
	struct database *db = database_of(world, h);
	const bool is_async = world->plan.is_async;
	if (rng_chance(&world->rng, 700)) {
		db->log.position += (uint64_t)rng_between(&world->rng, 1, 4);
		db->complete_at = world->now;
	}
	if (!is_async || rng_chance(&world->rng, 300))
		db->synced = db->log.position;
	struct writes safe = db->log;
	for (uint8_t p = 0; p < world->plan.member_count; p++) {
		if (p != h)
			stream(world, h, p);
		const uint64_t confirmed = set_has(db->connected, p) ? db->confirmed[p] : 0;
		if (set_has(db->waits_for, p) && confirmed < safe.position)
			safe.position = confirmed;
	}
	if (!db->has_clients || safe.position <= world->history.forks[safe.branch].position)
		return;
	if (safe.position > world->history.acknowledged[safe.branch])
		world->history.acknowledged[safe.branch] = safe.position;
	check_acknowledged(world, h, safe);
}

void database_run(struct world *world)
{
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		struct database *db = database_of(world, h);
		if (!is_awake(world, h))
			continue;
		if (db->state == COPY_STARTING && rng_chance(&world->rng, 500))
			db->state = COPY_REPLICA;
		if (db->state == COPY_PRIMARY)
			run_primary(world, h);
	}
}

void database_tick(struct world *world)
{
	database_run(world);
	world_plan(world, rng_between(&world->rng, 1, world->plan.status_interval / 4),
	           &(struct happening){.kind = HAPPEN_DATA});
}

/* --- verbs */

static bool promote(struct world *world, uint8_t h, const struct copy_order *order)
{
	struct database *db = database_of(world, h);
	const bool may_start = db->state == COPY_STOPPED_PRIMARY && db->id == order->data &&
	                       db->log.position == order->position;
	if ((!runs(db) && !may_start) || db->state == COPY_STARTING)
		return false;
	begin_branch(world, db);
	enter(db, COPY_PRIMARY);
	db->waits_for = world->plan.is_async ? 0 : order->wait_for;
	db->has_clients = true;
	check_promoted(world, h, order->epoch);
	return true;
}

/* Half of the copies become stopped primaries, whose position is never 0. */
static enum copy_state draw_stopped(struct writes log)
{
	return log.position % 2 == 0 && log.position != 0 ? COPY_STOPPED_PRIMARY : COPY_STOPPED;
}

/* A driver may leave a former primary in any of these states. */
static enum copy_state draw_demoted(struct world *world, const struct database *db, bool is_clean)
{
	if (!rng_chance(&world->rng, 500))
		return COPY_REPLICA;
	return is_clean ? draw_stopped(db->log) : COPY_STOPPED;
}

static void demote(struct world *world, uint8_t h, bool is_urgent)
{
	struct database *db = database_of(world, h);
	if (db->state != COPY_PRIMARY)
		return;
	for (uint8_t p = 0; p < world->plan.member_count && !is_urgent; p++)
		(void)send_log(world, h, p, true);
	db->synced = db->log.position;
	enter(db, draw_demoted(world, db, !is_urgent));
}

/* It destroys as much as failoverd-driver(7) allows. */
bool database_give_way(struct world *world, uint8_t h, const struct copy_order *order)
{
	struct database *db = database_of(world, h);
	const struct database *from = database_of(world, order->primary);
	if (db->is_hung || from->state != COPY_PRIMARY || from->id != order->data ||
	    !arrives(world, order->primary, h) || !arrives(world, h, order->primary))
		return false;
	const bool is_foreign = db->id != from->id;
	if (db->has_user_data)
		check_discarded(world, h);
	if (db->id != 0 &&
	    (is_foreign || (!order->may_rewind && !writes_include(world, from->log, db->log)))) {
		story_tell(world, h, "(its copy is kept aside)");
		db->has_kept = true;
		world->check.data.kept++;
	} else if (!is_foreign && !world->plan.is_async) {
		check_destroyed(world, h, order->primary);
	}
	database_empty(world, h);
	return true;
}

/* The new copy may be as old as the rewinding left it. */
static bool rebuild(struct world *world, uint8_t h, const struct copy_order *order)
{
	struct database *db = database_of(world, h);
	const struct database *from = database_of(world, order->primary);
	if (!database_give_way(world, h, order))
		return false;
	db->id = from->id;
	db->log = (struct writes){from->log.branch, rng_below(&world->rng, from->log.position + 1)};
	db->synced = db->log.position;
	enter(db, rng_chance(&world->rng, 500) ? COPY_STOPPED : COPY_REPLICA);
	return true;
}

/* Its crash recovery also cuts off the last acknowledged write, which is too little for the floor
 * to show. The driver keeps what it cuts off until the primary has sent it again, so a write counts
 * as destroyed only if a running primary lacks it. */
static void rewind_at_start(struct world *world, uint8_t h, const struct copy_order *order)
{
	struct database *db = database_of(world, h);
	const struct database *from = database_of(world, order->primary);
	if (from->state == COPY_PRIMARY && from->id == db->id)
		check_destroyed(world, h, order->primary);
	story_tell(world, h, "(its copy is rewound as it starts)");
	const uint64_t acknowledged = writes_acknowledged(world, db->log).position;
	db->synced = db->log.position = acknowledged > 0 ? acknowledged - 1 : 0;
}

static void create(struct world *world, uint8_t h, uint32_t id)
{
	struct database *db = database_of(world, h);
	db->id = id;
	db->has_user_data = false;
	db->synced = db->log.position;
	enter(db, draw_demoted(world, db, true));
	check_created(world, h);
}

bool database_obey(struct world *world, uint8_t h, const struct copy_order *order, bool is_urgent)
{
	struct database *db = database_of(world, h);
	if (db->is_broken || db->is_hung)
		return order->verb == VERB_STATUS;
	switch (order->verb) {
	case VERB_CREATE:
		create(world, h, order->data);
		break;
	case VERB_START:
		if (db->has_crashed && order->may_rewind)
			rewind_at_start(world, h, order);
		if (copy_is_stopped(db->state))
			enter(db, rng_chance(&world->rng, 200) ? COPY_STARTING : COPY_REPLICA);
		return runs(db);
	case VERB_STOP:
		database_crash(world, h, false);
		break;
	case VERB_FOLLOW:
		if (db->state == COPY_REPLICA)
			db->follows = order->primary;
		return db->state == COPY_REPLICA;
	case VERB_REBUILD:
		return rebuild(world, h, order);
	case VERB_PROMOTE:
		return promote(world, h, order);
	case VERB_WAIT_FOR:
		if (db->state == COPY_PRIMARY)
			db->waits_for = order->wait_for;
		return db->state == COPY_PRIMARY;
	case VERB_DEMOTE:
		demote(world, h, is_urgent);
		break;
	case VERB_CLEAR:
		db->has_kept = false;
		break;
	case VERB_STATUS:
	case VERB_CHECKPOINT:
	case VERB_RELOAD:
		break;
	}
	return true;
}

bool database_is_blank(const struct database *db)
{
	return db->id == 0 && db->log.branch == db->installed.branch &&
	       db->log.position == db->installed.position;
}

void database_status(const struct world *world, uint8_t h, struct copy_status *status)
{
	const struct database *db = &world->hosts[h].database;
	status->state = db->is_broken ? COPY_BROKEN : db->state;
	status->is_async = world->plan.is_async;
	status->has_kept = db->has_kept;
	status->can_reload = true;
	status->rewinds_at_start = db->has_crashed;
	status->data = db->id;
	status->user_data = db->has_user_data       ? USER_DATA_PRESENT
	                    : database_is_blank(db) ? USER_DATA_NONE
	                                            : USER_DATA_POSSIBLE;
	status->position = db->log.position;
	status->durable = db->synced;
	if (db->state == COPY_REPLICA && db->replay_stops_at != 0)
		status->durable = db->replay_stops_at;
	status->follows = db->follows;
	status->waits_for = db->waits_for;
	status->connected = db->connected;
	memcpy(status->confirmed, db->confirmed, sizeof status->confirmed);
}

/* --- what befalls it */

void database_crash(struct world *world, uint8_t h, bool power)
{
	struct database *db = database_of(world, h);
	if (power)
		database_thaw(world, h);
	if (power || world->plan.is_async)
		db->log.position = db->synced;
	if (!runs(db))
		return;
	const bool was_primary = db->state == COPY_PRIMARY;
	enter(db, COPY_STOPPED);
	db->has_crashed = was_primary;
}

void database_hang(struct world *world, uint8_t h, bool escapes_kill)
{
	struct database *db = database_of(world, h);
	story_tell(world, h,
	           escapes_kill ? "(its disk hangs, and its server escapes any kill)"
	                        : "(its disk hangs)");
	db->is_hung = true;
	db->escapes_kill = escapes_kill;
}

void database_thaw(struct world *world, uint8_t h)
{
	struct database *db = database_of(world, h);
	if (db->is_hung)
		story_tell(world, h, "(its disk returns)");
	db->is_hung = db->has_remains = false;
}

/* The system calls in progress may still write to the disk. */
bool database_kill(struct world *world, uint8_t h)
{
	struct database *db = database_of(world, h);
	if (db->escapes_kill || db->has_remains)
		return db->has_remains;
	story_tell(world, h, "(its server is killed, and its processes remain)");
	if (db->state == COPY_PRIMARY)
		db->synced = db->log.position += rng_below(&world->rng, 3);
	database_crash(world, h, false);
	return db->has_remains = true;
}

void database_empty(struct world *world, uint8_t h)
{
	struct database *db = database_of(world, h);
	enter(db, COPY_EMPTY);
	db->id = 0;
	db->log = (struct writes){0};
	db->synced = 0;
	db->has_user_data = false;
}

void database_install(struct world *world, uint8_t h, bool has_user_data)
{
	struct database *db = database_of(world, h);
	database_empty(world, h);
	enter(db, COPY_STOPPED);
	begin_branch(world, db);
	db->synced = db->log.position = (uint64_t)rng_between(&world->rng, 1, 100);
	db->has_user_data = has_user_data;
	if (has_user_data)
		check_dumped(world, h);
	else
		db->installed = db->log;
}

void database_back_up(struct world *world, uint8_t h)
{
	struct database *db = database_of(world, h);
	db->backup = db->log;
	db->backup_id = db->id;
}

void database_restore(struct world *world, uint8_t h)
{
	struct database *db = database_of(world, h);
	/* The backup may be one of a primary that was shut down for it. */
	enter(db, draw_stopped(db->backup));
	db->id = db->backup_id;
	db->has_user_data = false;
	db->log = db->restored = db->backup;
	db->synced = db->log.position;
	check_restored(world, h);
}

void database_promote_by_hand(struct world *world, uint8_t h)
{
	struct database *db = database_of(world, h);
	if (db->state != COPY_REPLICA && db->state != COPY_DIVERGED)
		return;
	story_tell(world, h, "(its copy is promoted by hand)");
	begin_branch(world, db);
	enter(db, COPY_PRIMARY);
}
