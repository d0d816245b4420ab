/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sockets of the probe `ping`, which are opened for it before its process loses its rights.
 */
#pragma once

#include <stdbool.h>

enum { PING_ICMP, PING_ICMPV6, PING_ARP, PING_SOCKETS };
/* The probe inherits them in that order, from this descriptor on. */
enum { PING_FIRST_FD = 3 };

/* Whether these words, NULL-terminated, are the command of such a probe. */
bool ping_is_command(const char *const *words);
/* A close-on-exec socket of that kind, or -1 and errno. Safe between fork and exec. */
int ping_open_socket(unsigned kind);
