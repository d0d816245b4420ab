/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which timing this member's pages declare, and so what voters promise for them.
 */
#pragma once

#include "proto/state/step.h"

/* Returns the timing that a page declares if it is made now. */
struct timing declared_timing(const struct member *m, struct instant now);
/* Returns the timing on which this member's vote for its own claims is based. */
struct timing declared_to_self(const struct member *m);
void declared_update(struct step *step);
