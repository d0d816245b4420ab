/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A stand-in for the functions of iphlpapi.dll that wine lacks. A program under wine is a process
 * of Linux, so they make its system calls. Calls are logged to C:\iphlpapi.log. Lifetimes are
 * ignored while C:\no-lifetimes exists. There is no duplicate detection, and so no gratuitous ARP.
 */
#include <winsock2.h>
#include <ws2tcpip.h>
#include <iphlpapi.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include "tests/windows/stand_ins/habits.h"

/* The numbers of Linux on x86-64. */
enum { SYS_READ = 0, SYS_WRITE = 1, SYS_CLOSE = 3, SYS_SOCKET = 41, SYS_SENDTO = 44 };
enum { INET = 2, INET6 = 10, NETLINK = 16, PACKET = 17, DATAGRAM = 2 | 0x80000 };
enum { NEW_ADDRESS = 20, DELETE_ADDRESS = 21, GET_ADDRESS = 22 };
enum { REQUEST = 1, ACK = 4, REPLACE = 0x100, DUMP = 0x300, CREATE_ONLY = 0x600 };
enum { PEER = 1, LOCAL = 2, LIFETIMES = 6, METRIC = 9, NO_DAD = 2 };
enum { NOT_PERMITTED = -1, EXISTS = -17, NO_DEVICE = -19, NOT_HERE = -99 };

enum { SKIP_AS_SOURCE = 7360, ROWS_MAX = 256 }; /* Linux keeps that flag for us as a metric */

struct message {
	uint32_t length;
	uint16_t type, flags;
	uint32_t sequence, port;
	union {
		int32_t error;
		struct {
			uint8_t family, prefix, address_flags, scope;
		};
	};
	uint32_t index;
	uint8_t attributes[128];
};

static int64_t call(int64_t number, int64_t a, int64_t b, int64_t c, const void *to, int64_t size)
{
	register int64_t flags __asm__("r10") = 0;
	register const void *fifth __asm__("r8") = to;
	register int64_t sixth __asm__("r9") = size;
	__asm__ volatile("syscall"
	                 : "+a"(number)
	                 : "D"(a), "S"(b), "d"(c), "r"(flags), "r"(fifth), "r"(sixth)
	                 : "rcx", "r11", "memory");
	return number;
}

static const void *bytes_of(const SOCKADDR_INET *address)
{
	return address->si_family == AF_INET ? (const void *)&address->Ipv4.sin_addr
	                                     : (const void *)&address->Ipv6.sin6_addr;
}

static uint16_t size_of(const SOCKADDR_INET *address)
{
	return address->si_family == AF_INET ? 4 : 16;
}

static void note(const char *what, const SOCKADDR_INET *address, ULONG number)
{
	char line[96];
	DWORD written;
	int length = snprintf(line, sizeof line, "%s ", what);
	for (int i = 0; i < size_of(address); i++)
		length += snprintf(line + length, sizeof line - length, "%02x",
		                   ((const uint8_t *)bytes_of(address))[i]);
	length += snprintf(line + length, sizeof line - length, " %lu\n", number);
	HANDLE log = CreateFileA("C:\\iphlpapi.log", FILE_APPEND_DATA,
	                         FILE_SHARE_READ | FILE_SHARE_WRITE, NULL, OPEN_ALWAYS, 0, NULL);
	WriteFile(log, line, (DWORD)length, &written, NULL);
	CloseHandle(log);
}

static void put(struct message *message, uint16_t type, const void *value, uint16_t size)
{
	const uint16_t head[] = {(uint16_t)(size + 4), type};
	memcpy((char *)message + message->length, head, sizeof head);
	memcpy((char *)message + message->length + sizeof head, value, size);
	message->length += head[0];
}

/* Returns the socket for the answer. */
static int64_t request(const struct message *message)
{
	const int64_t by = call(SYS_SOCKET, NETLINK, DATAGRAM, 0, NULL, 0);
	call(SYS_WRITE, by, (int64_t)message, message->length, NULL, 0);
	return by;
}

