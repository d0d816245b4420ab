/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Values that are one of a few words. For the table of field.c, whose functions have this form.
 */
#pragma once

#include "config/field.h"

/* The variant of its section: the preset of [cluster], the type of a resource or a witness. */
enum code take_timing(const struct field *field, void *at, const char *text, struct error *error);
enum code take_type(const struct field *field, void *at, const char *text, struct error *error);
enum code take_use(const struct field *field, void *at, const char *text, struct error *error);
enum code take_escalate(const struct field *field, void *at, const char *text, struct error *error);
enum code take_early(const struct field *field, void *at, const char *text, struct error *error);
enum code take_fences(const struct field *field, void *at, const char *text, struct error *error);
enum code take_gated(const struct field *field, void *at, const char *text, struct error *error);
enum code take_holds(const struct field *field, void *at, const char *text, struct error *error);
enum code take_ready(const struct field *field, void *at, const char *text, struct error *error);
enum code take_mac(const struct field *field, void *at, const char *text, struct error *error);

enum code take_witness_type(const struct field *field, void *at, const char *text,
                            struct error *error);

bool format_mac(const void *at, const struct config *config, struct text *out);
bool format_timing(const void *at, const struct config *config, struct text *out);
bool format_type(const void *at, const struct config *config, struct text *out);
bool format_use(const void *at, const struct config *config, struct text *out);
bool format_escalate(const void *at, const struct config *config, struct text *out);
bool format_early(const void *at, const struct config *config, struct text *out);
bool format_fences(const void *at, const struct config *config, struct text *out);
bool format_gated(const void *at, const struct config *config, struct text *out);
bool format_holds(const void *at, const struct config *config, struct text *out);
bool format_ready(const void *at, const struct config *config, struct text *out);
bool format_witness_type(const void *at, const struct config *config, struct text *out);
enum code take_stray(const struct field *field, void *at, const char *text, struct error *error);
bool format_stray(const void *at, const struct config *config, struct text *out);
enum code take_mismatch(const struct field *field, void *at, const char *text, struct error *error);
bool format_mismatch(const void *at, const struct config *config, struct text *out);
/* One more of a list, and the whole list. */
enum code take_compare(const struct field *field, void *at, const char *text, struct error *error);
bool format_compare(const void *at, const struct config *config, struct text *out);
