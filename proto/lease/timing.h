/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which timing this member's pages declare, and so what voters promise for them.
 */
#pragma once

#include "proto/state/step.h"

/* Of a page that is made now. */
struct timing declared_timing(const struct member *m, struct instant now);
/* What this member's own vote for its claims is given for. */
struct timing declared_to_self(const struct member *m);
void declared_update(struct step *step);
