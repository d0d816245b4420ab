/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which epochs (fencing tokens) this member may have used before its host restarted.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Records at startup that any epoch up to `reserved` may have been used. */
void epochs_begin(struct member *m, uint64_t reserved);
/* Learns from a fresh page which epochs are in use. The page echoes what this member sent at
 * `echoed`. */
void epochs_hear(struct step *step, uint8_t sender, const struct heartbeat *page,
                 struct instant echoed);
void epochs_hear_role(struct step *step, const struct role_report *report, bool is_fresh);
/* Discards what other members have vouched for so far, because this member was in another
 * generation and learned nothing from them. */
void epochs_doubt(struct member *m);
void epochs_doubt_peer(struct peer *peer);
/* Returns whether `all` other voters, of which `late` spoke after the abstention, together know
 * every epoch that this member may have forgotten. */
bool epochs_suffice(const struct member *m, uint8_t all, uint8_t late);
/* Returns the epoch up to which this member should reserve, so that a member that jumps ahead need
 * not wait for this member's disk. */
uint64_t epochs_to_reserve(const struct member *m);
/* Counts every epoch that may have been used as used from now on. */
void epochs_jump(struct step *step);
void epochs_update(struct step *step);
