/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a client of a TCP port sees while a role moves: a thread opens a connection every few
 * milliseconds and remembers for how long none succeeded. Knows no roles.
 */
#pragma once

#include "proto/base/clock.h"
#include "proto/base/error.h"

struct port_watch;

/* "ADDRESS:PORT". Blocks until a first connection succeeds. CODE_INVALID; CODE_TIMEOUT: none does.
 */
enum code port_watch_open(struct port_watch **watch, const char *text, struct error *error);
/* The longest time without a successful connection since the last call. Blocks until one succeeds
 * that begins after the call. CODE_TIMEOUT: none does. */
enum code port_watch_longest(struct port_watch *watch, struct span *longest, struct error *error);
void port_watch_close(struct port_watch *watch); /* accepts NULL */
