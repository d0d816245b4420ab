/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The return of a role to a preferred node, and its hand-over to one with a lower penalty.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* The node that the role is released to now: a better one could own it for as long as `failback`
 * says. NO_MEMBER: none does. */
uint8_t failback_target(struct step *step, uint8_t role);
/* Likewise a node that has had a lower penalty for long enough. */
uint8_t failback_better_node(struct step *step, uint8_t role);
/* This member became the owner. */
void failback_taken(struct step *step, uint8_t role);
