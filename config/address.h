/* SPDX-License-Identifier: Apache-2.0 */
/*
 * IP addresses as bytes and as text, independent of the operating system. Host names are never
 * resolved.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* daemon/platform asserts or translates these for its system. */
enum address_family { ADDRESS_IPV4 = 2, ADDRESS_IPV6 = 10 };

enum {
	ADDRESS_BYTES = 16,
	ADDRESS_BYTES_V4 = 4,
	ADDRESS_TEXT_BYTES = 46, /* the longest text of one, with its zero */
	STATION_BYTES = 6,       /* a MAC address */
};

/* An IPv4 or IPv6 address without a port. */
struct address {
	uint8_t family;               /* an address_family */
	uint8_t bytes[ADDRESS_BYTES]; /* network order; the first 4 for IPv4, the others zero */
};

/* Parses dotted decimal without leading zeros, or IPv6. On failure *address is undefined. */
bool address_read(const char *text, struct address *address);

/* The same for the host of a URL: "10.0.0.1" or "[::1]", which a port or a path may follow. */
bool address_read_authority(const char *text, struct address *address);

/* Whether only the host itself can reach it. */
bool address_is_loopback(const struct address *address);

/* Whether it is in fe80::/10, and so means another host on every link. */
bool address_is_link_local(const struct address *address);

/* Prints IPv6 as in RFC 5952. The family must be valid. */
void address_format(const struct address *address, char out[ADDRESS_TEXT_BYTES]);
/* The same as a value. Unless it is stored, its text lasts to the end of the expression. */
struct address_string {
	char text[ADDRESS_TEXT_BYTES];
};
struct address_string address_string(const struct address *address);
