/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When a node without a claim requests votes.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* After the memory of the previous daemon was taken over: finds the roles that may be new. */
void added_begin(struct member *m);

bool candidacy_is_due(struct step *step, uint8_t role);
/* A peer's `report` on the role is about to replace `before`. */
void candidacy_hear(struct step *step, uint8_t role, const struct peer_role_report *before,
                    const struct role_report *report);
