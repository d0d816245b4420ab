/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The document in which an owner lists the TCP connections of its addresses, and the segment that
 * tickles one of them. The document is a sequence of sections; integers are big-endian.
 *
 *   section   1 IP version (4 or 6)   4 or 16 the role's address   4 number of entries
 *   entry     4 or 16 the peer's address   2 the peer's port   2 the port on the role's address
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "daemon/base/buffer.h"
#include "daemon/platform/connections.h"

/* The most connections listed for all addresses of a node together. This many IPv6 connections
 * still fit into a document. */
enum { CONNECTIONS_MAX = 25000 };

struct connection_section {
	struct address address;
	size_t count;
	const uint8_t *entries; /* borrowed */
};

size_t connection_entry_bytes(uint8_t family);
/* Appends a connection to `entries`, the entries of the section for its local address. */
void connection_entry_add(struct buffer *entries, const struct connection *connection);
/* Returns the section's entry number `index`, which must be below section->count. */
struct connection connection_entry(const struct connection_section *section, size_t index);

void connection_section_add(struct buffer *document, const struct connection_section *section);
/* Reads the section at offset *at, and advances *at. Returns false at the end of the document, or
 * if the document is malformed. */
bool connection_section_next(const uint8_t *document, size_t length, size_t *at,
                             struct connection_section *section);

/* Builds a tickle ACK: an acknowledgment with sequence number 0. The peer answers such an
 * unacceptable segment with the numbers that it expects (RFC 9293, 3.10.7.4), and a host that does
 * not know the connection answers that with a valid reset. */
void connection_tickle(const struct connection *connection, uint8_t segment[SEGMENT_BYTES]);
