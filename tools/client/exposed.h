/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the commands of a configuration that the daemon would refuse to run on this host, because
 * other users could change them or read their secrets. Blocks on the disk and on the name service.
 */
#pragma once

#include <stdint.h>

#include "config/config.h"
#include "proto/base/error.h"

struct exposed {
	const char *section, *key; /* where the configuration has the command */
	/* the resource that cannot start because of it; may be NULL */
	const struct config_resource *resource;
	struct error why; /* with the remedy */
};

struct exposed_search {
	const struct config *config; /* as the daemon sees it; see account_fill */
	/* Commands that this earlier configuration has too are left out. May be NULL. */
	const struct config *before;
	int64_t daemon; /* the process that runs the commands; 0 means this process */
	void (*found)(void *context, const struct exposed *exposed);
	void *context;
};

/* Calls search->found for each finding, but only once for a resource's commands that fail for the
 * same reason. */
void exposed_find(const struct exposed_search *search);
