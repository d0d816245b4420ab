/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Watches the way to the clients on each network on which a role of this node has an address. It
 * sends the questions that proto/policy/reach.c chooses, and passes on what that concludes.
 */
#pragma once

#include "config/config.h"
#include "daemon/io/handover.h"
#include "daemon/io/log.h"
#include "proto/member.h"

enum { CLIENT_WATCH_TEXT_BYTES = 320 };

struct client_watch;
struct guard_channel;

struct client_watch_settings {
	const struct config *config; /* all pointers are borrowed until client_watch_close */
	const struct member *member;
	struct log *log;
	struct handover *handover;
	struct guard_channel *guard; /* a null pointer if there is no guard */
	void *context;
	void (*step)(void *context, struct event event); /* called from client_watch_turn only */
	/* sends the report to the other members */
	void (*report)(void *context, const struct reach_report *report, struct instant now);
};

/* Leaves *watch unchanged if no role of this node has an address. The other functions accept a null
 * pointer. */
enum code client_watch_open(struct client_watch **watch,
                            const struct client_watch_settings *settings, struct error *error);
void client_watch_close(struct client_watch *watch);

/* Call this on each turn of the loop, outside a step. The loop turns with every heartbeat,
 * so the watch needs no timer, which would wake the process once more. */
void client_watch_turn(struct client_watch *watch, struct instant now);
void client_watch_hear(struct client_watch *watch, const struct heartbeat *page, uint8_t sender,
                       struct instant now);

struct client_trouble {
	bool is_outage;                     /* a role runs here, and clients do not reach it */
	char text[CLIENT_WATCH_TEXT_BYTES]; /* "" if the network has no trouble */
};

/* Returns what is wrong on the network with that number, or a null pointer after the last one. */
const struct client_trouble *client_watch_trouble(const struct client_watch *watch,
                                                  unsigned network);
