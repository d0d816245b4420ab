/* SPDX-License-Identifier: Apache-2.0 */
/*
 * After how many whole seconds the kernel is to remove an address. address_lifetime.h says why so
 * many. Knows neither addresses nor clocks.
 */
#pragma once

#include <stdint.h>

#include "proto/base/clock.h"

enum {
	EXPIRY_LATE_MS = 400, /* the kernel, for up to two seconds */
	EXPIRY_SHORT_MS = 50, /* of the lease end, where it is as good as reached */
};

/* What the kernel is told when so much time is left until lease end + release; 0: too little. */
uint32_t expiry_before(struct span left);
/* The same for an address that is silent from its lease end on, until that. */
uint32_t expiry_reaching(struct span left);
