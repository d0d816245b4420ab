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

/* `ring` is called from the loop, never before the instant that was set. `context` is borrowed
 * until closed. CODE_SYSTEM: the system has no more of them. */
enum code wakeup_open(struct wakeup **wakeup, uv_loop_t *loop, void (*ring)(void *context),
                      void *context, struct error *error);
/* Rings once, at `at` of platform_now or at once if that has passed; replaces what was set before.
 * Cheap if it is set already. INSTANT_NEVER: does not ring. */
void wakeup_set(struct wakeup *wakeup, struct instant at);
/* Ends with the loop's next turn. Accepts NULL. */
void wakeup_close(struct wakeup *wakeup);

enum host_request {
	HOST_STOP = 1 << 0,      /* end in order */
	HOST_INTERRUPT = 1 << 1, /* the same from a terminal, which asks the guard, too */
	HOST_RELOAD = 1 << 2,    /* read the files again */
	HOST_YIELD = 1 << 3,     /* computed for too long: see platform_hold_processor */
};

struct host_requests;

/* Calls `asked` from the loop for each request of the set `wanted`. `context` is borrowed until
 * host_requests_close. CODE_SYSTEM. */
enum code host_requests_open(struct host_requests **requests, uv_loop_t *loop, unsigned wanted,
                             void (*asked)(void *context, enum host_request request), void *context,
                             struct error *error);
/* No more calls; the object is freed in the loop. Accepts NULL. */
void host_requests_close(struct host_requests *requests);

/* Low latency at the price of power, for leases so short that waking a processor matters. */

struct latency;

/* Until latency_release no processor enters a deep sleep state, and `loop` polls briefly for
 * datagrams before it sleeps. CODE_DENIED, CODE_UNSUPPORTED: the error names what is lacking; the
 * rest is in effect, and *latency must still be released. */
enum code latency_hold(struct latency **latency, uv_loop_t *loop, struct error *error);
void latency_release(struct latency *latency); /* accepts NULL */

/* A question of `check`: whether latency_hold would lack nothing. Changes nothing. */
enum code latency_probe(struct error *error);
