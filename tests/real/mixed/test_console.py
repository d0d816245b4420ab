# SPDX-License-Identifier: Apache-2.0
"""The local console of Windows in a real browser, on three hosts that have installed the MSI. Wine
has no WinRM, so `config accept` is typed by hand."""

import contextlib
import json
import re
import signal

import pytest

from lab import Lab, paths
from lab import page as stories
from lab.chromium import PROGRAM as CHROMIUM
from lab.chromium import browse
from lab.page import Administrator

from real.mixed.test_first_role import ADDRESS, Site
from real.mixed.test_installation import PATIENCE, succeed

pytestmark = pytest.mark.skipif(CHROMIUM is None, reason="chromium is not installed")

NODES = ("alpha", "beta")
SERVICES = {"Ledger": "10.77.0.150", "Billing": "10.77.0.151"}
#: The entry of the Start menu runs this program.
WEB_PROGRAM = r"C:\Program Files\failoverd\failoverd-web.exe"
ACCEPT = r"failoverd config accept \S+ \S+"


def form_cluster(site):
    """The tests count outages and reload the daemons. Under wine on a busy machine, a reload can
    outlast the default lease of 2 s, so the cluster gets the longest lease of the presets."""
    succeed(*[one.type("msiexec /i failoverd.msi /qn") for one in site.consoles.values()])
    inviter = site.alpha.type("failoverd init --cluster-name office --preset wan --start")
    inviter.wait_line("Waiting for the other hosts", PATIENCE)
    node, witness = re.findall(r"failoverd join \S+ \S+ --start", inviter.text())
    joins = site.consoles["beta"].type(node), site.consoles["w1"].type(f"{witness} --witness")
    succeed(*joins, inviter)


def add_web(site):
    """The role moves at the first failure of its service, whose section is the last of the file."""
    wizard = site.alpha.type(f"failoverd config add-role Web {ADDRESS}")
    succeed(wizard, *site.accept(wizard, ACCEPT))
    with (site.drive("alpha") / "ProgramData/failoverd/failoverd.ini").open("a") as file:
        file.write("restart = none\n")
    push = site.alpha.type("failoverd config push")
    succeed(push, *site.accept(push, ACCEPT))


@pytest.fixture(name="site", scope="module")
def install():
    with Lab() as lab:
        site = Site(lab, (*NODES, "w1"))
        for service in ("Web", *SERVICES):
            site.install_product(service, NODES)
        form_cluster(site)
        add_web(site)
        yield site


@contextlib.contextmanager
def at_the_console(site, directory):
    """Yields the administrator at the page of beta, and a function that ends the console."""
    beta = site.consoles["beta"]
    console = beta.host.start("console", beta.windows.command(WEB_PROGRAM, "--console"))
    console.is_expected_to_end = True
    address = console.wait_line("#token=", PATIENCE).strip()
    with browse(address, directory, beta.host) as page:
        page.size(1400, 1000)
        page.until_loaded("#verdict")
        yield Administrator(page), lambda: console.kill(signal.SIGKILL)


def invitations(admin):
    """The line to type on each other member. The command waits for those, so the page can show
    them only if the output arrives while the command runs."""
    admin.sees("dialog[data-state=running] #output", "Waiting for the other members")
    lines = dict(re.findall(rf"On (\w+), .*\s+({ACCEPT})", admin.page.text("#output")))
    assert lines.keys() == {"alpha", "w1"}
    return lines


def accept(site, lines):
    succeed(*[site.consoles[name].type(line) for name, line in lines.items()])


def begin_to_add(site, admin, service):
    """Confirms the question, and returns the invitations for which the command then waits."""
    stories.add_a_role(admin, service, SERVICES[service], "hand")
    admin.page.click("#confirm")
    return invitations(admin)


def answer(site, *words):
    code, text = site.ask("beta", "cmd", "/c", "failoverd", *words)
    assert code == 0, text
    return text


def failures(site):
    """The outages that the page paints red."""
    outages = json.loads(answer(site, "why", "--all", "--json"))["outages"]
    return [one for one in outages if not one["planned"] and not one["first_start"]]


def test_a_command_goes_on_when_its_console_is_ended(site, tmp_path):
    with at_the_console(site, tmp_path) as (admin, end):
        lines = begin_to_add(site, admin, "Billing")
        stories.lose_the_connection(admin, end)
        admin.sees("#output", "may have been carried out")
    accept(site, lines)
    answer(site, "status", "--wait")
    assert site.owner("Billing", SERVICES["Billing"], NODES) == "beta"


def test_the_answers_for_programs_are_json(site):
    for words in (
        ("move", "web", "--dry-run"),
        ("what-if", "alpha"),
        ("why", "--all"),
        ("quorum",),
    ):
        assert json.loads(answer(site, *words, "--json"))


def test_every_action_a_refusal_and_a_power_cut(site, tmp_path):
    """This test has to be the last."""
    with at_the_console(site, tmp_path) as (admin, end):
        stories.operate_a_role(admin)
        stories.plan_work(admin)
        stories.ask_questions(admin)
        assert failures(site) == [], site.logs(NODES)
        stories.clear_a_failure(
            admin, lambda: site.ask("alpha", "net", "stop", "Web"), "stopped by hand"
        )

        stories.give_up_adding_a_role(admin, "Ledger", SERVICES["Ledger"])
        accept(site, begin_to_add(site, admin, "Ledger"))
        assert "\r" not in admin.wait_step("done")
        admin.close()
        admin.sees("[data-role=ledger]", "Up on beta")
        admin.sees("[data-role=ledger]", SERVICES["Ledger"])
        assert site.owner("Ledger", SERVICES["Ledger"], NODES) == "beta"

        history = map(json.loads, answer(site, "history", "--json").splitlines())
        [user] = {line["user"] for line in history if line["event"] == "command"}
        assert user.endswith("tester")

        stories.watch_a_power_cut(admin, site.alpha.host.power_off)
        assert site.running("Web", ["beta"])
        assert len(failures(site)) == 2, site.logs(NODES)
        admin.page.picture(paths.BUILD / "console-windows.png")
        stories.lose_the_connection(admin, end)
