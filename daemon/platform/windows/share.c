/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Access to file shares by their UNC paths. A server sees an administrator's console as that
 * administrator, and the daemon as the computer. Only a service has the computer's credentials, so
 * a command that tests a share reruns itself as a service.
 */
#include "daemon/platform/share.h"

#include <winsock2.h>
#include <windows.h>

#include <io.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "daemon/platform/files.h"
#include "daemon/platform/platform.h"
#include "daemon/platform/service_check.h"
#include "daemon/platform/windows/process/lsa.h"
#include "daemon/platform/windows/process/spawn.h"
#include "daemon/platform/windows/process/users.h"
#include "daemon/platform/windows/service/scm.h"
#include "daemon/platform/windows/service/service_main.h"
#include "daemon/platform/windows/system.h"

enum { PASSWORD_BYTES = 512, WORD_UNITS = 48, PAUSE_MS = 20, RERUN_MS = 180000, STREAMS = 2 };

/* Servers lock an account after a few wrong passwords, and all nodes use the same account. The
 * first pause is short, because a server that is still starting may refuse a correct password. */
enum { FIRST_PAUSE_MS = 60 * 1000, LATER_PAUSE_MS = 60 * 60 * 1000 };

/* The password of this process's logon, and whether the server has refused it. */
struct password_use {
	uint8_t digest[crypto_generichash_BYTES];
	struct instant retry_at;
	bool is_logged_in, is_refused;
};

/* This state is static because the logon belongs to the thread, and outlives an open store. */
static struct password_use *the_password(void)
{
	static struct password_use use;
	return &use;
}

/* Forgets the refusal of an earlier password if the password has changed. */
static void use_password(const char *password, size_t length)
{
	struct password_use next = {.is_logged_in = true};
	(void)crypto_generichash(next.digest, sizeof next.digest, (const uint8_t *)password, length,
	                         NULL, 0);
	if (memcmp(next.digest, the_password()->digest, sizeof next.digest) != 0)
		*the_password() = next;
}

static DWORD impersonate(wchar_t *login, const wchar_t *password)
{
	wchar_t *name = wcschr(login, L'\\');
	const wchar_t *domain = name != NULL ? login : wcschr(login, L'@') != NULL ? NULL : L".";
	HANDLE token = NULL;
	if (name != NULL)
		*name++ = L'\0';
	DWORD reason = lsa_log_on_outbound(name != NULL ? name : login, domain, password, &token);
	if (reason != ERROR_SUCCESS)
		return reason;
	/* Impersonate the new logon. That needs no privilege, because the local identity does not
	 * change. */
	reason = ImpersonateLoggedOnUser(token) ? ERROR_SUCCESS : GetLastError();
	CloseHandle(token);
	return reason;
}

/* Logs in within a separate logon session. A connection like that of `net use` would be open to
 * every service that runs as NetworkService, and would conflict with their connections to that
 * server. */
enum code platform_share_log_in(const char *login, const char *password_file, struct error *error)
{
	char password[PASSWORD_BYTES];
	wchar_t wide_login[CONFIG_LOGIN_BYTES], wide_password[PASSWORD_BYTES];
	size_t length = 0;
	if (!RevertToSelf())
		return system_failure(error, GetLastError(),
		                      "cannot end the logon session for the file share");
	const enum code code =
	    platform_secret_read(password_file, password, sizeof password, &length, error);
	if (code != CODE_OK)
		return code;
	use_password(password, length);
	const bool is_text = text_to_wide(login, wide_login, CONFIG_LOGIN_BYTES) &&
	                     text_to_wide(password, wide_password, PASSWORD_BYTES);
	const DWORD reason =
	    is_text ? impersonate(wide_login, wide_password) : ERROR_NO_UNICODE_TRANSLATION;
	sodium_memzero(password, sizeof password);
	sodium_memzero(wide_password, sizeof wide_password);
	if (!is_text)
		return system_failure(error, reason,
		                      "cannot decode password file %s: save the file as UTF-8",
		                      password_file);
	return reason == ERROR_SUCCESS
	           ? CODE_OK
	           : system_failure(error, reason, "cannot log in to the file share as %s", login);
}

