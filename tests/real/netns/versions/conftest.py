# SPDX-License-Identifier: Apache-2.0
"""The program of the earlier version, for all tests of this directory. What is one directory up
counts here, too."""

import pytest

from lab.earlier import build, why_impossible


def pytest_collection_modifyitems(items):
    reason = why_impossible()
    for item in items:
        if reason is not None:
            item.add_marker(pytest.mark.skip(reason=reason))


@pytest.fixture(scope="session")
def earlier():
    return build()
