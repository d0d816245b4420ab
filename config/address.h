/* SPDX-License-Identifier: Apache-2.0 */
/*
 * IP addresses as bytes and as text, independent of the operating system. Host names are never
 * resolved.
 */
#pragma once

#include <stdint.h>

#include "proto/base/ip_address.h"

enum {
	ADDRESS_TEXT_BYTES = 46, /* the longest address as text, with its terminating zero */
	MAC_ADDRESS_BYTES = 6,   /* the size of a MAC address */
};

/* Parses dotted decimal without leading zeros, or IPv6. On failure *address is undefined. */
bool address_read(const char *text, struct address *address);

/* Parses the address in the host part of a URL: "10.0.0.1" or "[::1]", which a port or a path may
 * follow. */
bool address_read_authority(const char *text, struct address *address);

/* Returns true for a loopback address, which only the host itself can reach. */
bool address_is_loopback(const struct address *address);

/* Returns true if the address is in fe80::/10, and so means a different host on every link. */
bool address_is_link_local(const struct address *address);

/* Writes the address as text, IPv6 as in RFC 5952. The address family must be valid. */
void address_format(const struct address *address, char out[ADDRESS_TEXT_BYTES]);
/* An address as text, returned by value. Unless the struct is stored, the text is valid only to the
 * end of the expression. */
struct address_string {
	char text[ADDRESS_TEXT_BYTES];
};
struct address_string address_string(const struct address *address);
