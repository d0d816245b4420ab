/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The sockets of the `ping` probe, which are opened before the probe's process drops its
 * privileges.
 */
#pragma once

enum { PING_ICMP, PING_ICMPV6, PING_ARP, PING_SOCKETS };
/* The ping probe inherits its sockets in the order PING_ICMP, PING_ICMPV6, PING_ARP, starting at
 * this descriptor. */
enum { PING_FIRST_FD = 3 };

/* Returns whether the NULL-terminated `words` are the command line of a ping probe. */
bool ping_is_command(const char *const *words);
/* Opens a close-on-exec socket of this kind, or returns -1 with errno. Safe between fork and
 * exec. */
int ping_open_socket(unsigned kind);
