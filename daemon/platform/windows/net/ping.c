/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Pings by ICMP echo and by neighbour resolution, both of which Windows allows any user. Both calls
 * block, so each target gets one thread for each.
 */
#include "daemon/platform/windows/net/ping.h"

#include <icmpapi.h>
#include <stdlib.h>
#include <string.h>

#include "daemon/platform/ping.h"
#include "daemon/platform/windows/net/sockets.h"
#include "daemon/platform/windows/system.h"

enum { REPLY_BYTES = 256 };

struct request {
	HANDLE answered; /* an event that all requests share */
	const struct ip_api *api;
	SOCKADDR_INET to, from; /* `from` is unspecified unless the target names an interface */
	unsigned link; /* the interface on which the target is a neighbour; 0 if there is none */
	SOCKADDR_INET source; /* this host's address on that link */
	DWORD limit_ms;
	_Atomic DWORD shortage; /* the local error that prevented the ping; 0 if none */
};

/* Records a lack of local resources, since a missing reply then proves nothing. Always returns
 * false. */
static bool note_failure(struct request *request, DWORD number)
{
	if (system_is_shortage(number) || number == IP_NO_RESOURCES)
		request->shortage = number;
	return false;
}

static enum code cannot_ask(DWORD number, struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED, "this host cannot ping: %s",
	                 text_reason(number).text);
}

/* The MinGW headers lack IcmpSendEcho2Ex, and the reply structure for IPv6. */
typedef DWORD(WINAPI *send_echo)(HANDLE icmp, HANDLE event, void *routine, void *context,
                                 IPAddr from, IPAddr to, void *data, WORD data_bytes, void *options,
                                 void *reply, DWORD reply_bytes, DWORD limit_ms);
struct reply_v6 {
	uint8_t address[26];
	ULONG status;
};

static bool echo_v4(struct request *request)
{
	const send_echo call = (send_echo)system_function("iphlpapi.dll", "IcmpSendEcho2Ex");
	char data[] = "failoverd";
	union {
		ICMP_ECHO_REPLY head;
		char bytes[REPLY_BYTES];
	} reply;
	const HANDLE icmp = call != NULL ? IcmpCreateFile() : INVALID_HANDLE_VALUE;
	if (icmp == INVALID_HANDLE_VALUE)
		return note_failure(request, GetLastError());
	const DWORD count = call(icmp, NULL, NULL, NULL, request->from.Ipv4.sin_addr.s_addr,
	                         request->to.Ipv4.sin_addr.s_addr, data, sizeof data, NULL, &reply,
	                         sizeof reply, request->limit_ms);
	if (count == 0)
		(void)note_failure(request, GetLastError());
	(void)IcmpCloseHandle(icmp);
	/* A router's "unreachable" is a reply, too. */
	return count > 0 && reply.head.Status == IP_SUCCESS;
}

static bool echo_v6(struct request *request)
{
	char data[] = "failoverd";
	union {
		struct reply_v6 head;
		char bytes[REPLY_BYTES];
	} reply;
	const HANDLE icmp = Icmp6CreateFile();
	if (icmp == INVALID_HANDLE_VALUE)
		return note_failure(request, GetLastError());
	const DWORD count =
	    Icmp6SendEcho2(icmp, NULL, NULL, NULL, &request->from.Ipv6, &request->to.Ipv6, data,
	                   sizeof data, NULL, &reply, sizeof reply, request->limit_ms);
	if (count == 0)
		(void)note_failure(request, GetLastError());
	(void)IcmpCloseHandle(icmp);
	return count > 0 && reply.head.status == IP_SUCCESS;
}

static DWORD WINAPI echo(void *context)
{
	struct request *request = context;
	if (request->to.si_family == AF_INET ? echo_v4(request) : echo_v6(request))
		(void)SetEvent(request->answered);
	return 0;
}

static bool is_permanent(const struct request *request)
{
	MIB_IPNET_TABLE2 *table = NULL;
	struct address wanted, address;
	bool is = false;
	if (request->api->get_neighbours == NULL || !sockaddr_read(&request->to, &wanted) ||
	    request->api->get_neighbours(request->to.si_family, &table) != NO_ERROR)
		return false;
	for (ULONG i = 0; i < table->NumEntries; i++)
		is |= table->Table[i].State == NlnsPermanent &&
		      sockaddr_read(&table->Table[i].Address, &address) &&
		      memcmp(&address, &wanted, sizeof address) == 0;
	request->api->free_table(table);
	return is;
}

/* Resolves the neighbour's MAC address. This flushes its cache entry, so the answer is fresh; it is
 * therefore done only if ICMP gets no reply, and never for a static entry. */
static bool resolves(const struct request *request)
{
	MIB_IPNET_ROW2 row = {.Address = request->to, .InterfaceIndex = request->link};
	return !is_permanent(request) &&
	       request->api->resolve(&row, &request->source) == NO_ERROR &&
	       row.State == NlnsReachable;
}

static DWORD WINAPI resolve(void *context)
{
	const struct request *request = context;
	if (WaitForSingleObject(request->answered, PING_AGAIN_MS / 5) == WAIT_TIMEOUT &&
	    resolves(request))
		(void)SetEvent(request->answered);
	return 0;
}

