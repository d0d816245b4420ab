/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether to enter a generation that others say they are in.
 * Private to proto/.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* The newest section of `sender`, on a fresh page. */
void follow_hear(struct step *step, uint8_t sender, const struct generation_report *report);
void follow_update(struct step *step);
