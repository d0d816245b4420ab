/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sessions and transactions of the Windows Filtering Platform. Each call is a request to a service
 * that may be busy, and returns a Windows error code.
 */
#pragma once

#include <winsock2.h>
#include <fwpmtypes.h>

#undef interface /* a macro for COM, and a field of the configuration */

enum { WFP_LOCK_WAIT_MS = 2000 };

/* The functions of fwpuclnt.dll. Initialize this to zero; the first session fills it in. */
struct wfp {
	DWORD(WINAPI *open)(const wchar_t *, UINT32, void *, const FWPM_SESSION0 *, HANDLE *);
	DWORD(WINAPI *close)(HANDLE);
	DWORD(WINAPI *begin)(HANDLE, UINT32);
	DWORD(WINAPI *commit)(HANDLE);
	DWORD(WINAPI *add_sublayer)(HANDLE, const FWPM_SUBLAYER0 *, void *);
	DWORD(WINAPI *get_sublayer)(HANDLE, const GUID *, void **);
	DWORD(WINAPI *remove_sublayer)(HANDLE, const GUID *);
	DWORD(WINAPI *add)(HANDLE, const FWPM_FILTER0 *, void *, UINT64 *);
	DWORD(WINAPI *get)(HANDLE, const GUID *, void **);
	DWORD(WINAPI *remove)(HANDLE, const GUID *);
	void(WINAPI *release)(void **);
};

/* *session is valid only after a success. */
DWORD wfp_open_session(struct wfp *wfp, UINT32 flags, HANDLE *session);
/* Changes static or persistent objects in one transaction, which is aborted if `change` fails. */
DWORD wfp_transact(struct wfp *wfp, DWORD (*change)(const void *context, HANDLE session),
                   const void *context);
DWORD wfp_add_sublayer(const struct wfp *wfp, HANDLE session, GUID key, UINT16 flags);
