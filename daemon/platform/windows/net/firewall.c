/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Asks Windows Firewall whether a port is allowed, through INetFwMgr. The newer interface only
 * lists rules, and leaves profiles and precedence to the caller.
 */
#include <winsock2.h>
#include <windows.h>

#include <netfw.h>
#undef interface /* a COM macro; the configuration has fields of that name */

#include "daemon/platform/installation.h"
#include "daemon/platform/windows/process/spawn.h"
#include "daemon/platform/windows/system.h"

/* CLSID_NetFwMgr and IID_INetFwMgr, defined here because libuuid would link in many other GUIDs. */
static const GUID MANAGER_CLASS = {
    0x304ce942, 0x6e39, 0x40d8, {0x94, 0x3a, 0xb9, 0x13, 0xc4, 0x0c, 0x9c, 0xd4}};
static const GUID MANAGER_INTERFACE = {
    0xf7898af5, 0xcac4, 0x4632, {0xa2, 0xec, 0xda, 0x06, 0xe5, 0x11, 0x1a, 0xf2}};

/* COM stays initialized: the process ends after its checks. */
static HRESULT open_manager(void **manager)
{
	typedef HRESULT(WINAPI * initialize_com)(void *, DWORD);
	typedef HRESULT(WINAPI * create_object)(const GUID *, void *, DWORD, const GUID *, void **);
	const initialize_com initialize =
	    (initialize_com)system_function("ole32.dll", "CoInitializeEx");
	const create_object create =
	    (create_object)system_function("ole32.dll", "CoCreateInstance");
	if (initialize == NULL || create == NULL)
		return E_NOTIMPL;
	(void)initialize(NULL, COINIT_MULTITHREADED);
	return create(&MANAGER_CLASS, NULL, CLSCTX_INPROC_SERVER, &MANAGER_INTERFACE, manager);
}

enum code platform_check_firewall(const char *receiver, bool is_tcp, uint16_t port,
                                  struct error *error)
{
	const char *protocol = is_tcp ? "TCP" : "UDP";
	struct {
		DWORD bytes;
		wchar_t text[TEXT_PATH_UNITS];
	} program = {0}; /* a BSTR */
	char path[TEXT_PATH_UNITS];
	VARIANT allowed = {0}, restricted = {0};
	void *opened = NULL;
	HRESULT result =
	    arguments_installed_program(receiver, program.text) ? open_manager(&opened) : E_FAIL;
	if (SUCCEEDED(result)) {
		INetFwMgr *manager = opened;
		program.bytes = (DWORD)(wcslen(program.text) * sizeof *program.text);
		result = manager->lpVtbl->IsPortAllowed(
		    manager, program.text, NET_FW_IP_VERSION_ANY, port, NULL,
		    is_tcp ? NET_FW_IP_PROTOCOL_TCP : NET_FW_IP_PROTOCOL_UDP, &allowed,
		    &restricted);
		(void)manager->lpVtbl->Release(manager);
	}
	if (FAILED(result))
		return error_set(error, result == E_NOTIMPL ? CODE_UNSUPPORTED : CODE_SYSTEM,
		                 "cannot ask Windows Firewall about %s port %u: %s", protocol, port,
		                 text_reason((DWORD)result).text);
	if (V_BOOL(&allowed) != VARIANT_FALSE)
		return CODE_OK;
	(void)text_from_wide(program.text, path, sizeof path);
	return error_set(error, CODE_DENIED,
	                 "%s port %u is blocked; in PowerShell: New-NetFirewallRule -DisplayName "
	                 "failoverd -Protocol %s -Program '%s'",
	                 protocol, port, protocol, path);
}
