/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A build without clang or libbpf has no packet gate.
 */
#include "daemon/platform/gate.h"

const char GATE_ABSENCE[] = "this program was built without the packet gate: building it needs "
			    "clang and libbpf (option gate)";
