/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides when a node without a claim requests votes for a role.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Finds the roles that a reload may have added. Call it after the memory of the previous daemon was
 * taken over. */
void added_begin(struct member *m);

bool candidacy_is_due(struct step *step, uint8_t role);
/* Called when a peer's `report` on the role is about to replace the earlier report `before`. */
void candidacy_hear(struct step *step, uint8_t role, const struct peer_role_report *before,
                    const struct role_report *report);

/*
 * Returns true if the call to candidacy_is_due can be skipped: another node claims the role, the
 * step has only renewed a statement, and nothing was due before the next heartbeat. `sim --sealed`
 * runs each such step both ways, and compares the results.
 */
bool candidacy_is_unchanged(const struct step *step, uint8_t r);
