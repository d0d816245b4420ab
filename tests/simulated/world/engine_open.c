/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A new worker fills the reconciler's table from its file, the hand-over record and the run
 * records, in the steps that proto/resource/adoption.h lists.
 */
#include <assert.h>
#include <string.h>

#include "proto/resource/adoption.h"
#include "tests/simulated/world/world.h"

/* What the last worker has left for this one. */
struct legacy {
	uint64_t roles; /* These are adopted at the epoch that the last worker knew. */
	uint64_t prepared, edited;
	struct instant maintenance_until[WORLD_ROLES_MAX];
	uint16_t count;
	struct {
		struct resource_keys is;
		uint64_t roles;
		struct instance_history history;
	} instances[ENGINE_INSTANCES_MAX];
};

/* The run records, in the order of their names. */
struct records {
	uint16_t count;
	uint8_t programs[PROGRAMS_MAX];
	struct adopted_record items[PROGRAMS_MAX];
};

/* --- the file */

static struct instance_definition definition_of(const struct resource_keys *is)
{
	static const enum stop_proof proofs[PROGRAM_KINDS] = {[KIND_UNIT] = STOP_IS_PROOF,
	                                                      [KIND_AGENT] = STOP_NEEDS_STATUS};
	const struct span second = span_ms(1000);
	return (struct instance_definition){.name = is->name,
	                                    .identity = is->program,
	                                    .start_timeout = span_times(second, is->timeout_s),
	                                    .stop_timeout = span_times(second, is->timeout_s),
	                                    .restarts = is->restarts,
	                                    .window = span_times(second, is->window_s),
	                                    .stop_proof = proofs[is->kind],
	                                    .is_address = is->kind == KIND_ADDRESS,
	                                    .is_in_background = is->is_in_background,
	                                    .is_everywhere = is->is_everywhere,
	                                    .restarts_dependents = is->restarts_dependents,
	                                    .leaves_strays = is->leaves_strays};
}

static uint16_t add_instance(struct engine *engine, const struct resource_keys *is)
{
	const uint16_t i = engine->table.count++;
	assert(i < ENGINE_INSTANCES_MAX - PROGRAMS_MAX);
	engine->instances[i] = (struct instance){.is = definition_of(is)};
	engine->of_instance[i] = (struct engine_instance){.is = *is};
	engine->has_monitors |= is->kind >= KIND_UNIT;
	engine->has_everywhere |= is->is_everywhere;
	return i;
}

/* The sections stand in the order of their names. */
static void add_sections(struct engine *engine)
{
	const struct resource_keys *sections[NAMES_MAX] = {0};
	for (uint8_t r = 0; r < engine->table.role_count; r++) {
		const struct role_list *list = &engine->lists[r];
		for (uint8_t e = 0; e < list->count && !list->is_retired; e++)
			sections[list->entries[e].is.name] = &list->entries[e].is;
	}
	for (uint8_t name = 0; name < NAMES_MAX; name++)
		if (sections[name] != NULL)
			(void)add_instance(engine, sections[name]);
}

/* A retired role brings its own sections, except for those that it has in common with others. */
static uint16_t instance_for(struct engine *engine, const struct role_list *list,
                             const struct entry *entry)
{
	const bool is_common = !list->is_retired || entry->is_shared || entry->is.is_everywhere;
	for (uint16_t i = 0; is_common && i < engine->table.count; i++)
		if (section_matches(&engine->of_instance[i].is, &entry->is) &&
		    engine->of_instance[i].is.is_everywhere == entry->is.is_everywhere)
			return i;
	return add_instance(engine, &entry->is);
}

