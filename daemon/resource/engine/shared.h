/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A resource that several roles list: it is on this host once, from the start of the first of them
 * here to the stop of the last. To each of its roles it looks like a resource of its own (a face);
 * behind them is one of the configured type. Knows no type.
 *
 * The one behind runs for one of its roles at a time, of which its records and the guard's ledger
 * tell: when that role leaves, it goes over to another that is here. If the worker is dead at the
 * end of that role's lease, the guard ends the resource although others still want it, and the next
 * worker starts it again for them.
 */
#pragma once

#include <stdbool.h>

#include "daemon/resource/resource.h"

/* The kind of each face. */
extern const struct resource_ops shared_ops;

/* The role of this face has begun to restart it on request, so the others have to as well. Does
 * nothing for any other resource. */
void shared_restart(struct resource *resource);
/* The one behind a face; any other resource is itself. */
const struct resource *shared_behind(const struct resource *resource);
/* Whether it is shared, and stopping it for this role would leave it up for another. */
bool shared_is_held(const struct resource *resource);
/* Whether it is shared, and is starting or up for any role. */
bool shared_runs(const struct resource *resource);
