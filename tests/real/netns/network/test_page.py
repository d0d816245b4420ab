# SPDX-License-Identifier: Apache-2.0
"""The layout of the page for the smallest and the largest cluster, healthy and in trouble, on a
desktop and on a phone. The pictures are left in the build directory for people to look at."""

import signal

import pytest

from lab import Role, paths
from lab.chromium import PROGRAM, browse
from lab.cluster import NODE_NAMES
from lab.console import start_console
from lab.manual import Manual
from lab.page import ALPHA, CLUSTER, DIALOG, WEB, Administrator
from lab.status import wait_in_sync

pytestmark = pytest.mark.skipif(PROGRAM is None, reason="chromium is not installed")

PICTURES = paths.BUILD / "pictures"
SCREENS = {"desktop": (1280, 800, False), "phone": (380, 760, True)}
APP = {"app": {"type": "process", "command": "/bin/sleep infinity"}}


def look(page, name, is_whole=True):
    PICTURES.mkdir(exist_ok=True)
    for screen, (width, height, is_dark) in reversed(SCREENS.items()):
        page.size(width, height, is_dark)
        page.until(f"document.documentElement.dataset.style === {'dark' if is_dark else 'light'!r}")
        page.picture(PICTURES / f"{name}-{screen}.png", is_whole)
        assert page.value("document.documentElement.scrollWidth") <= width, "nothing is cut off"
    assert not page.complaints, str(page.complaints)


def test_one_role(make, tmp_path):
    cluster = make(roles=[Role("web", "10.77.0.100/24", resources=APP)]).boot()
    beta = cluster.members["beta"]
    with browse(start_console(beta), tmp_path, beta.host) as page:
        admin = Administrator(page)
        page.until_loaded(WEB)
        admin.sees_all_well("alpha")
        look(page, "one-healthy")
        admin.choose(ALPHA, "drain")
        admin.wait_step("asking")
        look(page, "one-question", is_whole=False)
        admin.confirm()
        look(page, "one-drained")
        admin.choose(ALPHA, "resume")
        admin.select("roles", "return")
        admin.confirm()
        admin.choose(CLUSTER, "add-role")
        look(page, "one-form", is_whole=False)
        admin.close()
        cluster.power_off("alpha")
        admin.sees(WEB, "Up on beta")
        admin.sees(".outage[data-tone=bad]", "fell silent")
        page.click(f"{WEB} [data-menu]")
        look(page, "one-takeover")
        page.press("Escape", 27)
        for part in (WEB, ".outage", "[data-member=w1]"):
            page.click(f"{part} .expander")
        look(page, "one-details")


def test_a_role_is_moved_by_keyboard_alone(make, tmp_path):
    cluster = make(roles=[Role("web", "10.77.0.100/24")]).boot()
    beta = cluster.members["beta"]
    with browse(start_console(beta), tmp_path, beta.host) as page:

        def tab_to(selector):
            for _ in range(20):
                if page.value(f"document.activeElement === {page.find(selector)}"):
                    return
                page.press("Tab", 9)
            pytest.fail(f"Tab does not lead to {selector}")

        admin = Administrator(page)
        page.until_loaded(WEB)
        admin.sees_all_well("alpha")
        tab_to(f"{WEB} [data-menu]")
        page.press("Enter", 13)
        page.press("ArrowUp", 38)
        assert page.text(":focus") == "Stop"
        page.press("ArrowDown", 40)
        page.press("Enter", 13)
        admin.wait_step("asking")
        tab_to("#confirm")
        page.press("Enter", 13)
        assert "up on beta" in admin.wait_step("done")
        page.press("Escape", 27)
        page.until(f"document.activeElement === {page.find(f'{WEB} [data-menu]')}")
        admin.sees_all_well("beta")


def note_alarms(page):
    """From now on, `alarms` in the page collects what is shown as a failure, however briefly."""
    page.value("""window.alarms = new Set(); new MutationObserver(() => document.querySelectorAll(
        "#page .label.bad, #sentences [data-tone=bad]").forEach(one => alarms.add(one.innerText)))
        .observe(document.body, {subtree: true, childList: true, attributes: true})""")


