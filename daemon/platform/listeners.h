/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The listening TCP sockets of this host. The functions block, and are for helper processes.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "config/address.h"
#include "proto/base/error.h"

constexpr size_t LISTENERS_MAX = 1024;

struct listeners {
	size_t count;
	struct listener {
		struct address address; /* all zero bytes for every address of the family */
		uint16_t port;
		uint32_t waiting; /* connections that the server has yet to accept */
		uint64_t holder;  /* what the system needs to find the socket's process */
		bool is_of_service;
	} items[LISTENERS_MAX];
};

/* Returns whether the system reports `waiting`. If not, that is always 0. */
bool listeners_show_waiting(void);

/* Lists the sockets on `port`, or with 0 all, as far as they fit. */
enum code listeners_list(struct listeners *listeners, uint16_t port, struct error *error);

/* Sets `is_of_service` for the sockets that a process of the service holds. Needs the rights of an
 * administrator. Sets none for a service that shares its process with others. */
void listeners_find_service(struct listeners *listeners, const char *unit);

/* Adds a socket to the list, if it is on `port` and there is room. For listeners_list. */
static inline void listeners_add(struct listeners *listeners, uint16_t port, struct listener one)
{
	if ((port == 0 || one.port == port) && listeners->count < LISTENERS_MAX)
		listeners->items[listeners->count++] = one;
}
