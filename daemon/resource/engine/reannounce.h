/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Repeats gratuitous ARP and neighbour advertisements after this process was paused or a member has
 * returned. In both cases neighbours may have learned a wrong location for this node's addresses.
 * The owner announces the addresses as soon as it may act again. This module also counts the
 * pauses, for the status.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/state/effect.h"

struct log;
struct member;
struct runner;
struct setup;

/* All pointers are borrowed for as long as the struct reannounce is used. */
struct reannounce_settings {
	const struct setup *setup;
	const struct member *member;
	struct log *log;
};

enum sense { SENSE_NOTHING, SENSE_PAUSE, SENSE_RETURN };

struct reannounce {
	struct reannounce_settings settings;
	uint64_t pauses; /* the number of steps that were late by half a heartbeat or more */
	struct span last_pause, longest_pause;
	struct instant paused_at;
	struct instant logged_at; /* when a pause was last logged */
	struct span logged;       /* the length of the last logged pause */
	uint64_t unlogged;

	enum sense owed[ROLES_MAX]; /* for each role, why it has to be announced again */
	struct instant announced_at[ROLES_MAX];
	uint64_t announced; /* the number of repeated announcements so far */
};

void reannounce_init(struct reannounce *reannounce, const struct reannounce_settings *settings);

/* Records that a step of the member was late by `late`. The log messages about this are
 * rate-limited. */
void reannounce_late(struct reannounce *reannounce, struct instant now, struct span late);
/* Must be called after each step of the member, once the step's effects are applied. */
void reannounce_update(struct reannounce *reannounce, const struct hints *hints,
                       struct runner *runner);

/* reannounce_hear and reannounce_due are parts of reannounce_update, exported for tests. */
void reannounce_hear(struct reannounce *reannounce, const struct hints *hints);
/* Returns why the role must be announced now, or SENSE_NOTHING. `holds` means that this node claims
 * the role; `may_act` means that a majority has confirmed the claim since. */
enum sense reannounce_due(struct reannounce *reannounce, uint8_t role, bool holds, bool may_act,
                          struct instant now);