static void add_role(struct engine *engine, uint8_t r, uint64_t epoch)
{
	const struct role_list *list = &engine->lists[r];
	struct listing *listings = engine->of_role[r].listings;
	engine->of_role[r] = (struct engine_role){.epoch = epoch};
	engine->roles[r] = (struct local_role){.listings = listings,
	                                       .listing_count = list->count,
	                                       .leaders = list->with,
	                                       .has_hook = list->has_hook,
	                                       .is_retired = list->is_retired};
	for (uint8_t e = 0; e < list->count; e++) {
		const struct entry *entry = &list->entries[e];
		listings[e].instance = instance_for(engine, list, entry);
		listings[e].is_critical = entry->is_critical;
		for (uint8_t d = 0; d < list->count; d++) {
			if (bits_have(list->entries[d].needs, entry->is.name))
				instance_set_add(&listings[d].needs, listings[e].instance);
			if (bits_have(list->entries[d].restarts_with, entry->is.name))
				instance_set_add(&listings[d].restarts_with, listings[e].instance);
		}
	}
}

static void read_file(struct engine *engine, const struct opening *opening)
{
	const uint64_t failed = engine->failed;
	engine_reset(engine);
	engine->failed = failed;
	engine->is_open = engine->has_history = true;
	engine->wake_at = INT64_MAX;
	for (uint8_t p = 0; p < PROGRAMS_MAX; p++)
		engine->instance_of[p] = NO_INSTANCE;
	engine->table = (struct instances){
	    .all = engine->instances, .roles = engine->roles, .role_count = opening->role_count};
	memmove(engine->lists, opening->lists, opening->role_count * sizeof engine->lists[0]);
	add_sections(engine);
	for (uint8_t r = 0; r < opening->role_count; r++)
		add_role(engine, r, opening->epochs[r]);
	engine->roles[opening->role_count] = (struct local_role){0};
	instances_link(&engine->table);
}

/* --- the hand-over record */

static bool is_edited(const struct role_list *was, const struct role_list *is)
{
	for (uint8_t e = 0; e < is->count && e < was->count; e++)
		if (memcmp(&was->entries[e].is, &is->entries[e].is, sizeof(struct resource_keys)) !=
		    0)
			return true;
	return was->count != is->count;
}

static void read_legacy(const struct engine *engine, const struct opening *opening,
                        struct legacy *legacy)
{
	legacy->roles = legacy->prepared = legacy->edited = legacy->count = 0;
	if (!engine->has_history)
		return;
	for (uint8_t r = 0; r < opening->role_count && r < engine->table.role_count; r++) {
		const struct local_role *role = &engine->roles[r];
		legacy->edited |= (uint64_t)is_edited(&engine->lists[r], &opening->lists[r]) << r;
		if (opening->epochs[r] == 0 || opening->epochs[r] != role->epoch)
			continue;
		legacy->roles |= bit_of(r);
		legacy->prepared |= (uint64_t)(role->before_start == BEFORE_START_DONE) << r;
		legacy->maintenance_until[r] = role->maintenance_until;
	}
	for (; legacy->count < engine->table.count; legacy->count++) {
		legacy->instances[legacy->count].is = engine->of_instance[legacy->count].is;
		legacy->instances[legacy->count].roles = engine->instances[legacy->count].roles;
		legacy->instances[legacy->count].history = engine->instances[legacy->count].now;
	}
}

static void adopt_roles(struct world *world, uint8_t h, const struct opening *opening,
                        const struct legacy *legacy)
{
	engine_feed(world, h,
	            (struct reconcile_input){.kind = INPUT_ENABLE, .roles = opening->enabled});
	engine_feed(world, h,
	            (struct reconcile_input){.kind = INPUT_DRAIN, .is_so = opening->is_drained});
	for (uint8_t r = 0; r < opening->role_count; r++) {
		if (opening->epochs[r] != 0)
			engine_feed(world, h,
			            (struct reconcile_input){.kind = INPUT_ADOPT,
			                                     .role = r,
			                                     .epoch = opening->epochs[r]});
		if (bits_have(legacy->roles, r))
			engine_feed(
			    world, h,
			    (struct reconcile_input){.kind = INPUT_MAINTAIN,
			                             .role = r,
			                             .instance = NO_INSTANCE,
			                             .until = legacy->maintenance_until[r]});
	}
}

