/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a fence agent does to a node, as its metadata tells. Runs nothing.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"

enum fence_method {
	FENCE_UNKNOWN,
	FENCE_POWER,
	/* Cuts the node off from its storage; the node keeps running and needs unfencing. */
	FENCE_FABRIC,
};

/* By the output of `action=metadata`, any text: fabric if the action `on` is automatic. */
enum fence_method metadata_method(const char *text);

/* FENCE_POWER for what must not be asked for metadata, FENCE_FABRIC for fence_scsi and
 * fence_mpath, else FENCE_UNKNOWN. */
enum fence_method metadata_assumed(const struct config_fence *fence);

/* The name of the program without its directory; borrowed from the section. */
const char *metadata_agent_name(const struct config_fence *fence);
