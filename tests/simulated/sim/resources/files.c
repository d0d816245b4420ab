/* SPDX-License-Identifier: Apache-2.0 */
/*
 * An edit is made blindly, and dropped if the parser would refuse the result. The dependencies
 * come from the real config/role.c.
 */
#include "tests/simulated/sim/resources/files.h"

#include <stdio.h>
#include <string.h>

#include "config/config.h"
#include "config/role.h"
#include "config/text.h"
#include "tests/simulated/world/story.h"

/* What an edit works on: an item of a role, and any other place for a role. */
struct target {
	struct file *file;
	struct rng *rng;
	struct file_role *role, *other;
	uint8_t place;
	struct file_section *section;
};

enum program_kind kind_of(uint8_t program)
{
	return (enum program_kind)(program % PROGRAM_KINDS);
}

static uint8_t below(struct rng *rng, unsigned n)
{
	return (uint8_t)rng_below(rng, n);
}

static uint64_t sections_of(const struct file_role *role)
{
	uint64_t sections = 0;
	for (uint8_t e = 0; e < role->count; e++)
		sections |= bit_of(role->sections[e]);
	return sections;
}

static unsigned count_roles(const struct file *file, uint8_t section)
{
	unsigned count = 0;
	for (uint8_t r = 0; r < ROLES; r++)
		count += bits_have(sections_of(&file->roles[r]), section);
	return count;
}

/* --- edits; each returns whether it was possible */

static bool insert(struct file_role *role, uint8_t section, struct rng *rng)
{
	const uint8_t place = below(rng, role->count + 1u);
	if (role->count == ENTRIES_MAX || bits_have(sections_of(role), section))
		return false;
	memmove(role->sections + place + 1, role->sections + place, (size_t)role->count++ - place);
	role->sections[place] = section;
	return true;
}

static uint8_t take_out(const struct target *on)
{
	uint8_t *at = &on->role->sections[on->place];
	const uint8_t section = *at;
	memmove(at, at + 1, (size_t)--on->role->count - on->place);
	return section;
}

static bool set_policy(const struct target *on)
{
	struct resource_keys *is = &on->section->is;
	is->restarts = below(on->rng, 4);
	is->window_s = rng_chance(on->rng, 500) ? 8 : 200;
	is->restarts_dependents = rng_chance(on->rng, 750);
	is->leaves_strays = rng_chance(on->rng, 150);
	return true;
}

static bool replace(const struct target *on)
{
	struct resource_keys *is = &on->section->is;
	is->program = (uint8_t)((is->program + 1 + below(on->rng, PROGRAMS - 1)) % PROGRAMS);
	is->kind = (uint8_t)kind_of(is->program);
	is->timeout_s = 2 + is->program % 2;
	is->is_in_background = is->program == KIND_ADDRESS; /* One stands for a DNS record. */
	return true;
}

static bool rename_resource(const struct target *on)
{
	on->section->is.name =
	    (uint8_t)((on->section->is.name + 1 + below(on->rng, NAMES - 1)) % NAMES);
	return true;
}

static bool add(const struct target *on)
{
	const uint8_t s = below(on->rng, FILE_SECTIONS);
	const struct target added = {.rng = on->rng, .section = &on->file->sections[s]};
	*added.section = (struct file_section){
	    .is = {.name = below(on->rng, NAMES), .program = on->section->is.program}};
	return count_roles(on->file, s) == 0 && replace(&added) && set_policy(&added) &&
	       insert(on->role, s, on->rng);
}

static bool drop(const struct target *on)
{
	const uint8_t section = take_out(on);
	for (uint8_t e = 0; e < on->role->count; e++)
		on->file->sections[on->role->sections[e]].needs &= ~bit_of(section);
	return on->role->count > 0;
}

static bool change(const struct target *on)
{
	on->section->is.version ^= 1;
	return true;
}

static bool reorder(const struct target *on)
{
	const uint8_t section = take_out(on);
	return insert(on->role, section, on->rng) && on->role->sections[on->place] != section;
}

