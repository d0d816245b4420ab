/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The functions of Windows for addresses, looked up once.
 */
#include "daemon/platform/windows/ip_api.h"

#include <stddef.h>
#include <string.h>

#include "daemon/platform/windows/system.h"

static BOOL CALLBACK look_up(PINIT_ONCE once, void *context, void **unused)
{
	static const struct {
		const char *name;
		size_t at;
	} functions[] = {
	    {"FreeMibTable", offsetof(struct ip_api, free_table)},
	    {"InitializeUnicastIpAddressEntry", offsetof(struct ip_api, begin_address)},
	    {"InitializeIpInterfaceEntry", offsetof(struct ip_api, begin_interface)},
	    {"CreateUnicastIpAddressEntry", offsetof(struct ip_api, create_address)},
	    {"DeleteUnicastIpAddressEntry", offsetof(struct ip_api, delete_address)},
	    {"GetUnicastIpAddressTable", offsetof(struct ip_api, get_addresses)},
	    {"GetIfTable2", offsetof(struct ip_api, get_links)},
	    {"GetIfEntry2", offsetof(struct ip_api, get_link)},
	    {"GetIpInterfaceEntry", offsetof(struct ip_api, get_interface)},
	    {"SetIpInterfaceEntry", offsetof(struct ip_api, set_interface)},
	    {"ResolveIpNetEntry2", offsetof(struct ip_api, resolve)},
	    {"GetBestRoute2", offsetof(struct ip_api, get_route)},
	    {"NotifyIpInterfaceChange", offsetof(struct ip_api, tell_links)},
	    {"NotifyUnicastIpAddressChange", offsetof(struct ip_api, tell_addresses)},
	    {"CancelMibChangeNotify2", offsetof(struct ip_api, tell_no_more)},
	};
	(void)once;
	(void)unused;
	for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) {
		const system_any found = system_function("iphlpapi.dll", functions[i].name);
		memcpy((char *)context + functions[i].at, &found, sizeof found);
	}
	return TRUE;
}

const struct ip_api *ip_api_of_system(void)
{
	static INIT_ONCE once = INIT_ONCE_STATIC_INIT;
	static struct ip_api api; /* never changed after that */
	(void)InitOnceExecuteOnce(&once, look_up, &api, NULL);
	return &api;
}

bool ip_api_is_complete(const struct ip_api *api)
{
	return api->free_table != NULL && api->begin_address != NULL &&
	       api->create_address != NULL && api->delete_address != NULL &&
	       api->get_addresses != NULL && api->get_links != NULL && api->get_link != NULL;
}

enum code ip_api_refuse(struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED,
	                 "this system cannot add or remove addresses: it lacks "
	                 "CreateUnicastIpAddressEntry, which Windows has since Vista; use `type = "
	                 "dns` or another node");
}
