/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The custom actions of failoverd.msi, a DLL that Windows Installer runs as SYSTEM. Their order and
 * conditions are in packaging/windows/failoverd.wxs.
 *
 * The DLL is unloaded after each action, so nothing here may call libuv, which leaves callbacks
 * with the system.
 */
#include <winsock2.h>
#include <windows.h>

#include <lm.h>
#include <msiquery.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#undef interface /* a COM macro; the configuration has fields of that name */

#include "daemon/platform/installation.h"
#include "daemon/platform/process.h"
#include "daemon/platform/windows/directory_check.h"
#include "daemon/platform/windows/system.h"

enum {
	LINE_BYTES = 4096,
	CLIENTS_BYTES = 512,
	STOP_MS = 30000,
	RESTART_MS = 5000,
	HANDOVER_MS = 600000,
	REMOVE_MS = 10000,
	REMOVE_PAUSE_MS = 100,
	OLD_FILES_MAX = 100,
};

static const char *const PROGRAMS[] = {PROGRAM_DAEMON, PROGRAM_TOOLS, PROGRAM_WEB};
static const wchar_t DAEMON[] = L"failoverd", DASHBOARD[] = L"failoverd-web";

struct setup {
	MSIHANDLE session;
	SC_HANDLE manager;
	const char *directory; /* ends with a backslash */
	/* the dashboard's address; "" if the dashboard does not start automatically */
	const char *listen;
	/* the dashboard's allowed clients, in netsh syntax; "" means the local subnets */
	const char *clients;
	char said[LINE_BYTES]; /* the output of the last program, or why the action failed */
};

struct wide {
	wchar_t text[LINE_BYTES];
};

/* Formats a wide string. The result is empty if the text does not fit. */
__attribute__((format(__printf__, 1, 2))) static struct wide wide(const char *format, ...)
{
	char text[LINE_BYTES];
	struct wide result = {L""};
	va_list arguments;
	va_start(arguments, format);
	if (vsnprintf(text, sizeof text, format, arguments) < LINE_BYTES)
		(void)text_to_wide(text, result.text, LINE_BYTES);
	va_end(arguments);
	return result;
}

static void report(const struct setup *setup, INSTALLMESSAGE kind, const wchar_t *text)
{
	const MSIHANDLE record = MsiCreateRecord(2);
	/* Use field 2, because the first field of an error record is taken for the error number. */
	(void)MsiRecordSetStringW(record, 0, L"[2]");
	(void)MsiRecordSetStringW(record, 2, text);
	(void)MsiProcessMessage(setup->session, kind, record);
	(void)MsiCloseHandle(record);
}

static bool refuse(struct setup *setup, const char *why)
{
	(void)snprintf(setup->said, sizeof setup->said, "%s", why);
	return false;
}

static bool fail(struct setup *setup, const char *what)
{
	struct error error;
	(void)system_failure(&error, GetLastError(), "cannot %s", what);
	return refuse(setup, error.text);
}

/* Programs. */

/* Reads a program's output, replacing square brackets: the installer's log would take a [section]
 * for a property, and leave it out. */
static void read_output(struct setup *setup, HANDLE pipe)
{
	size_t length = 0;
	DWORD count = 0;
	for (char byte; ReadFile(pipe, &byte, 1, &count, NULL);)
		if (count == 1 && length < sizeof setup->said - 1)
			setup->said[length++] = byte == '[' ? '<' : byte == ']' ? '>' : byte;
	setup->said[length] = '\0';
}

/* Runs a command, and logs it with its output. Returns true if it exited with 0. */
static bool run(struct setup *setup, struct wide line)
{
	SECURITY_ATTRIBUTES inherited = {.nLength = sizeof inherited, .bInheritHandle = TRUE};
	STARTUPINFOW start = {.cb = sizeof start, .dwFlags = STARTF_USESTDHANDLES};
	PROCESS_INFORMATION made;
	HANDLE pipe = NULL;
	DWORD status = 1;
	report(setup, INSTALLMESSAGE_INFO, line.text);
	if (!CreatePipe(&pipe, &start.hStdOutput, &inherited, 0))
		return fail(setup, "create a pipe");
	start.hStdError = start.hStdOutput;
	const bool is_started = CreateProcessW(NULL, line.text, NULL, NULL, TRUE, CREATE_NO_WINDOW,
	                                       NULL, NULL, &start, &made) ||
	                        fail(setup, "start the program");
	CloseHandle(start.hStdOutput);
	if (is_started) {
		read_output(setup, pipe);
		(void)WaitForSingleObject(made.hProcess, INFINITE);
		(void)GetExitCodeProcess(made.hProcess, &status);
		CloseHandle(made.hThread);
		CloseHandle(made.hProcess);
	}
	CloseHandle(pipe);
	report(setup, INSTALLMESSAGE_INFO, wide("%s", setup->said).text);
	return status == 0;
}

