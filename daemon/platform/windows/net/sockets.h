/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Converts between configured addresses and Windows socket addresses, which number the IPv6 family
 * differently, and explains a failed bind.
 */
#pragma once

#include <winsock2.h>
#include <ws2ipdef.h>

#include "config/config.h"

ADDRESS_FAMILY sockaddr_family(uint8_t family);
/* Fills in a socket address, and returns its length. */
int sockaddr_fill(const struct address *address, uint16_t port, SOCKADDR_INET *out);
/* Converts a socket address. Returns false if it is neither IPv4 nor IPv6. */
bool sockaddr_read(const SOCKADDR_INET *from, struct address *address);

/* Describes the Winsock error of a failed UDP bind. Returns CODE_EXISTS if the port is taken, and
 * CODE_NOT_FOUND if the address is not on this host. */
enum code socket_bind_error(const struct address *address, uint16_t port, int reason,
                            struct error *error);
