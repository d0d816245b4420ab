/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compact values in a run of bytes: small numbers take few of them. One description serves for
 * writing and reading, so that the two cannot differ. Knows no layout. For files; datagrams have
 * bytes.h.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"

struct packer {
	uint8_t *bytes; /* borrowed; not written to while reading */
	size_t size, at;
	bool is_reading;
	/* Writing: there was no room. Reading: it ended too early, or a value is impossible.
	 * Nothing more is written then, and every value read is 0. */
	bool has_failed;
	struct instant base; /* instants are written as their distance from this one */
};

struct packer packer_write(uint8_t *bytes, size_t size);
struct packer packer_read(const uint8_t *bytes, size_t size);

/* Seven bits in each byte, the lowest first, as DWARF's LEB128. */
void pack_number(struct packer *packer, uint64_t *value);
/* The same with the sign in the lowest bit. */
void pack_signed(struct packer *packer, int64_t *value);
void pack_instant(struct packer *packer, struct instant *value);
void pack_bytes(struct packer *packer, void *bytes, size_t length);
/* Only where `value` differs from `base`, which has the same length. Reading takes the rest from
 * there; `value` may be `base`. */
void pack_changes(struct packer *packer, uint8_t *value, const uint8_t *base, size_t length);