enum code ping_neighbour(const struct ip_api *api, unsigned index, const struct address *from,
                         const struct address *to)
{
	struct request request = {.api = api, .link = index, .limit_ms = PING_AGAIN_MS / 5};
	(void)sockaddr_fill(to, 0, &request.to);
	(void)sockaddr_fill(from, 0, &request.source);
	if (address_is_link_local(to))
		request.to.Ipv6.sin6_scope_id = index;
	request.from = request.source;
	if ((to->family == ADDRESS_IPV4 ? echo_v4(&request) : echo_v6(&request)) ||
	    (api->resolve != NULL && resolves(&request)))
		return CODE_OK;
	return request.shortage != 0 ? CODE_UNSUPPORTED : CODE_TIMEOUT;
}

/* Finds the route to the target. Returns NULL, or the reason why the target cannot be pinged. */
static const char *find_way(struct network *network, const struct ping_target *target,
                            struct request *request)
{
	const bool is_bound = target->interface[0] != '\0';
	const unsigned index = is_bound ? network_index(network, target->interface) : 0;
	MIB_IPFORWARD_ROW2 route = {0};
	struct address hop;
	if (is_bound && index == 0)
		return "no such interface";
	(void)sockaddr_fill(&target->address, 0, &request->to);
	request->from.si_family = request->to.si_family;
	if (address_is_link_local(&target->address))
		request->to.Ipv6.sin6_scope_id = index;
	const DWORD failed = network->api->get_route == NULL
	                         ? ERROR_NOT_SUPPORTED
	                         : network->api->get_route(NULL, index, NULL, &request->to, 0,
	                                                   &route, &request->source);
	(void)note_failure(request, failed);
	if (failed != NO_ERROR && request->shortage == 0)
		return failed == ERROR_NOT_SUPPORTED && !is_bound ? NULL : "no route";
	if (failed != NO_ERROR)
		return NULL; /* ask_until reports the lack of resources */
	if (is_bound)
		/* Windows sends by the interface that has the source address */
		request->from = request->source;
	if (network->api->resolve != NULL && sockaddr_read(&route.NextHop, &hop) &&
	    memcmp(hop.bytes, (const uint8_t[ADDRESS_BYTES]){0}, ADDRESS_BYTES) == 0)
		request->link = route.InterfaceIndex;
	return NULL;
}

static void start(LPTHREAD_START_ROUTINE work, struct request *request)
{
	const HANDLE thread = CreateThread(NULL, 0, work, request, 0, NULL);
	if (thread != NULL)
		(void)CloseHandle(thread);
	else
		request->shortage = GetLastError();
}

static DWORD shortage_of(const struct request *requests, unsigned count)
{
	for (unsigned i = 0; i < count; i++)
		if (requests[i].shortage != 0)
			return requests[i].shortage;
	return 0;
}

static enum code ask_until(struct request *requests, unsigned count, DWORD limit_ms,
                           struct error *error)
{
	for (unsigned i = 0; i < count; i++)
		if (requests[i].link != 0)
			start(resolve, &requests[i]);
	for (DWORD ms = 0; ms < limit_ms && shortage_of(requests, count) == 0;
	     ms += PING_AGAIN_MS) {
		for (unsigned i = 0; i < count; i++)
			start(echo, &requests[i]);
		const DWORD result = WaitForSingleObject(requests->answered, PING_AGAIN_MS);
		if (result != WAIT_TIMEOUT)
			return result == WAIT_OBJECT_0 ? CODE_OK
			                               : cannot_ask(GetLastError(), error);
	}
	const DWORD shortage = shortage_of(requests, count);
	return shortage == 0 ? CODE_TIMEOUT : cannot_ask(shortage, error);
}

/* The requests and their event are never freed, because the threads may still use them. */
enum code platform_ping(const struct ping_targets *targets, struct span limit, struct error *error)
{
	const DWORD limit_ms = (DWORD)(limit.ns / 1000000);
	const HANDLE answered = CreateEventW(NULL, TRUE, FALSE, NULL);
	if (answered == NULL)
		return cannot_ask(GetLastError(), error);
	struct request *requests = calloc(PING_TARGETS_MAX, sizeof *requests);
	struct network *network = NULL;
	char text[PING_TARGET_BYTES];
	unsigned count = 0;
	if (requests == NULL)
		return cannot_ask(ERROR_NOT_ENOUGH_MEMORY, error);
	if (network_open_unsubscribed(&network, error) != CODE_OK)
		error->code = CODE_UNSUPPORTED;
	/* Go through the targets backwards, so that the error that remains is about the first
	 * one. */
	for (unsigned i = targets->count; network != NULL && i-- > 0;) {
		requests[count] = (struct request){
		    .answered = answered, .api = network->api, .limit_ms = limit_ms};
		const char *problem = find_way(network, &targets->items[i], &requests[count]);
		ping_target_format(&targets->items[i], text);
		if (problem != NULL)
			(void)error_set(error, CODE_SYSTEM, "cannot ping %s: %s", text, problem);
		else
			count++;
	}
	network_close(network);
	if (count > 0)
		return ask_until(requests, count, limit_ms, error);
	free(requests);
	return error->code;
}
