# SPDX-License-Identifier: Apache-2.0
"""What the page shows in a real browser, and that the terminal and the metrics tell the same. A
browser takes long to start, so all tests share one. The pictures are left in the build directory
for people to look at."""

import contextlib
import json
import os
import re
import signal

import pytest

from daemon.conftest import lent
from daemon.web.test_web import Web
from lab import paths
from lab.chromium import PROGRAM, browse
from lab.console import Console
from lab.loopback import DONE, USER, Cluster, until
from lab.page import ALPHA, WEB, Administrator
from lab.status import named

pytestmark = [
    pytest.mark.xdist_group("test_page"),
    pytest.mark.skipif(PROGRAM is None, reason="chromium is not installed"),
]

DESKTOP, PHONE = (1280, 800), (380, 760)
SLEEP = f"type = process\ncommand = /bin/sleep 1000\n{USER}"
FILTER = "input[type=search]"


@pytest.fixture(name="browser", scope="module")
def make_browser(tmp_path_factory):
    with browse("about:blank", tmp_path_factory.mktemp("browser")) as page:
        yield page


@pytest.fixture(name="console_of")
def make_console_of(browser):
    """Opens the console of a member, and returns the administrator who sits at it."""
    with contextlib.ExitStack() as stack:

        def console_of(member, size=DESKTOP):
            console = stack.enter_context(Console(member))
            stack.callback(browser.call, "Page.navigate", url="about:blank")
            browser.complaints.clear()
            browser.size(*size)
            browser.call("Page.navigate", url=console.url)
            browser.until_loaded("[data-menu]")
            return Administrator(browser)

        yield console_of
        assert not [one for one in browser.complaints if "exceptionDetails" in one]


def must(member, *words):
    result = member.ask(*words)
    assert result.returncode == DONE, result


def picture(page, name):
    (paths.BUILD / "pictures").mkdir(exist_ok=True)
    page.picture(paths.BUILD / "pictures" / f"{name}.png", is_whole=True)


def note(page, selector):
    """From now on, `noted` in the page collects the text of such elements, however briefly they
    are shown."""
    page.value(f"""window.noted = new Set(); new MutationObserver(() => document.querySelectorAll(
        {selector!r}).forEach(one => noted.add(one.parentNode.innerText))).observe(document.body,
        {{subtree: true, childList: true, attributes: true, characterData: true}})""")


def note_trouble(page):
    note(page, "#page .icon:is(.bad, .warn)")


def unplanned_findings(member):
    """The metric on which the alert FailoverdDegraded rests."""
    web = Web(member)
    try:
        return until(lambda: web.samples().get("failoverd_unplanned_findings"), "it is measured")
    finally:
        web.process.terminate()
        web.process.communicate()


def assert_planned(member):
    assert unplanned_findings(member) == "0"
    assert member.ask("status").stdout.splitlines()[0].endswith(" (planned work)")


def seen(by, member):
    return named(by.status()["members"], member.name)


# --- planned work


@pytest.mark.parametrize("how", ["end", "kill"])
def test_the_restart_of_a_drained_node_is_planned_work(cluster, console_of, how):
    alpha, beta = cluster.start().owned("alpha").all_ready().nodes
    must(beta, "drain", "alpha")
    cluster.owned("beta").settle()
    admin = console_of(beta)
    admin.sees("#verdict", "Planned work")
    note_trouble(admin.page)
    getattr(alpha, how)()
    until(lambda: seen(beta, alpha)["state"] != "up", "beta misses alpha")
    admin.sees("header", "2 of 3 voters")
    picture(admin.page, f"drained-{how}")
    assert admin.page.value("[...noted]") == []
    assert_planned(beta)
    alpha.start()
    cluster.settle()
    admin.sees("header", "3 of 3 voters")
    admin.sees(ALPHA, "Paused")
    assert admin.page.value("[...noted]") == []
    assert "does not hear" not in beta.log

    cluster.w1.end()
    admin.sees("#verdict", "One more failure would be an outage")


