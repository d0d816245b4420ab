/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Descriptors that the loop watches. A watch can be closed at any moment and frees itself later.
 */
#pragma once

#include <uv.h>

struct watch;

/* Calls `readable` when `fd` is readable or has an error. If the error persists, the callback must
 * close the watch. Returns 0, or a libuv error and leaves `fd` unchanged. */
int watch_open(struct watch **watch, uv_loop_t *loop, int fd, void (*readable)(void *context),
               void *context);
/* Stops watching; the descriptor stays open. Accepts NULL. */
void watch_close(struct watch *watch);
