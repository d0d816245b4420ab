/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Functions for the attribute `gnu::cleanup`, which frees a local variable on every return:
 *
 *	[[gnu::cleanup(cleanup_json)]] cJSON *reply = nullptr;
 */
#pragma once

#include <cjson/cJSON.h>
#include <stdlib.h>
#include <string.h>

static inline void cleanup_json(cJSON **document)
{
	cJSON_Delete(*document);
}

/* `variable` is the address of a pointer of any type. */
static inline void cleanup_memory(void *variable)
{
	void *memory;

	memcpy((void *)&memory, variable, sizeof memory);
	free(memory);
}
