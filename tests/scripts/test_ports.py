# SPDX-License-Identifier: Apache-2.0
"""A test keeps its port even while its server is down."""

import socket
import sys
from pathlib import Path

import pytest

sys.path.append(str(Path(__file__).resolve().parents[1]))

import ports  # noqa: E402


def test_a_port_is_not_ephemeral():
    low, high = map(int, Path("/proc/sys/net/ipv4/ip_local_port_range").read_text().split())
    assert not [port for _ in range(100) if low <= (port := ports.free_port()) <= high]


def test_a_port_is_given_out_once():
    assert not ports.reserve(ports.free_port())


@pytest.mark.parametrize("kind", [socket.SOCK_DGRAM, socket.SOCK_STREAM], ids=["udp", "tcp"])
def test_a_port_in_use_is_not_given_out(kind):
    with socket.socket(socket.AF_INET, kind) as server:
        server.bind(("127.0.0.2", 0))
        assert not ports.reserve(server.getsockname()[1])
