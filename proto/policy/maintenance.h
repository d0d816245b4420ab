/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Maintenance as part of a claim, and as a reason not to move a role.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* What REQUEST_MAINTAIN asks for. */
struct maintenance_order {
	uint32_t resource;    /* the lower half of the resource's name_id; 0: the whole role */
	uint32_t duration_ms; /* how long the maintenance lasts; 0 ends it */
};

/* These functions convert a maintenance order to request.target, and back. */
uint64_t maintenance_target(struct maintenance_order order);
struct maintenance_order maintenance_order_of(uint64_t target);

/* Handles EVENT_MAINTENANCE. The event is ignored unless this member holds the role at its
 * epoch. */
void maintenance_hear(struct step *step, const struct event *event);
void maintenance_fill_report(const struct claim *claim, struct instant now,
                             struct role_report *report);

/* Whether maintenance keeps `member` from releasing the role for that reason, as far as is known
 * here. Every automatic move asks this. */
bool maintenance_blocks(const struct member *m, uint8_t role, uint8_t member,
                        enum release_reason reason);
/* Returns true if maintenance blocks a release that is due on this member. Logs the first release
 * that is deferred. */
bool maintenance_defers(struct step *step, uint8_t role, enum release_reason reason);
