/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the event loop needs of the system: a precise timer, the host's requests to stop or reload,
 * and low latency. Nothing here logs or blocks.
 */
#pragma once

#include <uv.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"

/* A timer for the protocol's deadlines. It follows the lease clock and is as precise as the system
 * allows; libuv's timers count whole milliseconds. */

struct wakeup;

/* Creates a timer. `ring` is called from the loop, never before the instant that was set. `context`
 * is borrowed until the timer is closed. Returns CODE_SYSTEM if the system has no more timers. */
enum code wakeup_open(struct wakeup **wakeup, uv_loop_t *loop, void (*ring)(void *context),
                      void *context, struct error *error);
/* Makes the timer ring once at `at`, on the clock of platform_now, or at once if that has passed.
 * Replaces the previous setting, and is cheap if that is the same. With INSTANT_NEVER the timer
 * does not ring. */
void wakeup_set(struct wakeup *wakeup, struct instant at);
/* Closes the timer, which is freed in the loop's next turn. Accepts NULL. */
void wakeup_close(struct wakeup *wakeup);

enum host_request {
	HOST_STOP = 1 << 0,      /* shut down in an orderly way */
	HOST_INTERRUPT = 1 << 1, /* shut down, from a terminal, which also asks the guard */
	HOST_RELOAD = 1 << 2,    /* read the configuration files again */
	HOST_YIELD = 1 << 3,     /* the worker computed for too long: see platform_hold_processor */
};

struct host_requests;

/* Calls `asked` from the loop for each of the host's requests in the set `wanted`. `context` is
 * borrowed until host_requests_close. Fails with CODE_SYSTEM. */
enum code host_requests_open(struct host_requests **requests, uv_loop_t *loop, unsigned wanted,
                             void (*asked)(void *context, enum host_request request), void *context,
                             struct error *error);
/* Stops the callbacks; the object is freed in the loop. Accepts NULL. */
void host_requests_close(struct host_requests *requests);

/* Low latency at the price of power, for leases so short that waking a processor matters. */

struct latency;

/* Until latency_release, keeps every processor out of deep sleep states, and makes `loop` poll
 * briefly for datagrams before it sleeps. After CODE_DENIED or CODE_UNSUPPORTED, the error names
 * what is lacking, the rest is in effect, and *latency must still be released. */
enum code latency_hold(struct latency **latency, uv_loop_t *loop, struct error *error);
void latency_release(struct latency *latency); /* accepts NULL */

/* For `check`: tests whether latency_hold would succeed completely. Changes nothing. */
enum code latency_probe(struct error *error);
