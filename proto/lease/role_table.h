/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of roles, with those that only other members have.
 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

#include "proto/state/step.h"

/* Index of the role that `sender` reports; makes a place for one that is only heard of, if the
 * report says anything that has to be remembered. ROLES_MAX: there is none for it. */
uint8_t role_table_place(struct step *step, uint8_t sender, const struct role_report *report);
