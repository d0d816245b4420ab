/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The encoding of a page: the body of a datagram, up to the signature of auth.h.
 * failoverd-protocol(7) has the layout and the meaning of each field. All integers are unsigned and
 * big-endian.
 *
 * A later minor version may add sections, bits, and bytes at the end of a section or role, which an
 * older one skips. It may not change the meaning of an existing field.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"
#include "proto/wire/heartbeat.h"

enum {
	WIRE_MAJOR = 1, /* must match */
	WIRE_MINOR = 0, /* may differ: unknown sections are skipped */
	WIRE_SIGNATURE_BYTES = 64,
	WIRE_TAG_BYTES = 16,
	WIRE_TRAILER_BYTES = WIRE_SIGNATURE_BYTES + WIRE_TAG_BYTES,
	WIRE_BODY_BYTES = DATAGRAM_BYTES - WIRE_TRAILER_BYTES,

	WIRE_HEAD_BYTES = 38,
	WIRE_SECTION_BYTES = 4,
	/* The largest body of each section, without its own head. */
	WIRE_TIMING_BYTES = 16,
	WIRE_MEMBERSHIP_BYTES = 36,
	WIRE_PATH_BYTES = 5,
	WIRE_ECHO_BYTES = 25 + PATHS_MAX * WIRE_PATH_BYTES,
	WIRE_REQUEST_BYTES = 33,
	WIRE_ANSWER_BYTES = 26,
	WIRE_FENCED_BYTES = 16,
	WIRE_DROPOUTS_BYTES = 17,
	WIRE_CLOCK_BYTES = 8,
	WIRE_DISARM_BYTES = 21 + DISARM_REASON_BYTES - 1,
	WIRE_GENERATION_BYTES = 106 + MEMBERS_MAX * 12 + FORCE_REASON_BYTES - 1,
	WIRE_ROLE_BYTES = 84,
	WIRE_IDENTITIES_BYTES = 9 + IDENTITIES_MAX * 4,
};

/* The fixed start of every body of this major version. */
struct wire_head {
	uint8_t major;
	uint8_t minor;
	uint64_t cluster;
	uint64_t sender;
	struct stamp stamp;
};

/* Reads the unauthenticated head of a whole datagram. CODE_INVALID: a wrong size, magic or body
 * length. CODE_UNSUPPORTED: another major version; only head->major and head->minor are set. There
 * is no error text, because this runs for every datagram of a flood. */
enum code wire_peek(const uint8_t *datagram, size_t length, struct wire_head *head);

/* Writes a body of at most WIRE_BODY_BYTES. On CODE_TOO_LARGE *length is untouched, and the caller
 * must put fewer roles on the page. Counts must be within their limits. Meaningless fields are
 * omitted, such as the claim of a non-candidate. */
enum code wire_encode(const struct heartbeat *heartbeat, uint8_t body[WIRE_BODY_BYTES],
                      size_t *length, struct error *error);

/* The length that wire_encode would write, even if that is too large; and what one more role report
 * would add. The first report with identities adds WIRE_SECTION_BYTES as well. */
size_t wire_bytes(const struct heartbeat *heartbeat);
size_t wire_role_bytes(const struct role_report *report);
/* The same for a brief report on a page that has its echoes; 0 if it cannot be brief. */
size_t wire_brief_bytes(const struct heartbeat *page, const struct role_report *report);

/* Reads a body. Every count is bounded before use, unknown sections are skipped, a second section
 * of a known kind, a truncated one or a value out of range is CODE_INVALID (with text), and
 * heartbeat_check has passed on success. *heartbeat is unspecified on failure. */
enum code wire_decode(const uint8_t *body, size_t length, struct heartbeat *heartbeat,
                      struct error *error);