static bool is_refused_login(DWORD reason)
{
	return (reason >= ERROR_LOGON_FAILURE && reason <= ERROR_ACCOUNT_DISABLED) ||
	       reason == ERROR_INVALID_PASSWORD || reason == ERROR_ACCOUNT_LOCKED_OUT ||
	       reason == ERROR_PASSWORD_MUST_CHANGE;
}

static enum code refuse_password(const char *path, struct error *error)
{
	return error_set(
	    error, CODE_DENIED,
	    "%s: the server refuses the login: wrong user name or password; correct the "
	    "password file, or reload to try again",
	    path);
}

/* Calls Windows directly, because libuv reports the errors of shares as "unknown error". */
enum code platform_share_enter(const char *path, struct error *error)
{
	struct password_use *use = the_password();
	wchar_t wide[TEXT_PATH_UNITS];
	if (!text_to_wide(path, wide, TEXT_PATH_UNITS))
		return error_set(error, CODE_INVALID, "%s: not UTF-8", path);
	if (use->is_refused && instant_before(platform_now(), use->retry_at))
		return refuse_password(path, error);
	if (SetCurrentDirectoryW(wide)) {
		use->is_refused = false;
		return CODE_OK;
	}
	const DWORD reason = GetLastError();
	if (use->is_logged_in &&
	    (reason == ERROR_LOGON_FAILURE || reason == ERROR_INVALID_PASSWORD)) {
		const int pause = use->is_refused ? LATER_PAUSE_MS : FIRST_PAUSE_MS;
		use->retry_at = instant_plus(platform_now(), span_ms(pause));
		use->is_refused = true;
		return refuse_password(path, error);
	}
	return is_refused_login(reason)
	           ? error_set(error, CODE_DENIED, "%s: the server refuses the login: %s", path,
	                       text_reason(reason).text)
	           : system_failure(error, reason, "%s: cannot enter the witness directory", path);
}

/* Changes to the system directory, because "/" would be the root of the share. */
void platform_share_leave(void)
{
	wchar_t local[TEXT_PATH_UNITS];
	if (GetSystemDirectoryW(local, TEXT_PATH_UNITS) > 0)
		(void)SetCurrentDirectoryW(local);
}

/* Always succeeds: a UNC path has no mount options. */
enum code platform_share_check_mount(const char *path, struct error *error)
{
	(void)path, (void)error;
	return CODE_OK;
}

bool platform_share_can_stall(const char *path)
{
	wchar_t wide[TEXT_PATH_UNITS];
	return text_to_wide(path, wide, TEXT_PATH_UNITS) && is_on_share(wide);
}

/* The group SERVICE identifies a daemon that runs under another account, and its children. */
bool platform_share_is_personal(void)
{
	SID service = {SID_REVISION, 1, {SECURITY_NT_AUTHORITY}, {SECURITY_SERVICE_RID}};
	BOOL is_service = FALSE;
	(void)CheckTokenMembership(NULL, &service, &is_service);
	return !is_service && platform_check_right(0, RIGHT_USERS, NULL) != CODE_OK &&
	       !manager_is_parent();
}

/* The part that runs in the operator's console. */

/* The start parameters of the temporary service, which duplicates the pipes from the console's
 * process. */
enum { WORD_PIPES, WORD_PID = STREAMS, WORD_DIRECTORY, WORDS };

static FILE *stream_of(int index)
{
	return index == 0 ? stdout : stderr;
}

/* Copies the available bytes from the pipe to the stream. Returns 0 or a Windows error code. */
static DWORD relay(HANDLE pipe, FILE *to)
{
	char bytes[512];
	DWORD length = 0;
	while (PeekNamedPipe(pipe, NULL, 0, NULL, &length, NULL)) {
		if (length == 0)
			return ERROR_SUCCESS;
		if (!ReadFile(pipe, bytes, sizeof bytes, &length, NULL))
			break;
		(void)fwrite(bytes, 1, length, to);
		(void)fflush(to);
	}
	return GetLastError();
}

