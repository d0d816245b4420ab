/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When to try: what candidacy.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* --- added:
 * A role that a reload has added waits for the nodes listed before this one to get the same file.
 * Private to proto/.
 */

/* After the memory of the previous daemon was taken over: finds the roles that may be new. */
void added_begin(struct member *m);

bool candidacy_is_due(struct step *step, uint8_t role);
/* A peer's `report` on the role is about to replace `before`. */
void candidacy_hear(struct step *step, uint8_t role, const struct peer_role_report *before,
                    const struct role_report *report);
