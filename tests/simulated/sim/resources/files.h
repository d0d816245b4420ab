/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Random configuration files with resources, and random edits of them.
 */
#pragma once

#include "tests/simulated/world/catalog.h"
#include "tests/simulated/world/rng.h"

/* Names and programs are few, so that an edit often uses one again. */
enum { NODES = 2, ROLES = 4, FILE_SECTIONS = 8, NAMES = 12, PROGRAMS = 15 };

enum edit {
	EDIT_ADD,
	EDIT_DROP,
	EDIT_CHANGE,
	EDIT_REPLACE,
	EDIT_REORDER,
	EDIT_NEEDS,
	EDIT_RENAME,
	EDIT_MOVE,
	EDIT_SHARE,
	EDIT_OPTIONAL,
	EDIT_EVERYWHERE,
	EDIT_POLICY,
	EDIT_ADD_ROLE,
	EDIT_DROP_ROLE,
	EDIT_RENAME_ROLE,
	EDIT_NODES,
	EDIT_WITH,
	EDIT_HOOK,
};
enum { EDITS = EDIT_HOOK + 1 };

struct file_section {
	struct resource_keys is;
	bool has_needs;
	uint64_t needs; /* sections */
};

struct file_role {
	uint8_t count; /* 0: the file does not have the role. */
	uint8_t sections[ENTRIES_MAX];
	uint64_t optional; /* sections */
	uint64_t with;
	uint8_t first_node, node_count;
	bool has_hook;
};

struct file {
	struct file_section sections[FILE_SECTIONS];
	struct file_role roles[ROLES];
	struct role_list lists[ROLES]; /* derived */
};

struct config;

/* `scratch` was all zero when it was first used. Both functions leave a valid file. */
void file_draw(struct file *file, struct rng *rng, struct config *scratch);
enum edit file_edit(struct file *file, struct rng *rng, struct config *scratch);
const char *edit_word(enum edit edit);
/* A program keeps its kind through all files. */
enum program_kind kind_of(uint8_t program);
/* Sets the roles and the digest of the setup. */
void file_to_setup(const struct file *file, struct setup *setup);
/* Tells a line for each role. */
void lists_tell(struct world *world, uint8_t host, const struct role_list *lists, uint8_t count);
