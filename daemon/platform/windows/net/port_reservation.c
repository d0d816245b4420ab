/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Persistent filters of the Windows Filtering Platform refuse a bind to the daemon's UDP port,
 * except by an administrator or the service (Microsoft, "Reserving Ports"). A persistent port
 * reservation would not do: it only keeps Windows from assigning the port dynamically.
 */
#include "daemon/platform/windows/net/port_reservation.h"

#include "daemon/platform/windows/net/wfp.h"

#include <sddl.h>
#include <stdio.h>

#include "daemon/platform/port_reservation.h"
#include "daemon/platform/windows/process/users.h"
#include "daemon/platform/windows/system.h"

/* Each of the two layers has a block and a permit. Filters and sublayers have the same flag. */
enum { FILTERS = 4, PERSISTENT = 1, LIST_BYTES = 160 };

/* mingw-w64 lacks these GUIDs: FWPM_LAYER_ALE_RESOURCE_ASSIGNMENT_V4 and V6, and the conditions
 * IP_LOCAL_PORT, IP_PROTOCOL and ALE_USER_ID. */
static const GUID LAYERS[] = {
    {0x1247d66d, 0x0b60, 0x4a15, {0x8d, 0x44, 0x71, 0x55, 0xd0, 0xf5, 0x3a, 0x0c}},
    {0x55a650e1, 0x5f0a, 0x4eca, {0xa6, 0x53, 0x88, 0xf5, 0x3b, 0x26, 0xaa, 0x8c}},
};
static const GUID LOCAL_PORT = {
    0x0c1ba1af, 0x5765, 0x453f, {0xaf, 0x22, 0xa8, 0xf7, 0x91, 0xac, 0x77, 0x5b}};
static const GUID PROTOCOL = {
    0x3971ef2b, 0x623e, 0x4f9a, {0x8c, 0xb1, 0x6e, 0x79, 0xb8, 0x06, 0xb9, 0xa7}};
static const GUID USER = {
    0xaf043a0a, 0xb34d, 0x4f86, {0x97, 0x9c, 0xc9, 0x03, 0x71, 0xaf, 0x6e, 0x66}};

/* The keys of the filters follow that of our sublayer. */
static const GUID SUBLAYER = {
    0x73600000, 0x8f3e, 0x4c52, {0x9b, 0x6d, 0x2a, 0xe1, 0x57, 0xc4, 0x0d, 0x93}};

struct reservation {
	struct wfp wfp;
	uint16_t port;
	FWP_BYTE_BLOB *users; /* a security descriptor that names who may bind the port */
};

static GUID key_of(unsigned number)
{
	GUID key = SUBLAYER;
	key.Data1 += 1 + number;
	return key;
}

/* The permit is heavier than the block, and has the users as a third condition. It decides only our
 * sublayer, and so opens nothing that a firewall blocks. */
static DWORD add_filter(const struct reservation *reservation, HANDLE session, unsigned number)
{
	wchar_t name[] = L"failoverd port";
	const bool permits = number % 2 == 0;
	FWPM_FILTER_CONDITION0 conditions[] = {
	    {LOCAL_PORT, FWP_MATCH_EQUAL, {.type = FWP_UINT16, .uint16 = reservation->port}},
	    {PROTOCOL, FWP_MATCH_EQUAL, {.type = FWP_UINT8, .uint8 = IPPROTO_UDP}},
	    {USER,
	     FWP_MATCH_EQUAL,
	     {.type = FWP_SECURITY_DESCRIPTOR_TYPE, .sd = reservation->users}},
	};
	const FWPM_FILTER0 made = {.filterKey = key_of(number),
	                           .displayData.name = name,
	                           .flags = PERSISTENT,
	                           .layerKey = LAYERS[number / 2],
	                           .subLayerKey = SUBLAYER,
	                           .weight = {.type = FWP_UINT8, .uint8 = permits ? 2 : 1},
	                           .numFilterConditions = permits ? 3 : 2,
	                           .filterCondition = conditions,
	                           .action.type = permits ? FWP_ACTION_PERMIT : FWP_ACTION_BLOCK};
	return reservation->wfp.add(session, &made, NULL, NULL);
}

static DWORD remove_all(const void *context, HANDLE session)
{
	const struct reservation *reservation = context;
	for (unsigned i = 0; i < FILTERS; i++) {
		const GUID key = key_of(i);
		const DWORD failed = reservation->wfp.remove(session, &key);
		if (failed != NO_ERROR && failed != (DWORD)FWP_E_FILTER_NOT_FOUND)
			return failed;
	}
	const DWORD failed = reservation->wfp.remove_sublayer(session, &SUBLAYER);
	return failed == (DWORD)FWP_E_SUBLAYER_NOT_FOUND ? NO_ERROR : failed;
}

static DWORD replace_all(const void *context, HANDLE session)
{
	const struct reservation *reservation = context;
	DWORD failed = remove_all(reservation, session);
	if (failed == NO_ERROR)
		failed = wfp_add_sublayer(&reservation->wfp, session, SUBLAYER, PERSISTENT);
	for (unsigned i = 0; i < FILTERS && failed == NO_ERROR; i++)
		failed = add_filter(reservation, session, i);
	return failed;
}

static void report(DWORD failed, const char *what)
{
	if (failed == NO_ERROR || failed == ERROR_NOT_SUPPORTED)
		return;
	(void)fprintf(stderr, "failoverd: cannot %s in the Windows Filtering Platform: %s\n", what,
	              text_reason(failed).text);
	(void)fflush(stderr);
}

static DWORD WINAPI reserve(void *port)
{
	char list[LIST_BYTES];
	PSECURITY_DESCRIPTOR rights = NULL;
	ULONG size = 0;
	(void)snprintf(list, sizeof list, "D:(A;;0x1;;;SY)(A;;0x1;;;BA)(A;;0x1;;;%s)",
	               ACCOUNT_DAEMON);
	const bool has_rights = ConvertStringSecurityDescriptorToSecurityDescriptorA(
	    list, SDDL_REVISION_1, &rights, &size);
	struct reservation reservation = {.port = (uint16_t)(uintptr_t)port,
	                                  .users = &(FWP_BYTE_BLOB){size, rights}};
	report(has_rights ? wfp_transact(&reservation.wfp, replace_all, &reservation)
	                  : GetLastError(),
	       "keep other users from binding the UDP port");
	LocalFree(rights);
	return 0;
}

void platform_request_port(uint16_t port)
{
	HANDLE thread = account_is_administrator()
	                    ? CreateThread(NULL, 0, reserve, (void *)(uintptr_t)port, 0, NULL)
	                    : NULL;
	if (thread != NULL)
		CloseHandle(thread);
}

void port_reservation_remove(void)
{
	struct reservation reservation = {0};
	report(wfp_transact(&reservation.wfp, remove_all, &reservation),
	       "remove the filters \"failoverd port\"");
}

enum code platform_reserve_port(uint16_t port, struct error *error)
{
	(void)port;
	return error_set(
	    error, CODE_UNSUPPORTED,
	    "this command needs systemd; the Windows service reserves its port itself");
}