static void restore_history(struct world *world, uint8_t h, uint16_t i, const struct legacy *legacy)
{
	const struct engine *engine = world->hosts[h].engine;
	const struct resource_keys *is = &engine->of_instance[i].is;
	const uint64_t roles = engine->instances[i].roles;
	for (uint16_t k = 0; k < legacy->count; k++) {
		const struct resource_keys *was = &legacy->instances[k].is;
		const uint64_t owners = is->is_everywhere ? UINT64_MAX : roles & legacy->roles;
		if (!section_matches(is, was) || is->is_everywhere != was->is_everywhere ||
		    (legacy->instances[k].roles & owners) == 0)
			continue;
		engine_feed(world, h,
		            (struct reconcile_input){.kind = INPUT_HISTORY,
		                                     .instance = i,
		                                     .is_so = (roles & legacy->edited) != 0,
		                                     .history = &legacy->instances[k].history});
		return;
	}
}

/* --- run records */

/* A record also names the resources of the leaders, as far as its role does not list them. */
static void record_leaders(const struct engine *engine, uint8_t r, uint8_t name,
                           struct run_record *record)
{
	uint64_t needs = 0, restarts_with = 0;
	for (uint64_t left = catalog_leaders(engine->lists, r); left != 0; left &= left - 1) {
		const struct role_list *leader = &engine->lists[__builtin_ctzll(left)];
		if (role_list_find(leader, name) != NULL)
			return;
		for (const struct entry *e = leader->entries; e < leader->entries + leader->count;
		     e++) {
			if (role_list_find(&engine->lists[r], e->is.name) != NULL)
				continue;
			needs |= bit_of(e->is.name);
			if (e->is_critical && e->is.restarts_dependents)
				restarts_with |= bit_of(e->is.name);
		}
	}
	record->needs |= needs;
	record->restarts_with |= restarts_with;
}

void engine_record(struct world *world, uint8_t h, uint16_t i, enum run_state state)
{
	struct engine *engine = world->hosts[h].engine;
	const struct instance *instance = &engine->instances[i];
	const struct resource_keys *is = &engine->of_instance[i].is;
	struct program *program = &world->hosts[h].programs[is->program];
	const uint8_t before = program->role;
	engine->instance_of[is->program] = i;
	program->is = *is;
	program->role = is->is_everywhere ? WORLD_ROLES_MAX : instance->role;
	program->record = (struct run_record){
	    .state = state,
	    .epoch = is->is_everywhere ? 0 : engine->of_role[instance->role].epoch,
	    .is_shared = (instance->roles & (instance->roles - 1)) != 0,
	    .is_optional = instance->critical_for == 0};
	for (uint64_t left = instance->roles; left != 0; left &= left - 1) {
		const uint8_t r = (uint8_t)__builtin_ctzll(left);
		const struct entry *entry = role_list_find(&engine->lists[r], is->name);
		program->record.needs |= entry->needs;
		program->record.restarts_with |= entry->restarts_with;
		if (!is->is_everywhere)
			record_leaders(engine, r, is->name, &program->record);
	}
	programs_sum_up(world, h, program->role);
	if (before != program->role)
		programs_sum_up(world, h, before);
}

/* The record of a role that is not adopted is deleted; check_adoption reports it if it runs. */
static void find_records(struct host *host, struct records *records)
{
	struct engine_instance *own = &host->engine->of_instance[host->engine->table.count];
	uint8_t by_name[NAMES_MAX];
	uint64_t names = 0;
	for (uint8_t p = 0; p < PROGRAMS_MAX; p++) {
		struct program *program = &host->programs[p];
		if (program->record.state == RUN_DOWN)
			continue;
		if (program->is.is_everywhere ||
		    roles_have(host->engine->table.active, program->role)) {
			by_name[program->is.name] = p;
			names |= bit_of(program->is.name);
		} else if (program->state == RUN_DOWN) {
			program->record.state = RUN_DOWN;
		}
	}
	for (records->count = 0; names != 0; names &= names - 1) {
		const uint8_t p = by_name[__builtin_ctzll(names)];
		own[records->count] = (struct engine_instance){.is = host->programs[p].is};
		records->programs[records->count++] = p;
	}
}