static bool failoverd(struct setup *setup, const char *command, const char *options)
{
	struct error error;
	/* Check again, because a removal or a rollback has not run check_directory. */
	if (directory_check(setup->directory, &error) != CODE_OK)
		return refuse(setup, error.text);
	return run(setup, wide("\"%sfailoverd.exe\" %s%s", setup->directory, command, options));
}

/* Files. */

static bool exists(const char *path)
{
	return GetFileAttributesW(wide("%s", path).text) != INVALID_FILE_ATTRIBUTES;
}

/* Tries once to remove the entries that match the pattern, recursively and without following links.
 * Returns whether an entry may remain: one was found, or the path is too long to look for any. */
static bool remove_once(const wchar_t *directory, const wchar_t *pattern)
{
	wchar_t path[TEXT_PATH_UNITS];
	WIN32_FIND_DATAW entry;
	bool has_entry = false;
	if (wcslen(directory) + MAX_PATH + 2 > TEXT_PATH_UNITS)
		return true;
	(void)wide_format(path, TEXT_PATH_UNITS, L"%ls\\%ls", directory, pattern);
	HANDLE listing = FindFirstFileW(path, &entry);
	if (listing == INVALID_HANDLE_VALUE)
		return false;
	do {
		const bool is_directory = (entry.dwFileAttributes & FILE_ATTRIBUTE_DIRECTORY) != 0;
		if (wcscmp(entry.cFileName, L".") == 0 || wcscmp(entry.cFileName, L"..") == 0)
			continue;
		(void)wide_format(path, TEXT_PATH_UNITS, L"%ls\\%ls", directory, entry.cFileName);
		if (is_directory && (entry.dwFileAttributes & FILE_ATTRIBUTE_REPARSE_POINT) == 0)
			(void)remove_once(path, L"*");
		(void)(is_directory ? RemoveDirectoryW(path) : DeleteFileW(path));
		has_entry = true;
	} while (FindNextFileW(listing, &entry));
	FindClose(listing);
	return has_entry;
}

/* Removes the entries that match the pattern, and waits up to REMOVE_MS until they are gone: a
 * deleted file stays in its directory for as long as a virus scanner has it open (Microsoft,
 * "DeleteFileW"). Returns false if something remains. */
static bool remove_all(const wchar_t *directory, const wchar_t *pattern)
{
	const ULONGLONG end = GetTickCount64() + REMOVE_MS;
	while (remove_once(directory, pattern)) {
		if (GetTickCount64() >= end)
			return false;
		Sleep(REMOVE_PAUSE_MS);
	}
	return true;
}

/* Removes old program files. The file of a running guard stays, because scheduling its deletion for
 * the next boot would mark the host as needing a restart. */
static bool remove_old(struct setup *setup)
{
	(void)remove_once(wide("%s.", setup->directory).text, L"failoverd*.exe.*.old");
	return true;
}

/* A running program can be renamed, but not replaced. A copy takes its place, so the name is valid
 * whether or not the installation completes. */
static bool replace_by_copy(struct setup *setup, const char *name)
{
	const struct wide file = wide("%s%s.exe", setup->directory, name);
	const struct wide copy = wide("%s%s.exe.0.old", setup->directory, name);
	if (GetFileAttributesW(file.text) == INVALID_FILE_ATTRIBUTES)
		return true;
	if (!CopyFileW(file.text, copy.text, FALSE))
		return fail(setup, "copy the installed program");
	for (int i = 1; i < OLD_FILES_MAX; i++) {
		const struct wide old = wide("%s%s.exe.%d.old", setup->directory, name, i);
		if (!MoveFileW(file.text, old.text))
			continue;
		if (MoveFileW(copy.text, file.text))
			return true;
		(void)fail(setup, "rename the copy of the installed program");
		(void)MoveFileW(old.text, file.text);
		return false;
	}
	return fail(setup, "rename the installed program");
}

static bool set_aside(struct setup *setup)
{
	for (size_t i = 0; i < sizeof PROGRAMS / sizeof *PROGRAMS; i++)
		if (!replace_by_copy(setup, PROGRAMS[i]))
			return false;
	return remove_old(setup);
}

/* Finds the configuration directory. Returns false if it is missing, or if another user could
 * redirect deletions in it. */
