/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Keeps the last station that was heard.
 */
#include "tests/daemon/rival_fixture.h"

#include <check.h>
#include <string.h>

static bool cares(const void *context)
{
	(void)context;
	return true;
}

static void hear(void *context, const uint8_t station[6])
{
	struct rival_fixture *ear = context;
	ear->has_heard = true;
	memcpy(ear->station, station, sizeof ear->station);
}

void rival_fixture_open(struct rival_fixture *ear, struct network *network,
                        const struct network_address *address)
{
	memset(ear, 0, sizeof *ear);
	loop_fixture_open(&ear->loop);
	ck_assert_int_eq(network_rivals_open(&ear->rivals, network, &ear->loop.loop, address,
	                                     &(struct rival_hooks){ear, cares, hear}, NULL),
	                 CODE_OK);
}

bool rival_fixture_hears(struct rival_fixture *ear, int64_t ms)
{
	ear->has_heard = false;
	return loop_fixture_run(&ear->loop, &ear->has_heard, ms);
}

void rival_fixture_close(struct rival_fixture *ear)
{
	network_rivals_close(ear->rivals);
	loop_fixture_close(&ear->loop);
}
