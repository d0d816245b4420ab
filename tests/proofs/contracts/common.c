/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The code behind the contracts of common.h.
 */
#include "tests/proofs/contracts/common.h"

#include "proto/base/setup.c"
#include "proto/base/stamp.c"
#include "proto/wire/heartbeat.c"
