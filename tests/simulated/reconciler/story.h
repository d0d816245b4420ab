/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The state of one story about the reconciler: a configuration file, the worker that has loaded it,
 * and resource kinds that succeed at once unless the story holds them. README.md has the language.
 */
#pragma once

#include "proto/resource/adoption.h"
#include "proto/resource/reconcile.h"
#include "tests/simulated/scenario/transcript.h"
#include "tests/simulated/scenario/words.h"

/* Resources and roles are known by the number of their name. A uint32_t is a set of names. */
enum { NAMES_MAX = 24, LIST_MAX = 8, STORY_ROLES = 6, STORY_INSTANCES = 24 };
enum { STORY_ACTIONS = 1024 };

struct resource_section {
	struct instance_definition is;
	uint32_t needs;
	bool has_needs; /* Otherwise the resource needs all that its role lists before it. */
	bool was_alone; /* No other role shared the resource when its role was removed. */
};

struct role_section {
	unsigned name, leader; /* A leader of 0 stands for none. */
	unsigned list[LIST_MAX];
	uint8_t count;
	uint32_t optional;
	bool has_hook, is_removed, is_disabled;
	struct resource_section loaded[LIST_MAX]; /* A removed role keeps these definitions. */
};

/* What the run record of an instance says apart from its definition and its state. */
struct run_record {
	uint32_t needs, restarts_with;
	bool is_shared, is_critical, was_alone;
};

struct worker {
	struct instances table;
	struct instance all[STORY_INSTANCES];
	struct run_record records[STORY_INSTANCES];
	struct local_role roles[STORY_ROLES + 1];
	struct listing listings[STORY_ROLES][LIST_MAX];
};

struct story {
	const char *path;
	unsigned line;

	char names[NAMES_MAX][NAME_BYTES];
	struct resource_section resources[NAMES_MAX];
	struct role_section roles[STORY_ROLES];
	uint8_t role_count;
	bool is_edited; /* since the worker has loaded the file */

	struct worker worker;
	struct instant now;
	uint64_t epochs[STORY_ROLES + 1];
	uint32_t held;   /* The story itself answers for these resources and hooks. */
	uint32_t broken; /* The starts of these resources fail. */
	bool tells_notices;

	struct reconcile_action items[STORY_ACTIONS];
	struct reconcile_actions actions; /* not executed yet */
	struct transcript told;
	char separator[2 * NAME_BYTES]; /* printed before the next entry of the transcript */
};

static inline bool names_have(uint32_t names, uint64_t name)
{
	return (names >> name & 1) != 0;
}

/* --- file.c */

/* Ends the program unless the condition holds. */
void story_require(const struct story *story, bool condition, const char *complaint);
/* The number of the name with which the word begins. A new name gets the next number. */
unsigned story_name(struct story *story, const char *word);
/* The set of the names in "a,b,c". */
uint32_t story_names(struct story *story, const char *list);
/* The index of the role, or of "node". STORY_ROLES + 1: there is no such role. */
uint8_t story_role(const struct story *story, unsigned name);
struct span story_span(const struct story *story, const char *word);
/* Returns false if the words are not a line of the configuration file. */
bool file_edit(struct story *story, const struct words *words);

/* --- worker.c */

/* Replaces the worker, or begins the first one. `options` ends with NULL. */
void worker_load(struct story *story, const char *const *options);
/* Tells the reconciler which roles no operator has stopped. */
void worker_enable(struct story *story);

/* --- steps.c */

/* Records an input. The rules are applied by the next steps_settle. */
void steps_input(struct story *story, struct reconcile_input input);
/* Applies the rules, tells the actions, and answers them until nothing more happens. */
void steps_settle(struct story *story);
/* Lets time pass, with a step at each deadline of the table. */
void steps_wait(struct story *story, struct span span);
void steps_tell(struct story *story, const char *text);

/* --- verbs.c */

void verbs_do(struct story *story, const struct words *words);