static struct adopted_record read_record(const struct engine *engine, const struct program *program,
                                         uint16_t record_count)
{
	const struct run_record *from = &program->record;
	struct adopted_record record = {
	    .is = definition_of(&program->is),
	    .role = program->is.is_everywhere ? instances_node(&engine->table) : program->role,
	    .epoch = from->epoch,
	    .is_shared = from->is_shared,
	    .is_optional = from->is_optional};
	if (from->state == RUN_STOPPING)
		record.state = RECORD_STOPPING;
	else if (from->state == RUN_STARTING && program->is.kind >= KIND_SCRIPT)
		record.state = RECORD_INTERRUPTED;
	for (uint16_t i = 0; i < engine->table.count + record_count; i++) {
		const struct resource_keys *is = &engine->of_instance[i].is;
		if (bits_have(from->needs, is->name))
			instance_set_add(&record.needs, i);
		if (bits_have(from->restarts_with, is->name))
			instance_set_add(&record.restarts_with, i);
		if (i < engine->table.count && section_matches(is, &program->is))
			instance_set_add(&record.matches, i);
	}
	return record;
}

/* The kind takes over the program of a kept record. Only a dead process is noticed at once. */
static enum found resume(struct world *world, uint8_t h, uint8_t p, uint16_t i)
{
	const struct program *program = &world->hosts[h].programs[p];
	const bool is_dead =
	    program->is_broken || program->state == RUN_DOWN || program->state == RUN_STOPPING;
	const bool has_failed = bits_have(world->hosts[h].engine->failed, p);
	const uint8_t role = program->role;
	engine_record(world, h, i, program->record.state);
	if (program->role != role)
		layers_watch(world, h, program->role);
	if (program->state == RUN_STARTING && !is_dead)
		program_start(world, h, p);
	else if (is_dead || (program->record.state == RUN_STARTING && !has_failed))
		engine_ask_status(world, h, p, has_failed || program->is.kind == KIND_PROCESS);
	if (program->record.state == RUN_STARTING)
		return FOUND_STARTING;
	return is_dead && program->is.kind == KIND_PROCESS ? FOUND_DEAD : FOUND_UP;
}

static void adopt_records(struct world *world, uint8_t h)
{
	struct host *host = &world->hosts[h];
	struct engine *engine = host->engine;
	const uint16_t count = engine->table.count;
	enum found found[ENGINE_INSTANCES_MAX] = {0};
	struct records records;
	find_records(host, &records);
	for (uint16_t k = 0; k < records.count; k++)
		records.items[k] =
		    read_record(engine, &host->programs[records.programs[k]], records.count);
	adoption_load(&engine->table, records.items, records.count,
	              clock_show(&host->clock, world->now));
	for (uint16_t k = 0; k < records.count; k++) {
		const uint16_t successor = records.items[k].successor;
		if (records.items[k].fate == FATE_KEPT)
			found[successor] = resume(world, h, records.programs[k], successor);
		else
			engine->instance_of[records.programs[k]] = count + k;
	}
	for (uint16_t i = 0; i < count; i++)
		engine_feed(world, h,
		            (struct reconcile_input){
				.kind = INPUT_FOUND, .instance = i, .found = found[i]});
}

void engine_open(struct world *world, uint8_t h, const struct opening *opening)
{
	struct engine *engine = world->hosts[h].engine;
	struct legacy legacy;
	read_legacy(engine, opening, &legacy);
	read_file(engine, opening);
	adopt_roles(world, h, opening, &legacy);
	for (uint16_t i = 0; i < engine->table.count; i++)
		restore_history(world, h, i, &legacy);
	adopt_records(world, h);
	for (uint8_t r = 0; r < opening->role_count; r++)
		if (bits_have(legacy.prepared, r))
			engine_feed(world, h,
			            (struct reconcile_input){.kind = INPUT_PREPARED, .role = r});
}
