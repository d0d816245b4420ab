/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The encoding of a page, its body: the statement, which is signed (statement.h); the counters; and
 * reports that no vote depends on. failoverd-protocol(7) has the layout and the meaning of each
 * field. All integers are unsigned and big-endian.
 *
 * A later minor version may add sections, bits, and bytes at the end of a section or role, which an
 * older one skips. It may not change the meaning of an existing field.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"
#include "proto/wire/envelope.h"
#include "proto/wire/heartbeat.h"

enum {
	WIRE_MINOR = 2, /* the minor version, which may differ: unknown sections are skipped */
	WIRE_MESSAGE_HEAD_BYTES = 18, /* see statement.h */
	WIRE_BODY_BYTES = MESSAGE_BYTES - WIRE_MESSAGE_HEAD_BYTES - 1 - AUTH_SIGNATURE_BYTES,
	/* This many low bits of a 48-bit sequence number travel among the counters. */
	WIRE_SEQ_LOW_BITS = 16,

	WIRE_HEAD_BYTES = 40,
	WIRE_SECTION_BYTES = 3,
	WIRE_COUNTERS_BYTES = 14,
	/* The part of WIRE_COUNTERS_BYTES that only a page with a disarm section needs. */
	WIRE_DISARM_COUNTER_BYTES = 4,
	WIRE_ECHO_COUNTERS_BYTES = 7,
	/* The largest body of each section, without its own head. */
	WIRE_TIMING_BYTES = 16,
	WIRE_MEMBERSHIP_BYTES = 36,
	WIRE_PATH_BYTES = 5,
	WIRE_ECHO_BYTES = 17 + WIRE_ECHO_COUNTERS_BYTES + PATHS_MAX * WIRE_PATH_BYTES,
	WIRE_REQUEST_BYTES = 33,
	WIRE_ANSWER_BYTES = 26,
	WIRE_FENCED_BYTES = 16,
	WIRE_DROPOUTS_BYTES = 17,
	WIRE_REMINDER_BYTES = 13,
	WIRE_DISARM_BYTES = 17 + DISARM_REASON_BYTES - 1,
	WIRE_GENERATION_BYTES = 110 + MEMBERS_MAX * 12 + FORCE_REASON_BYTES - 1,
	WIRE_ROLE_BYTES = 86, /* replicated data adds WIRE_COPIES_BYTES */
	WIRE_COPIES_BYTES = IN_SYNC_SET_BYTES + COPY_REPORT_BYTES,
	WIRE_IDENTITIES_BYTES = 9 + IDENTITIES_MAX * 4,
	WIRE_LIST_BYTES = WIRE_SECTION_BYTES + 8, /* the section of brief reports without any */
	WIRE_RELEASES_HEAD_BYTES = WIRE_SECTION_BYTES + 4,
	WIRE_RELEASE_BYTES = 5,
};

/* Returns the length of the statement that a body begins with, or 0 if the body is truncated. */
size_t wire_statement_bytes(const uint8_t *body, size_t length);
/* Reads only the stamp of a body. Returns false if the body is truncated. */
bool wire_peek(const uint8_t *body, size_t length, struct stamp *stamp);
/* Reads only the cluster id of a body that wire_peek has accepted. */
uint64_t wire_peek_cluster_id(const uint8_t *body);

/* Writes a body of at most WIRE_BODY_BYTES. On CODE_TOO_LARGE *length is untouched, and the caller
 * must put fewer roles on the page. Counts must be within their limits. Meaningless fields are
 * omitted, such as the claim of a non-candidate. */
enum code wire_encode(const struct heartbeat *heartbeat, uint8_t body[WIRE_BODY_BYTES],
                      size_t *length, struct error *error);

/* wire_bytes returns the most that wire_encode would write with any counters, and wire_role_bytes
 * what one more role report would add. The first report with identities adds WIRE_SECTION_BYTES as
 * well. */
size_t wire_bytes(const struct heartbeat *heartbeat);
size_t wire_role_bytes(const struct role_report *report);
/* Returns the size of a brief report on a page that has its echoes, or 0 if the report cannot be
 * brief. */
size_t wire_brief_bytes(const struct heartbeat *page, const struct role_report *report);
/* Returns what a report adds to the section of releases, which those two sizes leave out. The
 * first report that adds anything adds WIRE_RELEASES_HEAD_BYTES as well. */
size_t wire_release_bytes(const struct role_report *report);
/* These return what one more report adds to its section. */
size_t wire_host_bytes(const struct host_report *report);
size_t wire_match_bytes(const struct match_report *report);
size_t wire_condition_bytes(const struct condition_report *report);
size_t wire_resource_bytes(const struct resource_report *report);
size_t wire_activity_bytes(const struct activity_report *report);
size_t wire_reach_bytes(const struct reach_report *report);

/* Reads a body. Every count is bounded before use, unknown sections are skipped, a second section
 * of a known kind, a truncated one or a value out of range is CODE_INVALID (with text), and
 * heartbeat_check has passed on success. *heartbeat is unspecified on failure. */
enum code wire_decode(const uint8_t *body, size_t length, struct heartbeat *heartbeat,
                      struct error *error);
