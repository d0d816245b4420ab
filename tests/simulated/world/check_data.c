/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The oracle of replicated data.
 */
#include "tests/simulated/world/check_data.h"

#include <assert.h>
#include <inttypes.h>

#include "tests/simulated/world/world.h"

struct record check_stored_record(const struct world *world, uint8_t h)
{
	const struct disk *disk = &world->hosts[h].disk;
	for (uint8_t i = 0; disk->has && i < disk->now.role_count; i++)
		if (disk->now.roles[i].role == world->setup.roles[DATA_ROLE].id)
			return disk->now.roles[i].record;
	return (struct record){0};
}

struct record check_newest_record(const struct world *world)
{
	struct record newest = {0};
	for (uint8_t h = 0; h < world->plan.member_count; h++) {
		const struct record record = check_stored_record(world, h);
		if (record_newer(&record, &newest))
			newest = record;
	}
	return newest;
}

static uint16_t number_of(const struct data_check *data, uint32_t id)
{
	uint16_t number = data->id_count;
	while (number > 0 && data->ids[number - 1] != id)
		number--;
	return number;
}

void check_created(struct world *world, uint8_t h)
{
	struct data_check *data = &world->check.data;
	assert(data->id_count < DATA_IDS_MAX);
	if (number_of(data, world->hosts[h].database.id) == 0)
		data->ids[data->id_count++] = world->hosts[h].database.id;
}

/* What the operator has in a backup does not count. */
static bool has_more_than(const struct world *world, uint8_t h, uint8_t other)
{
	const struct database *db = &world->hosts[h].database;
	const struct writes acknowledged = writes_acknowledged(world, db->log);
	return !writes_include(world, world->hosts[other].database.log, acknowledged) &&
	       !writes_include(world, db->restored, acknowledged);
}

void check_destroyed(struct world *world, uint8_t h, uint8_t primary)
{
	if (!has_more_than(world, h, primary))
		return;
	check_violation(world, "acknowledged writes are destroyed on %s, and %s lacks them",
	                story_host(world, h), story_host(world, primary));
}

static void check_seed(struct world *world, uint8_t h)
{
	if (world->hosts[h].member->roles[DATA_ROLE].operation.kind != REQUEST_SEED)
		return;
	for (uint8_t other = 0; other < world->plan.member_count; other++) {
		if (!has_more_than(world, other, h))
			continue;
		check_violation(world, "a seed of %s overrules the data on %s",
		                story_host(world, h), story_host(world, other));
	}
}

void check_restored(struct world *world, uint8_t h)
{
	struct data_check *data = &world->check.data;
	data->restored |= member_bit(h);
	data->restored_to[h] = world->hosts[h].database.log.position;
}

static bool has_all(const struct world *world, uint8_t h)
{
	return writes_include(world, world->hosts[h].database.log, world->check.data.acknowledged);
}

void check_heard(struct world *world, uint8_t h)
{
	struct data_check *data = &world->check.data;
	if (!set_has(data->restored, h))
		return;
	if (data->restored_to[h] >= world->hosts[h].member->roles[DATA_ROLE].record.in_sync.floor)
		data->unnoticed |= member_bit(h);
	if (!has_all(world, h) || world->hosts[h].database.synced < data->acknowledged.position)
		return;
	data->restored &= (uint16_t)~member_bit(h);
	data->unnoticed &= (uint16_t)~member_bit(h);
}

/* A host has returned from a force without --join, so there are two clusters. */
static bool was_split(const struct world *world)
{
	return world->check.voters.was_split;
}

/* --- data without an id */

void check_typed(struct world *world, const struct check_request *request)
{
	if (!world->plan.members[request->host].is_node)
		return;
	if (request->kind == REQUEST_REBUILD_COPY)
		world->check.data.waived |= member_bit(request->target);
	if (request->kind == REQUEST_RESEED || request->kind == REQUEST_RESEED_BLANK)
		world->check.data.waived = UINT16_MAX;
}

