/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The part of a survey of neighbours that is the same on all systems.
 */
#include <string.h>

#include "daemon/platform/neighbours.h"

void neighbourhood_add(struct neighbourhood *found, const struct address *address, bool is_recent)
{
	if (address_is_link_local(address) || (!is_recent && found->count == NEIGHBOURS_LISTED_MAX))
		return;
	found->count += found->count < NEIGHBOURS_LISTED_MAX;
	if (is_recent)
		memmove(found->hosts + 1, found->hosts, (found->count - 1) * sizeof *found->hosts);
	found->hosts[is_recent ? 0 : found->count - 1] = *address;
}
