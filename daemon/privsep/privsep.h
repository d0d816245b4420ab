/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Privilege separation (platform/starter.h): what the configuration lets the worker start.
 */
#pragma once

#include "config/config.h"
#include "proto/base/error.h"

/*
 * Issues the permits for `config`, forks the starter and confines this process, which must have no
 * threads and must exit on failure. Does nothing on a system without a starter. If `config` is
 * NULL, only earlier permits apply. `argv` is the daemon's command line; if it is NULL, the worker
 * can start neither a guard nor a check. Blocks on the name service.
 */
enum code privsep_begin(const struct config *config, const char *run_dir, char *const *argv,
                        struct error *error);
