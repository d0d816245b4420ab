/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When to try: what candidacy.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

bool candidacy_is_due(struct step *step, uint8_t role);
/* A peer's `report` on the role is about to replace `before`. */
void candidacy_hear(struct step *step, uint8_t role, const struct peer_role_report *before,
                    const struct role_report *report);
