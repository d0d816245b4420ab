/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The source and the options of a mount, as mount(8) takes them.
 */
#pragma once

#include "config/sizes.h"

bool mount_is_read_only(const char *options);
/* Finds the path of the block device that a source names. Returns false if it names none that a
 * standby can open: a network file system has none, and DRBD refuses it on a replica. */
bool mount_device(const char *source, char path[CONFIG_PATH_BYTES]);
