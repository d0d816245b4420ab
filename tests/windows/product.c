/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The stand-in for the products of failoverd-guide-*(7).
 *
 *   serve FILE NODE PORT   a service that accepts connections, and keeps appending to the file
 *   account SERVICE NAME   changes the account of a service, which the sc.exe of wine cannot
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <winsock2.h>

enum { BEAT_MS = 10, LINE_BYTES = 64 };

static DWORD WINAPI on_control(DWORD control, DWORD type, void *data, void *stop)
{
	(void)type;
	(void)data;
	if (control == SERVICE_CONTROL_STOP)
		(void)SetEvent(stop);
	return NO_ERROR;
}

static DWORD WINAPI accept_all(void *port)
{
	const struct sockaddr_in address = {.sin_family = AF_INET,
	                                    .sin_port = htons((u_short)strtoul(port, NULL, 10))};
	WSADATA unused;
	(void)WSAStartup(MAKEWORD(2, 2), &unused);
	const SOCKET server = socket(AF_INET, SOCK_STREAM, 0);
	const BOOL yes = TRUE;
	(void)setsockopt(server, SOL_SOCKET, SO_REUSEADDR, (const char *)&yes, sizeof yes);
	if (bind(server, (const struct sockaddr *)&address, sizeof address) != 0 ||
	    listen(server, SOMAXCONN) != 0)
		ExitProcess(1);
	for (;;)
		(void)closesocket(accept(server, NULL, NULL));
	return 0;
}

static void WINAPI serve(DWORD count, char **words)
{
	SERVICE_STATUS status = {.dwServiceType = SERVICE_WIN32_OWN_PROCESS,
	                         .dwCurrentState = SERVICE_RUNNING,
	                         .dwControlsAccepted = SERVICE_ACCEPT_STOP};
	char line[LINE_BYTES];
	DWORD written;
	HANDLE stop = CreateEventA(NULL, TRUE, FALSE, NULL);
	HANDLE file = CreateFileA(__argv[2], FILE_APPEND_DATA, FILE_SHARE_READ | FILE_SHARE_WRITE,
	                          NULL, OPEN_ALWAYS, 0, NULL);
	SERVICE_STATUS_HANDLE handle = RegisterServiceCtrlHandlerExA(words[0], on_control, stop);
	/* All lines have one length: see tests/real/mixed/instances.py. */
	const int length = snprintf(line, sizeof line, "%-9s %010lu.%010lu\n", __argv[3],
	                            GetCurrentProcessId(), GetTickCount());
	(void)count;
	(void)CreateThread(NULL, 0, accept_all, __argv[4], 0, NULL);
	(void)SetServiceStatus(handle, &status);
	while (WriteFile(file, line, (DWORD)length, &written, NULL) &&
	       WaitForSingleObject(stop, BEAT_MS) == WAIT_TIMEOUT)
		;
	status.dwCurrentState = SERVICE_STOPPED;
	(void)SetServiceStatus(handle, &status);
}

static int set_account(const char *name, const char *account)
{
	SC_HANDLE service = OpenServiceA(OpenSCManagerA(NULL, NULL, SC_MANAGER_CONNECT), name,
	                                 SERVICE_CHANGE_CONFIG);
	return !ChangeServiceConfigA(service, SERVICE_NO_CHANGE, SERVICE_NO_CHANGE,
	                             SERVICE_NO_CHANGE, NULL, NULL, NULL, NULL, account, NULL,
	                             NULL);
}

int main(int count, char **words)
{
	char name[] = "";
	const SERVICE_TABLE_ENTRYA table[] = {{name, serve}, {NULL, NULL}};
	if (count == 5 && strcmp(words[1], "serve") == 0)
		return !StartServiceCtrlDispatcherA(table);
	if (count == 4 && strcmp(words[1], "account") == 0)
		return set_account(words[2], words[3]);
	return 2;
}