static DWORD change(const MIB_UNICASTIPADDRESS_ROW *row, uint16_t type, uint16_t flags)
{
	const bool is_six = row->Address.si_family == AF_INET6;
	const bool expires = GetFileAttributesA("C:\\no-lifetimes") == INVALID_FILE_ATTRIBUTES;
	const uint32_t valid = expires ? row->ValidLifetime : UINT32_MAX;
	const uint32_t lifetimes[4] = {is_six && row->SkipAsSource ? 0 : valid, valid};
	const uint32_t metric = row->SkipAsSource ? SKIP_AS_SOURCE : 0;
	struct message message = {.length = offsetof(struct message, attributes),
	                          .type = type,
	                          .flags = REQUEST | ACK | flags,
	                          .family = is_six ? INET6 : INET,
	                          .prefix = row->OnLinkPrefixLength,
	                          .address_flags = NO_DAD,
	                          .index = row->InterfaceIndex};
	if (row->ValidLifetime < row->PreferredLifetime)
		return ERROR_INVALID_PARAMETER;
	put(&message, LOCAL, bytes_of(&row->Address), size_of(&row->Address));
	put(&message, LIFETIMES, lifetimes, sizeof lifetimes);
	put(&message, METRIC, &metric, sizeof metric);
	const int64_t by = request(&message);
	call(SYS_READ, by, (int64_t)&message, sizeof message, NULL, 0);
	call(SYS_CLOSE, by, 0, 0, NULL, 0);
	switch (message.error) {
	case 0:
		return NO_ERROR;
	case NOT_PERMITTED:
		return ERROR_ACCESS_DENIED;
	case EXISTS:
		return ERROR_OBJECT_ALREADY_EXISTS;
	case NO_DEVICE:
	case NOT_HERE:
		return ERROR_NOT_FOUND;
	default:
		return ERROR_INVALID_PARAMETER;
	}
}

static void read_row(const struct message *message, MIB_UNICASTIPADDRESS_ROW *row)
{
	row->Address.si_family = message->family == INET ? AF_INET : AF_INET6;
	row->InterfaceIndex = message->index;
	row->OnLinkPrefixLength = message->prefix;
	row->DadState = IpDadStatePreferred;
	for (size_t at = offsetof(struct message, attributes); at < message->length;) {
		const uint16_t *head = (const uint16_t *)((const char *)message + at);
		const uint32_t *value = (const uint32_t *)(head + 2);
		if (head[1] == PEER || head[1] == LOCAL)
			memcpy((void *)bytes_of(&row->Address), value, size_of(&row->Address));
		if (head[1] == LIFETIMES)
			row->ValidLifetime = row->PreferredLifetime = value[1];
		if (head[1] == METRIC)
			row->SkipAsSource = *value == SKIP_AS_SOURCE;
		at += (head[0] + 3u) & ~3u;
	}
}

/* Linux is up to a second late when another address has just changed. */
static void list(const struct message *message, MIB_UNICASTIPADDRESS_TABLE *table)
{
	MIB_UNICASTIPADDRESS_ROW row = {.ValidLifetime = UINT32_MAX};
	read_row(message, &row);
	if (row.ValidLifetime == 0)
		change(&row, DELETE_ADDRESS, 0);
	else
		table->Table[table->NumEntries++] = row;
}

/* That of wine knows neither SkipAsSource nor lifetimes. */
DWORD WINAPI our_GetUnicastIpAddressTable(ADDRESS_FAMILY family, MIB_UNICASTIPADDRESS_TABLE **table)
{
	uint32_t answer[2048] = {0};
	MIB_UNICASTIPADDRESS_TABLE *made = HeapAlloc(GetProcessHeap(), HEAP_ZERO_MEMORY,
	                                             sizeof *made + ROWS_MAX * sizeof made->Table);
	const int64_t by =
	    request(&(struct message){.length = offsetof(struct message, attributes),
	                              .type = GET_ADDRESS,
	                              .flags = REQUEST | DUMP,
	                              .family = family == AF_INET6 ? INET6 : family});
	for (bool is_done = false; !is_done;) {
		const int64_t length = call(SYS_READ, by, (int64_t)answer, sizeof answer, NULL, 0);
		is_done = length <= 0;
		for (int64_t at = 0; at < length && !is_done;) {
			const struct message *message = (const void *)((const char *)answer + at);
			is_done = message->type != NEW_ADDRESS || made->NumEntries == ROWS_MAX;
			if (!is_done)
				list(message, made);
			at += message->length;
		}
	}
	call(SYS_CLOSE, by, 0, 0, NULL, 0);
	*table = made;
	return NO_ERROR;
}