def test_planned_work_on_a_database_and_its_follower_raises_no_alarm(make, tmp_path):
    driver = tmp_path / "driver"
    driver.write_text(Manual("failoverd-driver.7").block("#!/bin/sh"))
    driver.chmod(0o755)
    data = {"type": "replicated", "driver": driver, "param.root": tmp_path}
    cluster = make(
        roles=[Role("db", resources={"data": data}), Role("web", resources=APP, **{"with": "db"})]
    )
    cluster.start_all()
    cluster.settle()
    cluster.wait_for(lambda: cluster.status("w1").copy("db", "alpha")["driver_state"], "a status")
    cluster.must("beta", "seed", "db", "alpha")
    wait_in_sync(cluster, "db", cluster.nodes, 30)
    beta = cluster.members["beta"]
    with browse(start_console(beta), tmp_path, beta.host) as page:
        admin = Administrator(page)
        page.until_loaded(WEB)
        admin.sees_all_well("alpha")
        note_alarms(page)
        cluster.must("w1", "move", "db", "beta", "--wait")
        admin.sees_all_well("beta")
        look(page, "database")
        cluster.must("w1", "stop", "db", "--wait")
        page.until(f"!{page.find('.member .chip')}")
        stopped = page.text(WEB)
        cluster.must("w1", "start", "db", "--wait")
        admin.sees_all_well("alpha")
        assert page.value("[...alarms]") == []
        assert "Stopped with db" in stopped

        cluster.power_off("alpha")
        page.until("alarms.has('Unreachable')")


def test_a_question_follows_what_another_administrator_does(make, tmp_path):
    cluster = make(nodes=3, witnesses=0, roles=[Role("web", "10.77.0.100/24")]).boot()
    beta = cluster.members["beta"]
    with browse(start_console(beta), tmp_path, beta.host) as page:
        admin = Administrator(page)
        page.until_loaded(WEB)
        admin.sees_all_well("alpha")
        admin.choose(WEB, "move")
        assert "web: beta" in admin.wait_step("asking")
        cluster.must("gamma", "move", "web", "beta", "--wait")
        admin.sees(DIALOG, "This does not apply now")
        assert page.value(f"{page.find('#confirm')}.disabled")
        admin.select("target", "alpha")
        assert "web: alpha" in admin.wait_step("asking")
        admin.close()

        admin.choose(WEB, "maintenance")
        admin.wait_step("asking")
        page.click("#confirm", count=2)
        assert page.text("#confirm"), "the second half of a double click answers no question"
        cluster.must("gamma", "maintenance", "web", "--for", "1h")
        admin.sees(DIALOG, "This does not apply now")


def test_the_page_tells_a_shutdown_and_a_partition_from_an_outage(make, tmp_path):
    cluster = make(roles=[Role("web", "10.77.0.100/24")]).boot()
    beta = cluster.members["beta"]
    with browse(start_console(beta), tmp_path, beta.host) as page:
        admin = Administrator(page)
        page.until_loaded(WEB)
        cluster.isolate("beta")
        admin.sees(".outage[data-tone=warn]", "not known here")
        admin.sees("#missing-journals", "alpha, w1")
        cluster.heal()
        admin.sees_all_well("alpha")
        page.until(f"!{page.find('.outage')}")
        cluster.end_daemon("w1", signal.SIGTERM)
        admin.sees("[data-member=w1]", "Shut down")


@pytest.mark.alone
def test_64_roles_on_16_nodes(make, tmp_path):
    kinds = ("ledger", "billing-api", "mail", "reports")
    roles = [
        Role(
            f"{kinds[i % 4]}-{i // 4 + 1}",
            f"10.77.0.{100 + i}/24",
            nodes=[NODE_NAMES[i // 4], NODE_NAMES[(i // 4 + 1) % 16]],
        )
        for i in range(64)
    ]
    cluster = make(nodes=16, witnesses=0, timing="wan", roles=roles)
    cluster.start_all()
    for role in roles:
        cluster.wait_up(role.name, timeout=90)
    alpha = cluster.members["alpha"]
    with browse(start_console(alpha), tmp_path, alpha.host) as page:
        page.until_loaded("[data-role]")
        page.until_shown("#verdict", "Healthy")
        assert page.value("document.querySelectorAll('.member .chip').length") == 64
        look(page, "many-healthy")
        cluster.must("alpha", "drain", "mu")
        for name in ("gamma", "delta"):
            cluster.power_off(name)
        page.until_shown("[data-member=epsilon]", "mail-4")
        page.until_shown("#ownerless", "mail-3")
        page.until_shown(".outage[data-tone=bad]", "fell silent")
        assert "Down" in page.text("[data-role]"), "what needs attention comes first"
        look(page, "many-trouble")
        page.type("input[type=search]", "10.77.0.163")
        page.until("document.querySelectorAll('[data-role]').length === 1")
