/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Linux has no built-in client for dynamic DNS updates; nsupdate(1) is used instead.
 */
#include "daemon/platform/dns_client.h"

static enum code refuse(const struct dns_place *place, struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED,
	                 "%s: Linux needs dig and nsupdate to query and update DNS records",
	                 place->record);
}

bool dns_client_exists(void)
{
	return false;
}

enum code dns_client_ask(const struct dns_place *place, struct dns_records *found,
                         struct error *error)
{
	(void)found;
	return refuse(place, error);
}

enum code dns_client_replace(const struct dns_place *place, const struct dns_records *before,
                             const struct dns_records *wanted, struct span ttl, struct error *error)
{
	(void)before;
	(void)wanted;
	(void)ttl;
	return refuse(place, error);
}
