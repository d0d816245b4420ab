/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What happens to the resources of a role, for people. Decides nothing.
 */
#pragma once

#include "daemon/resource/role_state.h"

/* Its slot is in another state than `before`. */
void role_narrate(const struct local_role *role, struct resource *resource,
                  const struct group_slot *before);
/* A probe of it failed; `fall` in a row are a failure of the resource. */
void role_narrate_probe(const struct local_role *role, const struct resource *resource,
                        unsigned fall);
/* One that is not critical has become unfit, or fit again. */
void role_narrate_omission(const struct local_role *role, const struct resource *resource);
/* Only to the journal: the resource has logged it. */
void role_narrate_failed_stop(const struct local_role *role, const struct resource *resource);
