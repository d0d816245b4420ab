/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Encoders and decoders of the sections that are not in wire.c. Private to proto/wire/.
 */
#pragma once

#include "proto/base/bytes.h"
#include "proto/base/error.h"
#include "proto/record/varint.h"
#include "proto/wire/wire.h"

/* A put function cannot fail: a full writer keeps counting. A get function checks counts before
 * using them, leaves truncation for the caller to see in the reader, and ignores trailing bytes. */

/* These write and read a page's counters. Reading completes the stamps of the head and its
 * echoes. */
void wire_put_counters(struct writer *writer, const struct heartbeat *page);
enum code wire_get_counters(struct reader *reader, struct heartbeat *page, struct error *error);

void wire_put_identities(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_identities(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error);
void wire_put_role_identities(struct writer *writer, const struct role_report *report);

void wire_put_resources(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_resources(struct reader *reader, struct heartbeat *heartbeat,
                             struct error *error);

void wire_put_activities(struct writer *writer, const struct heartbeat *page);
enum code wire_get_activities(struct reader *reader, struct heartbeat *page, struct error *error);

void wire_put_generation(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_generation(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error);

void wire_put_reach(struct writer *writer, const struct heartbeat *page);
enum code wire_get_reach(struct reader *reader, struct heartbeat *page, struct error *error);

void wire_put_host(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_host(struct reader *reader, struct heartbeat *heartbeat, struct error *error);

void wire_put_conditions(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_conditions(struct reader *reader, struct heartbeat *heartbeat,
                              struct error *error);

void wire_put_matches(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_matches(struct reader *reader, struct heartbeat *heartbeat, struct error *error);

void wire_put_causes(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_causes(struct reader *reader, struct heartbeat *heartbeat, struct error *error);

bool wire_has_reminder(const struct heartbeat *heartbeat);
void wire_put_reminder(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_reminder(struct reader *reader, struct heartbeat *heartbeat,
                            struct error *error);
void wire_put_disarm(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_disarm(struct reader *reader, struct heartbeat *heartbeat, struct error *error);

/* These write and read a display text that is held in an array of `size` bytes. */
void wire_put_text(struct writer *writer, const char *text, size_t size);
void wire_get_text(struct reader *reader, char *text, size_t size);

void wire_put_roles(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_roles(struct reader *reader, struct heartbeat *heartbeat, struct error *error);

void wire_put_role(struct writer *writer, const struct role_report *report);

/* Returns whether the report goes into the brief section instead of the section of roles. */
bool wire_is_brief(const struct heartbeat *page, const struct role_report *report);
void wire_put_brief_role(struct writer *writer, const struct heartbeat *page,
                         const struct role_report *report);
/* These write and read the section of brief reports, which must follow the section of roles. */
void wire_put_brief(struct writer *writer, const struct heartbeat *heartbeat);
enum code wire_get_brief(struct reader *reader, struct heartbeat *heartbeat, struct error *error);

/* These write and read the section of releases, which must follow all sections of roles. */
bool wire_has_releases(const struct heartbeat *page);
void wire_put_releases(struct writer *writer, const struct heartbeat *page);
enum code wire_get_releases(struct reader *reader, struct heartbeat *page, struct error *error);
/* Returns the release for the section of the timing. */
struct span wire_longest_release(const struct heartbeat *page);

bool wire_has_disks(const struct heartbeat *page);
void wire_put_disks(struct writer *writer, const struct heartbeat *page);
enum code wire_get_disks(struct reader *reader, struct heartbeat *page, struct error *error);
