/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Removes what the system still keeps for children whose end nobody saw: those that a worker killed
 * as it exited, or that outlived a worker that was killed itself.
 */
#pragma once

#include <stdbool.h>
#include <uv.h>

struct sweeper {
	uv_timer_t timer;
	uv_work_t work;
	bool is_working;
};

/* `sweeper` must be zeroed, and stay valid until the loop has ended. Never blocks. */
void sweeper_open(struct sweeper *sweeper, uv_loop_t *loop);
/* Accepts one that is not open. */
void sweeper_close(struct sweeper *sweeper);
