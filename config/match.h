/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The [match] sections: what is compared between the nodes of a role. The comparison itself is in
 * daemon/readiness/match/.
 */
#pragma once

#include "config/field.h"
#include "config/rules.h"

/* The default of clock_warn. */
enum { CLOCK_WARN_MS = 5000 };

/* Parses the key `role` of a [match], for field.c; `at` points to the role index. */
enum code take_match_role(const struct field *field, void *at, const char *text,
                          struct error *error);
bool format_match_role(const void *at, const struct config *config, struct text *out);

/* The parts of a certificate that can be compared. */
enum match_part { COMPARE_FINGERPRINT, COMPARE_SUBJECT, COMPARE_ISSUER, COMPARE_PUBLIC_KEY };

enum code parse_registry(const char *text, char *at, struct error *error);
enum code parse_windows_service(const char *text, char *at, struct error *error);
enum code parse_certificate(const char *text, char *at, struct error *error);

/* Returns "STORE\NAME" for a certificate in a Windows store, or NULL for a certificate in a
 * file. */
const char *match_in_store(const char *certificate);
/* Returns true if the subject that the match compares exists only on Windows. */
bool match_is_of_windows(const struct config_match *match);

extern const struct rule match_rules[];
