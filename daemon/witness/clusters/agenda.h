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

/* libuv reads 32 datagrams of a socket in a turn. */
enum { AGENDA_RINGS_A_TURN = 4 };

struct agenda_item {
	void *context; /* borrowed */
	size_t place;  /* the agenda's */
};

struct agenda_row {
	struct instant due;
	struct agenda_item *item; /* borrowed until it is removed */
};

struct agenda {
	void (*ring)(void *context); /* may set the deadline of its item; adds and removes none */
	uv_timer_t timer;
	uv_idle_t rest;       /* active while more may be due */
	struct instant armed; /* the next sweep is no later; INSTANT_NEVER: there is none */
	size_t count, room, next;
	struct agenda_row *rows; /* owned */
};

void agenda_open(struct agenda *agenda, uv_loop_t *loop, void (*ring)(void *context));
/* Without a deadline at first. */
enum code agenda_add(struct agenda *agenda, struct agenda_item *item, struct error *error);
/* Replaces the deadline. It fires once, not before `due`; INSTANT_NEVER: not at all. */
void agenda_set(struct agenda *agenda, const struct agenda_item *item, struct instant due);
void agenda_remove(struct agenda *agenda, const struct agenda_item *item);
/* The handles are closed in the next turn of the loop. */
void agenda_close(struct agenda *agenda);
