/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The place of a resource among the others, as its record keeps it: a later configuration may not
 * have the resource, or may have it in another order. Pure.
 */
#pragma once

#include "daemon/resource/record_text.h"

/* `resource` is one of config->resources. It needs what any of its roles says, and all resources of
 * the roles that those are `with`. */
void place_find(const struct config *config, const struct config_resource *resource,
                struct leftover_place *place);
/* Whether two roles that list these have one resource between them. */
bool place_is_same(const struct config_resource *a, const struct config_resource *b);
/* As shared_is. */
bool place_is_shared(const struct config *config, const struct config_resource *resource);
bool place_needs(const struct leftover_place *place, const char *resource);
/* Whether it stops and starts with that resource; see needs_dependents. */
bool place_restarts_with(const struct leftover_place *place, const char *resource);
