#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: once a killed process has ended, its UDP port is free.
# Actual: in wine, a process that is killed inside sendto leaves the port bound until wineserver
# ends. A send is two requests to wineserver. Between them it holds a reference to the socket and is
# marked as terminated, so the end of the process does not cancel it (send_socket in server/sock.c,
# cancel_async in server/async.c). A process that is killed while it waits for a datagram leaves
# nothing. The remedy is to kill a process only while it waits.
# Seen with wine 8.0~repack-4 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_wine

cat >try.c <<'TXT'
#include <stdio.h>
#include <stdlib.h>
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
		/* The time is the subject: the kill has to hit an arbitrary moment of the calls. */
		Sleep(20);
		TerminateProcess(child.hProcess, 1);
		WaitForSingleObject(child.hProcess, INFINITE);
	}
	/* The time is the subject: a port must stay bound, and not just be released late. */
	Sleep(5000);
	for (int i = 0; i < 2 * RUNS; i++)
		kept[i % 2] += bound(FIRST_PORT + i) == INVALID_SOCKET;
	printf("still bound, of %d each: %d of receivers, %d of senders\n", RUNS, kept[0], kept[1]);
	return kept[0] != 0 || kept[1] == 0;
}
TXT
compile -o try.exe try.c -lws2_32
wine try.exe </dev/null 2>/dev/null
