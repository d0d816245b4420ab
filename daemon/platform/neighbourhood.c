/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The parts of a survey of neighbours that are the same on all systems.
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

/* These addresses are reserved for documentation (RFC 5737, RFC 3849). */
struct address neighbourhood_beyond(uint8_t family)
{
	if (family == ADDRESS_IPV4)
		return (struct address){family, {203, 0, 113, 253}};
	return (struct address){family, {0x20, 0x01, 0x0d, 0xb8, 0xff, 0xfd, [15] = 1}};
}
