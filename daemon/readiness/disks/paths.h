/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The paths that a resource names, from wherever they are known.
 */
#pragma once

#include "config/config.h"
#include "daemon/platform/disks.h"

constexpr unsigned DISK_PATHS_MAX = 16;

/* The paths that a driver or a service manager has named for one resource. It begins as all zero,
 * and two equal lists have the same bytes. */
struct disk_paths {
	uint8_t count;
	uint8_t uses[DISK_PATHS_MAX]; /* an enum disk_use each */
	char paths[DISK_PATHS_MAX][CONFIG_PATH_BYTES];
};

/* Adds a path, or raises its use. Returns false, and leaves the path out, if it is not absolute,
 * too long or has a line break, or if the list is full. */
bool disk_paths_add(struct disk_paths *list, enum disk_use use, const char *path);
/* Adds the paths that the configuration of the resource names. */
void disk_paths_of_config(struct disk_paths *list, const struct config_resource *resource);
/* Returns whether the service manager is asked for paths of the resource. */
bool disk_paths_are_listed(const struct config_resource *resource);
/* Returns the roles for whose sake this node watches the paths of a resource: those that fail
 * without it. The set is empty if the resource has no paths, and cannot learn any. */
uint64_t disk_paths_roles(const struct config *config, uint8_t index);
/* Does the same for all roles that list the resource, even as an optional one. */
uint64_t disk_paths_users(const struct config *config, uint8_t index);
