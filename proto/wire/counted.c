/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What stands before the reports and what stands behind them, whatever fields those are.
 */
#include "proto/wire/counted.h"

#include <assert.h>
#include <stddef.h>
#include <string.h>

enum {
	BEFORE = offsetof(struct heartbeat, roles),
	BEHIND = BEFORE + PAGE_ROLES_MAX * sizeof(struct role_report),
};

void counted_clear(struct heartbeat *page)
{
	memset(page, 0, BEFORE);
	memset((uint8_t *)page + BEHIND, 0, sizeof *page - BEHIND);
}

void counted_copy(struct heartbeat *to, const struct heartbeat *from)
{
	assert(from->role_count <= PAGE_ROLES_MAX);
	memcpy(to, from, BEFORE + from->role_count * sizeof from->roles[0]);
	memcpy((uint8_t *)to + BEHIND, (const uint8_t *)from + BEHIND, sizeof *to - BEHIND);
}
