#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Expected: a UDP socket that is bound to 127.0.0.2 sends from that address, so several members of a
# cluster can run on one loopback interface.
# Actual: in wine bind succeeds, but the datagrams come from 127.0.0.1. The remedy is to expect
# every peer at 127.0.0.1, with a port of its own.
# Seen with wine 8.0~repack-4 of Debian 12.
# shellcheck source=tests/real/assumptions/common.sh
. "$(dirname "$0")/common.sh"
need_wine

cat >try.c <<'TXT'
#include <stdio.h>
#include <winsock2.h>

int main(void)
{
	WSADATA data;
	WSAStartup(MAKEWORD(2, 2), &data);
	SOCKET in = socket(AF_INET, SOCK_DGRAM, 0), out = socket(AF_INET, SOCK_DGRAM, 0);
	struct sockaddr_in to = {.sin_family = AF_INET}, from = to;
	int size = sizeof to;
	char byte = 0;
	to.sin_addr.s_addr = inet_addr("127.0.0.1");
	from.sin_addr.s_addr = inet_addr("127.0.0.2");
	if (bind(in, (void *)&to, size) != 0 || bind(out, (void *)&from, size) != 0 ||
	    getsockname(in, (void *)&to, &size) != 0 ||
	    sendto(out, &byte, 1, 0, (void *)&to, size) != 1 ||
	    recvfrom(in, &byte, 1, 0, (void *)&from, &size) != 1)
		return 1;
	printf("bound to 127.0.0.2, sent from %s\n", inet_ntoa(from.sin_addr));
	return 0;
}
TXT
compile -o try.exe try.c -lws2_32
wine try.exe </dev/null >out 2>/dev/null
said=$(tr -d '\r' <out)
echo "$said"
[ "$said" = "bound to 127.0.0.2, sent from 127.0.0.1" ]
