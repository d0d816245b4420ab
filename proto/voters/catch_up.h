/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether to enter a generation of voters that others report.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* The newest section of `sender`, on a fresh page. */
void catch_up_hear(struct step *step, uint8_t sender, const struct generation_report *report);
void catch_up_update(struct step *step);
