/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Predicates of rules about votes. For the table of rules.c.
 */
#pragma once

#include "config/rules.h"

extern const struct rule cluster_rules[];
