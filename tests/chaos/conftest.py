# SPDX-License-Identifier: Apache-2.0
"""The machines and the verdict of the tests in namespaces, for the tests of this directory."""

import importlib.util
from pathlib import Path

import pytest

NETNS = Path(__file__).resolve().parents[1] / "netns"

_spec = importlib.util.spec_from_file_location("netns_conftest", NETNS / "conftest.py")
_netns = importlib.util.module_from_spec(_spec)
_spec.loader.exec_module(_netns)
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
