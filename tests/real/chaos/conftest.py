# SPDX-License-Identifier: Apache-2.0
"""The machines and the verdict of the tests in namespaces, for the tests of this directory."""

import pytest
from real.netns import conftest as _netns

globals().update(
    {
        name: value
        for name, value in vars(_netns).items()
        if name.startswith("pytest_") or name == "make"
    }
)


@pytest.fixture
def place():
    """For the files of the services, which are timed and must not wait for a disk. A test names it
    before `make`, so that it outlasts the machines."""
    with _netns.Lab(is_in_memory=True) as lab:
        yield lab.directory
