/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How the setting of a watchdog driver, in whole seconds, relates to the time until the reset.
 * Pure.
 */
#pragma once

#include "daemon/platform/watchdog.h"

/* The setting of a measurement, unless the driver needs more. It is a whole number of the ticks of
 * iTCO_wdt, so nothing is rounded away. */
enum { WATCHDOG_TRIAL_S = 6 };

struct watchdog_pace {
	int stages;       /* how often the device counts its setting; 0 if it resets nothing */
	struct span late; /* added to that, and in proportion for settings above WATCHDOG_TRIAL_S */
	int least_s;      /* the smallest setting, at least 1 */
	enum watchdog_trust trust;
};

/* Returns what is known of the driver with this identity on this machine. The record may be for
 * another device, or hold any bytes. */
struct watchdog_pace watchdog_pace_of(const char *identity, const char *machine,
                                      const struct watchdog_record *record);
/* Returns the latest time of the reset with this setting. */
struct span watchdog_pace_time(struct watchdog_pace pace, int setting_s);
/* Returns the largest setting that resets the host within `timeout`, or 0 if there is none. */
int watchdog_pace_setting(struct watchdog_pace pace, struct span timeout);
