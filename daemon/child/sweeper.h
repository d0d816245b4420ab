/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Removes what the system still keeps for child processes whose exit nobody saw: children that a
 * worker killed as it exited, and children that outlived a killed worker.
 */
#pragma once

#include <uv.h>

struct sweeper {
	uv_timer_t timer;
	uv_work_t work;
	bool is_working;
};

/* Starts periodic sweeping. `sweeper` must be zeroed, and must stay valid until the event loop has
 * ended. Never blocks. */
void sweeper_open(struct sweeper *sweeper, uv_loop_t *loop);
/* Stops sweeping. Accepts a sweeper that is not open. */
void sweeper_close(struct sweeper *sweeper);