@pytest.mark.parametrize("name", ["web", "app"])
def test_a_process_that_is_killed_in_a_maintenance_is_planned_work(cluster, console_of, name):
    alpha, beta = cluster.start().owned("alpha").all_ready().nodes
    must(alpha, "maintenance", name)
    admin = console_of(alpha)
    admin.sees("#verdict", "Planned work")
    admin.page.click(f"{WEB} .expander")
    note_trouble(admin.page)
    os.kill(alpha.status()["resources"][0]["pid"], signal.SIGKILL)
    admin.sees(WEB, "Down on alpha")
    admin.sees(".outage", "app")
    picture(admin.page, f"killed-in-maintenance-of-{name}")
    assert admin.page.value("[...noted]") == []
    for member in alpha, beta:
        until(lambda m=member: m.status()["problems"], f"{member.name} knows of it")
        assert_planned(member)


def test_a_stopped_role_stays_planned_when_its_former_owner_is_shut_down(cluster, console_of):
    alpha, beta = cluster.start().owned("alpha").all_ready().nodes
    must(beta, "stop", "web", "--wait")
    must(beta, "drain", "alpha")
    alpha.end()
    until(lambda: not seen(beta, alpha)["paths"][0]["heard"], "alpha's journal is out of reach")
    admin = console_of(beta)
    admin.sees(WEB, "Stopped")
    admin.sees(".outage", "web")
    picture(admin.page, "stopped-and-shut-down")
    assert "shut down" not in admin.page.text(".outage")
    assert re.search("it was stopped by .*, on beta", admin.page.text(".outage[data-tone=info]"))
    assert admin.page.value("document.querySelectorAll('#page .icon:is(.bad, .warn)').length") == 0


# --- failures


def test_a_dead_owner_is_unreachable_from_the_first(cluster, console_of):
    """The owner's last heartbeat echoes an older one of beta, and so stops being fresh before the
    owner has been silent for a lease. A command makes the owner send between two of beta's."""
    cluster.config.write_text(cluster.configuration.replace("heartbeat = 50ms", "heartbeat = 1s"))
    alpha, beta = cluster.start().owned().all_ready().nodes
    if beta.status()["roles"][0]["owner"] == "beta":
        alpha, beta = beta, alpha
    admin = console_of(beta)
    admin.sees("#verdict", "Healthy")
    note(admin.page, f"[data-member={alpha.name}] .icon:is(.bad, .warn), #sentences .icon")
    until(lambda: 200 < seen(alpha, beta)["age_ms"] < 600, "beta is between two heartbeats")
    must(alpha, "maintenance", "app")
    alpha.kill()
    states = set()
    until(lambda: states.add(seen(beta, alpha)["state"]) or "silent" in states, "it is missed")
    admin.sees(WEB, f"Up on {beta.name}")
    noted = admin.page.value("[...noted]")
    assert "Unreachable" in noted and not [text for text in noted if "not hear" in text]
    assert "one-way" not in states


def test_a_role_that_was_given_up_has_no_ready_node_and_shows_its_resources(cluster, console_of):
    """After two failures on each node, only the last owner tries again soon."""
    cluster.config.write_text(
        cluster.configuration.replace("/bin/sleep 1000", "/bin/false\nrestart = none")
    )
    w1 = cluster.start().w1.ready()
    admin = console_of(cluster.beta.ready())
    # The row moves while the failures come, so a click with the mouse could miss it.
    admin.page.value(f"{admin.page.find(f'{WEB} .expander')}.click()")

    def nodes():
        return w1.status()["roles"][0]["nodes"]

    until(lambda: all(node["failures"] >= 2 for node in nodes()), "it has failed twice on each")
    until(lambda: any(node["failures"] >= 3 for node in nodes()), "the last owner has tried again")
    admin.sees(WEB, "failed 3 times")
    admin.sees(f"{WEB} .state", "Down")
    picture(admin.page, "given-up")
    resources, of_nodes = admin.page.value(
        f"[...{admin.page.find(WEB)}.querySelectorAll('.lines')].map(one => one.innerText)"
    )
    found = {
        "a ready node": "ready" in of_nodes.replace("not ready", ""),
        "no resources": "app: not running" not in resources,
        "a raw word": "failed-here" in admin.page.text(),
    }
    assert not any(found.values()), (found, resources, of_nodes)
    assert admin.page.text(f"{WEB} .standby") == "none: alpha failed, beta failed"
    assert not [node for node in nodes() if node["ready"]]
    assert "none: alpha failed, beta failed\n" in w1.ask("status").stdout
    assert "failed-here" not in w1.ask("status", "web").stdout


