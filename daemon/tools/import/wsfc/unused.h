/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Accounts for every value of an export. A value counts as unused until the importer marks it,
 * which it does where it writes the value or its meaning; to look at a value is not to use it.
 */
#pragma once

#include <cjson/cJSON.h>
#include <stddef.h>

#include "daemon/tools/import/sheet.h"

/* Gives each value of `json`, an object that was parsed from `text`, its line, and no mark.
 * Returns the line of any text behind the object, or 0. */
unsigned unused_begin(cJSON *json, const char *text, size_t length);

/* Marks one string, number or other value without members. */
void unused_mark(cJSON *value);

/* Remarks on all values without a mark, with their paths and lines. False: out of memory. */
bool unused_remark(struct sheet *sheet, const cJSON *json);
