/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The document in which an owner lists the TCP connections of its addresses, and the segment that
 * tickles one of them. The document is a sequence of sections; integers are big-endian.
 *
 *   section   1 IP version (4 or 6)   4 or 16 the role's address   4 number of entries
 *   entry     4 or 16 the peer's address   2 the peer's port   2 the port on the role's address
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "daemon/base/buffer.h"
#include "daemon/platform/connections.h"

/* Of all addresses of a node together; so many over IPv6 still fit a document. */
enum { CONNECTIONS_MAX = 25000 };

struct connection_section {
	struct address address;
	size_t count;
	const uint8_t *entries; /* borrowed */
};

size_t connection_entry_bytes(uint8_t family);
/* Appends an entry for the section of its local address. */
void connection_entry_add(struct buffer *entries, const struct connection *connection);
/* `index` is below section->count. */
struct connection connection_entry(const struct connection_section *section, size_t index);

void connection_section_add(struct buffer *document, const struct connection_section *section);
/* Reads the section at *at, and advances that. False: the document ends there, or is malformed. */
bool connection_section_next(const uint8_t *document, size_t length, size_t *at,
                             struct connection_section *section);

/* An acknowledgment with sequence number 0. The peer answers an unacceptable segment with the
 * numbers that it expects (RFC 9293, 3.10.7.4), and a host that does not know the connection
 * answers that with a valid reset. */
void connection_tickle(const struct connection *connection, uint8_t segment[SEGMENT_BYTES]);