/* Only the commands that may still take effect count for a new dump. */
void check_dumped(struct world *world, uint8_t h)
{
	world->check.data.waived &= (uint16_t)~member_bit(h);
	for (unsigned i = 0; i < CHECK_REQUESTS_MAX; i++) {
		const struct check_request *request = &world->check.requests[i];
		if (request->handle != 0 && request->dead_at >= world->now - world->check.grace)
			check_typed(world, request);
	}
}

void check_discarded(struct world *world, uint8_t h)
{
	world->check.data.discarded++;
	if (!set_has(world->check.data.waived, h))
		check_violation(world, "the dump on %s is discarded unasked", story_host(world, h));
}

static void check_blank(struct world *world, uint8_t h)
{
	const struct member *m = world->hosts[h].member;
	const struct database *db = &world->hosts[h].database;
	const struct role *role = &m->roles[DATA_ROLE];
	if (db->state == COPY_EMPTY || !database_is_blank(db) || role->record.in_sync.data == 0)
		return;
	world->check.data.blanked++;
	const uint8_t requester = setup_member_of(m->setup, role->operation.requester);
	if (role->operation.kind != REQUEST_RESEED_BLANK || !m->setup->members[requester].is_node)
		check_violation(world, "the role continues from the new installation on %s unasked",
		                story_host(world, h));
}

/* --- verbs */

/* The voters whose disks do not prove that the copy is out of the set. */
static bool majority_may_list(const struct world *world, uint8_t h)
{
	unsigned voters = 0, against = 0;
	if (!generation_is_first(voters_newest(world)->succession.id) || world->check.has_lost)
		return false;
	for (uint8_t p = 0; p < world->plan.member_count; p++) {
		const struct record record = check_stored_record(world, p);
		voters += world->plan.members[p].votes;
		against += world->plan.members[p].votes &&
		           !in_sync_has(&record.in_sync, world->setup.members[h].id);
	}
	return against <= voters / 2;
}

void check_verb(struct world *world, uint8_t h, const struct copy_order *order)
{
	if (order->verb == VERB_CREATE) {
		check_seed(world, h);
		check_blank(world, h);
	}
	if (order->verb == VERB_REBUILD || order->may_rewind) {
		const struct record newest = check_newest_record(world);
		world->check.data.rebuilds += order->verb == VERB_REBUILD;
		if (world->check.voters.forced == 0 && newest.in_sync.data == order->data &&
		    (in_sync_has(&newest.in_sync, world->setup.members[h].id) ||
		     majority_may_list(world, h)) &&
		    !check_may_forget(world))
			check_violation(world, "%s is rebuilt while it could be promoted",
			                story_host(world, h));
	}
	if (order->primary == NO_MEMBER ||
	    (order->verb != VERB_FOLLOW && order->verb != VERB_REBUILD))
		return;
	const uint64_t epoch =
	    world->hosts[h].member->peers[order->primary].roles[DATA_ROLE].report.claim_epoch;
	if (epoch != check_stored_record(world, h).epoch)
		check_violation(world, "%s follows epoch %" PRIu64 ", and has stored %" PRIu64,
		                story_host(world, h), epoch, check_stored_record(world, h).epoch);
}

/* --- primaries */

static bool lacks_writes(const struct world *world, uint8_t h)
{
	const struct data_check *data = &world->check.data;
	return number_of(data, world->hosts[h].database.id) == data->id_number &&
	       !has_all(world, h);
}

static bool must_have_all(const struct world *world, uint8_t h)
{
	const struct data_check *data = &world->check.data;
	return !world->plan.is_async && !set_has(data->unnoticed, h) && !was_split(world) &&
	       !world->check.is_rolled_back;
}

