# SPDX-License-Identifier: Apache-2.0
"""What `scripts/bench console cockpit` measures: the time from the journal entry in which the
daemon notes that a moved role is up, until Chromium begins the frame that shows it. Both times are
from the clock of this machine."""

import contextlib
import json
import statistics

from measure import VIP, Row

from lab import Cluster, Lab, Role
from lab.chromium import browse
from lab.console import start_console
from lab.page import WEB
from real.systemd.nodes import UnitCluster, cockpit, make_base, make_product

RUNS = 20
BOUND_MS = 200
OBSERVE = """(row => {
    window.shown = new Promise(done => new MutationObserver((_, observer) => {
        if (!row.textContent.includes(TEXT))
            return;
        observer.disconnect();
        requestAnimationFrame(() => done(Date.now()));
    }).observe(row, {subtree: true, childList: true, characterData: true}));
})(ROW)"""


def delay_ms(cluster, page, target):
    page.value(
        OBSERVE.replace("ROW", page.find(WEB)).replace("TEXT", json.dumps(f"Up on {target}"))
    )
    cluster.must("w1", "move", "web", target, "--wait")
    shown = page.value("window.shown")
    journal = cluster.status("beta").json["journal"]
    known = next(e for e in journal if e["role"] == "web" and e["event"] in ("up", "up-seen"))
    cluster.settle()
    return shown - known["unix_ms"]


def measure(name, cluster, page, options):
    page.size(1280, 800)
    page.until_loaded(WEB)
    page.until_shown(WEB, "Up on alpha")
    times = [delay_ms(cluster, page, ("beta", "alpha")[i % 2]) for i in range(options.runs or RUNS)]
    details = {"runs": len(times), "median": statistics.median(times)}
    return Row(f"a change is on the page, at worst: {name}", max(times), "ms", BOUND_MS, details)


def measure_console(options):
    rows = []
    for count in (1, 64):
        others = [Role(f"role-{i}", f"10.77.0.{101 + i}/24") for i in range(count - 1)]
        with Lab(is_in_memory=True) as lab:
            cluster = Cluster(lab, roles=[Role("web", VIP), *others])
            cluster.start_all()
            cluster.wait_up("web")
            cluster.settle()
            beta = cluster.members["beta"]
            with browse(start_console(beta), lab.directory, beta.host) as page:
                rows.append(measure(f"local console, roles: {count}", cluster, page, options))
    return rows


def measure_cockpit(options):
    system = cockpit.make_cockpit()
    with Lab() as lab:
        product = make_product(lab.directory, system)
        with contextlib.closing(
            UnitCluster(lab, f"{system}:{make_base()}", product, roles=[Role("web", VIP)])
        ) as cluster:
            cluster.start_all()
            cluster.wait_up("web")
            cluster.containers["beta"].must("sh", "-ec", cockpit.USERS)
            with cockpit.logged_in(cluster, lab.directory, "ada") as page:
                cockpit.turn_on_administrative_access(page)
                return [measure("Cockpit", cluster, page, options)]
