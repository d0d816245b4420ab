# SPDX-License-Identifier: Apache-2.0
"""A probe or a status command that cannot run proves nothing: the resource keeps running, and the
cluster is degraded on every member until the command can run again."""

import pytest

from lab.loopback import USER, until

PROBE = "probe = exec {watch}\nprobe_interval = 200ms\n"
WATCHERS = {
    "probe": PROBE + "probe_timeout = 10s\n",
    "probe_lease": PROBE + "probe_timeout = 3s\nprobe_lease = yes\n",
    "status": "status = {watch}\nstatus_interval = 100ms\nstray = ignore\n",
    "node": "status = /bin/true\nstray = ignore\n[resource gateway]\ntype = probe\n{user}"
    + PROBE
    + "probe_timeout = 10s\n",
}


class Service:
    """A script that records its starts and stops, and a command that watches it."""

    def __init__(self, cluster, watcher):
        self.cluster, self.acts, self.watch = cluster, cluster.path / "acts", cluster.path / "watch"
        self.write(cluster.path / "act", f'echo "$1" >>{self.acts}')
        self.write(self.watch, f'test "$(tail -n 1 {self.acts})" = start || exit 3')
        if watcher == "node":
            self.write(self.watch, "true")
        text = cluster.config.read_text()
        if watcher == "node":
            text = text.replace("resources = app", "resources = gateway, app")
        cluster.config.write_text(
            text[: text.index("[resource app]")]
            + f"[resource app]\ntype = script\n{USER}start = {cluster.path}/act start\n"
            + f"stop = {cluster.path}/act stop\n"
            + WATCHERS[watcher].format(watch=self.watch, user=USER)
        )

    @staticmethod
    def write(path, line):
        path.write_text(f"#!/bin/sh\n{line}\n")
        path.chmod(0o755)

    def is_reported_by(self, member):
        return "is not monitored" in member.ask("status").stdout


@pytest.mark.parametrize(
    "watcher",
    # On a busy machine a probe that does run may take longer than the lease.
    [
        pytest.param(name, marks=[] if name == "probe_lease" else pytest.mark.ci)
        for name in WATCHERS
    ],
)
def test_a_resource_outlasts_a_watcher_that_cannot_run(cluster, watcher):
    service = Service(cluster, watcher)
    cluster.start().owned("alpha").all_ready()
    service.watch.chmod(0o644)
    until(lambda: service.is_reported_by(cluster.alpha), "the owner reports it")
    until(lambda: "check: " in cluster.alpha.log, "the periodic check has run, much later")
    assert cluster.w1.ask("status").returncode != 0
    service.watch.chmod(0o755)
    until(lambda: not service.is_reported_by(cluster.alpha), "the report ends")
    assert service.acts.read_text() == "start\n"
    assert cluster.alpha.status()["roles"][0]["owner"] == "alpha"


@pytest.mark.ci
def test_a_resource_starts_although_its_probe_can_run_on_no_node(cluster):
    service = Service(cluster, "probe")
    service.watch.chmod(0o644)
    cluster.start().owned()
    until(lambda: service.is_reported_by(cluster.alpha), "the owner reports it")
    assert service.acts.read_text() == "start\n"
