/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Whether the watchdog device of this host is fast enough: by what is known, and by a test.
 */
#pragma once

#include "config/config.h"
#include "daemon/main/options.h"

/* Describes the configured device in *text, without opening it. Returns CODE_OK if the device can
 * reset the host within `timeout`; otherwise the text has the remedy. *is_running, which may be
 * NULL, tells whether the device is counting. */
enum code check_watchdog_device(const struct config *config, struct span timeout, bool *is_running,
                                struct error *text);

/* `failoverd check --fire-watchdog`. Returns only if the test is refused, or the watchdog does not
 * fire. */
enum exit_code check_fire_watchdog(const struct options *options);
