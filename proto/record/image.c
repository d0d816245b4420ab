/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Serializes a member by the tables of schema.h. An image describes its own layout, so it stays
 * readable when fields are added, removed or reordered: fields are matched by name and type, an
 * unknown one is skipped, and a missing one is zero.
 *
 *     image  = now, layout and values of the setup, layout and values of the member
 *     layout = for each field: type, 16-bit tag, count, and the layout of a struct; then END
 *     values = the elements of each field; a struct in an array is preceded by 1, or replaced by 0
 *              if it is all zero
 *
 * Reading refuses any value that its field cannot have.
 */
#include "proto/record/image.h"

#include <string.h>

#include "proto/record/schema.h"
#include "proto/record/varint.h"

enum {
	END = SCHEMA_TYPES,
	DEPTH_MAX = 12,      /* the deepest nesting of structs */
	LAYOUT_BYTES = 8192, /* the largest layout; bounds the work for each element that is read */
	TAG_BYTES = 2,
};

static uint64_t load_unsigned(const void *at, size_t size)
{
	if (size == sizeof(uint8_t))
		return *(const uint8_t *)at;
	if (size == sizeof(uint16_t))
		return *(const uint16_t *)at;
	return size == sizeof(uint32_t) ? *(const uint32_t *)at : *(const uint64_t *)at;
}

static void store_unsigned(void *at, size_t size, uint64_t value)
{
	if (size == sizeof(uint8_t))
		*(uint8_t *)at = (uint8_t)value;
	else if (size == sizeof(uint16_t))
		*(uint16_t *)at = (uint16_t)value;
	else if (size == sizeof(uint32_t))
		*(uint32_t *)at = (uint32_t)value;
	else
		*(uint64_t *)at = value;
}

static bool is_valid(const struct schema_field *field, uint64_t value)
{
	return value <= field->max || (field->or_no_member && value == NO_MEMBER);
}

/* --- writing an image */

static void write_number(struct codec *out, uint64_t value)
{
	varint_u64(out, &value);
}

static void write_layout(struct codec *out, const struct schema *schema)
{
	for (size_t f = 0; f < schema->count; f++) {
		const struct schema_field *field = &schema->fields[f];
		uint8_t tag[TAG_BYTES] = {(uint8_t)field->tag, (uint8_t)(field->tag >> 8)};

		write_number(out, field->type);
		varint_bytes(out, tag, sizeof tag);
		write_number(out, field->count);
		if (field->type == SCHEMA_STRUCT)
			write_layout(out, field->schema);
	}
	write_number(out, END);
}

static void write_values(struct codec *out, const struct schema *schema, const uint8_t *object);

static void write_element(struct codec *out, const struct schema_field *field, const uint8_t *at)
{
	struct instant copy;
	uint64_t number;

	switch ((enum schema_type)field->type) {
	case SCHEMA_UNSIGNED:
		number = load_unsigned(at, field->size);
		out->has_failed |= !is_valid(field, number);
		write_number(out, number);
		return;
	case SCHEMA_SIGNED:
		memcpy(&copy.ns, at, sizeof copy.ns);
		varint_i64(out, &copy.ns);
		return;
	case SCHEMA_INSTANT:
		memcpy(&copy, at, sizeof copy);
		varint_instant(out, &copy);
		return;
	case SCHEMA_TEXT:
		number = strnlen((const char *)at, field->size - 1);
		write_number(out, number);
		varint_bytes(out, (void *)(uintptr_t)at, (size_t)number);
		return;
	case SCHEMA_STRUCT:
		number =
		    field->count == 1 || at[0] != 0 || memcmp(at, at + 1, field->size - 1) != 0;
		if (field->count != 1)
			write_number(out, number);
		if (number != 0)
			write_values(out, field->schema, at);
		return;
	}
}

static void write_values(struct codec *out, const struct schema *schema, const uint8_t *object)
{
	for (size_t f = 0; f < schema->count; f++) {
		const struct schema_field *field = &schema->fields[f];

		for (size_t i = 0; i < field->count; i++)
			write_element(out, field, object + field->offset + i * field->size);
	}
}

size_t image_write(const struct member *m, uint8_t *bytes, size_t size)
{
	struct codec out = varint_writer(bytes, size);
	struct instant now = m->now;

	varint_instant(&out, &now);
	out.base = now;
	write_layout(&out, &setup_schema);
	write_values(&out, &setup_schema, (const uint8_t *)m->setup);
	write_layout(&out, &member_schema);
	write_values(&out, &member_schema, (const uint8_t *)m);
	return out.has_failed ? 0 : out.at;
}

/* --- reading an image */

/* A field as the image describes it. */
struct stored_field {
	uint16_t tag;
	uint64_t type, count;
	struct codec layout; /* for a struct field, a reader positioned at the struct's layout */
};

static uint64_t read_number(struct codec *in)
{
	uint64_t value = 0;

	varint_u64(in, &value);
	return value;
}