void check_data_start(struct world *world, uint8_t h)
{
	const enum copy_state state = world->hosts[h].database.state;
	if (state == COPY_REPLICA && must_have_all(world, h) && lacks_writes(world, h) &&
	    !world->plan.has_random_policy && !world->plan.has_unfenced_pauses)
		check_violation(world, "the role starts on %s, whose copy is stale",
		                story_host(world, h));
}

static void check_loss(struct world *world, uint8_t h)
{
	struct data_check *data = &world->check.data;
	const struct database *db = &world->hosts[h].database;
	if (must_have_all(world, h) ||
	    (data->is_calm && data->acknowledged_at - db->complete_at >= data->loss_max))
		check_violation(world,
		                "acknowledged writes are lost: %s is promoted at %u/%" PRIu64
		                ", not %u/%" PRIu64,
		                story_host(world, h), db->log.branch, db->log.position,
		                data->acknowledged.branch, data->acknowledged.position);
	data->excused += !world->plan.is_async;
	if (world->plan.is_async)
		assumption_count(world, ASSUMPTION_COPY_SURVIVES);
	else
		assumption_count(world,
		                 was_split(world) ? ASSUMPTION_FORCE : ASSUMPTION_RESTORE_NOTICED);
}

/* A verb that was ordered under a lease may take effect long after. That primary has no clients
 * unless it acknowledges something. */
void check_promoted(struct world *world, uint8_t h, uint64_t epoch)
{
	struct data_check *data = &world->check.data;
	const struct database *db = &world->hosts[h].database;
	const uint16_t number = number_of(data, db->id);
	story_tell(world, h, "(is the primary from %" PRIu64 " on)", db->log.position);
	const struct role_presence *presence = &world->hosts[h].presence[DATA_ROLE];
	const bool is_owner = (presence->state == RUN_STARTING || presence->state == RUN_UP) &&
	                      presence->epoch == epoch;
	if (epoch < data->epoch && !(is_owner && check_may_forget(world)))
		return;
	if (number == 0 || (number < data->id_number && !data->may_reseed && !was_split(world) &&
	                    !check_may_forget(world)))
		check_violation(world, "%s is promoted with foreign data", story_host(world, h));
	if (number > data->id_number && data->id_number != 0 && !data->may_reseed &&
	    world->check.voters.forced == 0 && !check_may_forget(world))
		check_violation(world, "%s was seeded over existing data", story_host(world, h));
	if (lacks_writes(world, h))
		check_loss(world, h);
	if (number != data->id_number || !has_all(world, h))
		data->acknowledged = (struct writes){0};
	data->takeovers += data->id_number != 0 && h != data->primary;
	data->id_number = number;
	data->primary = h;
	data->epoch = epoch;
	data->inherited = db->log;
}

static unsigned copies_of(const struct world *world, uint8_t h)
{
	return 1u + (unsigned)__builtin_popcount(world->hosts[h].database.waits_for);
}

void check_acknowledged(struct world *world, uint8_t h, struct writes writes)
{
	struct data_check *data = &world->check.data;
	if (world->hosts[h].database.is_given_up && copies_of(world, h) == 1)
		check_violation(world, "%s acknowledges alone after its role was released",
		                story_host(world, h));
	const bool is_last = writes.branch == data->inherited.branch;
	if (number_of(data, world->hosts[h].database.id) != data->id_number ||
	    writes_include(world, data->acknowledged, writes))
		return;
	if (!is_last && !writes_include(world, data->inherited, writes)) {
		if (must_have_all(world, data->primary) && data->excused == 0)
			check_violation(world, "two primaries: %s acknowledges what %s lacks",
			                story_host(world, h), story_host(world, data->primary));
		return;
	}
	if (!world->plan.is_async && copies_of(world, h) < world->plan.roles[DATA_ROLE].min_copies)
		check_violation(world, "%s acknowledges with too few copies", story_host(world, h));
	data->acknowledged = writes;
	data->acknowledged_at = world->now;
}
