/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the echoes on a page prove about its age.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Returns the page's echo of `member`, or NULL if the page has none. */
const struct echo *fresh_echo(const struct heartbeat *page, uint64_t member);
/* Returns when this incarnation sent the page that `page` echoes, or INSTANT_PAST if `page` echoes
 * nothing of this incarnation. Also records the round-trip times to `peer`. */
struct instant fresh_echoed_at(struct step *step, struct peer *peer, const struct heartbeat *page);
/* Returns the time until which the page is fresh. */
struct instant fresh_until_of(const struct step *step, const struct heartbeat *page,
                              struct instant echoed);
/* Returns whether the page was made after this member gave its vote in the role. */
bool fresh_since_grant(const struct member *m, uint8_t role, const struct heartbeat *page);
