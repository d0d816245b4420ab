/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The return of a role to a preferred node, and the role's handover to a node that has a lower
 * penalty or can run the role's followers.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Returns the preferred node to which the role should fail back now, because that node has been
 * able to own the role for the `failback` time. Returns NO_MEMBER if there is none. */
uint8_t failback_target(struct step *step, uint8_t role);
/* Returns the node to which the role should move now because that node has had a lower penalty for
 * long enough, or NO_MEMBER. */
uint8_t failback_better_node(struct step *step, uint8_t role);
/* Returns the node to which the role should move now because that node can run a follower which
 * cannot run here, and sets *follower to that follower. Returns NO_MEMBER if there is none. */
uint8_t failback_follower_node(struct step *step, uint8_t role, uint8_t *follower);
/* Returns the time before which the owner does not hand the role over for the sake of a
 * follower. */
struct instant failback_family_stays_until(const struct member *m, uint8_t role);
/* Updates the failback state when this member becomes the role's owner. */
void failback_taken(struct step *step, uint8_t role);
