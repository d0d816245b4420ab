# SPDX-License-Identifier: Apache-2.0
"""The guides for products on Windows work as they are printed.

Each has one cluster, and its steps run in order. After each step the role is healthy where it
should be, and neither the product nor the address has been on two nodes, by instances.py and by the
kernel's reports of addresses.
"""

import re

import pytest

from real.mixed.conftest import OPEN_CLUSTERS
from real.mixed.guide_site import EXIT_CODES, Site
from lab import Lab, paths
from lab.manual import manuals
from real.mixed.pages import NODES, Page, sections
from real.mixed.products import POOL, Product

#: Lines in a row that show where the product runs.
BEATS = 50


class Run:
    """The public methods are the steps. Each begins with the roles on alpha."""

    def __init__(self, lab, page, has_share):
        self.page, self.site = page, Site(lab, has_share)
        self.alpha, self.beta = self.site.nodes
        self.product, self.configuration, self.roles = None, {}, []
        self.is_warm = False  # the product runs on both nodes by design
        self.since = 0  # from here on no two instances may have run

    def _type(self, heading):
        return self.site.type(self.page.commands(heading), self.product.stand_ins)

    def _expect_on(self, server):
        for role in self.roles:
            server.must(f"failoverd am-i {role}")
        instances = self.site.instances
        since = instances.now()
        self.site.wait(lambda: len(instances.beats(since)) > BEATS, "the product runs")
        assert server.name in instances.nodes(since)
        assert self.is_warm or instances.nodes(since) == {server.name}
        if self.product.address:
            assert self.site.watch.standing(self.product.address) == [server.name]

    def _expect_status(self, server):
        """A network without a link is the only fault that may be left."""
        server.must("failoverd status", EXIT_CODES["" if self.site.has_cable else "degraded"])

    def _expect_healthy(self, owner):
        for server in self.site.servers.values():
            self._expect_status(server)
        self._expect_on(owner)

    def _go_home(self):
        if self.product.databases:
            self.product.give_databases(self.beta, is_here=False)
            self.site.wait(lambda: not any(map(self.beta.status().owner, self.roles)), "released")
            self.product.give_databases(self.alpha)
        else:
            self.alpha.must("failoverd standby")
            if self.alpha.status().owner(self.roles[0]) != "alpha":
                self._expect_status(self.alpha)
                self.site.wait(lambda: self.beta.status().is_ready(self.roles[0], "alpha"), "ready")
                self.alpha.must(f"failoverd move {self.roles[0]} alpha --wait")
        self._expect_healthy(self.alpha)

    def violations(self):
        found = (
            []
            if self.is_warm
            else [f"two instances: {pair}" for pair in self.site.instances.overlaps(self.since)]
        )
        found += self.site.watch.overlaps(self.product.address)
        return found + re.findall(r"guard: the worker .*", self.site.report())

    def healthy(self, *headings):
        self.configuration = self.page.configuration(*headings)
        self.roles = re.findall(r"\[role (\S+?)\]", "".join(self.configuration))
        self.product = Product(self.site, self.configuration)
        self.is_warm = self.product.is_warm
        self.site.install()
        self.product.install()
        self.site.create_cluster()
        printed = "".join(self._type(heading) or "" for heading in headings)
        witness = "".join(re.findall(r"^\[witness .*(?:\n\w+ += .*)+", printed, re.M))
        self.site.apply(sections(witness) | self.configuration)
        self._expect_healthy(self.alpha)

    def rehearse(self, heading):
        since, stays = self.site.instances.now(), self.site.watch.intervals(self.product.address)
        self._type(heading)
        self._expect_healthy(self.alpha)
        assert self.site.instances.nodes(since) == set(NODES)
        if self.product.address:
            assert [name for name, _, _ in self.site.watch.intervals(self.product.address)][
                len(stays) :
            ] == ["beta", "alpha"]

    def apart(self, heading, owner):
        """Two roles share the service. While they are apart, each node has one instance."""
        since = self.site.instances.now()
        self._type(heading)
        self._expect_healthy(self.site.servers[owner])
        assert sorted(node for node, _ in set(self.site.instances.beats(since))) == list(NODES)
        self.since = self.site.instances.now()

    def _reload(self, owner):
        """Each member replaces its worker, and the product goes on running."""
        instances, before = self.site.instances, owner.status().epoch(self.roles[0])
        since = instances.now()
        for server in self.site.servers.values():
            joins = server.log().count("joined as incarnation")
            server.must("failoverd reload")
            assert server.log().count("joined as incarnation") == joins + 1
        self._expect_healthy(owner)
        assert owner.status().epoch(self.roles[0]) == before
        assert len({beat for beat in instances.beats(since) if beat[0] == owner.name}) == 1

    def power_cut(self):
        """With the second network down, as a direct cable is while the other node is off. So alpha
        boots, takes the role back and reloads without that link."""
        self.site.set_cable(False)
        self.alpha.power_off()
        self.product.give_databases(self.beta)
        self._expect_on(self.beta)
        self.product.before_boot(self.alpha)
        self.alpha.power_on()
        self.product.after_boot(self.alpha)
        self.site.wait(self.alpha.recover, "the daemon runs")
        self._expect_healthy(self.beta)
        self._go_home()
        self._reload(self.alpha)
        self.site.set_cable(True)
        self._expect_healthy(self.alpha)

    def partition(self):
        """A database stays on alpha as well, so that only the lease ends the role there."""
        self.site.isolate(self.alpha)
        self.product.give_databases(self.beta)
        self._expect_on(self.beta)
        self.product.give_databases(self.alpha, is_here=False)
        self.site.connect(self.alpha)
        self._expect_healthy(self.beta)
        self._go_home()

    def _expect_refusal(self):
        self.site.wait(lambda: not self.alpha.status().is_ready(self.roles[0], "beta"), "not ready")
        self.alpha.must(f"failoverd move {self.roles[0]} beta", 1)

    def mismatch(self, *names, is_refused=False):
        for name in names:
            self.product.set(self.beta, name, is_odd=True)
        self.site.wait(
            lambda: (
                set(names)
                == {
                    match["name"]
                    for match in self.alpha.status().json["matches"]
                    if any(node["state"] == "odd" for node in match["nodes"])
                }
            ),
            f"{names} differ",
        )
        said = self.alpha.must("failoverd status", 6)
        assert all(name in said for name in names)
        if is_refused:
            self._expect_refusal()
        for name in names:
            self.product.set(self.beta, name, is_odd=False)
        self._expect_healthy(self.alpha)

    def unfit(self, name):
        self.mismatch(name, is_refused=True)

    def wrong_clock(self):
        self.beta.set_clock(90)
        self._expect_refusal()
        assert "clock" in self.alpha.must("failoverd status", 6)
        self.beta.set_clock(0)
        self._expect_healthy(self.alpha)

    def sick_site(self):
        self.alpha.put("C:/sick", b"")
        self._expect_on(self.beta)
        self.alpha.path("C:/sick").unlink()
        self._go_home()

    def in_place(self, heading):
        epoch = self.alpha.status().epoch(self.roles[0])
        self._type(heading)
        self._expect_healthy(self.alpha)
        assert self.alpha.status().epoch(self.roles[0]) == epoch

    def rolling_upgrade(self, heading):
        self._type(heading)
        assert set(self.product.upgraded) == set(NODES)
        self._expect_healthy(self.beta)
        self._go_home()

    def upgrade(self, heading):
        """Once alpha has changed the database, the old version must not run."""
        self._type(heading)
        between = self.site.instances.beats(*map(self.product.upgraded.get, NODES))
        assert "beta" not in dict(between)
        self._go_home()

    def dpapi(self, heading):
        self.site.apply(self.page.configuration(heading), "degraded")
        self.rehearse(heading)

    def one_server(self, heading):
        self.beta.put(POOL, b"Stopped true")
        self.site.apply(self.page.configuration(heading))
        self.is_warm, self.since = False, self.site.instances.now()
        self._go_home()

    def sabotage(self):
        """The oracle can fail: an owner that holds without a quorum makes a split brain."""
        head = f"[role {self.roles[0]}]"
        self.site.apply({head: self.configuration[head] + "\nno_quorum = hold"})
        assert self.violations() == []
        self.site.isolate(self.alpha)
        self.site.wait(lambda: len(self.violations()) == 2, self.violations)
        instances, address = self.violations()
        assert "two instances" in instances and "but on beta" in address