static bool find_data(struct setup *setup, struct wide *directory)
{
	char path[FILE_PATH_BYTES];
	struct error error;
	file_directory_of(platform_places()->config, path);
	*directory = wide("%s", path);
	return exists(path) &&
	       (directory_check(path, &error) == CODE_OK || refuse(setup, error.text));
}

static bool remove_logs(struct setup *setup)
{
	struct wide data;
	if (find_data(setup, &data)) {
		(void)remove_all(data.text, L"failoverd*.log");
		(void)remove_all(data.text, L"run");
	}
	return true;
}

/* Deletes configuration and state. This is not the default: a reinstalled member needs its key, and
 * its state holds promises. */
static bool purge(struct setup *setup)
{
	struct wide data;
	if (!find_data(setup, &data))
		/* no error means that the directory is gone already */
		return setup->said[0] == '\0';
	if (!remove_all(data.text, L"*"))
		return refuse(setup,
		              "cannot delete every file in ProgramData\\failoverd: close the "
		              "programs that have a file open there, then delete the directory");
	(void)RemoveDirectoryW(data.text);
	return true;
}

/* The firewall. The daemon's rules name no port, because the configuration chooses it later. A host
 * may have another firewall, so a failure is only logged; `check` reports a closed port. */

static void change_rule(struct setup *setup, const char *verb, const char *program,
                        const char *more)
{
	char system32[MAX_PATH];
	if (GetSystemDirectoryA(system32, sizeof system32) > 0)
		(void)run(setup,
		          wide("\"%s\\netsh.exe\" advfirewall firewall %s rule name=failoverd "
		               "dir=in program=\"%s%s.exe\"%s",
		               system32, verb, setup->directory, program, more));
}

/* The dashboard asks for no password, so its rule names the addresses that may connect. */
static bool open_firewall(struct setup *setup)
{
	static const char allowed[] =
	    "0123456789.:/-,abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
	const char *colon = strrchr(setup->listen, ':');
	const char *clients = setup->clients[0] != '\0' ? setup->clients : "LocalSubnet";
	char dashboard[CLIENTS_BYTES + 64];

	if (clients[strspn(clients, allowed)] != '\0' || strlen(clients) >= CLIENTS_BYTES)
		return refuse(setup,
		              "DASHBOARD_CLIENTS is not a list of addresses: separate them by "
		              "commas without blanks, as in 10.1.0.0/16,10.2.0.5");
	change_rule(setup, "add", PROGRAM_DAEMON, " action=allow protocol=UDP");
	change_rule(setup, "add", PROGRAM_DAEMON, " action=allow protocol=TCP");
	change_rule(setup, "add", PROGRAM_TOOLS, " action=allow protocol=TCP");
	if (colon != NULL) {
		(void)snprintf(dashboard, sizeof dashboard,
		               " action=allow protocol=TCP localport=%lu remoteip=%s",
		               strtoul(colon + 1, NULL, 10), clients);
		change_rule(setup, "add", PROGRAM_WEB, dashboard);
	}
	return true;
}

static bool close_firewall(struct setup *setup)
{
	for (size_t i = 0; i < sizeof PROGRAMS / sizeof *PROGRAMS; i++)
		change_rule(setup, "delete", PROGRAMS[i], "");
	return true;
}

/* The daemon's service. */

/* Returns the status of a service. The state is 0 if there is no such service. */
static SERVICE_STATUS_PROCESS status_of(const struct setup *setup, const wchar_t *name)
{
	SERVICE_STATUS_PROCESS status = {0};
	DWORD size = 0;
	SC_HANDLE service = OpenServiceW(setup->manager, name, SERVICE_QUERY_STATUS);
	if (service != NULL) {
		(void)QueryServiceStatusEx(service, SC_STATUS_PROCESS_INFO, (BYTE *)&status,
		                           sizeof status, &size);
		CloseServiceHandle(service);
	}
	return status;
}

/* Reads the command line of the failoverd service. Returns false if the service is not
 * installed. */
static bool read_command_line(char line[LINE_BYTES])
{
	struct wide value;
	DWORD size = sizeof value.text;
	return RegGetValueW(HKEY_LOCAL_MACHINE, L"SYSTEM\\CurrentControlSet\\Services\\failoverd",
	                    L"ImagePath", RRF_RT_REG_SZ, NULL, value.text,
	                    &size) == ERROR_SUCCESS &&
	       text_from_wide(value.text, line, LINE_BYTES);
}

/* Runs a failoverd command with the file and directory options that `service install` gave the
 * service. */
