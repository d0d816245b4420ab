/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The beginning and the end of a loss of memory: what recovery.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include "proto/state/step.h"

/* `sender` echoes this stamp of this member. */
void relearn_incarnation(struct step *step, uint8_t sender, struct stamp heard);
void relearn_update(struct step *step);
/* Somebody knows of a promise that long: a member without memory may have given it, too. */
void relearn_promise(struct step *step, struct span longest);
/* First in every step: ends the abstention once all forgotten promises have expired. */
void abstention_update(struct step *step);
/* For a forced quorum: there is nothing left to learn once this snapshot is on disk. */
void relearn_end_with(struct member *m, uint64_t snapshot);
