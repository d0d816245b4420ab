# SPDX-License-Identifier: Apache-2.0
"""Whom the driver for a directory believes and admits, and the settings that it makes."""

import os
import re
import shutil

from real.drivers import golden
import pytest
from real.drivers.test_directory import make, pair  # noqa: F401

pytestmark = pytest.mark.ci


def test_a_wrong_secret_is_refused(make):
    alpha, _ = pair(make)
    gamma = make("gamma")
    gamma.refuses("rebuild", "the secrets differ", PRIMARY="alpha", SECRET="wrong")
    assert gamma.files() == {}


def test_the_secret_is_of_no_use_at_another_address(make):
    alpha, beta = pair(make)
    gamma = make("gamma")
    gamma.refuses(
        "rebuild",
        "no node with this address",
        PRIMARY="alpha",
        NODES=f"alpha={alpha.address} gamma={gamma.address}9",
    )
    assert gamma.files() == {}
    # Each pass of rsync is a new connection, so a node that is removed gets no more files.
    alpha.variables["NODES"] = f"alpha={alpha.address} gamma={gamma.address}"
    alpha.status()
    beta.complains("no node with this address")


def test_a_replica_uses_the_second_network_if_the_first_is_down(make):
    alpha, beta = make("alpha"), make("beta")
    beta.variables["NODES"] = " ".join(
        f"{node.name}={node.address}9,{node.address}" for node in (alpha, beta)
    )
    alpha.put(first="1")
    alpha.seed()
    beta.join(alpha)
    assert beta.files() == {"first": "1"}


@pytest.mark.skipif(os.getuid() != 0, reason="only root can run the driver as root")
@pytest.mark.parametrize("owner, mode", [(0, 0o775), (0, 0o757), (1, 0o755)])
def test_root_refuses_a_directory_that_others_can_write(make, owner, mode):
    alpha = make("alpha", user="root")
    os.chown(alpha.data, owner, 1)
    alpha.data.chmod(mode)
    alpha.refuses("create", "non-root users can write")
    assert alpha.status()["state"] == "broken" and os.listdir(alpha.data) == []


def test_the_settings_are_those_of_the_golden_file(make):
    alpha, beta = make("alpha"), make("beta")
    for node in alpha, beta:
        for name, real, show in (
            ("stunnel", "stunnel4", "cat /proc/self/fd/$2"),
            ("rsync", "rsync", "printf '%s\\n' \"$@\""),
        ):
            # Only the first call is recorded, because later passes go on beside the test.
            seen = node.top / f"{name}.seen"
            (node.top / name).write_text(
                f'#!/bin/sh\ntest -e {seen} || {show} >{seen}\nexec {shutil.which(real)} "$@"\n'
            )
            (node.top / name).chmod(0o755)
        node.command[:0] = ["env", f"PATH={node.top}:/usr/bin:/bin"]
    alpha.seed()
    beta.run("rebuild", PRIMARY="alpha")
    golden.check(
        "directory",
        {
            "rsyncd.conf": (alpha.data / ".failoverd/rsyncd.conf").read_text(),
            **{
                f"{name} on {node.name}": (node.top / f"{name}.seen").read_text()
                for node in (alpha, beta)
                for name in ("stunnel", "rsync")
            },
        },
        {
            re.escape(str(alpha.top.parent)): "",
            r"127\.\d+\.\d+": "NETWORK",
            r"(fd[ /])\d+": r"\1N",
            r"foreign-.*": "foreign-TIME",
            r"\b[0-9a-f]{16}\b": "TERM",
        },
    )
