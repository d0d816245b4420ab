/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the configuration to roll back to. The operator edits the file in place, so each host keeps
 * a copy of what it has applied.
 *
 * A configuration names commands that run as root. So the text to return to comes only from the
 * configuration directory: never from another host, and never from the run or state directory,
 * which the daemon's user can write. What a daemon reports only selects among those files. The
 * functions block on the disk and on the daemon.
 */
#pragma once

#include "daemon/main/options.h"
#include "daemon/state/versions.h"

/* Finds the file that a rollback returns to: the previous version or, if the file was edited and is
 * not in use, the version that is in use. *path points into `versions`. Returns CODE_NOT_FOUND if
 * this host lacks that file. */
enum code applied_choose(const struct options *options, const struct versions *versions,
                         const char **path, struct error *error);

/* Finds the file from which a new daemon can read the configuration in use. *path points into
 * `options` or `versions`. Returns CODE_INVALID if there is no such file; any other error means
 * that the daemon did not answer. */
enum code applied_find(const struct options *options, const struct versions *versions,
                       const char **path, struct error *error);

/* Reads the version that this host's daemon uses. Returns false if no file here has it. */
bool applied_read(const struct options *options, struct version *version);
