/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Corrections for a clock that was slewed, or that stopped with its virtual machine.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Corrects leases and promises for clock slew. Call it before anything is decided in a step. */
void slew_update(struct step *step, struct span behind);
/* Ends the lease of each held role at the lease end that the previous step published. The guard or
 * the gate may have stopped the role, even if the clock has lost less. Call it before `m->now` is
 * set. */
void slew_end_leases(struct step *step);
/* Schedules a wake-up for the lease end that is published now. Call it at the end of a step. */
void slew_wake(struct step *step);
/* Returns what the clock will show at the end of the claim's lease if it keeps losing time at the
 * current rate, less what it loses during the release. For a gated claim, the worst possible slew
 * is assumed. */
struct instant slew_expected(const struct member *m, const struct claim *claim);
/* These return the ends of a lease and of a promise to keep for the next process, which cannot know
 * what the clock lost or gained since this process's last step. */
struct instant slew_kept_lease(const struct member *m, const struct claim *claim);
struct instant slew_kept_promise(const struct member *m, uint8_t role);

void clock_pause_hear(struct step *step, uint8_t sender, const struct heartbeat *page);
void clock_pause_update(struct step *step);
/* Detects a gap in which this process did not run. Call it before m->now is set. */
void clock_notice_gap(struct step *step);
