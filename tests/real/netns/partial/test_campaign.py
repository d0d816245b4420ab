# SPDX-License-Identifier: Apache-2.0
"""Random partial faults against PostgreSQL, MariaDB and a plain service; judge.py has the rules.

The faults of each service are dealt out to shards, which are independent and mostly wait. Give
pytest a process for each shard. These variables begin with FAILOVERD_CAMPAIGN_:

    FAULTS    the number of faults for each service
    SEED      repeats a plan
    SHARDS    the most shards for each service
    KINDS     limits the plan by patterns for KINDS of faults.py, such as `disk_*.owner,memory.*`
    NUMBERS   runs only these faults of the plan, such as `17,23`
    EVIDENCE  if set, the evidence is kept for every fault
    BOUND     the seconds to use for a release whose `check` prints no bound
"""

import fnmatch
import math
import os

import pytest

from lab.campaign import plan, wishes
from lab.served import SERVICES

from . import campaign, faults

SEED, COUNT = wishes(faults=4)
#: A new cluster costs about as much processor time as this many faults.
LEAST_FAULTS_OF_A_SHARD = 4


def listed(name):
    return os.environ.get(f"FAILOVERD_CAMPAIGN_{name}", "").replace(",", " ").split()


def planned(service):
    """The number, the kind and the seed of each fault. Each service has its own plan."""
    patterns = listed("KINDS") or ["*"]
    kinds = [kind for kind in faults.KINDS if any(fnmatch.fnmatch(kind, each) for each in patterns)]
    assert kinds, f"FAILOVERD_CAMPAIGN_KINDS matches none of {', '.join(faults.KINDS)}"
    return [
        (number, *fault)
        for number, fault in enumerate(plan(f"{SEED} {service}", COUNT, kinds), 1)
        if str(number) in listed("NUMBERS") or not listed("NUMBERS")
    ]


def shards():
    for service in SERVICES:
        every = planned(service)
        most = int(next(iter(listed("SHARDS")), 4))
        count = min(most, math.ceil(len(every) / LEAST_FAULTS_OF_A_SHARD))
        for shard in range(count):
            yield pytest.param(service, every[shard::count], id=f"{service}-{shard}")


@pytest.mark.parametrize(("service", "share"), list(shards()))
def test_the_client_is_served_or_the_status_says_why(service, share, request):
    if reason := SERVICES[service].why_impossible():
        pytest.skip(reason)
    results = []

    def report(result):
        results.append(result)
        request.node.user_properties.append(("fault", result))

    possible = [fault for fault in share if not faults.why_impossible(fault[1])]
    campaign.run(service, SEED, possible, report)
    if failed := [campaign.describe(result) for result in results if result["violations"]]:
        replay = f"replay with FAILOVERD_CAMPAIGN_SEED={SEED} FAILOVERD_CAMPAIGN_FAULTS={COUNT}"
        pytest.fail("\n".join([*failed, replay]), pytrace=False)
    if left_out := [fault for fault in share if fault not in possible]:
        pytest.skip(faults.why_impossible(left_out[0][1]))
