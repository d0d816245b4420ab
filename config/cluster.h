/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The rules for [cluster] and for the file as a whole: timing and quorum.
 */
#pragma once

#include "config/rules.h"

extern const struct rule cluster_rules[];
