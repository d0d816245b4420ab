/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The deadlines of thousands of clusters behind one timer. Only a few fire in each turn of the
 * loop, so that an overloaded witness still reads its sockets: its heartbeats are useless unless it
 * has heard the nodes.
 */
#pragma once

#include <stddef.h>
#include <uv.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"

/* The most deadlines that fire in one turn of the loop, in which libuv reads up to 32 datagrams
 * from a socket. */
enum { AGENDA_RINGS_A_TURN = 4 };

struct agenda_item {
	void *context; /* borrowed */
	size_t place;  /* the item's index in `rows`, which the agenda maintains */
};

struct agenda_row {
	struct instant due;
	struct agenda_item *item; /* borrowed until the item is removed */
};

struct agenda {
	/* Called when an item is due. It may set that item's deadline, but must not add or remove
	 * items. */
	void (*ring)(void *context);
	uv_timer_t timer;
	uv_idle_t rest; /* active while more items may be due */
	/* the latest time of the next sweep; INSTANT_NEVER if none is planned */
	struct instant armed;
	size_t count, room, next;
	struct agenda_row *rows; /* owned */
};

void agenda_open(struct agenda *agenda, uv_loop_t *loop, void (*ring)(void *context));
/* Adds an item, which has no deadline at first. */
enum code agenda_add(struct agenda *agenda, struct agenda_item *item, struct error *error);
/* Replaces the item's deadline, which fires once, not before `due`. INSTANT_NEVER cancels it. */
void agenda_set(struct agenda *agenda, const struct agenda_item *item, struct instant due);
void agenda_remove(struct agenda *agenda, const struct agenda_item *item);
/* Closes the agenda. Its handles finish closing in the next turn of the loop. */
void agenda_close(struct agenda *agenda);
