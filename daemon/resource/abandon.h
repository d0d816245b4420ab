/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A process that waits for a hung disk outlasts its kill. While its role leaves that disk, it
 * counts as stopped if disk_health_abandons allows that. It still holds its ports and locks, so
 * this node is unfit for the resource until it has exited.
 */
#pragma once

#include "daemon/resource/resource.h"

/* Returns whether the resource's role is leaving a hung disk, and may leave processes behind. */
bool abandon_is_allowed(const struct resource *resource);
/* Returns whether the processes count as stopped although some remain, and logs that. `do_its_work`
 * is false for those of a command that only checks or stops the resource. */
bool abandon_processes(const struct resource *resource, const struct child_id *id,
                       bool do_its_work);

/* Waits for the exit of a resource's abandoned processes, including those of an earlier worker. */
struct remains;

/* Call this after task_account. Returns nullptr if out of memory. */
struct remains *remains_open(struct resource *resource);
/* Call this before the resource is reported down. */
void remains_look(struct remains *remains);
/* Accepts nullptr. */
void remains_close(struct remains *remains);
