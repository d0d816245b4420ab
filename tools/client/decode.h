/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads a JSON document into the structs that generate.py makes from its schema, so that a misspelt
 * field does not compile. The status is `struct status`, in the generated status_types header.
 *
 * A document may come from another release or another host. So nothing is refused: a value that is
 * missing, null or of the wrong type reads as absent, and every member can be read without a test.
 *
 *	in the schema           member                          if absent
 *	string                  const char *                    ""
 *	boolean                 bool                            false
 *	number                  double                          0
 *	boolean or null         struct optional_bool            !is_known
 *	optional number         struct optional_number          !is_known, and 0
 *	enum                    an enum, and its word in _text  _ABSENT; also for an unknown word
 *	object                  a struct                        !is_present, with absent members
 *	array                   count and at                    count 0
 *	map, any other array    const cJSON *                   nullptr
 *
 * Each struct begins with `json`, the object that it was read from, and `is_present`. If the items
 * of a list have a name, TYPE_named finds one, or returns an item that is not present.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>

struct optional_bool {
	bool is_known, value;
};

struct optional_number {
	bool is_known;
	double value;
};

struct text_list {
	size_t count;
	const char **at;
};

enum decode_kind {
	DECODE_TEXT,
	DECODE_BOOL,
	DECODE_NUMBER,
	DECODE_OPTIONAL_BOOL,
	DECODE_OPTIONAL_NUMBER,
	DECODE_ENUM,
	DECODE_OBJECT,
	DECODE_LIST,
	DECODE_TEXTS,
	DECODE_JSON,
};

struct decode_field {
	const char *key;
	size_t offset;
	enum decode_kind kind;
	const struct decode_type *type; /* of an object, or of the items of a list */
	const char *const *words;       /* of an enum, up to nullptr */
	size_t text;                    /* the offset of an enum's word */
};

struct decode_type {
	size_t size, field_count;
	const struct decode_field *fields;
};

/* Returns the struct of this type, which borrows from `document`. `document` may be nullptr. The
 * result never is: the program ends if memory runs out. */
[[nodiscard]] void *decode_read(const struct decode_type *type, const cJSON *document);
/* As decode_read, but the result owns the document. */
[[nodiscard]] void *decode_take(const struct decode_type *type, cJSON *document);
/* Frees a result of these functions, or does nothing for nullptr. */
void decode_free(void *decoded);

/* Returns the JSON value that a member was read from, or nullptr. `offset` is the offsetof of that
 * member, which may lie in an inner struct. This is for tables of members of different types. */
const cJSON *decode_source(const struct decode_type *type, const cJSON *object, size_t offset);

/* Runs a statement with a pointer to each item of a decoded list. */
/* NOLINTBEGIN(bugprone-macro-parentheses): the first argument is the name of a variable. */
#define FOR_EACH(item, list)                                                                       \
	for (const typeof(*(list).at) *item = (list).at;                                           \
	     item != nullptr && item < (list).at + (list).count; item++)
/* NOLINTEND(bugprone-macro-parentheses) */

static inline bool text_is_set(const char *text)
{
	return text[0] != '\0';
}

static inline const char *text_or(const char *text, const char *otherwise)
{
	return text_is_set(text) ? text : otherwise;
}

bool text_list_has(const struct text_list *list, const char *text);
