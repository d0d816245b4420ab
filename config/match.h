/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is compared between the nodes of a role: how the key `role` is read and printed, and what
 * cannot work. For the tables of field.c and rules.c. Who compares is daemon/match/.
 */
#pragma once

#include "config/field.h"
#include "config/rules.h"

/* How far the wall clock of a member may be off where the file does not say. */
enum { CLOCK_WARN_MS = 5000 };

/* `at` is the index of the role. */
enum code take_match_role(const struct field *field, void *at, const char *text,
                          struct error *error);
bool format_match_role(const void *at, const struct config *config, struct text *out);

/* What is compared of a certificate. */
enum match_part { COMPARE_FINGERPRINT, COMPARE_SUBJECT, COMPARE_ISSUER, COMPARE_PUBLIC_KEY };
enum { COMPARES = COMPARE_PUBLIC_KEY + 1 };

enum code parse_registry(const char *text, char *at, struct error *error);
enum code parse_windows_service(const char *text, char *at, struct error *error);

/* Only nodes with Windows have what it compares. */
bool match_is_of_windows(const struct config_match *match);

extern const struct rule match_rules[];
