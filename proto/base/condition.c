/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads the table of conditions.
 */
#include "proto/base/condition.h"

#include <stdio.h>

const struct condition_row *condition_row(enum condition_code code)
{
	return &CONDITION_TABLE[(unsigned)code < CONDITION_CODES ? code : CONDITION_RESOURCE];
}

struct condition condition_make(enum condition_code code, const char *text)
{
	struct condition condition = {.code = code, .effect = condition_row(code)->effect};

	(void)snprintf(condition.text, sizeof condition.text, "%s", text != nullptr ? text : "");
	return condition;
}

const char *condition_word(enum condition_code code)
{
	return condition_row(code)->word;
}

const char *condition_text(enum condition_code code)
{
	return condition_row(code)->text;
}

const char *condition_refusal(enum condition_code code)
{
	const struct condition_row *row = condition_row(code);

	return row->refusal != nullptr ? row->refusal : row->text;
}

enum condition_code condition_of_effect(enum condition_effect effect)
{
	const enum condition_code code = (enum condition_code)effect;

	return condition_row(code)->effect == effect ? code : CONDITION_RESOURCE;
}

enum condition_code condition_general(enum condition_code code)
{
	return (unsigned)code < CONDITION_EFFECTS
	           ? code
	           : condition_of_effect(condition_row(code)->effect);
}

bool condition_precedes(const struct condition *a, const struct condition *b)
{
	if (a->effect == WARNS || b == nullptr)
		return a->effect != WARNS;
	if ((a->effect == BARS_BRIEFLY) != (b->effect == BARS_BRIEFLY))
		return b->effect == BARS_BRIEFLY;
	return a->code < b->code;
}
