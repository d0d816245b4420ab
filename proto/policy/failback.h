/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The return of a role to a preferred node, and its hand-over to a node that has a lower penalty or
 * can run its followers.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* The node that the role is released to now: a better one could own it for as long as `failback`
 * says. NO_MEMBER: none does. */
uint8_t failback_target(struct step *step, uint8_t role);
/* Likewise a node that has had a lower penalty for long enough. */
uint8_t failback_better_node(struct step *step, uint8_t role);
/* Likewise a node that can run a follower which cannot run here; *follower is then set to it. */
uint8_t failback_follower_node(struct step *step, uint8_t role, uint8_t *follower);
/* Before this time the owner does not hand the role over for the sake of a follower. */
struct instant failback_family_stays_until(const struct member *m, uint8_t role);
/* This member became the owner. */
void failback_taken(struct step *step, uint8_t role);