static bool set_needs(const struct target *on)
{
	on->section->has_needs = !on->section->has_needs;
	on->section->needs =
	    rng_next(on->rng) & sections_of(on->role) & ~bit_of(on->role->sections[on->place]);
	return true;
}

static bool share(const struct target *on)
{
	return on->other->count > 0 && insert(on->other, on->role->sections[on->place], on->rng);
}

static bool move(const struct target *on)
{
	return share(on) && drop(on);
}

static bool set_optional(const struct target *on)
{
	on->role->optional ^= bit_of(on->role->sections[on->place]);
	return true;
}

static bool set_everywhere(const struct target *on)
{
	on->section->is.is_everywhere = !on->section->is.is_everywhere;
	return true;
}

static bool add_role(const struct target *on)
{
	struct target added = *on;
	added.role = on->other;
	if (on->other->count > 0)
		return false;
	*on->other =
	    (struct file_role){.first_node = rng_chance(on->rng, 200), .node_count = NODES};
	if (rng_chance(on->rng, 300))
		return insert(on->other, on->role->sections[on->place], on->rng);
	return add(&added);
}

static bool replace_leader(const struct target *on, uint64_t with)
{
	bool has_roles = false;
	*on->role = (struct file_role){0};
	for (uint8_t r = 0; r < ROLES; r++) {
		if (on->file->roles[r].with == bit_of((unsigned)(on->role - on->file->roles)))
			on->file->roles[r].with = with;
		has_roles |= on->file->roles[r].count > 0;
	}
	return has_roles;
}

static bool drop_role(const struct target *on)
{
	return replace_leader(on, 0);
}

static bool rename_role(const struct target *on)
{
	if (on->other->count > 0)
		return false;
	*on->other = *on->role;
	return replace_leader(on, bit_of((unsigned)(on->other - on->file->roles)));
}

static bool set_nodes(const struct target *on)
{
	on->role->first_node = below(on->rng, NODES);
	on->role->node_count = on->role->node_count == NODES ? 1 : NODES;
	return true;
}

static bool set_with(const struct target *on)
{
	on->role->with = on->role->with != 0 ? 0 : bit_of((unsigned)(on->other - on->file->roles));
	return on->other->count > 0;
}

static bool set_hook(const struct target *on)
{
	on->role->has_hook = !on->role->has_hook;
	return true;
}

static const struct {
	const char *word;
	bool (*make)(const struct target *on);
	unsigned at_first; /* The first file is the result of up to so many such edits. */
} editors[EDITS] = {
    [EDIT_ADD] = {"add", add, 5},
    [EDIT_DROP] = {"drop", drop, 0},
    [EDIT_CHANGE] = {"change", change, 0},
    [EDIT_REPLACE] = {"other program", replace, 0},
    [EDIT_REORDER] = {"reorder", reorder, 0},
    [EDIT_NEEDS] = {"needs", set_needs, 2},
    [EDIT_RENAME] = {"rename", rename_resource, 0},
    [EDIT_MOVE] = {"move between roles", move, 0},
    [EDIT_SHARE] = {"share", share, 2},
    [EDIT_OPTIONAL] = {"optional", set_optional, 3},
    [EDIT_EVERYWHERE] = {"everywhere", set_everywhere, 1},
    [EDIT_POLICY] = {"restart keys", set_policy, 0},
    [EDIT_ADD_ROLE] = {"add role", add_role, 0},
    [EDIT_DROP_ROLE] = {"drop role", drop_role, 0},
    [EDIT_RENAME_ROLE] = {"rename role", rename_role, 0},
    [EDIT_NODES] = {"nodes", set_nodes, 0},
    [EDIT_WITH] = {"with", set_with, 2},
    [EDIT_HOOK] = {"hook", set_hook, 1},
};

const char *edit_word(enum edit edit)
{
	return editors[edit].word;
}

/* --- parsing; each function returns whether the file is valid */

