/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Windows has no packet gate. A filter that outlives the processes, and closes by itself when a
 * lease expires, needs a driver.
 */
#include "daemon/platform/gate.h"

const char GATE_ABSENCE[] =
    "Windows has no packet gate, the kernel filter that blocks an address when its lease ends";
