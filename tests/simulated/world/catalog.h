/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a configuration file says about resources, after parsing. Names and programs are small
 * numbers, and a set of them is a word with a bit for each.
 */
#pragma once

#include "proto/base/setup.h"
#include "tests/simulated/world/plan.h"

struct world;

enum { PROGRAMS_MAX = 64, NAMES_MAX = 64, NO_NAME = NAMES_MAX, ENTRIES_MAX = 6 };

/* A kill ends the first three. The last three have a monitor that finds strays. */
enum program_kind { KIND_PROCESS, KIND_ADDRESS, KIND_UNIT, KIND_SCRIPT, KIND_AGENT };
enum { PROGRAM_KINDS = KIND_AGENT + 1 };

/* A [resource] section. The structure has no padding, so memcmp compares it. */
struct resource_keys {
	uint8_t name;
	uint8_t program; /* the thing that runs, under whatever name */
	uint8_t version; /* of the keys that the program has to be restarted for */
	uint8_t kind;
	uint8_t restarts, window_s;
	uint8_t timeout_s; /* of a start and of a stop; 0: there is none */
	bool is_everywhere, is_in_background, restarts_dependents, leaves_strays;
};

/* One item in the list of a role. */
struct entry {
	struct resource_keys is;
	bool is_critical;
	bool is_shared;                /* Another role of the same file lists it, too. */
	uint64_t needs, restarts_with; /* names, as needs_of and needs_restarted_by give them */
};

struct role_list {
	uint8_t count;
	bool has_hook, is_retired;
	uint64_t with; /* as setup_role.with */
	struct entry entries[ENTRIES_MAX];
};

static inline uint64_t bit_of(unsigned index)
{
	return UINT64_C(1) << index;
}

static inline bool bits_have(uint64_t bits, unsigned index)
{
	return (bits >> index & 1) != 0;
}

/* Whether a program that was started for one section can go on under the other. */
bool section_matches(const struct resource_keys *a, const struct resource_keys *b);
/* The item of that name; NULL: the role has none. */
const struct entry *role_list_find(const struct role_list *list, uint8_t name);
/* The roles that role `r` of `lists` is with, directly or not. */
uint64_t catalog_leaders(const struct role_list *lists, uint8_t r);

/* The number of the program that has this identity in a world with plan.edits. */
uint8_t catalog_program(struct world *world, uint32_t identity);
/* Fills in a list for each role of the host's setup. Unless the test has given the host lists, a
 * role has one process, or with plan.edits one for each identity, and none is restarted. */
void catalog_read(struct world *world, uint8_t host, struct role_list *lists);
