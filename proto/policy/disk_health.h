/* SPDX-License-Identifier: Apache-2.0 */
/*
 * When a file system of a role counts as sick, and when an owner hands its role over for that.
 */
#pragma once

/* The longest time from the moment at which a file system hangs, fills up or turns read-only to the
 * owner's decision to hand the role over. */
constexpr int DISK_VERDICT_MS = 10'000;
