/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A new worker: it makes the table from the story's file, and adopts what the last worker has left
 * in the order that adoption.h prescribes.
 */
#include <string.h>

#include "tests/simulated/reconciler/story.h"

/* What has happened between two workers. Each set has names of resources. */
struct gap {
	uint32_t gone, dead, remains, interrupted, stale, doubled;
	bool has_no_history;
};

/* --- the table */

static uint32_t needs_at(const struct role_section *role, uint8_t place)
{
	const struct resource_section *section = &role->loaded[place];
	uint32_t needs = 0;
	for (uint8_t l = 0; l < role->count; l++)
		if (section->has_needs ? names_have(section->needs, role->list[l]) : l < place)
			needs |= 1U << role->list[l] | needs_at(role, l);
	return needs;
}

static bool is_critical(const struct role_section *role, uint8_t place)
{
	return !names_have(role->optional, role->list[place]);
}

static uint16_t add_instance(struct worker *worker, const struct resource_section *section)
{
	for (uint16_t i = 0; i < worker->table.count; i++)
		if (worker->all[i].is.name == section->is.name && !section->was_alone &&
		    worker->all[i].is.identity == section->is.identity &&
		    !worker->records[i].was_alone) {
			worker->records[i].is_shared = true;
			return i;
		}
	worker->all[worker->table.count].is = section->is;
	worker->records[worker->table.count].was_alone = section->was_alone;
	return worker->table.count++;
}

/* A critical resource restarts with an optional one only if it names that need. */
static void add_needs(struct story *story, uint8_t r, uint8_t place)
{
	const struct role_section *role = &story->roles[r];
	struct listing *listings = story->worker.listings[r], *own = &listings[place];
	struct run_record *record = &story->worker.records[own->instance];
	const uint32_t needs = needs_at(role, place);
	own->is_critical = is_critical(role, place);
	record->is_critical |= own->is_critical;
	record->needs |= needs;
	for (uint8_t l = 0; l < role->count; l++) {
		if (!names_have(needs, role->list[l]))
			continue;
		instance_set_add(&own->needs, listings[l].instance);
		if (role->loaded[l].is.restarts_dependents &&
		    (is_critical(role, l) || !own->is_critical ||
		     names_have(role->loaded[place].needs, role->list[l]))) {
			instance_set_add(&own->restarts_with, listings[l].instance);
			record->restarts_with |= 1U << role->list[l];
		}
	}
}

static void add_role(struct story *story, uint8_t r)
{
	struct role_section *role = &story->roles[r];
	struct worker *worker = &story->worker;
	worker->roles[r] = (struct local_role){
	    .listings = worker->listings[r],
	    .listing_count = role->count,
	    .leaders = role->leader != 0 ? 1U << story_role(story, role->leader) : 0,
	    .has_hook = role->has_hook,
	    .is_retired = role->is_removed};
	for (uint8_t l = 0; l < role->count; l++) {
		if (!role->is_removed)
			role->loaded[l] = story->resources[role->list[l]];
		worker->listings[r][l].instance = add_instance(worker, &role->loaded[l]);
	}
	for (uint8_t l = 0; l < role->count; l++)
		add_needs(story, r, l);
}

/* The run record of a follower's own resource names the resources of the direct leader, too. */
static void record_leader(struct story *story, uint8_t r, uint16_t index)
{
	struct worker *worker = &story->worker;
	const uint8_t leader = story_role(story, story->roles[r].leader);
	if (worker->all[index].is.is_everywhere ||
	    (worker->all[index].roles & worker->roles[r].leaders) != 0)
		return;
	for (uint16_t i = 0; i < worker->table.count; i++) {
		const struct instance *need = &worker->all[i];
		if (!roles_have(need->roles, leader) || roles_have(need->roles, r))
			continue;
		worker->records[index].needs |= 1U << need->is.name;
		if (need->is.restarts_dependents && roles_have(need->critical_for, leader))
			worker->records[index].restarts_with |= 1U << need->is.name;
	}
}

static void make_table(struct story *story)
{
	struct worker *worker = &story->worker;
	*worker = (struct worker){
	    .table = {.all = worker->all, .roles = worker->roles, .role_count = story->role_count}};
	for (uint8_t r = 0; r < story->role_count; r++)
		add_role(story, r);
	instances_link(&worker->table);
	for (uint8_t r = 0; r < story->role_count; r++)
		for (uint8_t l = 0; l < story->roles[r].count; l++)
			record_leader(story, r, worker->listings[r][l].instance);
}

void worker_enable(struct story *story)
{
	uint64_t roles = 0;
	for (uint8_t r = 0; r < story->role_count; r++)
		roles |= (uint64_t)(!story->roles[r].is_removed && !story->roles[r].is_disabled)
		         << r;
	steps_input(story, (struct reconcile_input){.kind = INPUT_ENABLE, .roles = roles});
}

/* --- adoption */

static bool is_same(const struct instance_definition *a, const struct instance_definition *b)
{
	return a->name == b->name && a->identity == b->identity;
}

static void adopt_roles(struct story *story, const struct worker *last)
{
	for (uint8_t r = 0; r < last->table.role_count; r++) {
		if (last->roles[r].phase == LOCAL_DOWN)
			continue;
		steps_input(story, (struct reconcile_input){
				       .kind = INPUT_ADOPT, .role = r, .epoch = story->epochs[r]});
		steps_input(story,
		            (struct reconcile_input){.kind = INPUT_MAINTAIN,
		                                     .role = r,
		                                     .instance = NO_INSTANCE,
		                                     .until = last->roles[r].maintenance_until});
	}
}

