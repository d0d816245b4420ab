/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The deputy's view of the guard that has appointed it; see guard_host_appoint.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"

struct guard_watch {
	int64_t pid;
	bool is_managed;     /* a service manager starts the next guard */
	intptr_t end, timer; /* the system's objects to wait for */
};

/* Returns false if this process is no deputy. Call this once, before guard_channel_open. */
bool guard_watch_open(struct guard_watch *watch);
/* Waits until `until` on the lease clock. Returns false as soon as the guard is dead. */
bool guard_watch_wait(struct guard_watch *watch, struct instant until);
void guard_watch_kill(struct guard_watch *watch);
/* Turns this deputy into an ordinary `failoverd run`. If that takes a new program image, this does
 * not return. */
void guard_watch_succeed(struct guard_watch *watch, char *const argv[]);
