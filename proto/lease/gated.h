/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Claims that need no time for a release, because the packet gate silences all that they cover.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* Whether all that the claim covers is silent from its lease end on. */
bool gated_is_silenced(const struct member *m, uint8_t role);
/* Whether a page that is made now says so. */
bool gated_is_declared(const struct member *m, uint8_t role);
/* What a vote binds for that is given for this report on a page with this timing. */
struct span gated_promise(struct timing timing, const struct role_report *report);
/* EVENT_GATES. */
void gated_hear(struct member *m, uint64_t roles);
/* The claim was kept, with all that it covers; `is_gated` as it was then. */
void gated_resume(struct member *m, uint8_t role, bool is_gated);
/* The page that is being made says `gated` for the role. */
void gated_sent(struct member *m, uint8_t role);
