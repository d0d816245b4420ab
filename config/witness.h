/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Rules about witnesses without a host, whose vote is kept in a store.
 */
#pragma once

#include "config/field.h"
#include "config/rules.h"

/* By which the other members know this one. That of a store is in the id of its witness: members
 * whose files name different stores count with different voters. */
uint64_t witness_member_id(const struct config *config, uint8_t member);

/* Where its store is, for people: a path, or the first URL. */
const char *witness_place(const struct config_store *store);

/* For field.h. */
enum code parse_witness_id(const char *text, char *id, struct error *error);
enum code take_witness_url(const struct field *field, void *at, const char *text,
                           struct error *error);
bool format_witness_urls(const void *at, const struct config *config, struct text *out);
enum code parse_login(const char *text, char *at, struct error *error);

extern const struct rule witness_rules[];
