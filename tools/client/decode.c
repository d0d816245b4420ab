/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Fills structs from JSON by their tables. The depth of the recursion is that of the schema.
 */
#include "tools/client/decode.h"

#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* One allocation of a decoded document. The first holds the root struct and leads to the others. */
struct block {
	struct block *next;
	cJSON *owned;
	alignas(max_align_t) char bytes[];
};

/* The generated structs and lists begin like these. */
struct object {
	const cJSON *json;
	bool is_present;
};

struct list {
	size_t count;
	void *at;
};

static struct block *new_block(size_t count, size_t size)
{
	size_t bytes = 0;
	const bool overflows =
	    ckd_mul(&bytes, count, size) || ckd_add(&bytes, bytes, sizeof(struct block));
	struct block *block = overflows ? nullptr : calloc(1, bytes);

	if (block == nullptr) {
		(void)fputs("failoverd: out of memory\n", stderr);
		abort();
	}
	return block;
}

static struct list new_list(struct block *root, const cJSON *array, size_t item_size)
{
	const size_t count = cJSON_IsArray(array) ? (size_t)cJSON_GetArraySize(array) : 0;

	if (count == 0)
		return (struct list){};
	struct block *block = new_block(count, item_size);

	block->next = root->next;
	root->next = block;
	return (struct list){count, block->bytes};
}

static const char *text_of(const cJSON *value)
{
	return cJSON_IsString(value) ? value->valuestring : "";
}

static unsigned place_of(const char *const *words, const char *word)
{
	for (unsigned i = 0; words[i] != nullptr; i++)
		if (strcmp(words[i], word) == 0)
			return i + 1;
	return 0;
}

static void fill(struct block *root, const struct decode_type *type, const cJSON *json, char *to);

/* A list without a type is one of texts. */
static void fill_list(struct block *root, const struct decode_type *type, const cJSON *array,
                      char *to)
{
	const size_t size = type == nullptr ? sizeof(char *) : type->size;
	const struct list list = new_list(root, array, size);
	const cJSON *item = list.count > 0 ? array->child : nullptr;

	for (size_t i = 0; i < list.count; i++, item = item->next) {
		if (type == nullptr)
			((const char **)list.at)[i] = text_of(item);
		else
			fill(root, type, item, (char *)list.at + (i * size));
	}
	memcpy(to, &list, sizeof list);
}

static void fill_field(struct block *root, const struct decode_field *field, const cJSON *value,
                       char *object)
{
	void *to = object + field->offset;
	const double number = cJSON_IsNumber(value) ? value->valuedouble : 0;

	switch (field->kind) {
	case DECODE_TEXT:
		*(const char **)to = text_of(value);
		break;
	case DECODE_BOOL:
		*(bool *)to = cJSON_IsTrue(value);
		break;
	case DECODE_NUMBER:
		*(double *)to = number;
		break;
	case DECODE_OPTIONAL_BOOL:
		*(struct optional_bool *)to =
		    (struct optional_bool){cJSON_IsBool(value), cJSON_IsTrue(value)};
		break;
	case DECODE_OPTIONAL_NUMBER:
		*(struct optional_number *)to =
		    (struct optional_number){cJSON_IsNumber(value), number};
		break;
	case DECODE_ENUM:
		*(unsigned *)to = place_of(field->words, text_of(value));
		*(const char **)(void *)(object + field->text) = text_of(value);
		break;
	case DECODE_OBJECT:
		fill(root, field->type, value, to);
		break;
	case DECODE_LIST:
	case DECODE_TEXTS:
		fill_list(root, field->type, value, to);
		break;
	case DECODE_JSON:
		*(const cJSON **)to = value;
		break;
	}
}

static void fill(struct block *root, const struct decode_type *type, const cJSON *json, char *to)
{
	const cJSON *object = cJSON_IsObject(json) ? json : nullptr;

	*(const cJSON **)(void *)to = object;
	*(bool *)(to + offsetof(struct object, is_present)) = object != nullptr;
	for (size_t i = 0; i < type->field_count; i++)
		fill_field(root, &type->fields[i],
		           cJSON_GetObjectItemCaseSensitive(object, type->fields[i].key), to);
}

static struct block *block_of(void *decoded)
{
	return (void *)((char *)decoded - offsetof(struct block, bytes));
}

void *decode_read(const struct decode_type *type, const cJSON *document)
{
	struct block *root = new_block(1, type->size);

	fill(root, type, document, root->bytes);
	return root->bytes;
}

void *decode_take(const struct decode_type *type, cJSON *document)
{
	void *decoded = decode_read(type, document);

	block_of(decoded)->owned = document;
	return decoded;
}

void decode_free(void *decoded)
{
	struct block *block = decoded == nullptr ? nullptr : block_of(decoded);

	while (block != nullptr) {
		struct block *next = block->next;

		cJSON_Delete(block->owned);
		free(block);
		block = next;
	}
}

const cJSON *decode_source(const struct decode_type *type, const cJSON *object, size_t offset)
{
	for (size_t i = 0; i < type->field_count; i++) {
		const struct decode_field *field = &type->fields[i];

		if (offset == field->offset)
			return cJSON_GetObjectItemCaseSensitive(object, field->key);
		if (field->kind == DECODE_OBJECT && offset > field->offset &&
		    offset < field->offset + field->type->size)
			return decode_source(field->type,
			                     cJSON_GetObjectItemCaseSensitive(object, field->key),
			                     offset - field->offset);
	}
	return nullptr;
}

bool text_list_has(const struct text_list *list, const char *text)
{
	for (size_t i = 0; i < list->count; i++)
		if (strcmp(list->at[i], text) == 0)
			return true;
	return false;
}
