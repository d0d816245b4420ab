/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Chooses a watchdog timeout for the timing of a cluster, so that a hung owner is reset before
 * another may start; daemon/enforce/watchdog_rules.h has the picture.
 *
 * A timeout fits if
 * - it is in whole seconds, because devices count in them;
 * - timeout <= lease + release/2 - heartbeat: a confirmation that arrives a heartbeat late can
 *   still feed the device before lease end + release/2 - timeout;
 * - release/2 >= 100 ms + timeout/50: the device may be that late, by its tick and its clock rate,
 *   and still fire before lease end + release.
 *
 * The longest that fits is best: a shorter one resets hosts that merely stall.
 */
#pragma once

#include "config/rules.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/setup.h"

/* Checks the timeout `wanted`, in whole seconds, or finds the longest timeout that fits if `wanted`
 * is 0. On CODE_INVALID the message says what to change. */
enum code watchdog_fit(struct timing timing, struct span wanted, struct span *timeout,
                       struct error *error);
/* Returns the timeout for a role with a stop command, whose own release is that of `timing`.
 * `wanted` is the key watchdog_timeout, or 0. */
struct span watchdog_fit_stop(struct timing timing, struct span wanted);
/* Returns how long before the end of `release` a device with this timeout has to be due. */
struct span watchdog_margin(struct span release, struct span timeout);

extern const struct rule watchdog_rules[];
