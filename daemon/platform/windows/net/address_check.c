/* SPDX-License-Identifier: Apache-2.0 */
/*
 * On Windows the daemon deletes no routes, and the firewall has no redirects.
 */
#include "daemon/platform/address_check.h"

enum code address_check_routes(struct network *network, const struct address *address,
                               struct error *error)
{
	(void)network, (void)address, (void)error;
	return CODE_OK;
}

enum code address_check_redirects(const struct address *address, struct error *error)
{
	(void)address, (void)error;
	return CODE_OK;
}
