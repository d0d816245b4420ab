/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Passes the release of a fenced role on to voters that do not hear its former owner.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Returns whether relay_fill_page has anything to report. */
bool relay_has_news(const struct member *m, struct instant now);
/* Adds as many release reports to the page as fit. The remaining reports follow once the voters
 * have acted on the first ones. */
void relay_fill_page(const struct member *m, struct instant now, struct heartbeat *page);
/* Processes the release reports of a fresh page that echoes what this member sent at
 * `echoed_at`. */
void relay_hear(struct step *step, uint8_t sender, const struct heartbeat *page,
                struct instant echoed_at);
