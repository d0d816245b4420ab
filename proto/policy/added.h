/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A role that a reload has added waits for the nodes listed before this one to get the same file.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* After the memory of the previous daemon was taken over: finds the roles that may be new. */
void added_begin(struct member *m);
/* Whether this node leaves the role to another for now. Call it in every step without a claim. */
bool added_holds_back(struct step *step, uint8_t role);
