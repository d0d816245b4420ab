/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The order of the pages of one member.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* Orders everything one member ever said: incarnation first, then seq. Each page has its own. */
struct stamp {
	uint32_t incarnation; /* 0: nothing was ever heard */
	uint64_t seq;
};

bool stamp_newer(struct stamp a, struct stamp than);
bool stamp_equal(struct stamp a, struct stamp b);
/* Whether the process that said `before` said `stamp`, then or later. */
bool stamp_continues(struct stamp stamp, struct stamp before);
