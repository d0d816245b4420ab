/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What roles have to do with each other: how those keys are read and printed, and what cannot work.
 * For the tables of field.c and rules.c. What comes of it at run time is in
 * proto/policy/placement.c.
 */
#pragma once

#include "config/field.h"
#include "config/rules.h"

/* One more role of a set; `at` is the uint64_t of a struct setup_role with a bit for each. */
enum code take_other_role(const struct field *field, void *at, const char *text,
                          struct error *error);
bool format_other_roles(const void *at, const struct config *config, struct text *out);

/* What holds in both directions may stand with one role: with the other it is added here. */
void constraints_complete(struct setup *setup);

/* Of a role. */
bool role_needs_itself(const struct subject *on, struct evidence *evidence);
bool role_is_held(const struct subject *on, struct evidence *evidence);
bool role_never_returns(const struct subject *on, struct evidence *evidence);
bool role_waits_for_nobody(const struct subject *on, struct evidence *evidence);
bool role_outranks_leader(const struct subject *on, struct evidence *evidence);
bool role_fits_nowhere(const struct subject *on, struct evidence *evidence);
bool role_cannot_follow(const struct subject *on, struct evidence *evidence);
bool role_cannot_follow_everywhere(const struct subject *on, struct evidence *evidence);
bool roles_follow_and_exclude(const struct subject *on, struct evidence *evidence);
bool roles_exclude_each_other(const struct subject *on, struct evidence *evidence);
