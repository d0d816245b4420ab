/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Each claim's own release: longer for stop commands, or next to none behind the packet gate.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"
#include "proto/wire/sent.h"

/* Returns the release that the role needs on this host if no gate silences it. */
struct span release_whole(const struct member *m, uint8_t role);
/* Returns role_report.release for a page that is made now. */
struct span release_declared(const struct member *m, uint8_t role, struct instant now);
/* Forgets what the pages of earlier claims have declared. */
void release_begin(struct member *m, uint8_t role);
/* Records what the page that is being made declares for the role. */
void release_sent(struct member *m, uint8_t role, struct span declared);
/* Returns a release that `page` has declared for the claim at least. */
struct span release_of_page(const struct claim *claim, const struct sent *page);
/* Returns the length of the promise that a voter makes for `report` on a page with this timing. */
struct span release_promise(struct timing timing, const struct role_report *report);

/* Returns whether the packet gate silences all of the claim's resources from its lease end on. */
bool gated_is_silenced(const struct member *m, uint8_t role);
/* Handles EVENT_GATES, which lists the roles that are behind a packet gate. */
void gated_hear(struct member *m, uint64_t roles);
/* Restores the gate state of a kept claim. `is_gated` is the value that the previous process
 * had. */
void gated_resume(struct member *m, uint8_t role, bool is_gated);
