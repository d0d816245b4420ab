/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Claims that need no time for a release, because the packet gate silences all that they cover.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* Returns whether the packet gate silences all of the claim's resources from its lease end on. */
bool gated_is_silenced(const struct member *m, uint8_t role);
/* Returns whether a page that is made now declares the claim as gated. */
bool gated_is_declared(const struct member *m, uint8_t role);
/* Returns the length of the promise that a voter makes for `report` on a page with this timing. */
struct span gated_promise(struct timing timing, const struct role_report *report);
/* Handles EVENT_GATES, which lists the roles that are behind a packet gate. */
void gated_hear(struct member *m, uint64_t roles);
/* Restores the gate state of a kept claim. `is_gated` is the value that the previous process
 * had. */
void gated_resume(struct member *m, uint8_t role, bool is_gated);
/* Records that the page being made says `gated` for the role. */
void gated_sent(struct member *m, uint8_t role);
