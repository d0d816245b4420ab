/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide, part eight: what the host, or somebody through it, asks of
 * this process while it runs. Knows nothing of how the process complies.
 */
#pragma once

#include <uv.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"

/* --- wakeup:
 * What an operating system must provide, part thirteen: a timer of the loop for the deadlines of
 * the protocol. It follows the lease clock and is as exact as the system allows, while those of
 * libuv have whole milliseconds. Knows no deadline. Nothing here logs or blocks.
 */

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

/* --- latency:
 * What an operating system must provide, part fourteen: a host that answers sooner, at the price of
 * power. For an owner whose lease is so short that the sleep of a processor counts. Knows no lease.
 * Nothing here logs or blocks.
 */

struct latency;

/*
 * Until latency_release no processor of this host enters a sleep that it needs long to leave, and
 * `loop` looks for datagrams for a moment before it sleeps. CODE_DENIED, CODE_UNSUPPORTED: a phrase
 * says what is lacking; the rest is done, and *latency is to be released all the same.
 */
enum code latency_hold(struct latency **latency, uv_loop_t *loop, struct error *error);
void latency_release(struct latency *latency); /* accepts NULL */

/* A question of `check`: whether latency_hold would lack nothing. Changes nothing. */
enum code latency_probe(struct error *error);
