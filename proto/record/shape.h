/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Structs as tables of their fields, to write them to a recording and to read them back. A value
 * that its field cannot have is refused, so that what is read can be used. Private to proto/.
 *
 * A new field of such a struct needs a row in its table, behind the others: older recordings do not
 * have it, and it is 0 then. tests/tidy/shapes.py compares the tables with the structs.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/limits.h"
#include "proto/record/packer.h"

enum field_kind {
	FIELD_BOOL,
	FIELD_U8,
	FIELD_U16,
	FIELD_U32,
	FIELD_U64,
	FIELD_ENUM,
	FIELD_MEMBER, /* uint8_t: an index, or NO_MEMBER */
	FIELD_I64,    /* also struct span */
	FIELD_INSTANT,
	FIELD_TEXT, /* `count` bytes with a zero among them */
	FIELD_PART, /* a struct */
};

struct shape;

struct field {
	enum field_kind kind;
	size_t at;      /* its offset */
	uint64_t below; /* the first number that it cannot be; 0: any */
	size_t count;   /* of elements; 0: it is no array */
	const struct shape *shape;
};

struct shape {
	size_t size;
	const struct field *fields;
	size_t count;
};

extern const struct shape timing_shape, identities_shape, stamp_shape, record_shape, setup_shape;
extern const struct shape witness_mark_shape, witness_votes_shape, voters_shape, chain_shape;
extern const struct shape request_shape, operation_shape, role_shape, peer_shape, member_shape;

/* Writes or reads *object; what is read goes into memory that is all zero. */
void shape_pack(struct packer *packer, const struct shape *shape, void *object);
