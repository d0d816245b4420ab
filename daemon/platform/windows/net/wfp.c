/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads the functions of the Windows Filtering Platform at run time, since a host may lack them.
 */
#include "daemon/platform/windows/net/wfp.h"

#include <assert.h>
#include <stdint.h>
#include <string.h>

#include "daemon/platform/windows/system.h"

static_assert(sizeof(FWPM_FILTER0) == 200, "as in Microsoft's headers");

/* The function names, in the order of the fields of struct wfp. */
static const char *const FUNCTIONS[] = {
    "FwpmEngineOpen0",          "FwpmEngineClose0", "FwpmTransactionBegin0",
    "FwpmTransactionCommit0",   "FwpmSubLayerAdd0", "FwpmSubLayerGetByKey0",
    "FwpmSubLayerDeleteByKey0", "FwpmFilterAdd0",   "FwpmFilterGetByKey0",
    "FwpmFilterDeleteByKey0",   "FwpmFreeMemory0",
};
static_assert(sizeof FUNCTIONS == sizeof(struct wfp), "a name for each");

DWORD wfp_open_session(struct wfp *wfp, UINT32 flags, HANDLE *session)
{
	const FWPM_SESSION0 wanted = {.flags = flags, .txnWaitTimeoutInMSec = WFP_LOCK_WAIT_MS};
	for (size_t i = 0; wfp->release == NULL; i++) {
		const system_any found = system_function("fwpuclnt.dll", FUNCTIONS[i]);
		if (found == NULL)
			return ERROR_NOT_SUPPORTED;
		memcpy((char *)wfp + i * sizeof found, &found, sizeof found);
	}
	const DWORD failed = wfp->open(NULL, RPC_C_AUTHN_WINNT, NULL, &wanted, session);
	if (failed != NO_ERROR)
		*session = NULL;
	return failed;
}

/* Closing the session aborts a transaction that is not committed. */
DWORD wfp_transact(struct wfp *wfp, DWORD (*change)(const void *context, HANDLE session),
                   const void *context)
{
	HANDLE session;
	DWORD failed = wfp_open_session(wfp, 0, &session);
	if (failed != NO_ERROR)
		return failed;
	failed = wfp->begin(session, 0);
	if (failed == NO_ERROR)
		failed = change(context, session);
	if (failed == NO_ERROR)
		failed = wfp->commit(session);
	(void)wfp->close(session);
	return failed;
}

DWORD wfp_add_sublayer(const struct wfp *wfp, HANDLE session, GUID key, UINT16 flags)
{
	wchar_t name[] = L"failoverd";
	FWPM_SUBLAYER0 made;
	memset(&made, 0, sizeof made); /* mingw-w64 declares half of `flags` as padding */
	made.subLayerKey = key;
	made.displayData.name = name;
	made.flags = flags;
	made.weight = UINT16_MAX;
	return wfp->add_sublayer(session, &made, NULL);
}
