/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whom to switch off first: what fence.c offers to other steps of a member.
 * Private to proto/.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* What keeps this member from seeking a role that it wants to run, when nothing does but votes, or
 * `obstacle` is NONE. */
enum obstacle fence_obstacle(struct step *step, uint8_t role, enum obstacle obstacle);
/* `peer` is the newest owner of a fenced role that this member has heard itself, and has not said
 * since that it let go. */
bool fence_is_last_owner(const struct member *m, uint8_t role, uint8_t peer);
void fence_update(struct step *step);
void fence_ended(struct step *step, const struct event *event);
/* An agent that was asked at `asked_at` says that `member` is off, which was in this incarnation
 * then: frees the votes, and tells the others. */
void fence_confirm(struct step *step, uint8_t member, uint32_t incarnation,
                   struct instant asked_at);
/* How long an agent is left alone after so many failures in a row. */
struct span fence_again_after(uint8_t failures);
/* `member` blocks nothing any more: a node that could not switch it off need not wait. */
void fence_forgive(struct step *step, uint8_t member);
