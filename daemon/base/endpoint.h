/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Converts configured addresses to socket addresses. Does no I/O.
 */
#pragma once

#include <stdint.h>
#include <uv.h>

#include "config/address.h"
#include "proto/wire/roaming.h"

void endpoint_fill(struct sockaddr_storage *out, const struct address *address, uint16_t port);
/* These convert between the forms of an address and its port. A socket address that is neither IPv4
 * nor IPv6 gives an endpoint that is all zero. */
struct udp_endpoint endpoint_at(const struct address *address, uint16_t port);
struct udp_endpoint endpoint_of_socket(const struct sockaddr *from);
struct address endpoint_address(const struct udp_endpoint *endpoint);
void endpoint_to_socket(struct sockaddr_storage *out, const struct udp_endpoint *endpoint);

struct endpoint_string {
	char text[ADDRESS_TEXT_BYTES + sizeof "[]:65535"];
};
/* Formats the endpoint, for example as "192.0.2.1:7360" or "[2001:db8::1]:7360". */
struct endpoint_string endpoint_string(const struct udp_endpoint *endpoint);

/* Whether `from` is this address, at any port. */
bool endpoint_is_at(const struct sockaddr *from, const struct address *address);
