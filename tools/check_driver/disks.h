/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares the disks that a driver names with the scratch directory of its copy, and makes that
 * directory refuse writes. All functions block.
 */
#pragma once

#include "daemon/replica/status.h"

/* Returns CODE_INVALID unless the daemon can watch each disk that the status names. */
enum code disks_check_paths(const struct status_reader *reader, struct error *error);
/* Returns CODE_INVALID if something in `directory`, or behind a symbolic link there, is on a file
 * system that `named` lacks. A list with a block device covers everything. */
enum code disks_check_coverage(const struct disk_paths *named, const char *directory,
                               struct error *error);
/* Takes the owner's right to write from `directory` and all directories in it, or gives it back.
 * Returns CODE_UNSUPPORTED if this process can write there without that right, as root can. */
enum code disks_set_writable(const char *directory, bool is_writable, struct error *error);
