/* SPDX-License-Identifier: Apache-2.0 */
/*
 * News that this host goes to sleep, or has woken. Knows no lease.
 */
#pragma once

#include <windows.h>

/* Sets `event` for each; it is borrowed until power_close. NULL: this Windows does not tell. */
HANDLE power_open(HANDLE event);
void power_close(HANDLE news); /* accepts NULL */
