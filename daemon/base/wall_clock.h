/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The wall clock, as time since 1970. It can be set, so it is never used for leases. Does not
 * block.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

static inline int64_t wall_clock_us(void)
{
	uv_timeval64_t now = {0};

	(void)uv_gettimeofday(&now);
	return now.tv_sec * 1000000 + now.tv_usec;
}

static inline int64_t wall_clock_ms(void)
{
	return wall_clock_us() / 1000;
}

static inline int64_t wall_clock_s(void)
{
	return wall_clock_us() / 1000000;
}
