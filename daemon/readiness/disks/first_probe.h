/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A node is no target for a move until the first probe of each path has ended. For a moment it has
 * CONDITION_CHECKING, for which a move waits. After that the path counts as sick, which keeps no
 * role from the last node.
 */
#pragma once

#include <stdint.h>

struct disk_watcher;

/* The text of the watcher's CONDITION_CHECKING. The standby commands raise that code too. */
constexpr char FIRST_PROBE_TEXT[] = "the first probe of the role's disks has not ended yet";

/* Returns whether the watcher has raised CONDITION_CHECKING for the role. Accepts nullptr. */
bool first_probe_is_awaited(const struct disk_watcher *watcher, uint8_t role);