static DWORD await_end(SC_HANDLE service, HANDLE readers[STREAMS], int *exit_code)
{
	SERVICE_STATUS_PROCESS status = {0};
	for (int waited = 0; status.dwCurrentState != SERVICE_STOPPED; waited += PAUSE_MS) {
		if (waited > RERUN_MS)
			return ERROR_TIMEOUT;
		/* Check the process before querying, because a service reports that it has stopped
		 * before its process exits. */
		const bool has_died = scm_has_died(&status);
		Sleep(PAUSE_MS);
		if (!scm_query(service, &status))
			return GetLastError();
		if (has_died && status.dwCurrentState != SERVICE_STOPPED)
			return ERROR_PROCESS_ABORTED;
		for (int i = 0; i < STREAMS; i++) {
			const DWORD reason = relay(readers[i], stream_of(i));
			if (reason != ERROR_SUCCESS)
				return reason;
		}
	}
	const bool has_code = status.dwWin32ExitCode == ERROR_SERVICE_SPECIFIC_ERROR;
	*exit_code = has_code ? (int)status.dwServiceSpecificExitCode : 0;
	return has_code ? ERROR_SUCCESS : status.dwWin32ExitCode;
}

static DWORD run_once(SC_HANDLE service, int *exit_code)
{
	wchar_t texts[WORDS][TEXT_PATH_UNITS] = {0};
	const wchar_t *words[WORDS] = {texts[0], texts[1], texts[2], texts[3]};
	HANDLE readers[STREAMS], writers[STREAMS];
	int pipes = 0;
	for (; pipes < STREAMS && CreatePipe(&readers[pipes], &writers[pipes], NULL, 0); pipes++)
		(void)wide_format(texts[WORD_PIPES + pipes], WORD_UNITS, L"%lu",
		                  HandleToULong(writers[pipes]));
	(void)wide_format(texts[WORD_PID], WORD_UNITS, L"%lu", GetCurrentProcessId());
	(void)GetCurrentDirectoryW(TEXT_PATH_UNITS, texts[WORD_DIRECTORY]);
	DWORD reason = pipes < STREAMS                        ? ERROR_NO_SYSTEM_RESOURCES
	               : StartServiceW(service, WORDS, words) ? ERROR_SUCCESS
	                                                      : GetLastError();
	/* Mark the service for deletion now, so that Windows removes it after it stops, even if
	 * this process is interrupted. */
	(void)DeleteService(service);
	if (reason == ERROR_SUCCESS)
		reason = await_end(service, readers, exit_code);
	while (pipes-- > 0) {
		CloseHandle(readers[pipes]);
		CloseHandle(writers[pipes]);
	}
	return reason;
}

/* Builds this process's command line, with the full path of the program. */
static bool make_line(wchar_t line[ARGUMENTS_UNITS])
{
	wchar_t program[TEXT_PATH_UNITS];
	const wchar_t *rest = GetCommandLineW();
	for (bool is_quoted = false; *rest != L'\0' && (is_quoted || *rest > L' '); rest++)
		is_quoted ^= *rest == L'"';
	return arguments_own_program(program) && wide_format(line, ARGUMENTS_UNITS, L"\"%ls\"%ls",
	                                                     program, rest) < ARGUMENTS_UNITS - 1;
}

/* Checks that the daemon runs as LocalSystem. Another account could not read the key outside the
 * daemon's own service. */
static enum code check_account(struct error *error)
{
	char account[TEXT_PATH_UNITS] = "";
	size_t length = 0;
	const enum code code = platform_service_account("failoverd", (uint8_t *)account,
	                                                sizeof account - 1, &length, error);
	if (code == CODE_OK && strcmp(account, "localsystem") != 0)
		return error_set(error, CODE_UNSUPPORTED,
		                 "the failoverd service runs as %s, not as LocalSystem", account);
	return code == CODE_NOT_FOUND ? CODE_OK : code;
}

