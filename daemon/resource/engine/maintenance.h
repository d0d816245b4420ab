/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Maintenance mode: a period in which failures of a role's resources have no consequences. It
 * belongs to one epoch of the role, and is saved in the run directory so that it survives the
 * worker.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"
#include "daemon/platform/platform.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { MAINTENANCE_REASON_BYTES = 128 };
enum { MAINTENANCE_SUBJECT_BYTES = 2 * NAME_BYTES + 8 };

/* The scope of a maintenance is the place of one resource in its role, or the whole role. */
enum { MAINTENANCE_ROLE = CONFIG_ROLE_RESOURCES_MAX, MAINTENANCE_SCOPES };

struct maintenance {
	struct instant until; /* INSTANT_PAST: there is none */
	uint64_t epoch;       /* of the role; filled in by runner_maintain */
	char reason[MAINTENANCE_REASON_BYTES];
};

/* Loads what an earlier worker saved during this boot. Blocks for a read from a memory file system.
 * `subject` is ROLE or ROLE.RESOURCE. */
struct maintenance maintenance_find(const char *run_dir, const struct boot *boot,
                                    const char *subject);
/* Without the record it ends when the daemon is replaced. */
enum code maintenance_record(const struct maintenance *maintenance, const char *run_dir,
                             const struct boot *boot, const char *subject, struct error *error);
