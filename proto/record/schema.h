/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The fields of a member and of its setup as tables, for image.c. schema.py generates the tables
 * from the headers during the build, so a new field needs no further work.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

/* Stored in images: do not renumber. */
enum schema_type {
	SCHEMA_UNSIGNED, /* also bool and enum */
	SCHEMA_SIGNED,   /* int64_t or struct span */
	SCHEMA_INSTANT,
	SCHEMA_TEXT, /* a char array with a terminating zero */
	SCHEMA_STRUCT,
};
enum { SCHEMA_TYPES = SCHEMA_STRUCT + 1 };

struct schema_field {
	uint16_t tag;                /* hash of its name, unique within the struct */
	uint8_t type;                /* enum schema_type */
	uint8_t or_no_member;        /* 1: NO_MEMBER is valid as well */
	uint32_t offset, size;       /* in bytes; `size` is that of one element */
	uint32_t count;              /* of elements; 1 for a scalar or a text */
	uint64_t max;                /* of SCHEMA_UNSIGNED */
	const struct schema *schema; /* of SCHEMA_STRUCT */
};

struct schema {
	const struct schema_field *fields;
	size_t count;
};

extern const struct schema setup_schema, member_schema;
