/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The byte layout of a page and its translation to and from struct heartbeat. Knows nothing of
 * keys: the signed body ends where the signature of auth.h begins. failoverd-protocol(7) has the
 * layout, with the meaning of each field. All integers are unsigned and big-endian.
 *
 * A later minor version may add sections, bits, and bytes at the end of a section or role; an older
 * one skips them. It may not give an existing field another meaning.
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
	WIRE_DISARM_BYTES = 21 + DISARM_NOTE_BYTES - 1,
	WIRE_GENERATION_BYTES = 94 + MEMBERS_MAX * 8 + FORCE_NOTE_BYTES - 1,
	WIRE_ROLE_BYTES = 84,
	WIRE_IDENTITIES_BYTES = 9 + IDENTITIES_MAX * 4,
};

/* What stands at fixed places at the start of every body of this major version. */
struct wire_head {
	uint8_t major;
	uint8_t minor;
	uint64_t cluster;
	uint64_t sender;
	struct stamp stamp;
};

/* Reads the head of a whole datagram (body and trailer) without believing it.
 * CODE_INVALID: too short, too long, another magic, or a body length that does not match.
 * CODE_UNSUPPORTED: another major version; only head->major and head->minor are set then. No text:
 * this runs for every datagram of a flood. */
enum code wire_peek(const uint8_t *datagram, size_t length, struct wire_head *head);

/* Writes a body of at most WIRE_BODY_BYTES. CODE_TOO_LARGE when it does not fit: the caller puts
 * fewer roles on the page; *length is untouched then. Counts above their limits are a mistake of
 * the caller. Fields that mean nothing are not written: those of a claimant that is no candidate,
 * the grant to nobody. */
enum code wire_encode(const struct heartbeat *heartbeat, uint8_t body[WIRE_BODY_BYTES],
                      size_t *length, struct error *error);

/* The length of the body wire_encode would write, also when that is too large; and the bytes one
 * more role_report would add to it, for filling pages. (The first with identities adds
 * WIRE_SECTION_BYTES as well.) */
size_t wire_bytes(const struct heartbeat *heartbeat);
size_t wire_role_bytes(const struct role_report *report);
/* The same where the report can be among the brief ones of the page, whose echoes are there; else
 * 0. */
size_t wire_brief_bytes(const struct heartbeat *page, const struct role_report *report);

/* Reads a body. Every count is bounded before use, unknown sections are skipped, a second section
 * of a known kind, a truncated one or a value out of range is CODE_INVALID (with text), and
 * heartbeat_check has passed on success. *heartbeat is unspecified on failure. */
enum code wire_decode(const uint8_t *body, size_t length, struct heartbeat *heartbeat,
                      struct error *error);
