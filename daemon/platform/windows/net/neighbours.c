/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows gives no program a packet socket, and its calls for pinging block. So each question runs
 * on the system's pool of threads, and leaves its result in a slot.
 */
#include "daemon/platform/neighbours.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#include "config/vip.h"
#include "daemon/platform/windows/net/ping.h"
#include "daemon/platform/windows/net/sockets.h"

/* A question to a silent host takes about three seconds, and there are at most ten a second. */
enum { SLOTS = 40 };

enum slot_state { SLOT_FREE, SLOT_ASKING, SLOT_ANSWERED, SLOT_FAILED };

struct neighbours {
	struct network *network; /* only for the event loop's thread */
	const struct ip_api *api;
	uint8_t family;
	unsigned index;
	struct address own;
	atomic_uint
	    users; /* the opener and the questions under way; the last one frees the struct */
	struct slot {
		struct neighbours *of;
		_Atomic enum slot_state state;
		unsigned index;
		struct address from, to;
	} slots[SLOTS];
};

struct neighbours *neighbours_open(struct network *network, uint8_t family)
{
	struct neighbours *made = malloc(sizeof *made);

	if (made != nullptr)
		*made = (struct neighbours){
		    .network = network, .api = network->api, .family = family, .users = 1};
	return made;
}

void neighbours_close(struct neighbours *neighbours)
{
	if (neighbours != nullptr && --neighbours->users == 0)
		free(neighbours);
}

/* --- the survey */

static ADDRESS_FAMILY system_family(const struct neighbours *neighbours)
{
	return neighbours->family == ADDRESS_IPV4 ? AF_INET : AF_INET6;
}

static void find_own(const struct neighbours *neighbours, struct neighbourhood *found)
{
	MIB_UNICASTIPADDRESS_TABLE *table = nullptr;

	if (neighbours->api->get_addresses(system_family(neighbours), &table) != NO_ERROR)
		return;
	for (ULONG i = 0; i < table->NumEntries && found->own.family == 0; i++)
		if (table->Table[i].InterfaceIndex == neighbours->index &&
		    address_is_own(&table->Table[i]))
			(void)sockaddr_read(&table->Table[i].Address, &found->own);
	neighbours->api->free_table(table);
}

static void list_cache(const struct neighbours *neighbours, struct neighbourhood *found)
{
	MIB_IPNET_TABLE2 *table = nullptr;
	struct address address;

	if (neighbours->api->get_neighbours == nullptr ||
	    neighbours->api->get_neighbours(system_family(neighbours), &table) != NO_ERROR)
		return;
	for (const MIB_IPNET_ROW2 *row = table->Table; row < table->Table + table->NumEntries;
	     row++)
		if (row->InterfaceIndex == neighbours->index && row->State >= NlnsProbe &&
		    row->State <= NlnsReachable && sockaddr_read(&row->Address, &address))
			neighbourhood_add(found, &address, row->State != NlnsStale);
	neighbours->api->free_table(table);
}

static void find_gateway(const struct neighbours *neighbours, struct neighbourhood *found)
{
	MIB_IPFORWARD_TABLE2 *table = nullptr;
	const struct address none = {.family = neighbours->family};
	ULONG least = ULONG_MAX;
	struct address hop;

	if (neighbours->api->get_routes == nullptr ||
	    neighbours->api->get_routes(system_family(neighbours), &table) != NO_ERROR)
		return;
	for (const MIB_IPFORWARD_ROW2 *row = table->Table; row < table->Table + table->NumEntries;
	     row++)
		if (row->InterfaceIndex == neighbours->index &&
		    row->DestinationPrefix.PrefixLength == 0 && row->Metric < least &&
		    sockaddr_read(&row->NextHop, &hop) && !address_is_same(&hop, &none)) {
			found->gateway = hop;
			least = row->Metric;
		}
	neighbours->api->free_table(table);
}

bool neighbours_survey(struct neighbours *neighbours, const char *interface,
                       struct neighbourhood *found)
{
	*found = (struct neighbourhood){};
	neighbours->index = network_index(neighbours->network, interface);
	if (neighbours->index == 0 || neighbours->api->get_addresses == nullptr)
		return false;
	find_own(neighbours, found);
	if (found->own.family == 0 || address_is_loopback(&found->own))
		return false;
	neighbours->own = found->own;
	find_gateway(neighbours, found);
	list_cache(neighbours, found);
	return true;
}

bool neighbours_is_near(struct neighbours *neighbours, const struct address *address)
{
	MIB_UNICASTIPADDRESS_TABLE *table = nullptr;
	bool is_near = false, is_own = false;
	struct address own;

	if (neighbours->api->get_addresses(system_family(neighbours), &table) != NO_ERROR)
		return false;
	for (ULONG i = 0; i < table->NumEntries; i++) {
		const MIB_UNICASTIPADDRESS_ROW *row = &table->Table[i];

		if (!sockaddr_read(&row->Address, &own))
			continue;
		is_own |= address_is_same(&own, address);
		is_near |= row->InterfaceIndex == neighbours->index &&
		           address_shares_prefix(&own, address, row->OnLinkPrefixLength);
	}
	neighbours->api->free_table(table);
	return is_near && !is_own;
}

/* --- questions and answers */

static DWORD WINAPI ask(void *context)
{
	struct slot *slot = context;
	struct neighbours *neighbours = slot->of;
	const enum code code = ping_neighbour(neighbours->api, slot->index, &slot->from, &slot->to);

	slot->state = code == CODE_OK        ? SLOT_ANSWERED
	              : code == CODE_TIMEOUT ? SLOT_FREE
	                                     : SLOT_FAILED;
	neighbours_close(neighbours);
	return 0;
}

bool neighbours_ask(struct neighbours *neighbours, const struct address *address)
{
	struct slot *slot = neighbours->slots;

	while (slot < neighbours->slots + SLOTS && slot->state != SLOT_FREE &&
	       slot->state != SLOT_FAILED)
		slot++;
	if (slot == neighbours->slots + SLOTS)
		return true; /* so many questions are open only if the network is silent */
	if (slot->state == SLOT_FAILED) {
		slot->state = SLOT_FREE;
		return false;
	}
	*slot =
	    (struct slot){neighbours, SLOT_ASKING, neighbours->index, neighbours->own, *address};
	neighbours->users++;
	if (QueueUserWorkItem(ask, slot, WT_EXECUTELONGFUNCTION))
		return true;
	slot->state = SLOT_FREE;
	neighbours->users--;
	return false;
}

void neighbours_read(struct neighbours *neighbours,
                     void (*heard)(void *context, const struct address *address), void *context)
{
	for (struct slot *slot = neighbours->slots; slot < neighbours->slots + SLOTS; slot++)
		if (slot->state == SLOT_ANSWERED) {
			heard(context, &slot->to);
			slot->state = SLOT_FREE;
		}
}