static bool parse_sections(const struct file *file, struct config *config)
{
	uint64_t names = 0, programs = 0;
	for (uint8_t s = 0; s < FILE_SECTIONS; s++) {
		const struct resource_keys *is = &file->sections[s].is;
		struct config_resource *resource = &config->resources[s];
		const unsigned roles = count_roles(file, s);
		if (roles == 0)
			continue;
		if (bits_have(names, is->name) || bits_have(programs, is->program) ||
		    (is->kind == KIND_ADDRESS && (roles > 1 || is->is_everywhere)))
			return false;
		names |= bit_of(is->name);
		programs |= bit_of(is->program);
		resource->critical = true;
		resource->restart_dependents = is->restarts_dependents;
		resource->has_needs = file->sections[s].has_needs;
		resource->need_count = 0;
		for (uint8_t need = 0; need < FILE_SECTIONS; need++)
			if (bits_have(file->sections[s].needs, need))
				resource->needs[resource->need_count++] = need;
	}
	return true;
}

static uint64_t names_at(const struct file *file, const struct file_role *role, uint64_t places)
{
	uint64_t names = 0;
	for (uint8_t e = 0; e < role->count; e++)
		if (bits_have(places, e))
			names |= bit_of(file->sections[role->sections[e]].is.name);
	return names;
}

static bool parse_role(struct file *file, uint8_t r, struct config *config)
{
	const struct file_role *role = &file->roles[r];
	struct config_role *parsed = &config->roles[r];
	uint64_t everywhere = 0;
	file->lists[r] = (struct role_list){
	    .count = role->count, .has_hook = role->has_hook, .with = role->with};
	parsed->resource_count = role->count;
	parsed->optional = 0;
	for (uint8_t e = 0; e < role->count; e++) {
		parsed->resources[e] = role->sections[e];
		parsed->optional |= (uint64_t)bits_have(role->optional, role->sections[e]) << e;
		everywhere |= (uint64_t)file->sections[role->sections[e]].is.is_everywhere << e;
	}
	for (uint8_t e = 0; e < role->count; e++) {
		const struct file_section *section = &file->sections[role->sections[e]];
		const uint64_t needs = needs_of(config, r, e);
		if (bits_have(needs, e) ||
		    (section->is.is_everywhere && (needs & ~everywhere) != 0) ||
		    (section->has_needs && (section->needs & ~sections_of(role)) != 0))
			return false;
		file->lists[r].entries[e] = (struct entry){
		    .is = section->is,
		    .is_critical = config_is_critical(config, r, e),
		    .is_shared = count_roles(file, role->sections[e]) > 1,
		    .needs = names_at(file, role, needs),
		    .restarts_with = names_at(file, role, needs_restarted_by(config, r, e))};
	}
	return true;
}

static bool parse_with(const struct file *file, const struct file_role *role)
{
	for (unsigned depth = 0; role->with != 0; depth++) {
		const struct file_role *leader = &file->roles[__builtin_ctzll(role->with)];
		if (depth == ROLES || (role->node_count + leader->node_count == 2 &&
		                       role->first_node != leader->first_node))
			return false;
		role = leader;
	}
	return true;
}

static bool parse(struct file *file, struct config *config)
{
	bool is_valid = parse_sections(file, config);
	for (uint8_t r = 0; r < ROLES && is_valid; r++)
		is_valid = parse_role(file, r, config) && parse_with(file, &file->roles[r]);
	return is_valid;
}

static bool try_edit(struct file *file, enum edit edit, struct rng *rng, struct config *scratch)
{
	for (unsigned tries = 0; tries < 24; tries++) {
		const uint8_t r = below(rng, ROLES), other = below(rng, ROLES);
		if (file->roles[r].count == 0 || other == r)
			continue;
		struct file next = *file;
		struct target on = {
		    &next, rng, &next.roles[r], &next.roles[other], below(rng, next.roles[r].count),
		    NULL};
		on.section = &next.sections[on.role->sections[on.place]];
		if (editors[edit].make(&on) && parse(&next, scratch)) {
			*file = next;
			return true;
		}
	}
	return false;
}

