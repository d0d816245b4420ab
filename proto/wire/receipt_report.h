/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a page says of the last page of a witness whose signature its sender has checked; see
 * receipt.c.
 */
#pragma once

#include <stdint.h>

struct receipt {
	uint64_t member; /* 0: there is none */
	uint32_t incarnation;
	uint64_t seq;
	uint32_t covers_ms; /* for so long from the check, renewals need no signature */
};