static void adopt_history(struct story *story, const struct instance *old)
{
	const struct instances *table = &story->worker.table;
	for (uint16_t i = 0; i < table->count; i++)
		if (is_same(&old->is, &table->all[i].is) &&
		    old->is.is_everywhere == table->all[i].is.is_everywhere &&
		    (old->roles & instance_users(table, &table->all[i])) != 0)
			steps_input(story, (struct reconcile_input){.kind = INPUT_HISTORY,
			                                            .instance = i,
			                                            .is_so = story->is_edited,
			                                            .history = &old->now});
}

static struct adopted_record record_of(const struct story *story, const struct worker *last,
                                       uint16_t index, const struct gap *gap)
{
	const struct instance *old = &last->all[index];
	struct adopted_record record = {
	    .is = old->is,
	    .role = old->is.is_everywhere ? story->role_count : old->role,
	    .epoch = story->epochs[old->role] - names_have(gap->stale, old->is.name),
	    .is_shared = last->records[index].is_shared,
	    .is_optional = !last->records[index].is_critical};
	if (old->now.state == INSTANCE_STOPPING || old->now.state == INSTANCE_KILLING)
		record.state = RECORD_STOPPING;
	else if (names_have(gap->interrupted, old->is.name))
		record.state = RECORD_INTERRUPTED;
	return record;
}

static void resolve_names(const struct worker *worker, struct adopted_record *records,
                          uint16_t count)
{
	const uint16_t first = worker->table.count;
	for (uint16_t k = 0; k < count; k++)
		for (uint16_t i = 0; i < first + count; i++) {
			const struct instance_definition *is =
			    i < first ? &worker->all[i].is : &records[i - first].is;
			if (names_have(worker->records[first + k].needs, is->name))
				instance_set_add(&records[k].needs, i);
			if (names_have(worker->records[first + k].restarts_with, is->name))
				instance_set_add(&records[k].restarts_with, i);
			if (i < first && is_same(is, &records[k].is))
				instance_set_add(&records[k].matches, i);
		}
}

static enum found found_of(const struct instance *old, const struct gap *gap)
{
	if (names_have(gap->dead, old->is.name))
		return FOUND_DEAD;
	if (names_have(gap->remains, old->is.name))
		return FOUND_REMAINS;
	return old->now.state == INSTANCE_STARTING ? FOUND_STARTING : FOUND_UP;
}

static void adopt_records(struct story *story, const struct worker *last, const struct gap *gap)
{
	struct worker *worker = &story->worker;
	struct adopted_record records[STORY_INSTANCES];
	enum found found[STORY_INSTANCES];
	const uint16_t first = worker->table.count;
	uint16_t count = 0;
	for (uint16_t i = 0; i < last->table.count; i++) {
		const struct instance *old = &last->all[i];
		if (old->now.state == INSTANCE_DOWN || old->now.state == INSTANCE_UNKNOWN ||
		    old->is.is_stateless || names_have(gap->gone, old->is.name))
			continue;
		for (unsigned copy = 0; copy <= names_have(gap->doubled, old->is.name); copy++) {
			story_require(story, first + count < STORY_INSTANCES, "the table is full");
			worker->records[first + count] = last->records[i];
			found[count] = found_of(old, gap);
			records[count] = record_of(story, last, i, gap);
			records[count++].is.identity += copy * NAMES_MAX;
		}
	}
	resolve_names(worker, records, count);
	adoption_load(&worker->table, records, count, story->now);
	for (uint16_t i = 0; i < first; i++) {
		struct reconcile_input input = {
		    .kind = INPUT_FOUND, .instance = i, .found = FOUND_NOTHING};
		for (uint16_t k = 0; k < count; k++)
			if (records[k].fate == FATE_KEPT && records[k].successor == i)
				input.found = found[k];
		steps_input(story, input);
	}
}

static void read_option(struct story *story, const char *word, struct gap *gap)
{
	const struct {
		const char *key;
		uint32_t *names;
	} keys[] = {{"gone", &gap->gone},       {"dead", &gap->dead},
	            {"remains", &gap->remains}, {"stale", &gap->stale},
	            {"doubled", &gap->doubled}, {"interrupted", &gap->interrupted}};
	for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
		if (word_value(word, keys[i].key) != NULL) {
			*keys[i].names = story_names(story, word_value(word, keys[i].key));
			return;
		}
	story_require(story, strcmp(word, "history=no") == 0, "a reload has no such option");
	gap->has_no_history = true;
}

void worker_load(struct story *story, const char *const *options)
{
	const struct worker last = story->worker;
	struct gap gap = {0};
	for (; *options != NULL; options++)
		read_option(story, *options, &gap);
	make_table(story);
	worker_enable(story);
	adopt_roles(story, &last);
	for (uint16_t i = 0; i < last.table.count && !gap.has_no_history; i++)
		adopt_history(story, &last.all[i]);
	if (last.table.all != NULL)
		adopt_records(story, &last, &gap);
	for (uint8_t r = 0; r < last.table.role_count; r++)
		if (last.roles[r].phase != LOCAL_DOWN &&
		    last.roles[r].before_start == BEFORE_START_DONE)
			steps_input(story,
			            (struct reconcile_input){.kind = INPUT_PREPARED, .role = r});
	story->is_edited = false;
}
