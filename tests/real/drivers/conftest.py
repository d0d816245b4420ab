# SPDX-License-Identifier: Apache-2.0
"""Installs the drivers for the tests, and ends the servers when the tests are interrupted."""

import tempfile
from pathlib import Path

import pytest


from lab import verdict
from lab.drivers import install_drivers
from real.drivers.verbs import DRIVERS, Copy


def pytest_configure():
    verdict.end_in_order()


@pytest.fixture(scope="session", autouse=True)
def drivers():
    with tempfile.TemporaryDirectory(prefix="failoverd-") as directory:
        Copy.drivers = install_drivers(DRIVERS, Path(directory))
        yield Copy.drivers
