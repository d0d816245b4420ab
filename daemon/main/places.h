/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Absolute forms of the paths on the command line of the daemon. It passes them on to children that
 * start in another working directory, such as its periodic check.
 */
#pragma once

#include "daemon/main/options.h"

struct absolute_places {
	char config[FILE_PATH_BYTES], key[FILE_PATH_BYTES];
	char state_dir[FILE_PATH_BYTES], run_dir[FILE_PATH_BYTES];
};

/* Replaces each relative path among the HOST_OPTIONS with an absolute one, which it stores in
 * `places`. Follows no symbolic link, and the files need not exist. */
enum code places_make_absolute(struct options *options, struct absolute_places *places,
                               struct error *error);