static bool is_here(const SOCKADDR_INET *address)
{
	MIB_UNICASTIPADDRESS_TABLE *table;
	bool is_found = false;
	our_GetUnicastIpAddressTable(address->si_family, &table);
	for (ULONG i = 0; i < table->NumEntries; i++)
		is_found |= memcmp(bytes_of(&table->Table[i].Address), bytes_of(address),
		                   size_of(address)) == 0;
	HeapFree(GetProcessHeap(), 0, table);
	return is_found;
}

void WINAPI our_InitializeUnicastIpAddressEntry(MIB_UNICASTIPADDRESS_ROW *row)
{
	memset(row, 0, sizeof *row);
	row->ValidLifetime = row->PreferredLifetime = UINT32_MAX;
	row->OnLinkPrefixLength = UINT8_MAX;
}

DWORD WINAPI our_CreateUnicastIpAddressEntry(const MIB_UNICASTIPADDRESS_ROW *row)
{
	note("create", &row->Address, row->ValidLifetime);
	return change(row, NEW_ADDRESS, CREATE_ONLY);
}

DWORD WINAPI our_SetUnicastIpAddressEntry(const MIB_UNICASTIPADDRESS_ROW *row)
{
	note("set", &row->Address, row->ValidLifetime);
	return is_here(&row->Address) ? change(row, NEW_ADDRESS, REPLACE) : ERROR_NOT_FOUND;
}

DWORD WINAPI our_DeleteUnicastIpAddressEntry(const MIB_UNICASTIPADDRESS_ROW *row)
{
	note("delete", &row->Address, 0);
	return change(row, DELETE_ADDRESS, 0);
}

/* By SOCK_DESTROY of sock_diag(7). */
DWORD WINAPI our_SetTcpEntry(MIB_TCPROW *row)
{
	enum { SOCK_DIAG = 4, DESTROY = 21 };
	uint32_t message[18] = {sizeof message, DESTROY | (REQUEST | ACK) << 16};
	if (row->dwState != MIB_TCP_STATE_DELETE_TCB)
		return ERROR_INVALID_PARAMETER;
	message[4] = INET | IPPROTO_TCP << 8;
	message[6] = row->dwLocalPort | row->dwRemotePort << 16;
	message[7] = row->dwLocalAddr;
	message[11] = row->dwRemoteAddr;
	message[16] = message[17] = UINT32_MAX; /* no cookie */
	const int64_t by = call(SYS_SOCKET, NETLINK, DATAGRAM, SOCK_DIAG, NULL, 0);
	call(SYS_WRITE, by, (int64_t)message, sizeof message, NULL, 0);
	call(SYS_READ, by, (int64_t)message, sizeof message, NULL, 0);
	call(SYS_CLOSE, by, 0, 0, NULL, 0);
	return message[4] == 0 ? NO_ERROR : ERROR_MR_MID_NOT_FOUND;
}

/* Broadcasts the ARP request, and waits for no answer. That its sender is `source` is what the
 * daemon hopes of Windows. */
DWORD WINAPI our_ResolveIpNetEntry2(MIB_IPNET_ROW2 *row, const SOCKADDR_INET *source)
{
	typedef DWORD(WINAPI * function)(MIB_IF_ROW2 *);
	const function get_link =
	    (function)(void *)GetProcAddress(GetModuleHandleA("iphlpapi.dll"), "GetIfEntry2");
	MIB_IF_ROW2 link = {.InterfaceIndex = row->InterfaceIndex};
	uint8_t arp[28] = {0, 1, 8, 0, 6, 4, 0, 1};
	uint8_t to[20] = {PACKET, 0, 8, 6, [11] = 6, 255, 255, 255, 255, 255, 255};
	note("resolve", &row->Address, 0);
	if (!is_here(source) || get_link(&link) != NO_ERROR)
		return ERROR_INVALID_PARAMETER;
	memcpy(to + 4, &row->InterfaceIndex, 4);
	memcpy(arp + 8, link.PhysicalAddress, 6);
	memcpy(arp + 14, bytes_of(source), 4);
	memcpy(arp + 24, bytes_of(&row->Address), 4);
	const int64_t by = call(SYS_SOCKET, PACKET, DATAGRAM, 0, NULL, 0);
	call(SYS_SENDTO, by, (int64_t)arp, sizeof arp, to, sizeof to);
	call(SYS_CLOSE, by, 0, 0, NULL, 0);
	return NO_ERROR;
}