static void skip_layout(struct codec *layout, unsigned depth);

/* Reads the next field of a layout. Returns false at the struct's end or for an invalid layout. */
static bool next_field(struct codec *layout, struct stored_field *stored, unsigned depth)
{
	uint8_t tag[TAG_BYTES];

	stored->type = read_number(layout);
	if (stored->type == END)
		return false;
	varint_bytes(layout, tag, sizeof tag);
	stored->tag = (uint16_t)(tag[0] | tag[1] << 8);
	stored->count = read_number(layout);
	stored->layout = *layout;
	layout->has_failed |= stored->type > END || stored->count == 0 || depth > DEPTH_MAX;
	if (stored->type == SCHEMA_STRUCT && !layout->has_failed)
		skip_layout(layout, depth + 1);
	return !layout->has_failed;
}

static void skip_layout(struct codec *layout, unsigned depth)
{
	struct stored_field stored;

	while (next_field(layout, &stored, depth))
		continue;
}

/* Returns the schema's field for a stored field, or NULL if this version has no such field. The
 * search begins at `hint`, where most fields are found. */
static const struct schema_field *find_field(const struct schema *schema,
                                             const struct stored_field *stored, size_t hint)
{
	for (size_t f = 0; schema != NULL && f < schema->count; f++) {
		const struct schema_field *field = &schema->fields[(hint + f) % schema->count];

		if (field->tag == stored->tag && field->type == stored->type)
			return field;
	}
	return NULL;
}

static void read_text(struct codec *in, const struct schema_field *field, uint8_t *at)
{
	const uint64_t length = read_number(in);

	if (length > in->size - in->at || (field != NULL && length >= field->size)) {
		in->has_failed = true;
	} else if (field == NULL) {
		in->at += (size_t)length;
	} else {
		varint_bytes(in, at, (size_t)length);
	}
}

static void read_values(struct codec *in, struct codec layout, const struct schema *schema,
                        uint8_t *object);

/* Reads one element of a field into `at`, or skips the element if `field` is NULL. */
static void read_element(struct codec *in, const struct stored_field *stored,
                         const struct schema_field *field, uint8_t *at)
{
	struct instant value = {0};
	uint64_t number;

	switch ((enum schema_type)stored->type) {
	case SCHEMA_UNSIGNED:
		number = read_number(in);
		if (field != NULL && !is_valid(field, number))
			in->has_failed = true;
		else if (field != NULL)
			store_unsigned(at, field->size, number);
		return;
	case SCHEMA_SIGNED:
		varint_i64(in, &value.ns);
		break;
	case SCHEMA_INSTANT:
		varint_instant(in, &value);
		break;
	case SCHEMA_TEXT:
		read_text(in, field, at);
		return;
	case SCHEMA_STRUCT:
		if (stored->count == 1 || read_number(in) != 0)
			read_values(in, stored->layout, field == NULL ? NULL : field->schema, at);
		return;
	}
	if (field != NULL)
		memcpy(at, &value.ns, sizeof value.ns);
}

/* Reads the values of a struct, or skips them if `schema` is NULL. `layout` must have passed
 * skip_layout. */
static void read_values(struct codec *in, struct codec layout, const struct schema *schema,
                        uint8_t *object)
{
	struct stored_field stored;

	for (size_t f = 0; !in->has_failed && next_field(&layout, &stored, 0); f++) {
		const struct schema_field *field = find_field(schema, &stored, f);

		for (uint64_t i = 0; i < stored.count && !in->has_failed; i++) {
			if (field != NULL && i < field->count)
				read_element(in, &stored, field,
				             object + field->offset + i * field->size);
			else
				read_element(in, &stored, NULL, NULL);
		}
	}
}

static void read_object(struct codec *in, const struct schema *schema, void *object)
{
	const struct codec layout = *in;

	skip_layout(in, 0);
	in->has_failed |= in->at - layout.at > LAYOUT_BYTES;
	read_values(in, layout, schema, object);
}

/* Checks the conditions on an image that involve more than one field. */
static bool is_sound(const struct setup *setup, const struct member *m)
{
	if (setup->self >= setup->member_count || m->role_count < setup->role_count)
		return false;
	for (uint8_t r = 0; r < setup->role_count; r++)
		for (uint8_t i = 0; i < setup->roles[r].node_count; i++)
			if (setup->roles[r].nodes[i] >= setup->member_count)
				return false;
	return true;
}

enum code image_read(const uint8_t *bytes, size_t length, struct setup *setup, struct member *m,
                     struct error *error)
{
	struct codec codec = varint_reader(bytes, length);

	varint_instant(&codec, &m->now);
	codec.base = m->now;
	read_object(&codec, &setup_schema, setup);
	read_object(&codec, &member_schema, m);
	m->setup = setup;
	if (codec.has_failed || codec.at != length || !is_sound(setup, m))
		return error_set(
		    error, CODE_INVALID,
		    "the member's state in the recording is invalid and cannot be read");
	return CODE_OK;
}
