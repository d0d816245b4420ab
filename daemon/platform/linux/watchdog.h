/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the measurement of a watchdog needs of the device.
 */
#pragma once

#include "daemon/platform/watchdog.h"

/* The record describes the host and not a member, so its place does not follow --state-dir. */
static const char WATCHDOG_RECORD_DIRECTORY[] = "/var/lib/failoverd";
static const char WATCHDOG_RECORD_PATH[] = "/var/lib/failoverd/watchdog";

/* Opens and arms a device for a measurement, whatever an earlier one has found, and fills in all of
 * *record except the time of the reset. Fails as platform_watchdog_arm does. */
enum code watchdog_arm_for_trial(struct watchdog_device *device, struct watchdog_record *record,
                                 struct error *error);
