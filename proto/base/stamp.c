/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Which of two stamps is the newer, and whether one process made both.
 */
#include "proto/base/stamp.h"

bool stamp_newer(struct stamp a, struct stamp than)
{
	if (a.incarnation != than.incarnation)
		return a.incarnation > than.incarnation;
	return a.seq > than.seq;
}

bool stamp_equal(struct stamp a, struct stamp b)
{
	return a.incarnation == b.incarnation && a.seq == b.seq;
}

/* Another machine with the same key may have the same incarnation, if it began with an old copy of
 * the disk or with none. But each process starts counting at a random number below 2^40, and needs
 * months to send 2^32 pages. */
bool stamp_continues(struct stamp stamp, struct stamp before)
{
	const uint64_t pages = UINT64_C(1) << 32;
	return stamp.incarnation == before.incarnation && stamp.seq - before.seq < pages;
}
