# SPDX-License-Identifier: Apache-2.0
"""What `status`, `quorum`, `what-if` and the dry runs say on every member comes true."""

import pytest

from real.chaos.forecasts import Plan, Trials
from real.chaos.test_chaos import SEEDS


@pytest.mark.parametrize("seed", SEEDS)
def test_every_forecast_of_every_member_comes_true(place, make, seed):
    trials = Trials(make, Plan(seed), place)
    found = trials.run()
    print("\n".join([*trials.diary, f"{trials.compared} forecasts were compared"]))
    if found:
        pytest.fail(
            "\n".join(
                [*found[:20], f"again with: FAILOVERD_CHAOS_FIRST={seed} FAILOVERD_CHAOS_SEEDS=1"]
            ),
            pytrace=False,
        )
