/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The fields of a member and of its setup as tables, for image.c. schema.py generates the tables
 * from the headers during the build, so a new field needs no further work.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* The types of fields. These numbers are stored in images: do not renumber them. */
enum schema_type {
	SCHEMA_UNSIGNED, /* an unsigned integer, bool or enum */
	SCHEMA_SIGNED,   /* int64_t or struct span */
	SCHEMA_INSTANT,
	SCHEMA_TEXT, /* a char array with a terminating zero */
	SCHEMA_STRUCT,
};
enum { SCHEMA_TYPES = SCHEMA_STRUCT + 1 };

struct schema_field {
	uint16_t tag;                /* a hash of the field's name, unique within the struct */
	uint8_t type;                /* enum schema_type */
	uint8_t or_no_member;        /* 1 if NO_MEMBER is also a valid value of the field */
	uint32_t offset, size;       /* the field's offset and the size of one element, in bytes */
	uint32_t count;              /* the number of elements; 1 for a scalar or a text */
	uint64_t max;                /* the largest valid value of a SCHEMA_UNSIGNED field */
	const struct schema *schema; /* the fields of a SCHEMA_STRUCT field */
};

struct schema {
	const struct schema_field *fields;
	size_t count;
};

extern const struct schema setup_schema, member_schema;
