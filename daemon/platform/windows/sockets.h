/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Converts between configured addresses and those of Windows, whose number for IPv6 differs, and
 * explains a bind that has failed.
 */
#pragma once

#include <winsock2.h>
#include <ws2ipdef.h>

#include <stdbool.h>

#include "config/config.h"

ADDRESS_FAMILY sockaddr_family(uint8_t family);
/* Returns the length of what is in `out`. */
int sockaddr_fill(const struct address *address, uint16_t port, SOCKADDR_INET *out);
/* False: of another family. */
bool sockaddr_read(const SOCKADDR_INET *from, struct address *address);

/* Describes the error of Winsock with which a UDP port could not be bound. CODE_EXISTS: the port is
 * taken. CODE_NOT_FOUND: the address is not on this host. */
enum code socket_bind_error(const struct address *address, uint16_t port, int reason,
                            struct error *error);
