/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What an operating system must provide, part eight: what the host, or somebody through it, asks of
 * this process while it runs. Knows nothing of how the process complies.
 */
#pragma once

#include <uv.h>

#include "proto/base/error.h"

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
