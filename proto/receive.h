/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The arrival of a heartbeat; for member.c.
 */
#pragma once

#include "proto/state/step.h"
void peers_receive(struct step *step, uint8_t sender, uint8_t path, const struct heartbeat *page);
void peers_twin(struct step *step, uint8_t sender, uint8_t path, struct stamp stamp);