static bool failoverd_as_service(struct setup *setup, const char *command)
{
	char line[LINE_BYTES];
	char *options = read_command_line(line) ? strstr(line, " --config ") : NULL;
	char *rest = options != NULL ? strstr(options, " --log-level ") : NULL;
	if (rest != NULL)
		*rest = '\0';
	return failoverd(setup, command, options != NULL ? options : "");
}

/* Checks the installation directory. Nothing is written to it or run from it before this check. */
static bool check_directory(struct setup *setup)
{
	char line[LINE_BYTES], path[LINE_BYTES];
	struct error error;
	(void)snprintf(path, sizeof path, "%sfailoverd.exe", setup->directory);
	if (read_command_line(line) && _strnicmp(line + (line[0] == '"'), path, strlen(path)) != 0)
		return refuse(setup,
		              "the service failoverd runs a program in another directory: "
		              "give that as INSTALLDIR, or run `failoverd service uninstall`");
	(void)snprintf(path, sizeof path, "%s.", setup->directory);
	return platform_install_directory(path, &error) == CODE_OK || refuse(setup, error.text);
}

static bool add_service(struct setup *setup)
{
	const struct platform_places *places = platform_places();
	if (!failoverd(setup, "service install", ""))
		return false;
	if (!exists(places->config) || !exists(places->key) ||
	    failoverd(setup, "service start", ""))
		return true;
	/* log the reason now, since the rollback removes the program */
	(void)failoverd(setup, "check", "");
	return false;
}

static bool reload(struct setup *setup)
{
	return status_of(setup, DAEMON).dwCurrentState == SERVICE_STOPPED ||
	       failoverd_as_service(setup, "reload --keep-config");
}

/* Stops and removes the service, even if the program file is missing. */
static bool remove_service(struct setup *setup)
{
	struct error error;
	const enum code code = platform_stop_service(span_ms(HANDOVER_MS), &error);
	if (code != CODE_OK && code != CODE_NOT_FOUND)
		return refuse(setup, error.text);
	(void)failoverd_as_service(setup, "cleanup");
	return code == CODE_NOT_FOUND || failoverd(setup, "service uninstall", "") ||
	       platform_uninstall(&error) == CODE_OK || refuse(setup, error.text);
}

/* The dashboard's service. */

static bool add_dashboard(struct setup *setup)
{
	const bool is_wanted = setup->listen[0] != '\0';
	wchar_t text[] = L"Dashboard, metrics and health checks of failoverd";
	wchar_t only[] = L"SeChangeNotifyPrivilege\0"; /* excludes the privilege to impersonate */
	SERVICE_DESCRIPTIONW description = {text};
	SERVICE_REQUIRED_PRIVILEGES_INFOW privileges = {only};
	SC_ACTION restart = {SC_ACTION_RESTART, RESTART_MS};
	SERVICE_FAILURE_ACTIONSW recovery = {.cActions = 1, .lpsaActions = &restart};
	const struct wide line = wide("\"%sfailoverd-web.exe\"%s%s", setup->directory,
	                              is_wanted ? " --listen " : "", setup->listen);
	SC_HANDLE service = CreateServiceW(
	    setup->manager, DASHBOARD, DASHBOARD, SERVICE_ALL_ACCESS, SERVICE_WIN32_OWN_PROCESS,
	    is_wanted ? SERVICE_AUTO_START : SERVICE_DEMAND_START, SERVICE_ERROR_NORMAL, line.text,
	    NULL, NULL, NULL, L"NT SERVICE\\failoverd-web", NULL);
	if (service == NULL)
		return fail(setup, "create the service failoverd-web");
	(void)ChangeServiceConfig2W(service, SERVICE_CONFIG_DESCRIPTION, &description);
	(void)ChangeServiceConfig2W(service, SERVICE_CONFIG_REQUIRED_PRIVILEGES_INFO, &privileges);
	(void)ChangeServiceConfig2W(service, SERVICE_CONFIG_FAILURE_ACTIONS, &recovery);
	CloseServiceHandle(service);
	return true;
}

/* Adds the dashboard's account to the group that may read the status. Without that group the
 * dashboard reports that access is denied. */
static bool add_readers(struct setup *setup)
{
	wchar_t name[] = L"failoverd-web", comment[] = L"May read the status of failoverd";
	wchar_t account[] = L"NT SERVICE\\failoverd-web";
	LOCALGROUP_INFO_1 group = {name, comment};
	LOCALGROUP_MEMBERS_INFO_3 member = {account};
	(void)NetLocalGroupAdd(NULL, 1, (BYTE *)&group, NULL);
	const DWORD result = NetLocalGroupAddMembers(NULL, name, 3, (BYTE *)&member, 1);
	report(setup, INSTALLMESSAGE_INFO,
	       wide("result of adding the dashboard's account to the group failoverd-web: %s",
	            text_reason(result).text)
	           .text);
	return true;
}

