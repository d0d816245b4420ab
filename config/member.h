/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The [node] and [witness] sections: addresses, keys, processors, and their rules.
 */
#pragma once

#include "config/field.h"
#include "config/rules.h"

/* For field.c. Each take function adds one item to a struct config_member. */
enum code take_member_address(const struct field *field, void *at, const char *text,
                              struct error *error);
enum code take_member_listen(const struct field *field, void *at, const char *text,
                             struct error *error);
enum code take_member_key(const struct field *field, void *at, const char *text,
                          struct error *error);

bool format_member_addresses(const void *at, const struct config *config, struct text *out);
bool format_member_listen(const void *at, const struct config *config, struct text *out);
bool format_member_keys(const void *at, const struct config *config, struct text *out);

/* Parses a processor number or a range, and adds it to the uint64_t set at `at`. */
enum code take_cpus(const struct field *field, void *at, const char *text, struct error *error);

bool format_cpus(const void *at, const struct config *config, struct text *out);

extern const struct rule member_rules[];
