/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The member that is replaced keeps its place in memory.
 */
#include "tests/simulated/world/copy.h"

#include <stdlib.h>
#include <string.h>

#include "proto/record/image.h"
#include "tests/simulated/world/world.h"

struct copy {
	struct setup setup;
	struct member member;
	struct effects effects;
	uint8_t bytes[IMAGE_BYTES_MAX];
};

static struct copy *copy_of(struct world *world)
{
	if (world->copy == NULL)
		world->copy = calloc(1, sizeof *world->copy);
	return world->copy;
}

bool copy_is_due(const struct world *world)
{
	enum { STEPS_OF_SHORT_RUN = 1000 };
	const uint64_t interval = world->plan.copy_steps * (1 + world->steps / STEPS_OF_SHORT_RUN);
	return interval != 0 && world->steps % interval == 0;
}

void copy_replace(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	struct copy *copy = copy_of(world);
	struct error error;
	size_t length = image_write(host->member, copy->bytes, sizeof copy->bytes);
	memset(&copy->setup, 0, sizeof copy->setup);
	memset(&copy->member, 0, sizeof copy->member);
	if (image_read(copy->bytes, length, &copy->setup, &copy->member, &error) != CODE_OK) {
		check_violation(world, "a copy of %s: %s", story_host(world, h), error.text);
		return;
	}
	host->setup = copy->setup;
	*host->member = copy->member;
	host->member->setup = &host->setup;
}

/* The unused rows of the large tables are left out, for speed. */
static void copy_used(struct member *to, const struct member *from)
{
	memcpy(to, from, offsetof(struct member, roles) + from->role_count * sizeof from->roles[0]);
	for (uint8_t p = 0; p < from->setup->member_count; p++)
		memcpy(&to->peers[p], &from->peers[p],
		       offsetof(struct peer, roles) +
		           from->role_count * sizeof from->peers[p].roles[0]);
	memcpy(&to->passive, &from->passive, sizeof *from - offsetof(struct member, passive));
}

static bool is_same_role(const struct role *a, const struct role *b)
{
	return a->claim.state == b->claim.state && a->claim.lease_end.ns == b->claim.lease_end.ns &&
	       memcmp(&a->claim.policy, &b->claim.policy, sizeof a->claim.policy) == 0 &&
	       a->voter.until.ns == b->voter.until.ns && a->explained == b->explained &&
	       a->unowned_since.ns == b->unowned_since.ns && a->fence_target == b->fence_target &&
	       a->added_until.ns == b->added_until.ns;
}

void copy_step_both_ways(struct world *world, uint8_t h, const struct event *event)
{
	struct copy *copy = copy_of(world);
	struct member *quick = world->hosts[h].member, *full = &copy->member;
	struct effects *a = &world->effects, *b = &copy->effects;
	struct event as_new = *event;
	as_new.as.heartbeat.is_renewal = false;
	copy_used(full, quick);
	member_step(quick, event, a);
	member_step(full, &as_new, b);
	bool is_same = a->count == b->count && a->send == b->send && a->persist == b->persist &&
	               a->ask_witness == b->ask_witness && quick->wake.ns == full->wake.ns &&
	               quick->random == full->random && quick->changed == full->changed;
	for (uint16_t i = 0; is_same && i < a->count; i++)
		is_same = a->items[i].kind == b->items[i].kind;
	for (uint8_t r = 0; is_same && r < quick->role_count; r++)
		is_same = is_same_role(&quick->roles[r], &full->roles[r]);
	if (!is_same)
		check_violation(world, "%s decides otherwise after a renewal than after its page",
		                story_host(world, h));
}

void copy_free(struct copy *copy)
{
	free(copy);
}
