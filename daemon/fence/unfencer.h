/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Unfencing: gives this node access to its storage, through those of its own fence agents that cut
 * a node off instead of powering it off. Until that has succeeded the node is unfit for roles with
 * `fence = before-takeover`. Never blocks.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "daemon/fence/fencer.h"
#include "daemon/resource/standby/strays.h"
#include "proto/member.h"

struct log;

/* All pointers are borrowed until unfencer_close. */
struct unfencer_settings {
	const struct config *config;
	const struct member *member;
	const struct leases *leases;
	const struct strays *strays;
	const char *run_dir;
	struct fence *fence; /* remembers the methods of agents */
	struct log *log;
	uv_loop_t *loop;
	void *context;
	/* reports this node's fitness; called from the event loop, outside of a step of the
	 * member */
	fitness_hook *fitness;
};

struct unfencer;

/* Creates the unfencer; must be called before roles are adopted. *unfencer stays NULL if this node
 * has no fence section, and all other functions accept NULL. May block as long as agent_end_orphan
 * does. */
enum code unfencer_open(struct unfencer **unfencer, const struct unfencer_settings *settings,
                        struct error *error);
/* Frees the unfencer, and kills its agent if one is running. */
void unfencer_close(struct unfencer *unfencer);

/* Must be called after each step of the member, once the step's effects are applied. */
void unfencer_update(struct unfencer *unfencer);
/* Announces that the role is about to start here. unfencer_allows then returns false until access
 * to the storage is confirmed. */
void unfencer_require(struct unfencer *unfencer, uint8_t role);
/* Announces that the role is up, so that a role adopted with all its resources running no longer
 * waits for unfencing. */
void unfencer_started(struct unfencer *unfencer, uint8_t role);
bool unfencer_allows(const struct unfencer *unfencer, uint8_t role);
/* Returns whether this node has a fabric agent, and so keeps running when it is fenced. */
bool unfencer_is_needed(const struct unfencer *unfencer);
/* Returns whether this node owns the role and may lack access to its storage. `out` receives the
 * reason and the time of the next attempt, or "". */
bool unfencer_problem(const struct unfencer *unfencer, uint8_t role, char *out, size_t size);