enum edit file_edit(struct file *file, struct rng *rng, struct config *scratch)
{
	for (;;) {
		const enum edit edit = below(rng, EDITS);
		if (try_edit(file, edit, rng, scratch))
			return edit;
	}
}

void file_draw(struct file *file, struct rng *rng, struct config *scratch)
{
	*file = (struct file){.roles[0].node_count = NODES};
	(void)add(&(struct target){file, rng, file->roles, NULL, 0, file->sections});
	(void)parse(file, scratch);
	for (unsigned n = (below(rng, 5) + 1u) / 2; n > 0; n--)
		(void)try_edit(file, EDIT_ADD_ROLE, rng, scratch);
	for (unsigned edit = 0; edit < EDITS; edit++)
		for (unsigned n = below(rng, editors[edit].at_first + 1); n > 0; n--)
			(void)try_edit(file, edit, rng, scratch);
}

/* --- what others make of a file */

/* The identities have the same structure as those of digest_identities. */
static void identify(const struct entry *entry, uint8_t r, struct identities *set)
{
	if (entry->is.is_everywhere)
		return;
	set->ids[set->count++] =
	    100u + entry->is.program + (entry->is_shared ? 100u * (r + 1u) : 0);
	if (!entry->is_shared && entry->is.kind != KIND_ADDRESS)
		set->ids[set->count++] = 1u + entry->is.name;
}

/* Shorter than some of the stops, so that hosts have to reset themselves. */
enum { SCRIPT_RELEASE_MS = 4000 };

void file_to_setup(const struct file *file, struct setup *setup)
{
	setup->config_digest = 1;
	for (uint8_t r = 0; r < ROLES; r++) {
		const struct file_role *from = &file->roles[r];
		struct setup_role *role = &setup->roles[r];
		uint32_t digest =
		    (uint32_t)from->with * 8 + from->node_count * 2u + from->first_node;
		role->with = from->with;
		role->node_count = from->node_count;
		for (uint8_t n = 0; n < from->node_count; n++)
			role->nodes[n] = (from->first_node + n) % NODES;
		role->identities.count = 0;
		role->release = (struct span){0};
		for (uint8_t e = 0; e < from->count; e++) {
			const struct entry *entry = &file->lists[r].entries[e];
			identify(entry, r, &role->identities);
			if (entry->is.kind >= KIND_SCRIPT && !entry->is.is_everywhere)
				role->release = span_ms(SCRIPT_RELEASE_MS);
			digest = digest * 1021 + entry->is.name * 32u + entry->is.program * 2u +
			         entry->is.version;
		}
		role->definition = digest;
		setup->config_digest = setup->config_digest * 1000003 + digest;
	}
}

static void append_entry(char *text, size_t size, const struct entry *entry)
{
	const struct resource_keys *is = &entry->is;
	text_append(text, size, " %c%s=p%u%s/%u%s[", 'a' + is->name, entry->is_critical ? "" : "?",
	            is->program, is->version != 0 ? "'" : "", is->restarts,
	            is->is_everywhere ? "*" : "");
	for (uint8_t name = 0; name < NAMES; name++)
		if (bits_have(entry->needs, name))
			text_append(text, size, "%c",
			            (bits_have(entry->restarts_with, name) ? 'A' : 'a') + name);
	text_append(text, size, is->restarts_dependents ? "]!" : "]");
}

void lists_tell(struct world *world, uint8_t h, const struct role_list *lists, uint8_t count)
{
	for (uint8_t r = 0; r < count; r++) {
		char text[STORY_TEXT_BYTES] = "";
		for (uint8_t e = 0; e < lists[r].count; e++)
			append_entry(text, sizeof text, &lists[r].entries[e]);
		if (lists[r].with != 0)
			text_append(text, sizeof text, ", with r%d",
			            __builtin_ctzll(lists[r].with) + 1);
		if (lists[r].count > 0)
			story_tell(world, h, "| r%u:%s%s%s", r + 1u, text,
			           lists[r].has_hook ? ", hook" : "",
			           lists[r].is_retired ? ", retired" : "");
	}
}