/*
 * Wine keeps the port of a process that is killed while it sends: see
 * tests/real/assumptions/wine-killed-sender-keeps-its-port.sh. So a program that loads this library
 * sends each datagram with one system call, unless C:\wine-sends exists. Binding, reading and
 * closing remain wine's, and a handle that outlives its worker still holds the port.
 */

static int (*descriptor_of)(HANDLE handle, unsigned access, int *fd, unsigned *options);

static bool send_directly(SOCKET from, const WSABUF *datagram, const void *to, int size)
{
	SOCKADDR_INET there;
	int fd;
	if (size > (int)sizeof there || descriptor_of((HANDLE)from, 0, &fd, NULL) != 0)
		return false;
	memcpy(&there, to, size);
	there.si_family = there.si_family == AF_INET ? INET : INET6;
	const int64_t sent =
	    call(SYS_SENDTO, fd, (int64_t)datagram->buf, datagram->len, &there, size);
	call(SYS_CLOSE, fd, 0, 0, NULL, 0);
	return sent >= 0;
}

/* After a failure wine tries, too, and sets the error. */
static int WSAAPI send_to(SOCKET from, WSABUF *buffers, DWORD count, DWORD *sent, DWORD flags,
                          const struct sockaddr *to, int size, WSAOVERLAPPED *overlapped,
                          LPWSAOVERLAPPED_COMPLETION_ROUTINE routine)
{
	if (count != 1 || flags != 0 || to == NULL || overlapped != NULL ||
	    !send_directly(from, buffers, to, size))
		return WSASendTo(from, buffers, count, sent, flags, to, size, overlapped, routine);
	*sent = buffers->len;
	return 0;
}

void network_begin(void)
{
	if (GetFileAttributesA("C:\\wine-sends") != INVALID_FILE_ATTRIBUTES)
		return;
	descriptor_of =
	    (void *)GetProcAddress(GetModuleHandleA("ntdll.dll"), "wine_server_handle_to_fd");
	imports_replace("ws2_32.dll", "WSASendTo", send_to);
}

/* Wine's own function has hung the whole machine when nobody answered. This one uses a raw socket,
 * and fills in only the status of the reply. */
DWORD WINAPI our_IcmpSendEcho2Ex(HANDLE icmp, HANDLE event, void *routine, void *context,
                                 IPAddr from, IPAddr to, void *data, WORD data_bytes, void *options,
                                 ICMP_ECHO_REPLY *reply, DWORD reply_bytes, DWORD limit_ms)
{
	enum { ECHO = 8, ECHO_REPLY = 0 };
	const unsigned char request[8] = {ECHO, 0, 0xff - ECHO, 0xff};
	const struct sockaddr_in peer = {.sin_family = AF_INET, .sin_addr.s_addr = to};
	unsigned char answer[128];
	BOOL is_answered = FALSE;
	(void)icmp, (void)event, (void)routine, (void)context, (void)from;
	(void)data, (void)data_bytes, (void)options, (void)reply_bytes;
	WSAStartup(MAKEWORD(2, 2), &(WSADATA){0});
	const SOCKET raw = socket(AF_INET, SOCK_RAW, IPPROTO_ICMP);
	setsockopt(raw, SOL_SOCKET, SO_RCVTIMEO, (const char *)&limit_ms, sizeof limit_ms);
	sendto(raw, (const char *)request, sizeof request, 0, (const struct sockaddr *)&peer,
	       sizeof peer);
	/* The source address is at byte 12 of the IP header. */
	while (!is_answered && recv(raw, (char *)answer, sizeof answer, 0) > 0)
		is_answered = memcmp(answer + 12, &to, sizeof to) == 0 &&
		              answer[(answer[0] & 15) * 4] == ECHO_REPLY;
	closesocket(raw);
	reply->Status = is_answered ? IP_SUCCESS : IP_REQ_TIMED_OUT;
	return is_answered;
}
