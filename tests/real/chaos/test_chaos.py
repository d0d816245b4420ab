# SPDX-License-Identifier: Apache-2.0
"""Random files, edits, commands and faults on real daemons.

FAILOVERD_CHAOS_SEEDS seeds are run, from FAILOVERD_CHAOS_FIRST on. A seed fixes the plan; how its
steps meet the daemons in time differs from run to run.
"""

import os

import pytest

from real.chaos.driver import Driver
from real.chaos.plan import Plan

FIRST = int(os.environ.get("FAILOVERD_CHAOS_FIRST", "1"))
SEEDS = range(FIRST, FIRST + int(os.environ.get("FAILOVERD_CHAOS_SEEDS", "4")))


@pytest.mark.ci
@pytest.mark.parametrize("seed", SEEDS)
def test_one_copy_runs_and_stops_in_order_whatever_happens(place, make, seed):
    driver = Driver(make, Plan(seed), place)
    found = driver.run()
    if found:
        print(driver.story())
        pytest.fail(
            "\n".join(
                [*found[:20], f"again with: FAILOVERD_CHAOS_FIRST={seed} FAILOVERD_CHAOS_SEEDS=1"]
            ),
            pytrace=False,
        )
