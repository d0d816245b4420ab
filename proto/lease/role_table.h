/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The table of roles, including roles that only other members define.
 */
#pragma once

#include <stdint.h>

#include "proto/state/step.h"

/* Returns the table index of the role that `sender` reports, or ROLES_MAX if the role gets no
 * entry. An unknown role gets an entry if the report has anything that must be remembered. */
uint8_t role_table_place(struct step *step, uint8_t sender, const struct role_report *report);
