/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Records, in the run directory, of what the resources of this host have running, so that a later
 * incarnation of the daemon can end it before it says anything. One small text file each, replaced
 * as a whole. Knows neither how to end a process nor what a resource is.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "daemon/resource/record_text.h"
#include "proto/base/error.h"

enum { LEFTOVER_NAME_BYTES = NAME_BYTES + 24 };

/* The record of `what` ("process", "start", ...) of a resource; replaces the one before. */
enum code leftover_write(const char *run_dir, const char *what, const struct leftover *leftover,
                         struct error *error);
/* The same in two steps: see run_file_draft. */
bool leftover_draft(const char *run_dir, const char *what, const struct leftover *leftover);
bool leftover_commit(const char *run_dir, const char *what, const char *resource);
void leftover_discard(const char *run_dir, const char *what, const char *resource);
void leftover_forget(const char *run_dir, const char *what, const char *resource);
/* CODE_NOT_FOUND: there is none. */
enum code leftover_find(const char *run_dir, const char *what, const char *resource,
                        struct leftover *leftover, struct error *error);

/* Calls `each` for every record until it fails; `name` is the file's, for leftover_forget_file.
 * CODE_OK also when the directory does not exist. CODE_DAMAGED: a record cannot be understood; the
 * sentence names the file. */
enum code run_records_read(const char *run_dir,
                           enum code (*each)(void *context, const char *name,
                                             const struct leftover *leftover, struct error *error),
                           void *context, struct error *error);
/* The same, but a file that is no valid record is passed to `damaged` with the name of its
 * resource, which may be no valid name, and with the reason in *error. */
enum code run_records_sift(const char *run_dir,
                           enum code (*each)(void *context, const char *name,
                                             const struct leftover *leftover, struct error *error),
                           enum code (*damaged)(void *context, const char *name,
                                                const char *resource, struct error *error),
                           void *context, struct error *error);
void leftover_forget_file(const char *run_dir, const char *name);
/* Whether this is the name of the record of that task. */
bool leftover_is(const char *name, const char *what, const char *resource);
