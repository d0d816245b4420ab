/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Probes of file systems and block devices, and the paths that a service uses.
 */
#pragma once

#include <stdint.h>

#include "proto/base/error.h"
#include "proto/policy/disk_verdict.h"

/* Examines the file system of a path, or the block device that the path names. With `syncs` it also
 * waits for a request to the device, without leaving or changing any file. Nothing stays open. May
 * block forever, even for a process that is killed; callable from any thread. */
struct disk_sample platform_disk_probe(const char *path, bool syncs);

/* Reads how many writes the sample's device has completed, and for SAMPLE_DEVICE also reads. Reads
 * continue while a file system is frozen. Returns false if they are not counted. Does not block. */
bool platform_disk_completions(const struct disk_sample *sample, uint64_t *count);

typedef void disk_path_found(void *context, enum disk_use use, const char *path);

/* Whether the definition of a service can name paths on this system. */
extern const bool SERVICES_NAME_PATHS;
/* Calls `found` for each path that the service manager's definition of a service names. Blocks. */
enum code platform_service_paths(const char *name, disk_path_found *found, void *context,
                                 struct error *error);
