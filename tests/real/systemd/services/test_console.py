# SPDX-License-Identifier: Apache-2.0
"""The console in a real browser, through the distribution's Cockpit and as the local console, on
machines with the shipped unit."""

import contextlib
import json

import pytest

from real.systemd.conftest import VIP, open_lab
from lab import Role, paths
from lab import page as stories
from lab.chromium import PROGRAM as CHROMIUM
from lab.chromium import browse
from lab.observe import SLOW_PERIOD_US
from lab.page import MARKUP, WEB, Administrator
from real.systemd.nodes import PROGRAM, UnitCluster, make_base, make_product
from real.systemd.nodes.base import write
from real.systemd.nodes.cockpit import (
    FRAME,
    PASSWORD,
    USERS,
    logged_in,
    make_cockpit,
    turn_on_administrative_access,
)

pytestmark = pytest.mark.skipif(CHROMIUM is None, reason="chromium is not installed")

#: The program fails with markup as its last words when its child is killed.
APP = """#!/bin/sh
sleep 9999
cat /etc/last-words; exit 1
"""
IDLE = "[Service]\nExecStart=/bin/tail -f /dev/null\n[Install]\nWantedBy=multi-user.target\n"
SERVICES = {"ledger": "10.77.0.150", "billing": "10.77.0.151"}


@pytest.fixture(name="cluster")
def boot(tmp_path_factory):
    """Each test has its own cluster, because the page shows the outages of earlier tests."""
    system = make_cockpit()
    product = make_product(tmp_path_factory.mktemp("product"), system)
    app = {"type": "process", "command": "/usr/local/bin/app", "user": "sam", "restart": "none"}
    with open_lab() as lab:
        role = Role("web", VIP, resources={"app": app})
        cluster = UnitCluster(lab, f"{system}:{make_base()}", product, roles=[role])
        for name in cluster.nodes:
            root = cluster.members[name].directory / "container/upper"
            files = {"usr/local/bin/app": APP, "etc/last-words": f"{MARKUP}\n"}
            files |= {f"etc/systemd/system/{service}.service": IDLE for service in SERVICES}
            for file, text in files.items():
                write(root, file, text)
            (root / "usr/local/bin/app").chmod(0o755)
        cluster.probe_us = SLOW_PERIOD_US
        cluster.boot()
        cluster.containers["beta"].must("sh", "-ec", USERS)
        yield cluster


@contextlib.contextmanager
def in_cockpit(cluster, directory):
    with logged_in(cluster, directory, "ada") as page:
        page.until_shown("#loss", "Turn on administrative access")
        turn_on_administrative_access(page)
        yield page, lambda: cluster.containers["beta"].must("pkill", "-STOP", "cockpit-ws")
    cluster.containers["beta"].must("pkill", "-CONT", "cockpit-ws")


@contextlib.contextmanager
def in_local_console(cluster, directory):
    """As ada starts it with sudo."""
    beta = cluster.containers["beta"]
    command = f"echo {PASSWORD} | sudo -S {PROGRAM} web --console >~/console"
    beta.must("systemd-run", "--uid=ada", "--property=PAMName=login", "sh", "-c", command)
    address = cluster.wait_for(
        lambda: [word for word in beta.run("cat", "/home/ada/console")[1].split() if "#" in word],
        "the console prints its address",
    )[0]
    with browse(address, directory, cluster.members["beta"].host) as page:
        page.size(1400, 1000)
        page.until_loaded("#verdict")
        yield page, lambda: beta.must("pkill", "-INT", "failoverd-web")


def fail(cluster):
    """A failure within a second of a move would count as a part of that move's outage."""
    cluster.wait_for(
        lambda: cluster.status("alpha").role("web")["resources"][-1]["since_ms"] > 1500,
        "the program has run for a while",
    )
    cluster.containers["alpha"].must("pkill", "-x", "sleep")


def commands(cluster):
    lines = map(json.loads, cluster.must("beta", "history", "--json").splitlines())
    return [line for line in lines if line["event"] == "command"]


@pytest.mark.parametrize(
    ("enter", "service"), [(in_cockpit, "ledger"), (in_local_console, "billing")]
)
def test_every_action_a_refusal_and_a_power_cut(cluster, tmp_path, enter, service):
    with enter(cluster, tmp_path) as (page, cut):
        admin = Administrator(page)
        stories.operate_a_role(admin)
        stories.plan_work(admin)
        stories.ask_questions(admin)
        stories.clear_a_failure(admin, lambda: fail(cluster))
        admin.sees(".outage[data-tone=bad]", MARKUP)
        assert page.text("img") is None

        with cluster.logins("beta"):
            stories.add_a_role(admin, service, SERVICES[service])
            admin.confirm()
        admin.sees(f"[data-role={service}]", "Up on beta")
        admin.sees(f"[data-role={service}]", SERVICES[service])
        assert {line["user"] for line in commands(cluster)} == {"ada"}

        stories.watch_a_power_cut(admin, lambda: cluster.power_off("alpha"))
        page.picture(paths.BUILD / f"console-{enter.__name__}.png")
        stories.lose_the_connection(admin, cut)


@pytest.mark.parametrize(("user", "shown"), [("tom", "may not see"), ("rita", "read-only")])
def test_a_user_without_rights_changes_nothing_through_cockpit(cluster, tmp_path, user, shown):
    cluster.wait_up("web")
    with logged_in(cluster, tmp_path, user) as page:
        page.until_shown("#page", shown)
        assert (page.text(WEB) is not None) == (user == "rita")
        assert page.text("[data-action], [data-menu]") is None
        # The user may bypass the page, but not the rights of the control socket.
        run = (
            f"{FRAME}.defaultView.cockpit.spawn([{PROGRAM!r}, 'stop', 'web'], {{superuser: 'try'}})"
        )
        assert page.value(f"new Promise(end => {run}.then(() => end(0), e => end(e.exit_status)))")
    assert cluster.status("beta").role("web")["wanted"] == "started"
