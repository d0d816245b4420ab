/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Small files in the run directory, replaced atomically.
 */
#pragma once

#include <stddef.h>

#include "proto/base/error.h"

/* Replaces a file as a whole. Does not wait for a disk: run directories do not outlive the boot. */
enum code run_file_replace(const char *run_dir, const char *name, const char *bytes, size_t length,
                           struct error *error);
/* Replaces a file that a start needs, in the run directory. Waits while a reader holds the file
 * open: see platform_file_wait. */
enum code run_file_replace_patiently(const char *run_dir, const char *name, const char *bytes,
                                     size_t length, struct error *error);

/* These replace a file in two steps: write a draft, then commit it, which is quick. Drafts are
 * never read. They return false on failure, and the file is then unchanged. Only a successful draft
 * may be committed. */
bool run_file_draft(const char *run_dir, const char *name, const char *bytes, size_t length);
bool run_file_commit(const char *run_dir, const char *name);
bool run_file_commit_patiently(const char *run_dir, const char *name);
void run_file_discard(const char *run_dir, const char *name);
/* Removes the drafts that a killed process has left. */
void run_file_discard_all(const char *run_dir);
