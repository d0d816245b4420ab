/* SPDX-License-Identifier: Apache-2.0 */
/*
 * From the tables to bytes and back. Each struct begins with its number of fields.
 */
#include "proto/record/shape.h"

#include <string.h>

#include "proto/base/setup.h"

/* Of the kinds that are numbers without a sign. */
static const struct width {
	size_t size;
	uint64_t below; /* 0: any */
} widths[] = {
    [FIELD_BOOL] = {sizeof(bool), 2},
    [FIELD_U8] = {sizeof(uint8_t), UINT64_C(1) << 8},
    [FIELD_U16] = {sizeof(uint16_t), UINT64_C(1) << 16},
    [FIELD_U32] = {sizeof(uint32_t), UINT64_C(1) << 32},
    [FIELD_U64] = {sizeof(uint64_t), 0},
    [FIELD_ENUM] = {sizeof(enum field_kind), UINT64_C(1) << 31},
    [FIELD_MEMBER] = {sizeof(uint8_t), UINT64_C(1) << 8},
};

static size_t field_size(const struct field *field)
{
	if (field->kind == FIELD_PART)
		return field->shape->size;
	if (field->kind == FIELD_TEXT)
		return field->count;
	return field->kind < sizeof widths / sizeof widths[0] ? widths[field->kind].size
	                                                      : sizeof(int64_t);
}

static uint64_t number_at(const void *at, size_t size)
{
	if (size == sizeof(uint8_t))
		return *(const uint8_t *)at;
	if (size == sizeof(uint16_t))
		return *(const uint16_t *)at;
	return size == sizeof(uint32_t) ? *(const uint32_t *)at : *(const uint64_t *)at;
}

static void set_number(void *at, size_t size, uint64_t value)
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

static bool is_possible(const struct field *field, uint64_t value)
{
	const uint64_t below = widths[field->kind].below;

	return (below == 0 || value < below) && (field->below == 0 || value < field->below) &&
	       (field->kind != FIELD_MEMBER || value < MEMBERS_MAX || value == NO_MEMBER);
}

static void pack_unsigned(struct packer *packer, const struct field *field, void *at)
{
	const size_t size = widths[field->kind].size;
	uint64_t value = number_at(at, size);

	pack_number(packer, &value);
	if (!is_possible(field, value))
		packer->has_failed = true;
	else if (packer->is_reading)
		set_number(at, size, value);
}

/* Without the zeros at its end; there is always one. */
static void pack_text(struct packer *packer, char *text, size_t size)
{
	uint64_t length = packer->is_reading ? 0 : strnlen(text, size - 1);

	pack_number(packer, &length);
	if (length >= size)
		packer->has_failed = true;
	else
		pack_bytes(packer, text, (size_t)length);
}

static bool is_zero(const uint8_t *bytes, size_t size)
{
	return bytes[0] == 0 && memcmp(bytes, bytes + 1, size - 1) == 0;
}

/* Most elements of an array of structs are not in use. */
static void pack_part(struct packer *packer, const struct field *field, uint8_t *at)
{
	uint8_t is_there = field->count == 0 || !is_zero(at, field->shape->size);

	if (field->count != 0)
		pack_bytes(packer, &is_there, 1);
	if (is_there != 0)
		shape_pack(packer, field->shape, at);
}

static void pack_element(struct packer *packer, const struct field *field, uint8_t *at)
{
	switch (field->kind) {
	case FIELD_BOOL:
	case FIELD_U8:
	case FIELD_U16:
	case FIELD_U32:
	case FIELD_U64:
	case FIELD_ENUM:
	case FIELD_MEMBER:
		pack_unsigned(packer, field, at);
		return;
	case FIELD_I64:
		pack_signed(packer, (int64_t *)(void *)at);
		return;
	case FIELD_INSTANT:
		pack_instant(packer, (struct instant *)(void *)at);
		return;
	case FIELD_TEXT:
		pack_text(packer, (char *)at, field->count);
		return;
	case FIELD_PART:
		pack_part(packer, field, at);
		return;
	}
}

static void pack_field(struct packer *packer, const struct field *field, uint8_t *at)
{
	const size_t size = field_size(field);
	const size_t count = field->count == 0 || field->kind == FIELD_TEXT ? 1 : field->count;

	for (size_t i = 0; i < count && !packer->has_failed; i++)
		pack_element(packer, field, at + i * size);
}

void shape_pack(struct packer *packer, const struct shape *shape, void *object)
{
	uint64_t count = shape->count;

	pack_number(packer, &count);
	if (count > shape->count)
		packer->has_failed = true;
	for (uint64_t f = 0; f < count && !packer->has_failed; f++)
		pack_field(packer, &shape->fields[f], (uint8_t *)object + shape->fields[f].at);
}
