/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Restores a member from its disk and from its previous process.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* These are the two halves of member_init, which sets the voters between them. `durable` and `kept`
 * may be NULL. */
void snapshot_take_durable(struct member *m, const struct durable *durable);
void snapshot_begin(struct member *m, const struct durable *durable, const struct kept *kept,
                    struct instant now);
