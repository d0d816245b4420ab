# SPDX-License-Identifier: Apache-2.0
"""Resource agents whose programs are too large to download for every run of the tests."""

import pytest

from real.netns.ocf import test_equipped_agents
from real.netns.ocf.agents_large import PACKAGES, TABLES
from lab.programs import unpack

pytestmark = test_equipped_agents.pytestmark


@pytest.mark.parametrize("table", TABLES.values(), ids=TABLES)
def test_agents_run_their_programs_where_their_role_is(make, table):
    test_equipped_agents.goes_round_with(make, unpack("agents-large", PACKAGES), table)
