/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Corrections for a clock that was slewed, or that stopped with its virtual machine.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* Before anything is decided in a step. */
void slew_update(struct step *step, struct span behind);
/* Before `m->now` is set: ends the lease of each held role at the end that the previous step has
 * published. Guard or gate may have ended the role, even if the clock has lost less. */
void slew_end_leases(struct step *step);
/* At the end of a step: wakes the member at the lease end that is published now. */
void slew_wake(struct step *step);
/* What the clock will show at the end of the claim's lease if it keeps losing at this rate; earlier
 * by what it loses during the release. Of a gated claim: if it loses all that it can. */
struct instant slew_expected(const struct member *m, const struct claim *claim);
/* The ends of a lease and of a promise for the next process, which cannot know what the clock lost
 * or gained since the last step of this one. */
struct instant slew_kept_lease(const struct member *m, const struct claim *claim);
struct instant slew_kept_promise(const struct member *m, uint8_t role);

void clock_pause_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
void clock_pause_update(struct step *step);
/* Before m->now is set. */
void clock_notice_gap(struct step *step);
