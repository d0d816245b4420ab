/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The code behind the contracts of member.h.
 */
#include "tests/proofs/contracts/member.h"

#include "proto/lease/sharing.c"
#include "proto/state/peers.c"
#include "proto/state/step.c"
#include "proto/state/voter_set.c"
#include "proto/wire/sent.c"
