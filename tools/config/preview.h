/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The preview of a reload: what the next worker will start and stop on this node.
 */
#pragma once

#include "daemon/resource/orphan.h"

enum preview_change {
	PREVIEW_KEPT,
	PREVIEW_RESTARTED,
	PREVIEW_STARTED, /* The resource is not up now. */
	PREVIEW_STOPPED, /* The role no longer lists the resource. */
};

struct preview_listener {
	/* Called for each resource with what the reload does to it. `role` is ROLES_MAX for the
	 * node's own view of the resources that run everywhere. */
	void (*each)(void *context, uint8_t role, const char *resource, enum preview_change what);
	void *context;
};

/*
 * Reports the resources of every role that has an epoch in `asked` and may stay on this node.
 * Resources in the configuration come first, in its order. `asked->config` is the new
 * configuration, and `stopped` has a bit for each of its roles that an operator has stopped. Blocks
 * on the disk, and changes nothing. Returns CODE_SYSTEM or CODE_DENIED if the run directory cannot
 * be read.
 */
enum code reload_preview(const struct cleanup_options *asked, uint64_t stopped,
                         struct preview_listener listener, struct error *error);
