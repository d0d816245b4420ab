/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Rules about witnesses without a host, whose vote is kept in a store.
 */
#pragma once

#include "config/field.h"
#include "config/rules.h"

bool witness_is_idle(const struct subject *on, struct evidence *evidence);
bool witness_lacks_key(const struct subject *on, struct evidence *evidence);
bool witness_has_foreign_key(const struct subject *on, struct evidence *evidence);
bool witness_has_half_a_pair(const struct subject *on, struct evidence *evidence);
bool witness_has_spare_url(const struct subject *on, struct evidence *evidence);
bool witness_password_is_open(const struct subject *on, struct evidence *evidence);
bool passive_witness_is_idle(const struct subject *on, struct evidence *evidence);
bool passive_witnesses_are_many(const struct subject *on, struct evidence *evidence);
bool promise_is_long_for_witness(const struct subject *on, struct evidence *evidence);

/* By which the other members know this one. That of a store is in the id of its witness: members
 * whose files name different stores count with different voters. */
uint64_t witness_member_id(const struct config *config, uint8_t member);

/* Where its store is, for people: a path, or the first URL. */
const char *witness_place(const struct config_store *store);

/* For field.h. */
enum code take_witness_id(const struct field *field, void *at, const char *text,
                          struct error *error);
enum code take_witness_url(const struct field *field, void *at, const char *text,
                           struct error *error);
bool format_witness_urls(const void *at, const struct config *config, struct text *out);
enum code take_login(const struct field *field, void *at, const char *text, struct error *error);
