/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Repeats gratuitous ARP and neighbour advertisements after this process was paused or a member has
 * returned. In both cases neighbours may have learned a wrong location for this node's addresses.
 * The owner announces them as soon as it may act again. Also counts the pauses, for the status.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/limits.h"
#include "proto/state/effect.h"

struct log;
struct member;
struct runner;
struct setup;

/* Borrowed as long as reannounce is used. */
struct reannounce_settings {
	const struct setup *setup;
	const struct member *member;
	struct log *log;
};

enum sense { SENSE_NOTHING, SENSE_PAUSE, SENSE_RETURN };

struct reannounce {
	struct reannounce_settings settings;
	uint64_t pauses; /* steps that came late by half a heartbeat or more */
	struct span last_pause, longest_pause;
	struct instant paused_at;
	struct instant logged_at; /* when a pause was last logged */
	struct span logged;       /* its length */
	uint64_t unlogged;

	enum sense owed[ROLES_MAX]; /* why the role has to be announced again */
	struct instant announced_at[ROLES_MAX];
	uint64_t announced; /* repeated announcements so far */
};

void reannounce_init(struct reannounce *reannounce, const struct reannounce_settings *settings);

/* A step of the member came late by so much. Logged, but not each time. */
void reannounce_late(struct reannounce *reannounce, struct instant now, struct span late);
/* After each step of the member, when its effects have been applied. */
void reannounce_update(struct reannounce *reannounce, const struct hints *hints,
                       struct runner *runner);

/* Parts of reannounce_update, for tests. */
void reannounce_hear(struct reannounce *reannounce, const struct hints *hints);
/* Why the role is to be announced now; SENSE_NOTHING: it is not. `holds`: this node claims it;
 * `may_act`: a majority has confirmed that since. */
enum sense reannounce_due(struct reannounce *reannounce, uint8_t role, bool holds, bool may_act,
                          struct instant now);