static bool start_dashboard(struct setup *setup)
{
	SC_HANDLE service = OpenServiceW(setup->manager, DASHBOARD, SERVICE_START);
	const bool is_started =
	    (service != NULL && StartServiceW(service, 0, NULL)) ||
	    fail(setup, "start failoverd-web, which needs a free ADDRESS:PORT as DASHBOARD");
	if (service != NULL)
		CloseServiceHandle(service);
	return is_started;
}

/* Stops the dashboard and waits for its process, which holds the port and the program file. Returns
 * false if the dashboard was not running. */
static bool stop_dashboard(const struct setup *setup)
{
	SERVICE_STATUS status;
	SC_HANDLE service = OpenServiceW(setup->manager, DASHBOARD, SERVICE_STOP);
	if (service == NULL)
		return false;
	HANDLE process = OpenProcess(SYNCHRONIZE, FALSE, status_of(setup, DASHBOARD).dwProcessId);
	const bool was_running = ControlService(service, SERVICE_CONTROL_STOP, &status);
	if (process != NULL) {
		(void)WaitForSingleObject(process, was_running ? STOP_MS : 0);
		CloseHandle(process);
	}
	CloseServiceHandle(service);
	return was_running;
}

static bool remove_dashboard(struct setup *setup)
{
	(void)stop_dashboard(setup);
	SC_HANDLE service = OpenServiceW(setup->manager, DASHBOARD, DELETE);
	if (service != NULL) {
		(void)DeleteService(service);
		CloseServiceHandle(service);
	}
	return true;
}

/* Restarts the dashboard and removes old files. The new worker is already running, so a failure
 * here must not cause a rollback. */
static bool finish_upgrade(struct setup *setup)
{
	if (stop_dashboard(setup) && !start_dashboard(setup))
		report(setup, INSTALLMESSAGE_WARNING, wide("%s", setup->said).text);
	return remove_old(setup);
}

static bool act(struct setup *setup, const char *name)
{
	static const struct {
		const char *name;
		bool (*run)(struct setup *setup);
	} actions[] = {
	    {"add_dashboard", add_dashboard},
	    {"add_readers", add_readers},
	    {"add_service", add_service},
	    {"check_directory", check_directory},
	    {"close_firewall", close_firewall},
	    {"finish_upgrade", finish_upgrade},
	    {"open_firewall", open_firewall},
	    {"purge", purge},
	    {"reload", reload},
	    {"remove_dashboard", remove_dashboard},
	    {"remove_logs", remove_logs},
	    {"remove_old", remove_old},
	    {"remove_service", remove_service},
	    {"set_aside", set_aside},
	    {"start_dashboard", start_dashboard},
	};
	for (size_t i = 0; i < sizeof actions / sizeof *actions; i++)
		if (strcmp(name, actions[i].name) == 0)
			return actions[i].run(setup);
	return refuse(setup, "internal error: the MSI package requests an unknown custom action");
}

/* Terminates `text` at its first '|', and returns the text after it. */
static char *cut(char *text)
{
	char *rest = text + strcspn(text, "|");
	if (*rest != '\0')
		*rest++ = '\0';
	return rest;
}

/* The entry point of all custom actions. The CustomActionData is
 * ACTION|DIRECTORY|LISTEN|CLIENTS. */
__attribute__((dllexport)) UINT WINAPI msi_action(MSIHANDLE session);

UINT WINAPI msi_action(MSIHANDLE session)
{
	wchar_t value[TEXT_PATH_UNITS];
	char data[TEXT_PATH_UNITS];
	DWORD size = TEXT_PATH_UNITS;
	if (MsiGetPropertyW(session, L"CustomActionData", value, &size) != ERROR_SUCCESS ||
	    !text_from_wide(value, data, sizeof data))
		return ERROR_INSTALL_FAILURE;
	char *directory = cut(data), *listen = cut(directory);
	struct setup setup = {
	    .session = session, .directory = directory, .listen = listen, .clients = cut(listen)};
	setup.manager = OpenSCManagerW(NULL, NULL, SC_MANAGER_CREATE_SERVICE);
	const bool is_done =
	    setup.manager != NULL ? act(&setup, data) : fail(&setup, "open the service manager");
	if (setup.manager != NULL)
		CloseServiceHandle(setup.manager);
	if (!is_done)
		report(&setup, INSTALLMESSAGE_ERROR, wide("%s", setup.said).text);
	return is_done ? ERROR_SUCCESS : ERROR_INSTALL_FAILURE;
}
