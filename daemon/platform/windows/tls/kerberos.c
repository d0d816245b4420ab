/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Looks up Kerberos names at a domain controller with DsCrackNames, which any domain account may
 * call.
 */
#include "daemon/platform/kerberos.h"

#include <string.h>
#include <winsock2.h>
#include <windows.h>

#include <rpc.h>

#include <ntdsapi.h>

#include "daemon/platform/library.h"
#include "daemon/platform/windows/system.h"

enum code kerberos_use_keys(const uint8_t *keytab, size_t length, struct error *error)
{
	(void)keytab;
	(void)length;
	return error_set(error, CODE_UNSUPPORTED,
	                 "on Windows the account to use must be the first entry in the keytab");
}

enum code kerberos_try_spn(const char *spn, const char *keytab, struct error *error)
{
	(void)spn;
	return error_set(error, CODE_UNSUPPORTED,
	                 "cannot test keytab %s: Windows does not use keytabs", keytab);
}

static enum code take(const DS_NAME_RESULTW *result, char account[KERBEROS_NAME_BYTES],
                      struct error *error)
{
	const DWORD status =
	    result->cItems == 1 ? result->rItems[0].status : DS_NAME_ERROR_RESOLVING;
	if (status == DS_NAME_NO_ERROR &&
	    text_from_wide(result->rItems[0].pName, account, KERBEROS_NAME_BYTES))
		return CODE_OK;
	if (status == DS_NAME_ERROR_NOT_FOUND)
		return error_set(error, CODE_NOT_FOUND,
		                 "no account has this service principal name");
	if (status == DS_NAME_ERROR_NOT_UNIQUE)
		return error_set(error, CODE_INVALID,
		                 "several accounts have this service principal name");
	return error_set(error, CODE_SYSTEM,
	                 "the domain controller cannot look up the Kerberos principal (status %lu)",
	                 status);
}

enum code kerberos_account_of(const char *name, char account[KERBEROS_NAME_BYTES],
                              struct error *error)
{
	static const char *const file = "ntdsapi.dll";
	typeof(DsBindW) *bind_to;
	typeof(DsCrackNamesW) *crack;
	typeof(DsFreeNameResultW) *release;
	typeof(DsUnBindW) *unbind;
	const struct library_function functions[] = {{"DsBindW", &bind_to},
	                                             {"DsCrackNamesW", &crack},
	                                             {"DsFreeNameResultW", &release},
	                                             {"DsUnBindW", &unbind}};
	wchar_t wide[KERBEROS_NAME_BYTES];
	const wchar_t *names = wide;
	DS_NAME_RESULTW *result = NULL;
	HANDLE directory = NULL;
	if (!library_load(&file, 1, functions, sizeof functions / sizeof *functions))
		return error_set(error, CODE_SYSTEM,
		                 "cannot look up Active Directory accounts: this system lacks %s",
		                 file);
	if (!text_to_wide(name, wide, KERBEROS_NAME_BYTES))
		return error_set(error, CODE_TOO_LARGE, "the service principal name is too long");
	DWORD failed = bind_to(NULL, NULL, &directory); /* binds to a global catalog server */
	if (failed == ERROR_SUCCESS) {
		failed = crack(directory, DS_NAME_NO_FLAGS,
		               strchr(name, '/') != NULL ? DS_SERVICE_PRINCIPAL_NAME
		                                         : DS_USER_PRINCIPAL_NAME,
		               DS_NT4_ACCOUNT_NAME, 1, &names, &result);
		(void)unbind(&directory);
	}
	if (failed != ERROR_SUCCESS)
		return error_set(error, CODE_SYSTEM,
		                 "cannot query a domain controller for the account: %s",
		                 text_reason(failed).text);
	const enum code code = take(result, account, error);
	release(result);
	return code;
}
