/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The checksum of IP, ICMP and TCP (RFC 1071).
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* The sum of the 16-bit words of a part of a packet. `length` is even. */
static inline uint32_t internet_sum(const uint8_t *bytes, size_t length)
{
	uint32_t sum = 0;
	for (size_t i = 0; i < length; i += 2)
		sum += (uint32_t)bytes[i] << 8 | bytes[i + 1];
	return sum;
}

/* Fills in a checksum field. `sum` is the total of internet_sum over all parts of the packet, taken
 * while the field was zero. */
static inline void internet_checksum_put(uint8_t field[2], uint32_t sum)
{
	while (sum > UINT16_MAX)
		sum = (sum & UINT16_MAX) + (sum >> 16);
	field[0] = (uint8_t)(~sum >> 8);
	field[1] = (uint8_t)~sum;
}
