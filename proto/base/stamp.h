/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Stamps, which put the pages of one member in order.
 */
#pragma once

#include <stdint.h>

/* A stamp orders all pages that a member ever sent: by incarnation first, then by seq. Each page
 * has its own stamp. */
struct stamp {
	uint32_t incarnation; /* 0 if nothing was ever heard from the member */
	uint64_t seq;
};

bool stamp_newer(struct stamp a, struct stamp than);
bool stamp_equal(struct stamp a, struct stamp b);
/* Returns whether `stamp` comes from the same process as `before`, and is not older. */
bool stamp_continues(struct stamp stamp, struct stamp before);
