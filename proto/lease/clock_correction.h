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
/* Before `m->now` is set: a lease whose end was told to others in the step before, and is there, is
 * over. They may have ended the role, also if the clock turns out to have lost less. */
void slew_end_leases(struct step *step);
/* At the end of a step: the member wakes when a lease ends as it is told now. */
void slew_wake(struct step *step);
/* What the clock shows at the end of the claim's lease if it goes on losing as it does; earlier by
 * what it loses while the role is released. Of a gated claim: if it loses all that it can. */
struct instant slew_expected(const struct member *m, const struct claim *claim);
/* The ends of a lease and of a promise for the next process, which cannot know what the clock lost
 * or gained since the last step of this one. */
struct instant slew_kept_lease(const struct member *m, const struct claim *claim);
struct instant slew_kept_promise(const struct member *m, uint8_t role);

void clock_pause_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
void clock_pause_update(struct step *step);
/* Before m->now is set. */
void clock_notice_gap(struct step *step);
