/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows refuses to bind a socket to an address that the host lacks, and to the static address of
 * an adapter without a link. Wine binds such a socket to all addresses.
 */
#include "tests/windows/stand_ins/habits.h"

#include <ws2tcpip.h>
#include <iphlpapi.h>
#include <string.h>

static void *from_wine(const char *name)
{
	return (void *)GetProcAddress(LoadLibraryA("wine_iphlpapi.dll"), name);
}

static bool has_link(NET_IFINDEX interface_index)
{
	__typeof__(GetIfEntry2) *read_interface = from_wine("GetIfEntry2");
	MIB_IF_ROW2 row = {.InterfaceIndex = interface_index};
	return read_interface(&row) == NO_ERROR && row.OperStatus == IfOperStatusUp &&
	       row.MediaConnectState != MediaConnectStateDisconnected;
}

static bool is_same(const SOCKADDR_INET *one, const SOCKADDR_INET *other)
{
	return one->si_family == AF_INET
	           ? one->Ipv4.sin_addr.s_addr == other->Ipv4.sin_addr.s_addr
	           : memcmp(&one->Ipv6.sin6_addr, &other->Ipv6.sin6_addr, sizeof(IN6_ADDR)) == 0;
}

static bool needs_no_adapter(const SOCKADDR_INET *address)
{
	if (address->si_family == AF_INET)
		return address->Ipv4.sin_addr.s_addr == INADDR_ANY ||
		       address->Ipv4.sin_addr.s_net == INADDR_LOOPBACK >> 24;
	return address->si_family != AF_INET6 || IN6_IS_ADDR_LOOPBACK(&address->Ipv6.sin6_addr) ||
	       IN6_IS_ADDR_UNSPECIFIED(&address->Ipv6.sin6_addr);
}

static bool is_available(const SOCKADDR_INET *address)
{
	__typeof__(GetUnicastIpAddressTable) *list = from_wine("GetUnicastIpAddressTable");
	__typeof__(FreeMibTable) *release = from_wine("FreeMibTable");
	MIB_UNICASTIPADDRESS_TABLE *table;
	bool is_found = false;
	if (list(address->si_family, &table) != NO_ERROR)
		return false;
	for (ULONG i = 0; i < table->NumEntries && !is_found; i++)
		is_found = is_same(address, &table->Table[i].Address) &&
		           has_link(table->Table[i].InterfaceIndex);
	release(table);
	return is_found;
}

static int WSAAPI bind_strictly(SOCKET socket, const struct sockaddr *address, int size)
{
	if (needs_no_adapter((const void *)address) || is_available((const void *)address))
		return bind(socket, address, size);
	WSASetLastError(WSAEADDRNOTAVAIL);
	return SOCKET_ERROR;
}

void binding_begin(void)
{
	imports_replace("ws2_32.dll", "bind", bind_strictly);
}
