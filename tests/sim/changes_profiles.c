/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The profiles in which voters change. Those without faults of their own draw one of profiles.c.
 */
#include "tests/sim/run.h"

const struct profile changing_profiles[] = {
    {.name = "changing", .borrows = true, .edit_permille = 80, .force_permille = 60},
    {.name = "changing-unforced", .borrows = true, .edit_permille = 100},
    {
	.name = "successors",
	.keeps = true,
	.edit_permille = 150,
	.faults = {[FAULT_POWER] = 3,
                   [FAULT_HIT_OWNER] = 6,
                   [FAULT_PARTITION] = 6,
                   [FAULT_CUTS] = 3,
                   [FAULT_ONE_WAY] = 3,
                   [FAULT_HEAL] = 12,
                   [FAULT_MOVE] = 6,
                   [FAULT_STOP] = 4,
                   [FAULT_START] = 6,
                   [FAULT_DISK_LOST] = 2,
                   [FAULT_TIMING] = 2},
    },
    {
	.name = "forced",
	.keeps = true,
	.edit_permille = 50,
	.force_permille = 500,
	.faults = {[FAULT_POWER] = 2,
                   [FAULT_HIT_OWNER] = 3,
                   [FAULT_PARTITION] = 12,
                   [FAULT_CUTS] = 2,
                   [FAULT_HEAL] = 8,
                   [FAULT_MOVE] = 4,
                   [FAULT_STOP] = 3,
                   [FAULT_START] = 5,
                   [FAULT_DISK_LOST] = 1,
                   [FAULT_TIMING] = 2},
    },
};

const unsigned changing_profile_count = sizeof changing_profiles / sizeof changing_profiles[0];