enum code platform_rerun_as_service(int *exit_code, struct error *error)
{
	wchar_t name[WORD_UNITS], line[ARGUMENTS_UNITS];
	if (check_account(error) != CODE_OK)
		return error->code;
	if (!make_line(line))
		return error_set(error, CODE_TOO_LARGE,
		                 "the command line is too long for a temporary service");
	(void)wide_format(name, WORD_UNITS, L"failoverd-trial-%lu", GetCurrentProcessId());
	SC_HANDLE manager = OpenSCManagerW(NULL, NULL, SC_MANAGER_CREATE_SERVICE);
	SC_HANDLE service =
	    manager == NULL
		? NULL
		: CreateServiceW(manager, name, NULL, SERVICE_START | SERVICE_QUERY_STATUS | DELETE,
	                         SERVICE_WIN32_OWN_PROCESS, SERVICE_DEMAND_START,
	                         SERVICE_ERROR_IGNORE, line, NULL, NULL, NULL, NULL, NULL);
	const DWORD reason = service == NULL ? GetLastError() : run_once(service, exit_code);
	if (service != NULL)
		CloseServiceHandle(service);
	if (manager != NULL)
		CloseServiceHandle(manager);
	return reason == ERROR_SUCCESS
	           ? CODE_OK
	           : system_failure(error, reason,
	                            "cannot run the test in a temporary Windows service");
}

/* The part that runs in the temporary service. */

struct rerun {
	int (*run)(const void *context);
	const void *context;
};

/* This state is static because the manager's callbacks get no context. */
static struct rerun *the_rerun(void)
{
	static struct rerun rerun;
	return &rerun;
}

/* Redirects this service's output to the console's pipes. Returns 0 or a Windows error code. */
static DWORD join_console(wchar_t **words)
{
	HANDLE console = OpenProcess(PROCESS_DUP_HANDLE, FALSE, wcstoul(words[WORD_PID], NULL, 10));
	bool is_done = console != NULL;
	for (int i = 0; i < STREAMS && is_done; i++) {
		HANDLE pipe = ULongToHandle(wcstoul(words[WORD_PIPES + i], NULL, 10));
		/* The streams of a service may have no descriptors until they are opened again. */
		is_done = DuplicateHandle(console, pipe, GetCurrentProcess(), &pipe, 0, FALSE,
		                          DUPLICATE_SAME_ACCESS) &&
		          freopen("NUL", "wb", stream_of(i)) != NULL &&
		          _dup2(_open_osfhandle((intptr_t)pipe, 0), _fileno(stream_of(i))) == 0;
	}
	const DWORD reason = GetLastError() != ERROR_SUCCESS ? GetLastError() : ERROR_BROKEN_PIPE;
	if (console != NULL)
		CloseHandle(console);
	/* Changing the directory fails on a drive that the operator has mapped, but only relative
	 * paths need it. */
	(void)SetCurrentDirectoryW(words[WORD_DIRECTORY]);
	return is_done ? ERROR_SUCCESS : reason;
}

static void WINAPI ignore_control(DWORD control)
{
	(void)control;
}

static void WINAPI serve(DWORD count, wchar_t **words)
{
	SERVICE_STATUS_HANDLE handle = RegisterServiceCtrlHandlerW(words[0], ignore_control);
	SERVICE_STATUS status = {.dwServiceType = SERVICE_WIN32_OWN_PROCESS,
	                         .dwCurrentState = SERVICE_RUNNING};
	/* After this failure the console tests the share itself, so the command must not run here
	 * too. */
	if (handle == NULL || !SetServiceStatus(handle, &status))
		ExitProcess(EXIT_FAILURE);
	status.dwWin32ExitCode = count == 1 + WORDS ? join_console(words + 1) : ERROR_BROKEN_PIPE;
	if (status.dwWin32ExitCode == ERROR_SUCCESS) {
		const int code = the_rerun()->run(the_rerun()->context);
		status.dwServiceSpecificExitCode = (DWORD)code;
		status.dwWin32ExitCode = code == 0 ? ERROR_SUCCESS : ERROR_SERVICE_SPECIFIC_ERROR;
		(void)fflush(NULL);
	}
	status.dwCurrentState = SERVICE_STOPPED;
	if (!SetServiceStatus(handle, &status))
		ExitProcess(EXIT_FAILURE);
}

bool platform_serve_rerun(int (*run)(const void *context), const void *context)
{
	wchar_t name[] = L"";
	const SERVICE_TABLE_ENTRYW table[] = {{name, serve}, {NULL, NULL}};
	*the_rerun() = (struct rerun){run, context};
	return manager_is_parent() && StartServiceCtrlDispatcherW(table);
}