def test_an_action_that_is_not_possible_stays_in_the_menu_and_says_why(cluster, console_of):
    cluster.config.write_text(
        cluster.configuration
        + "[role mail]\nnodes = alpha, beta\nwith = web\nresources = post\n"
        + f"[resource post]\n{SLEEP}"
        + f"[role solo]\nnodes = beta\nresources = one\n[resource one]\n{SLEEP}"
    )
    alpha, beta = cluster.start().owned("alpha").all_ready().nodes
    admin = console_of(alpha)
    admin.sees("#verdict", "Healthy")
    assert admin.actions(WEB)["move"] is None
    assert admin.actions("[data-role=mail]").get("move") == "It moves only with role web"
    assert admin.actions("[data-role=solo]").get("move") == "It has no other node"

    must(beta, "drain", "--keep-roles", "beta")
    admin.sees("#verdict", "Planned work")
    assert admin.actions(WEB)["move"] == "No other node is ready: beta paused"
    admin.choose(WEB, "move")
    picture(admin.page, "move-disabled")
    assert admin.page.text("dialog[open]") is None
    admin.page.press("Escape", 27)

    must(beta, "stop", "web", "--wait")
    admin.sees(WEB, "Stopped")
    assert admin.actions(WEB) == {"move": "It is stopped", "start": None}

    beta.end()
    cluster.w1.end()
    admin.sees("header", "1 of 3 voters")
    assert set(admin.actions(WEB).values()) == {"This member has no quorum"}


def test_the_daemon_says_what_is_possible_for_members_resources_and_the_cluster(
    cluster, console_of
):
    cluster.config.write_text(
        cluster.configuration
        + f"[role mail]\nnodes = alpha\nresources = mail\n[resource mail]\n{SLEEP}"
    )
    alpha, beta = cluster.start().owned("alpha").all_ready().nodes
    admin = console_of(alpha)
    admin.sees("#verdict", "Healthy")
    assert admin.actions(ALPHA) == {"drain": None, "resume": "It is not paused", "what-if": None}
    assert admin.actions("[data-member=w1]")["drain"] == "It is a witness"
    admin.page.click("[data-role=mail] .expander")
    assert admin.actions("[data-role=mail] .lines") == dict.fromkeys(
        ["restart", "maintenance"], "The command would act on the role of this name"
    )
    assert alpha.status()["blocked"] == {"add_role": None}

    must(beta, "drain", "beta")
    admin.sees("#verdict", "Planned work")
    assert admin.actions("[data-member=beta]")["drain"] == "It is already drained"

    beta.end()
    cluster.w1.end()
    admin.sees("header", "1 of 3 voters")
    assert set(admin.actions("[data-member=beta]").values()) == {"It is not reachable"}
    assert alpha.status()["blocked"] == {"add_role": "this member has no quorum"}
    assert list(admin.actions("header")) == ["check", "what-if", "maintenance"]
    must(alpha, "maintenance", "--cluster")


def test_an_outage_has_the_severity_that_why_gives_it(cluster, console_of):
    alpha, beta = cluster.start().owned("alpha").all_ready().nodes
    admin = console_of(cluster.w1)

    def assert_last(severity, tone, text):
        admin.sees(f".outage[data-tone={tone}]", text)
        told = cluster.w1.command(
            "why", "web", "--json", *cluster.w1.options("state-dir", "run-dir")
        )
        assert json.loads(told.stdout)["severity"] == severity

    must(alpha, "move", "web", "beta", "--wait")
    assert_last("planned", "info", "it was moved")
    must(alpha, "maintenance", "--cluster")
    beta.kill()
    assert_last("problem", "bad", "not over")
    alpha.kill()
    assert_last("risk", "warn", "not known here")


