/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The connection to this host's network configuration, and the ways out of it.
 */
#include "daemon/platform/windows/network.h"

#include <stdlib.h>
#include <string.h>

#include "daemon/platform/windows/sockaddr.h"
#include "daemon/platform/windows/text.h"

enum code network_open_by(struct network **network, const struct ip_api *api, bool has_news,
                          struct error *error)
{
	struct network *made = calloc(1, sizeof *made);
	if (made == NULL)
		return error_set(error, CODE_SYSTEM, "out of memory");
	made->api = api;
	const enum code code = has_news ? news_open(made, error) : CODE_OK;
	if (code == CODE_OK)
		*network = made;
	else
		network_close(made);
	return code;
}

enum code network_open(struct network **network, struct error *error)
{
	return network_open_by(network, ip_api_of_system(), true, error);
}

enum code network_open_deaf(struct network **network, struct error *error)
{
	return network_open_by(network, ip_api_of_system(), false, error);
}

void network_close(struct network *network)
{
	if (network == NULL)
		return;
	free(network->known);
	free(network);
}

/* Nothing here is slow to close. */
void network_share(struct network *network, struct guard_channel *guard)
{
	(void)network;
	(void)guard;
}

/* The interface that has the address: what is sent from an address leaves there (the strong host
 * model, RFC 1122 section 3.3.4.2, which Windows keeps to). */
static unsigned interface_of(struct network *network, const struct address *address)
{
	struct network_place place;
	return network_find(network, address, &place, NULL) == CODE_OK
	           ? network_index(network, place.interface)
	           : 0;
}

enum code network_way(struct network *network, const struct address *from, const struct address *to,
                      unsigned *index, struct error *error)
{
	SOCKADDR_INET source, target, best;
	MIB_IPFORWARD_ROW2 route;
	memset(&route, 0, sizeof route);
	(void)sockaddr_fill(from, 0, &source);
	(void)sockaddr_fill(to, 0, &target);
	const DWORD failed =
	    network->api->get_route == NULL
		? ERROR_NOT_SUPPORTED
		: network->api->get_route(NULL, 0, &source, &target, 0, &route, &best);
	*index = failed == ERROR_NOT_SUPPORTED ? interface_of(network, from)
	                                       : (unsigned)route.InterfaceIndex;
	if ((failed == NO_ERROR || failed == ERROR_NOT_SUPPORTED) && *index != 0)
		return CODE_OK;
	return error_set(error, CODE_NOT_FOUND, "no route: %s", text_reason(failed).text);
}
