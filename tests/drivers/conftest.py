# SPDX-License-Identifier: Apache-2.0
"""An interrupt does not reach the servers, so their tests have to end them."""

import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))

from lab import verdict  # noqa: E402


def pytest_configure():
    verdict.end_in_order()
