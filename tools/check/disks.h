/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rows about the file systems of roles. The daemon's periodic check has none of them: it must
 * not wait for a hung file system, and the daemon watches these paths itself.
 */
#pragma once

#include "tools/check/report.h"

/* Adds a row for each path in the key `disks`. None is MISSING, because a path may appear only when
 * the role starts. */
void check_disk_paths(struct check *check, const struct config_resource *resource);
/* Adds a warning for each file system of this host that the running daemon finds fault with. */
void check_disk_faults(struct check *check);