# --- many roles

NAMES = [f"customer-portal-{number:02}" for number in range(1, 19)]


@pytest.fixture(name="many", scope="module")
def make_many(tmp_path_factory):
    """Twenty roles on alpha. A file breaks the standby of the last but one. The last has no other
    node, so it is down when its process has been killed."""
    with lent(Cluster(tmp_path_factory.mktemp("many"))) as cluster:
        first = cluster.configuration.partition("[role web]")[0]
        plain = "".join(
            f"[role {name}]\nnodes = alpha, beta\nresources = {name}-app\n"
            f"[resource {name}-app]\n{SLEEP}"
            for name in NAMES
        )
        cluster.config.write_text(
            f"{first}{plain}[role picky]\nnodes = alpha, beta\nresources = check\n"
            "[resource check]\ntype = script\nstart = /bin/true\nstop = /bin/true\n"
            "status = /bin/true\nstray = ignore\nstatus_interval = 1s\n"
            f"standby = /usr/bin/test ! -e {cluster.path}/broken\n{USER}"
            f"[role frail]\nnodes = alpha\nresources = job\n[resource job]\nrestart = none\n{SLEEP}"
        )
        cluster.start().owned().settle()
        is_well(cluster)
        for role in cluster.w1.status()["roles"]:
            if role["owner"] != "alpha":
                must(cluster.w1, "move", role["name"], "alpha", "--wait")
        yield cluster


def is_well(cluster):
    until(lambda: cluster.alpha.ask("status").returncode == DONE, "all is well")


def first_row(name):
    return f"document.querySelector('[data-role]').dataset.role === {name!r}"


def test_a_role_whose_standby_is_broken_comes_first(many, console_of):
    admin = console_of(many.alpha)
    (many.path / "broken").touch()
    try:
        admin.sees("#sentences", "picky cannot run on beta")
        picture(admin.page, "broken-standby")
        assert admin.page.value(first_row("picky"))
    finally:
        (many.path / "broken").unlink()
        is_well(many)
    admin.page.until(first_row(NAMES[0]))


@pytest.mark.parametrize("name", ["frail", NAMES[7]], ids=["it moves", "it is pushed out"])
def test_a_row_keeps_the_focus(many, console_of, name):
    page = console_of(many.alpha).page
    if name == "frail":
        page.click("[aria-labelledby=roles-title] > .link")
    page.click(f"[data-role={name}] [data-menu]")
    focused = page.text(":focus")
    try:
        os.kill(named(many.alpha.status()["resources"], "job")["pid"], signal.SIGKILL)
        page.until(first_row("frail"))
        assert page.text(f"[data-role={name}] :focus") == focused
    finally:
        until(lambda: many.alpha.ask("clear", "frail").returncode == DONE, "it is cleared")
        is_well(many)
    page.until(first_row(NAMES[0]))
    assert page.text(f"[data-role={name}] :focus") == focused


def test_the_filter_shows_the_text_that_applies(many, console_of):
    page = console_of(many.alpha).page
    page.type(FILTER, "picky")
    page.until("document.querySelectorAll('[data-role]').length === 1")
    page.click(f"{ALPHA} .chip")
    page.until("document.querySelectorAll('[data-role]').length === 20")
    assert page.value(f"{page.find(FILTER)}.value") == ""


def test_the_table_of_roles_begins_on_the_first_screen_of_a_phone(many, console_of):
    page = console_of(many.alpha, PHONE).page
    page.until_shown("#verdict", "Healthy")
    picture(page, "many-on-a-phone")
    assert page.value(f"{page.find('[data-role]')}.getBoundingClientRect().top") < PHONE[1]
    assert page.value("document.documentElement.scrollWidth") <= PHONE[0]
    page.click(f"{ALPHA} .link")
    page.until("document.querySelectorAll('.chip').length === 20")
