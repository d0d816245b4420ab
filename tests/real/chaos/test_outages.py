# SPDX-License-Identifier: Apache-2.0
"""`why` names the cause that the tester planted, and the outage that its client measured."""

import pytest

from real.chaos import outages
from real.chaos.test_chaos import SEEDS

STORY = """web went from alpha to beta: it failed on alpha: resource db: exited
web was down for 2000 ms, give or take 900 ms: from a resource failure between two \
health checks on alpha
3 attempts to start the role failed: db on alpha (2 times), db on beta.
"""
OUTAGE = outages.Outage(10, 12.2, {("db", "alpha"): 2, ("db", "beta"): 1})


@pytest.mark.parametrize("seed", SEEDS)
def test_why_tells_what_was_planted_and_measured(place, make, seed):
    tester = outages.Tester(make, outages.Plan(seed), place)
    found = tester.run()
    if found:
        print(tester.story())
        pytest.fail(
            "\n".join(
                [*found, f"again with: FAILOVERD_CHAOS_FIRST={seed} FAILOVERD_CHAOS_SEEDS=1"]
            ),
            pytrace=False,
        )


@pytest.mark.ci
@pytest.mark.parametrize(
    "words, texts, cause, outage",
    [
        ("None", [STORY] * 3, "resource db: ", OUTAGE),
        ("different stories", [STORY, STORY, STORY + "more"], "resource db: ", OUTAGE),
        ("the cause", [STORY] * 3, "resource app: ", OUTAGE),
        ("failed attempts", [STORY] * 3, "resource db: ", OUTAGE._replace(failures={})),
        ("2300 ms", [STORY] * 3, "resource db: ", OUTAGE._replace(ended=12.3)),
        ("2200 ms", [STORY.replace("for 2", "for at least 2")] * 3, "resource db: ", OUTAGE),
    ],
    ids=["true", "members", "cause", "attempts", "length", "vague"],
)
def test_a_wrong_story_is_found(words, texts, cause, outage):
    assert words in str(outages.disagreement(texts, cause, outage))
