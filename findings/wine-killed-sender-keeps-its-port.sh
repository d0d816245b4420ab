#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Guess: once a killed process has ended, its UDP port is free.
# Behaviour: in wine, a process that is killed inside sendto leaves the port bound until wineserver
# ends. A send is two requests to wineserver. Between them it holds a reference to the socket and is
# marked as terminated, so the end of the process does not cancel it (send_socket in server/sock.c,
# cancel_async in server/async.c). A process that is killed while it waits for a datagram leaves
# nothing. What helps is to kill a process only while it waits.
# Seen 2026-12-29 with wine 8.0~repack-4 and gcc-mingw-w64-x86-64 12.2.0-14+25.2 of Debian 12.
set -eu

{ command -v wine && command -v x86_64-w64-mingw32-gcc; } >/dev/null ||
	apt-get install -y -qq --no-install-recommends wine=8.0~repack-4 wine64=8.0~repack-4 \
		gcc-mingw-w64-x86-64=12.2.0-14+25.2 >/dev/null

work=$(mktemp -d)
export WINEPREFIX="$work/prefix" WINEARCH=win64 WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml='
unset DISPLAY
trap 'wineserver -k >/dev/null 2>&1 || true; rm -rf "$work"' EXIT

cat >"$work/try.c" <<'TXT'
#include <stdio.h>
#include <winsock2.h>

enum { RUNS = 20, FIRST_PORT = 23400 };

static struct sockaddr_in at;

static SOCKET bound(int port)
{
	SOCKET made = socket(AF_INET, SOCK_DGRAM, 0);
	at = (struct sockaddr_in){AF_INET, htons(port), {.s_addr = htonl(INADDR_LOOPBACK)}};
	return bind(made, (void *)&at, sizeof at) == 0 ? made : INVALID_SOCKET;
}

int main(int argc, char **argv)
{
	WSADATA data;
	char line[MAX_PATH + 16];
	int kept[2] = {0};
	WSAStartup(MAKEWORD(2, 2), &data);
	HANDLE ready = CreateEventA(NULL, FALSE, FALSE, "ready");
	if (argc > 1) {
		const SOCKET own = bound(atoi(argv[1]));
		SetEvent(ready);
		while (atoi(argv[1]) % 2)
			sendto(own, "x", 1, 0, (void *)&at, sizeof at);
		return recv(own, line, 1, 0);
	}
	for (int i = 0; i < 2 * RUNS; i++) {
		STARTUPINFOA startup = {sizeof startup};
		PROCESS_INFORMATION child;
		snprintf(line, sizeof line, "\"%s\" %d", argv[0], FIRST_PORT + i);
		if (!CreateProcessA(NULL, line, NULL, NULL, FALSE, 0, NULL, NULL, &startup, &child))
			return 1;
		WaitForSingleObject(ready, INFINITE);
		Sleep(20);
		TerminateProcess(child.hProcess, 1);
		WaitForSingleObject(child.hProcess, INFINITE);
	}
	Sleep(5000);
	for (int i = 0; i < 2 * RUNS; i++)
		kept[i % 2] += bound(FIRST_PORT + i) == INVALID_SOCKET;
	printf("still bound, of %d each: %d of receivers, %d of senders\n", RUNS, kept[0], kept[1]);
	return kept[0] != 0 || kept[1] == 0;
}
TXT
x86_64-w64-mingw32-gcc -o "$work/try.exe" "$work/try.c" -lws2_32
wineboot --init </dev/null >/dev/null 2>&1
wine "$work/try.exe" </dev/null 2>/dev/null
