/* SPDX-License-Identifier: Apache-2.0 */
/*
 * IP addresses as bytes. config/address.h turns them into text and back.
 */
#pragma once

#include <stdint.h>
#include <string.h>

/* The address families. daemon/platform asserts that they match its system, or translates them. */
enum address_family { ADDRESS_IPV4 = 2, ADDRESS_IPV6 = 10 };

enum { ADDRESS_BYTES = 16, ADDRESS_BYTES_V4 = 4 };

/* An IPv4 or IPv6 address without a port. */
struct address {
	uint8_t family;               /* an enum address_family */
	uint8_t bytes[ADDRESS_BYTES]; /* network order; IPv4 uses the first 4, the rest are zero */
};

static inline bool address_is_same(const struct address *a, const struct address *b)
{
	return memcmp(a, b, sizeof *a) == 0;
}
