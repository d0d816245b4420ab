/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What follows from each kind of trouble with a resource.
 */
#include "daemon/resource/engine/slot.h"

#include <check.h>

#include "tests/suite.h"

enum { OPTIONAL = 1, NO_RESTARTS = 2, MAINTAINED = 4, RELEASED = 8, FAILED = 16, NEVER_UP = 32 };

static const struct {
	enum trouble trouble;
	enum slot_state state;
	unsigned facts;
	enum consequence consequence;
} rows[] = {
    {TROUBLE_FAILED, SLOT_UP, 0, CONSEQUENCE_RESTART},
    {TROUBLE_FAILED, SLOT_UP, NO_RESTARTS, CONSEQUENCE_FAILOVER},
    {TROUBLE_FAILED, SLOT_UP, NO_RESTARTS | OPTIONAL, CONSEQUENCE_OMISSION},
    {TROUBLE_FAILED, SLOT_UP, NO_RESTARTS | MAINTAINED, CONSEQUENCE_DEFERRED},
    {TROUBLE_FAILED, SLOT_STARTING, NEVER_UP, CONSEQUENCE_FAILOVER},
    {TROUBLE_FAILED, SLOT_STARTING, NEVER_UP | OPTIONAL, CONSEQUENCE_RESTART},
    {TROUBLE_UNFIT, SLOT_UP, 0, CONSEQUENCE_FAILOVER},
    {TROUBLE_UNFIT, SLOT_DOWN, RELEASED, CONSEQUENCE_FAILOVER},
    {TROUBLE_UNFIT, SLOT_UP, MAINTAINED, CONSEQUENCE_DEFERRED},
    {TROUBLE_UNFIT, SLOT_UP, OPTIONAL, CONSEQUENCE_OMISSION},
    {TROUBLE_UNFIT, SLOT_UP, OPTIONAL | MAINTAINED, CONSEQUENCE_OMISSION},
    {TROUBLE_STALE, SLOT_UP, 0, CONSEQUENCE_FAILOVER},
    {TROUBLE_STALE, SLOT_UP, OPTIONAL, CONSEQUENCE_OMISSION},
    {TROUBLE_STALE, SLOT_UP, MAINTAINED, CONSEQUENCE_DEFERRED},
    {TROUBLE_STALE, SLOT_UP, RELEASED, CONSEQUENCE_NONE},
    {TROUBLE_STALE, SLOT_STOPPING, RELEASED, CONSEQUENCE_NONE},
    {TROUBLE_STALE, SLOT_RESTARTING, 0, CONSEQUENCE_NONE},
    {TROUBLE_STALE, SLOT_RESTARTING, FAILED, CONSEQUENCE_FAILOVER},
    {TROUBLE_STALE, SLOT_STOPPING, FAILED | RELEASED, CONSEQUENCE_FAILOVER},
    {TROUBLE_STALE, SLOT_WAITING, FAILED, CONSEQUENCE_RESTART},
    {TROUBLE_STALE, SLOT_STARTING, 0, CONSEQUENCE_RESTART},
};

START_TEST(each_trouble_obeys_critical_restart_and_maintenance)
{
	const unsigned facts = rows[_i].facts;
	const struct group_slot slot = {.options = {.critical = (facts & OPTIONAL) == 0,
	                                            .restarts = (facts & NO_RESTARTS) == 0},
	                                .state = rows[_i].state,
	                                .was_up = (facts & NEVER_UP) == 0,
	                                .is_failed = (facts & FAILED) != 0};
	const struct circumstances circumstances = {.is_maintained = (facts & MAINTAINED) != 0,
	                                            .is_released = (facts & RELEASED) != 0};
	ck_assert_int_eq(consequence_of(rows[_i].trouble, &slot, circumstances),
	                 rows[_i].consequence);
}
END_TEST

int main(void)
{
	const TTest *const tests[SUITE_TESTS_MAX] = {NULL};
	const struct suite suite = {.name = "consequence",
	                            .loops = {{each_trouble_obeys_critical_restart_and_maintenance,
	                                       sizeof rows / sizeof *rows}}};
	return suite_run(&suite, tests);
}
