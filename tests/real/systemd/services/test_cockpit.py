# SPDX-License-Identifier: Apache-2.0
"""What only Cockpit and systemd add to the console: sessions that end during a command, a user of
the configuration's group, Cockpit's own style and path, and the unit of the dashboard."""

import json
import re
from concurrent.futures import ThreadPoolExecutor

import pytest

from real.systemd.conftest import VIP, open_lab
from lab import Role, paths
from lab.chromium import PROGRAM as CHROMIUM
from lab.observe import SLOW_PERIOD_US
from lab.page import ALPHA, WEB, Administrator, add_a_role
from real.systemd.nodes import UnitCluster, make_base, make_product
from real.systemd.nodes.base import write
from real.systemd.nodes.cockpit import USERS, logged_in, make_cockpit, turn_on_administrative_access

pytestmark = pytest.mark.skipif(CHROMIUM is None, reason="chromium is not installed")

ROOT = "/admin"
#: The program does not stop while /run/hold exists.
APP = """#!/bin/sh
trap 'while test -e /run/hold; do sleep 0.1; done; exit' TERM
while :; do sleep 1 & wait; done
"""


@pytest.fixture(name="cluster", scope="module")
def boot(tmp_path_factory):
    system = make_cockpit()
    product = make_product(tmp_path_factory.mktemp("product"), system)
    app = {"type": "process", "command": "/usr/local/bin/app", "user": "sam"}
    roles = [Role("web", VIP, resources={"app": app}, priority=9), Role("mail", "10.77.0.150/24")]
    files = {
        "usr/local/bin/app": APP,
        "etc/systemd/system/ledger.service": "[Service]\nExecStart=/bin/tail -f /dev/null\n",
        "etc/cockpit/cockpit.conf": f"[WebService]\nUrlRoot = {ROOT}\n",
    }
    with open_lab() as lab:
        cluster = UnitCluster(
            lab, f"{system}:{make_base()}", product, roles=roles, settings={"group": "operators"}
        )
        for name in cluster.nodes:
            root = cluster.members[name].directory / "container/upper"
            for file, text in files.items():
                write(root, file, text)
            (root / "usr/local/bin/app").chmod(0o755)
        cluster.probe_us = SLOW_PERIOD_US
        cluster.boot()
        cluster.containers["beta"].must("sh", "-ec", f"{USERS}usermod -aG operators tom")
        yield cluster


def log_out(page):
    page.value("void cockpit.logout()")
    page.until_loaded("#login-user-input")


def give_up_administrative_access(page):
    page.click("#super-user-indicator button")
    page.click("[role=dialog] footer button")
    page.until_shown("#super-user-indicator", "Limited access")


@pytest.mark.parametrize(
    ("user", "leave"), [("ada", log_out), ("ada", give_up_administrative_access), ("tom", log_out)]
)
def test_a_drain_outlives_the_session_that_began_it(cluster, tmp_path, user, leave):
    alpha, beta = cluster.containers["alpha"], cluster.containers["beta"]
    cluster.must("beta", "resume", "alpha")
    cluster.settle()
    for role in ("web", "mail"):
        cluster.bring(role, "alpha")
    alpha.must("touch", "/run/hold")
    try:
        with logged_in(cluster, tmp_path, user, ROOT) as page:
            if user == "ada":
                turn_on_administrative_access(page)
            admin = Administrator(page)
            admin.choose(ALPHA, "drain")
            admin.wait_step("asking")
            page.click("#confirm")
            admin.sees("#output", "stopping on alpha")
            page.document = "document"
            leave(page)
            cluster.wait_for(
                lambda: beta.run("pgrep", "-f", "status --json --watch")[0] != 0,
                "Cockpit has ended the processes of the session",
            )
            assert cluster.owner("mail") == "alpha"
    finally:
        alpha.must("rm", "/run/hold")
    cluster.wait_up("mail", "beta")
    lines = map(json.loads, cluster.must("beta", "history", "--json").splitlines())
    assert [line["user"] for line in lines if line["event"] == "command"][-1] == user


def test_a_late_answer_about_earlier_rights_is_ignored(cluster, tmp_path):
    with logged_in(cluster, tmp_path, "tom", ROOT) as page:
        page.until_shown(f"{ALPHA} [data-menu]")
        page.value(f"""(frame => {{
            const answers = [];
            frame.cockpit.spawn = () => new Promise((allow, deny) => answers.push({{allow, deny}}));
            frame.checkRights();
            frame.checkRights();
            answers[1].allow();
            answers[0].deny();
            }})({page.document}.defaultView)""")
        assert page.text(f"{ALPHA} [data-menu]") is not None


def test_a_role_is_added_by_hand(cluster, tmp_path):
    cluster.must("beta", "resume", "alpha")
    with logged_in(cluster, tmp_path, "ada", ROOT) as page, ThreadPoolExecutor() as pool:
        turn_on_administrative_access(page)
        admin = Administrator(page)
        add_a_role(admin, "ledger", "10.77.0.151", "hand")
        page.click("#confirm")
        admin.sees("#output", "Waiting for the other members")
        lines = re.findall(r"On (\w+), type .*\s+failoverd (.*)", page.text("#output"))
        assert sorted(name for name, _ in lines) == ["alpha", "w1"]
        list(pool.map(lambda line: cluster.must(line[0], *line[1].split()), lines))
        admin.wait_step("done")
        admin.close()
        admin.sees("[data-role=ledger]", "Up on beta")


def test_the_page_has_the_style_that_was_chosen_in_cockpit(cluster, tmp_path):
    with logged_in(cluster, tmp_path, "rita", ROOT) as page:
        page.until_shown(WEB, "Up on")
        frame, page.document = page.document, "document"
        page.click("#toggle-menu")
        page.click("button#dark")
        page.until(f"{frame}.documentElement.dataset.style === 'dark'")
        page.picture(paths.BUILD / "console-in_cockpit-dark.png")


def test_the_unit_of_the_dashboard_can_tell_the_outages(cluster):
    witness = cluster.containers["w1"]
    witness.must("systemctl", "start", "failoverd-web")
    ask = (
        "exec 3<>/dev/tcp/127.0.0.1/7361 && printf 'GET /outages HTTP/1.0\\r\\n\\r\\n' >&3 &&"
        " cat <&3"
    )
    answer = cluster.wait_for(lambda: witness.run("bash", "-c", ask)[1], "an answer")
    outages = json.loads(answer.splitlines()[-1])["outages"]
    assert "alpha" in {step["member"] for outage in outages for step in outage["steps"]}
