/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Recovery of a member that has lost its stored state.
 */
#pragma once

#include "proto/state/step.h"

/* `sender` echoes this stamp of this member. */
void recovery_incarnation(struct step *step, uint8_t sender, struct stamp heard);
void recovery_update(struct step *step);
/* A member knows of a promise that long: one without memory may have given it, too. */
void recovery_promise(struct step *step, struct span longest);
/* First in every step: ends the abstention once all forgotten promises have expired. */
void abstention_update(struct step *step);
/* For a forced quorum: there is nothing left to learn once this snapshot is on disk. */
void recovery_end_with(struct member *m, uint64_t snapshot);