FAULTS = [(Run.power_cut,), (Run.partition,)]
#: By the name of its file in examples/windows: the page, and the steps with their arguments.
GUIDES = {
    "ssis-master-beside-sql": (
        "guide-scale-out",
        [
            (Run.healthy, "PREPARATION", "BESIDE THE DATABASE"),
            (Run.rehearse, "Moving the instance"),
            *FAULTS,
            (Run.mismatch, "settings", "version"),
            (Run.rolling_upgrade, "Updating beside the database"),
        ],
    ),
    "ssis-master-own-role": (
        "guide-scale-out",
        [
            (Run.healthy, "PREPARATION", "IN ITS OWN ROLE"),
            (Run.rehearse, "Rehearsing"),
            *FAULTS,
            (Run.mismatch, "settings", "version", "account", "certificate", "worker-etl2"),
            (Run.rolling_upgrade, "Updating in its own role"),
            (Run.sabotage,),
        ],
    ),
    "ssis-service-shared": (
        "guide-ssis",
        [
            (Run.healthy, "TWO ROLES"),
            (Run.apart, "Moving the instances", "alpha"),
            *FAULTS,
            (Run.mismatch, "settings", "version"),
            (Run.apart, "Updating", "beta"),
        ],
    ),
    "lithnet-access-manager": (
        "guide-access-manager",
        [
            (Run.healthy, "PREPARATION", "WITNESS", "ONE NODE AT A TIME"),
            (Run.rehearse, "Rehearsing"),
            (Run.in_place, "Changing settings"),
            *FAULTS,
            (Run.unfit, "version"),
            (Run.mismatch, "account", "certificate"),
            (Run.upgrade, "Upgrading"),
        ],
    ),
    "lithnet-access-manager-3": (
        "guide-access-manager",
        [
            (Run.healthy, "PREPARATION", "WITNESS", "ON EVERY NODE"),
            (Run.rehearse, "Rehearsing"),
            (Run.in_place, "Changing settings"),
            *FAULTS,
            (Run.sick_site,),
            (Run.upgrade, "Upgrading"),
        ],
    ),
    "secret-server": (
        "guide-secret-server",
        [
            (Run.healthy, "ROLE"),
            (Run.rehearse, "Rehearsing"),
            *FAULTS,
            (Run.unfit, "version"),
            (Run.unfit, "encryption"),
            (Run.mismatch, "certificate"),
            (Run.wrong_clock,),
            (Run.sick_site,),
            (Run.upgrade, "Upgrading"),
            (Run.dpapi, "DPAPI"),
        ],
    ),
    "secret-server-pool": (
        "guide-secret-server",
        [
            (Run.healthy, "ROLE"),
            (Run.one_server, "ONE SERVER AT A TIME"),
            (Run.rehearse, "Rehearsing"),
            *FAULTS,
        ],
    ),
}


