/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Values that are lists: addresses and keys of a member, nodes and resources of a role. For the
 * table of field.c, whose functions have this form. Names are resolved to indexes here, so that
 * nothing later looks up a name.
 */
#pragma once

#include "config/field.h"
#include "config/rules.h"

/* One more item; `at` is a struct config_member, of take_network a struct config_resource. */
enum code take_member_address(const struct field *field, void *at, const char *text,
                              struct error *error);
enum code take_member_key(const struct field *field, void *at, const char *text,
                          struct error *error);

/* The whole list. */
bool format_member_addresses(const void *at, const struct config *config, struct text *out);
bool format_member_keys(const void *at, const struct config *config, struct text *out);

/* One more processor, or a range of them. */
enum code take_cpus(const struct field *field, void *at, const char *text, struct error *error);

bool format_cpus(const void *at, const struct config *config, struct text *out);

/* --- rules_key:
 * Predicates of rules about the keys of members. For the table of rules.c.
 */

extern const struct rule member_rules[];
