# SPDX-License-Identifier: Apache-2.0
"""Installs the drivers for the tests, and ends the servers when the tests are interrupted."""

import sys
import tempfile
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).resolve().parents[1]))

from lab import verdict  # noqa: E402
from lab.drivers import install_drivers  # noqa: E402
from verbs import DRIVERS, Copy  # noqa: E402


def pytest_configure():
    verdict.end_in_order()


@pytest.fixture(scope="session", autouse=True)
def drivers():
    with tempfile.TemporaryDirectory(prefix="failoverd-") as directory:
        Copy.drivers = install_drivers(DRIVERS, Path(directory))
        yield Copy.drivers
