/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Values that are numbers. For the table of field.c, whose functions have this form.
 */
#pragma once

#include "config/field.h"

/* A group of processors of Windows has no more. */
enum { CONFIG_CPUS = 64 };

/* `at` is a uint16_t, a bool, or a uint64_t. */
enum code take_port(const struct field *field, void *at, const char *text, struct error *error);
enum code take_number(const struct field *field, void *at, const char *text, struct error *error);
enum code take_votes(const struct field *field, void *at, const char *text, struct error *error);
/* One more processor, or a range of them. */
enum code take_cpus(const struct field *field, void *at, const char *text, struct error *error);
/* `at` is a struct span. */
enum code take_span(const struct field *field, void *at, const char *text, struct error *error);
enum code take_seconds(const struct field *field, void *at, const char *text, struct error *error);
enum code take_size(const struct field *field, void *at, const char *text, struct error *error);

bool format_port(const void *at, const struct config *config, struct text *out);
bool format_number(const void *at, const struct config *config, struct text *out);
bool format_votes(const void *at, const struct config *config, struct text *out);
bool format_span(const void *at, const struct config *config, struct text *out);
bool format_span_if_set(const void *at, const struct config *config, struct text *out);
bool format_cpus(const void *at, const struct config *config, struct text *out);
bool format_size(const void *at, const struct config *config, struct text *out);
