/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Writes and reads lists of connections, and builds tickle ACKs. No I/O.
 */
#include "daemon/resource/address/connection_list.h"

#include <assert.h>
#include <string.h>

#include "daemon/base/internet_checksum.h"
#include "proto/wire/query.h"

enum { PORTS_BYTES = 4, COUNT_BYTES = 4, PROTOCOL_TCP = 6, FLAG_ACK = 0x10, WINDOW = 1024 };

static_assert(CONNECTIONS_MAX * (ADDRESS_BYTES + PORTS_BYTES) +
                      CONFIG_RESOURCES_MAX * (1 + ADDRESS_BYTES + COUNT_BYTES) <=
                  REPLY_BYTES_MAX,
              "the longest list fits a document");

static size_t width_of(uint8_t family)
{
	return family == ADDRESS_IPV4 ? ADDRESS_BYTES_V4 : ADDRESS_BYTES;
}

static void put_16(uint8_t *bytes, size_t value)
{
	bytes[0] = (uint8_t)(value >> 8);
	bytes[1] = (uint8_t)value;
}

static uint16_t get_16(const uint8_t *bytes)
{
	return (uint16_t)(bytes[0] << 8 | bytes[1]);
}

size_t connection_entry_bytes(uint8_t family)
{
	return width_of(family) + PORTS_BYTES;
}

void connection_entry_add(struct buffer *entries, const struct connection *connection)
{
	const size_t width = width_of(connection->local.family);
	uint8_t entry[ADDRESS_BYTES + PORTS_BYTES];
	memcpy(entry, connection->remote.bytes, width);
	put_16(entry + width, connection->remote_port);
	put_16(entry + width + 2, connection->local_port);
	buffer_add_bytes(entries, entry, width + PORTS_BYTES);
}

struct connection connection_entry(const struct connection_section *section, size_t index)
{
	assert(index < section->count);
	const size_t width = width_of(section->address.family);
	const uint8_t *entry = section->entries + index * (width + PORTS_BYTES);
	struct connection connection = {.local = section->address,
	                                .remote.family = section->address.family,
	                                .remote_port = get_16(entry + width),
	                                .local_port = get_16(entry + width + 2)};
	memcpy(connection.remote.bytes, entry, width);
	return connection;
}

void connection_section_add(struct buffer *document, const struct connection_section *section)
{
	const size_t width = width_of(section->address.family);
	uint8_t head[1 + ADDRESS_BYTES + COUNT_BYTES] = {width == ADDRESS_BYTES ? 6 : 4};
	memcpy(head + 1, section->address.bytes, width);
	put_16(head + 1 + width, section->count >> 16);
	put_16(head + 3 + width, section->count);
	buffer_add_bytes(document, head, 1 + width + COUNT_BYTES);
	if (section->count > 0)
		buffer_add_bytes(document, section->entries,
		                 section->count * (width + PORTS_BYTES));
}

bool connection_section_next(const uint8_t *document, size_t length, size_t *at,
                             struct connection_section *section)
{
	if (*at >= length || (document[*at] != 4 && document[*at] != 6))
		return false;
	const uint8_t *head = document + *at;
	const uint8_t family = head[0] == 4 ? ADDRESS_IPV4 : ADDRESS_IPV6;
	const size_t width = width_of(family), head_bytes = 1 + width + COUNT_BYTES;
	if (length - *at < head_bytes)
		return false;
	const size_t count = (size_t)get_16(head + 1 + width) << 16 | get_16(head + 3 + width);
	if (count > CONNECTIONS_MAX || count * (width + PORTS_BYTES) > length - *at - head_bytes)
		return false;
	*section = (struct connection_section){
	    .address.family = family, .count = count, .entries = head + head_bytes};
	memcpy(section->address.bytes, head + 1, width);
	*at += head_bytes + count * (width + PORTS_BYTES);
	return true;
}

/* Builds a tickle ACK. One checksum computation serves IPv4 and IPv6: their pseudo-headers have the
 * same sum apart from the addresses (RFC 9293, 3.1; RFC 8200, 8.1), and the unused bytes of an IPv4
 * address are zero. */
void connection_tickle(const struct connection *connection, uint8_t segment[SEGMENT_BYTES])
{
	memset(segment, 0, SEGMENT_BYTES);
	put_16(segment, connection->local_port);
	put_16(segment + 2, connection->remote_port);
	segment[12] = SEGMENT_BYTES / 4 << 4;
	segment[13] = FLAG_ACK;
	put_16(segment + 14, WINDOW);
	const uint32_t pseudo_header = internet_sum(connection->local.bytes, ADDRESS_BYTES) +
	                               internet_sum(connection->remote.bytes, ADDRESS_BYTES) +
	                               PROTOCOL_TCP + SEGMENT_BYTES;
	internet_checksum_put(segment + 16, pseudo_header + internet_sum(segment, SEGMENT_BYTES));
}
