/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The way back from a configuration. The operator edits the file in place, so each host keeps a
 * copy of what it has applied.
 *
 * A configuration names commands that run as root. So the text to return to comes only from the
 * directory of the configuration: never from another host, and never from the run or state
 * directory, which the daemon's user can write. What a daemon reports only selects among those
 * files. Blocks on the disk and on the daemon.
 */
#pragma once

#include "daemon/main/options.h"
#include "daemon/state/versions.h"

/* Finds what a rollback returns to: the previous version or, if the file was edited and is not in
 * use, the one that is. *path points into `versions`. CODE_NOT_FOUND: this host lacks it. */
enum code applied_choose(const struct options *options, const struct versions *versions,
                         const char **path, struct error *error);

/* Finds the file from which a new daemon can read the configuration in use. *path points into
 * `options` or `versions`. CODE_INVALID: there is none. Other codes: the daemon gave no answer. */
enum code applied_find(const struct options *options, const struct versions *versions,
                       const char **path, struct error *error);
