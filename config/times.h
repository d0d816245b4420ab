/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How long the actions of a resource may take: what the file says, else what its agent advises
 * or its unit allows, else a fallback. Knows nothing of how those are asked.
 */
#pragma once

#include "config/config.h"

struct action_times {
	struct span start, stop, status; /* time-outs */
	struct span interval;            /* of `status` */
};

/* `advised` has 0 where there is no advice; NULL: there is none at all. */
struct action_times times_of(const struct config_resource *resource,
                             const struct action_times *advised);
/* Whether the file leaves nothing to advice. */
bool times_are_set(const struct config_resource *resource);
