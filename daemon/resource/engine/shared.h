/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A resource that several roles list. It runs once on this host, from the start of the first of
 * them to the stop of the last. Each role sees a proxy; behind the proxies is one instance of the
 * configured type.
 *
 * The instance runs for one role at a time, which its records and the guard's ledger name; when
 * that role leaves, another that is here takes it over. If the worker is dead when that role's
 * lease ends, the guard stops the resource although others still want it, and the next worker
 * starts it again.
 *
 * An instance that runs everywhere always runs for the implicit role (config/everywhere.h), which
 * alone starts and stops it. The other proxies wait for it to be up, and learn of its failures.
 */
#pragma once

#include <stdbool.h>

#include "daemon/resource/resource.h"

/* The kind of a proxy. */
extern const struct resource_ops shared_ops;

/* The role of this proxy has begun a restart on request, so the other roles must restart it too.
 * Does nothing for other resources. */
void shared_restart(struct resource *resource);
/* The instance behind a proxy; any other resource is its own instance. */
const struct resource *shared_instance(const struct resource *resource);
/* Whether it is shared, and stopping it for this role would leave it up for another. */
bool shared_is_held(const struct resource *resource);
/* Whether it is shared, and is starting or up for any role. */
bool shared_runs(const struct resource *resource);
