/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which resources of a role need which others: how the key `needs` is read and printed, and what
 * cannot work. For the tables of field.c and rules.c. What comes of it at run time is in
 * daemon/resource/engine/group.c.
 */
#pragma once

#include "config/field.h"
#include "config/rules.h"

/* One more of the list; `at` is the resource. */
enum code take_need(const struct field *field, void *at, const char *text, struct error *error);
bool format_needs(const void *at, const struct config *config, struct text *out);

/* What the resource at `place` of the role needs, with all that those need: places, as bits. One
 * that does not say needs all before it. */
uint16_t needs_of(const struct config *config, uint8_t role, uint8_t place);
/* The places, as bits, that stop before the resource at `place` restarts in place and start after
 * it. Those in turn restart their own dependents. A resource that is not critical restarts a
 * critical one only if that names it in `needs`. */
uint16_t needs_dependents(const struct config *config, uint8_t role, uint8_t place);

/* Of a role. */
bool needs_are_impossible(const struct subject *on, struct evidence *evidence);