@pytest.fixture
def run(guide):
    page, steps = GUIDES[guide]
    with Lab() as lab:
        made = Run(lab, Page(page), has_share="WITNESS" in steps[0])
        OPEN_CLUSTERS.append(made.site)
        yield made
        OPEN_CLUSTERS.remove(made.site)
        if made.product:
            made.product.is_closed.set()


@pytest.mark.parametrize("guide", GUIDES)
def test_a_guide_works_as_printed(guide, run):
    for step, *arguments in GUIDES[guide][1]:
        print("==", step.__name__, *arguments)
        step(run, *arguments)
        assert step is Run.sabotage or run.violations() == []


@pytest.mark.parametrize("manual", [manual.name for manual in manuals("*-guide-*.7")])
def test_every_block_of_a_guide_is_used(manual):
    name = manual.removeprefix("failoverd-").removesuffix(".7")
    used = {
        word for page, steps in GUIDES.values() if page == name for step in steps for word in step
    }
    assert {heading for heading, blocks in Page(name).blocks.items() if blocks} <= used


@pytest.mark.parametrize("guide", [guide for guide in GUIDES if guide != "secret-server-pool"])
def test_an_example_is_the_result_of_its_guide(guide):
    page, steps = GUIDES[guide]
    printed = Page(page).configuration(
        *(
            heading
            for step, *headings in steps
            for heading in headings
            if step in (Run.healthy, Run.dpapi)
        )
    )
    example = sections((paths.ROOT / f"examples/windows/{guide}.ini").read_text())
    assert printed.pop("[cluster]", "") in example.pop("[cluster]")
    assert printed == {
        head: body for head, body in example.items() if not head.startswith(("[node ", "[witness "))
    }
