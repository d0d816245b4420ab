/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Bodies for tests of their parser: made of pages, and then cut, grown and spoiled.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/wire/heartbeat.h"
#include "proto/wire/wire.h"

struct body {
	size_t length;
	uint8_t bytes[WIRE_BODY_BYTES];
};

/* These fail the test that calls them when the encoder or decoder disagrees. */
struct body body_of(const struct heartbeat *page);
struct heartbeat body_decoded(const struct body *body);
/* Refused, with and without a place for words, and with `because` in the words. */
void body_refused(const struct body *body, const char *because);

/* The length of the statement, which is the offset of the counters. */
size_t body_counters(const struct body *body);
/* These move the rest, and keep the length of the statement right. */
void body_insert(struct body *body, size_t offset, const uint8_t *bytes, size_t length);
void body_remove(struct body *body, size_t offset, size_t length);
/* Offset behind the section that begins at `at`. */
size_t body_section_end(const struct body *body, size_t at);
/* Offset of the head of the first section of this kind. */
size_t body_section(const struct body *body, uint8_t kind);
/* Makes the section at this offset longer by some bytes at its end. */
void body_grow_section(struct body *body, size_t at, const uint8_t *bytes, size_t length);
