/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A process that waits for a hung disk outlasts its kill. While its role leaves that disk, it counts
 * as stopped if disk_health_abandons allows that.
 */
#pragma once

#include "daemon/platform/process_group.h"
#include "daemon/resource/resource.h"

/* Returns whether the resource's role is leaving a hung disk, and may leave processes behind. */
bool abandon_is_allowed(const struct resource *resource);
/* Returns whether processes with this fate count as stopped although some remain, and logs that. */
bool abandon_processes(const struct resource *resource, struct group_fate fate);
