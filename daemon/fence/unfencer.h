/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Unfencing: gives this node access to its storage, through those of its own fence agents that cut
 * a node off instead of powering it off. Until that has succeeded the node is unfit for roles with
 * `fence = before-takeover`. Never blocks.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>
#include <uv.h>

#include "config/config.h"
#include "daemon/enforce/layer.h"
#include "daemon/fence/fencer.h"
#include "daemon/standby/strays.h"
#include "proto/member.h"

struct log;

/* All borrowed until unfencer_close. */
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
	fitness_hook *fitness; /* called from the loop, outside of a step of the member */
};

struct unfencer;

/* *unfencer stays NULL if this node has no fence section; all other functions accept that.
 * To be called before roles are adopted. May block as agent_end_orphan does. */
enum code unfencer_open(struct unfencer **unfencer, const struct unfencer_settings *settings,
                        struct error *error);
/* Kills a running agent. */
void unfencer_close(struct unfencer *unfencer);

/* After each step of the member, when its effects are applied. */
void unfencer_update(struct unfencer *unfencer);
/* The role is about to start here: unfencer_allows is false until access is confirmed. */
void unfencer_require(struct unfencer *unfencer, uint8_t role);
/* The role is up: one that was adopted whole has nothing to wait for. */
void unfencer_started(struct unfencer *unfencer, uint8_t role);
bool unfencer_allows(const struct unfencer *unfencer, uint8_t role);
/* Whether this node has such an agent, and so outlives being fenced. */
bool unfencer_is_needed(const struct unfencer *unfencer);
/* Whether this node owns the role and may lack its storage. `out` says why and when the next
 * attempt is, or is "". */
bool unfencer_problem(const struct unfencer *unfencer, uint8_t role, char *out, size_t size);
