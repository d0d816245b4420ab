/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When earlier generations matter no more, and what a member without memory may rely on.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

void settle_hear(struct member *m, const struct heartbeat *page);
void settle_update(struct step *step);
/* The voters that this member has not learned from in its generation, as a set. */
uint16_t settle_awaited(const struct member *m, struct instant now);

/* Whether this member has learned from a peer that knows all of earlier generations. */
bool settle_is_vouched(const struct member *m);
/* Whether the peer has promised no ballot and is not joining, as of its last heartbeat. */
bool settle_is_untouched(const struct member *m, uint8_t peer);
/* Whether a member without memory may take the cluster for a new one. */
bool settle_may_be_new(const struct member *m, bool has_heard_all, struct instant now);
