# SPDX-License-Identifier: Apache-2.0
"""Timers, sockets, paths and mounts as resources, with the services that they trigger."""

import os
import signal

import pytest

from real.systemd.conftest import open_lab
from lab import Role
from real.systemd.nodes import PATIENCE, make_base
from real.systemd.nodes.units import FurnishedCluster

#: A job that notes its start, and then runs for as long as the test wants.
JOB = """#!/bin/sh
echo >>"/srv/$1.runs"
rm -f "/run/$1.order"
while test -e "/run/$1.long"; do sleep 0.2; done
"""
SERVICE = "[Service]\nType=oneshot\nExecStart=/usr/local/bin/job %p\n"
UNITS = {
    "invoices.timer": "[Timer]\nOnCalendar=*:*:0/2\nAccuracySec=1ms\n",
    "invoices.service": SERVICE,
    "yearly.timer": "[Timer]\nOnCalendar=yearly\nPersistent=true\nUnit=report.service\n",
    # Like a container, part of its work ends only with its stop command.
    "report.service": SERVICE + "ExecStartPre=touch /run/guest\nExecStop=rm /run/guest\n",
    "scripted.timer": "[Timer]\nOnCalendar=yearly\nPersistent=true\n",
    "scripted.service": SERVICE,
    "inbox.path": "[Path]\nPathExists=/run/sorter.order\nUnit=sorter.service\n",
    "sorter.service": SERVICE,
    "my-door.socket": "[Socket]\nListenStream=127.0.0.1:7070\nAccept=yes\n",
    "my-door@.service": SERVICE,
    "srv-data.mount": "[Mount]\nWhat=tmpfs\nWhere=/srv/data\nType=tmpfs\n",
    "srv-lazy.mount": "[Mount]\nWhat=tmpfs\nWhere=/srv/lazy\nType=tmpfs\nLazyUnmount=yes\n",
    "late.timer": "[Timer]\nOnCalendar=yearly\nPersistent=true\nUnit=other.service\n",
    "other.service": SERVICE,
    "wide.timer": "[Timer]\nOnCalendar=yearly\nUnit=timers.target\n",
}
JOBS = {
    "invoices": "invoices.service",
    "report": "report.service",
    "sorter": "sorter.service",
    "my-door": r"system-my\x2ddoor.slice",
}
TRIGGERS = ("invoices.timer", "yearly.timer", "inbox.path", "my-door.socket")
SCRIPTED = {
    "type": "script",
    "start": "/bin/systemctl start scripted.timer",
    "stop": "/bin/systemctl stop scripted.timer",
    "status": "/bin/systemctl is-active scripted.timer",
    "user": "root",
    "accept_overlap": "yes",
}
TIMED = {unit.split(".")[0]: {"type": "service", "unit": unit} for unit in TRIGGERS}
TIMED["yearly"]["accept_overlap"] = "yes"
ROLES = [
    Role("jobs", resources=TIMED),
    Role("old", resources={"scripted": SCRIPTED}),
    Role(
        "disk",
        resources={"data": {"type": "service", "unit": "srv-data.mount", "accept_overlap": "yes"}},
    ),
]


@pytest.fixture(scope="module")
def booted(product):
    with open_lab() as lab:
        made = FurnishedCluster(lab, make_base(), product, timing="lan", roles=ROLES)
        yield made.furnish(UNITS, [*TRIGGERS, "srv-data.mount"], {"job": JOB}).boot()


@pytest.fixture
def cluster(booted):
    for role in ROLES:
        booted.bring(role.name, "alpha")
    yield booted
    for name in booted.nodes:
        booted.type(name, "rm -f /run/*.long")


def begin_long_jobs(cluster):
    cluster.type(
        "alpha",
        f"touch /run/{{{','.join(JOBS)}}}.long /run/sorter.order; : </dev/tcp/127.0.0.1/7070;"
        "systemctl start --no-block report",
    )
    cluster.until(lambda: running(cluster) == list(JOBS), "all jobs run")


def running(cluster):
    return [job for job, unit in JOBS.items() if cluster.runs("alpha", unit)]


def test_enabled_units_are_active_only_on_the_owner(cluster):
    for unit in (*TRIGGERS, "srv-data.mount", "report.service"):
        cluster.systemctl("beta", "start", unit)
        assert cluster.value("beta", unit, "ConditionResult") == "no", unit
    for unit in (*TRIGGERS, "srv-data.mount"):
        assert cluster.value("alpha", unit, "ActiveState") == "active", unit
    cluster.until(lambda: cluster.holds("alpha", "test -s /srv/invoices.runs"), "the timer fires")
    out = cluster.command("beta", "check")[1]
    rows = [row for row in out.splitlines() if not row.startswith("ok")]
    assert not [row for row in rows if any(unit in row for unit in UNITS)], out


def test_running_jobs_have_ended_when_the_role_has_moved(cluster):
    begin_long_jobs(cluster)
    cluster.bring("jobs", "beta")
    assert running(cluster) == [] and not cluster.holds("alpha", "test -e /run/guest")
    assert all(cluster.value("alpha", unit, "ActiveState") == "inactive" for unit in TRIGGERS)


def test_the_guard_kills_running_jobs_when_the_lease_ends(cluster):
    """Neither the worker nor systemd helps."""
    for role in ("old", "disk"):
        cluster.bring(role, "beta")
    begin_long_jobs(cluster)
    worker, first = cluster.worker("alpha"), cluster.containers["alpha"].first
    os.kill(first, signal.SIGSTOP)
    try:
        cluster.isolate("alpha")
        cluster.signal("alpha", signal.SIGSTOP, worker)
        cluster.wait_up("jobs", "beta", seen_by="beta", timeout=PATIENCE)
        assert running(cluster) == ["report"]  # which waits for its stop command
    finally:
        os.kill(first, signal.SIGCONT)
        cluster.heal()


@pytest.mark.parametrize(
    ("role", "timer", "job"), [("jobs", "yearly", "report"), ("old", "scripted", "scripted")]
)
def test_a_persistent_timer_does_not_repeat_a_run_of_the_other_node(cluster, role, timer, job):
    cluster.type(
        "beta",
        f"rm -f /srv/{job}.runs; mkdir -p /var/lib/systemd/timers;"
        f"touch -d '2 years ago' /var/lib/systemd/timers/stamp-{timer}.timer",
    )
    cluster.type("alpha", f"touch /run/{job}.long; systemctl start --no-block {job}")
    cluster.until(lambda: cluster.runs("alpha", f"{job}.service"), "the job runs")
    cluster.bring(role, "beta")
    assert not cluster.runs("alpha", f"{job}.service")
    assert cluster.holds_for(2, lambda: not cluster.holds("beta", f"test -e /srv/{job}.runs"))


def test_a_busy_mount_keeps_its_role_until_it_is_unmounted(cluster):
    cluster.type("alpha", "systemd-run -u holder -p Type=exec sh -c 'exec sleep inf >/srv/data/x'")
    cluster.until(lambda: cluster.holds("alpha", "test -e /srv/data/x"), "a file is open")
    cluster.must("beta", "move", "disk", "beta")
    cluster.until(lambda: "data: may still run here" in cluster.log("alpha"), "the stop fails")
    assert not cluster.holds("beta", "mountpoint /srv/data")
    cluster.systemctl("alpha", "stop", "holder")
    cluster.until(lambda: cluster.holds("beta", "mountpoint /srv/data"), "beta mounts it")
    assert not cluster.holds("alpha", "mountpoint /srv/data")


def test_a_pushed_timer_is_reserved_and_started(cluster):
    begin_long_jobs(cluster)
    text = cluster.type("alpha", "cat /etc/failoverd/failoverd.ini") + (
        "\n[role late]\nnodes = alpha, beta\nresources = late\n"
        "[resource late]\ntype = service\nunit = late.timer\n"
    )
    cluster.containers["alpha"].must("tee", "/etc/failoverd/failoverd.ini", text=text)
    with cluster.logins("alpha"):
        cluster.type("alpha", "failoverd config push -- ssh root@%m")
    cluster.bring("late", "alpha")
    cluster.systemctl("beta", "start", "late.timer", "other.service")
    assert cluster.value("beta", "late.timer", "ActiveState") == "inactive"
    assert not cluster.holds("beta", "test -e /srv/other.runs")


@pytest.mark.parametrize(
    ("unit", "words"), [("srv-lazy.mount", "LazyUnmount"), ("wide.timer", "not a service")]
)
def test_a_unit_whose_stop_would_prove_nothing_is_refused(cluster, unit, words):
    code, out, _ = cluster.command("beta", "internal", "unit", "start", unit)
    assert code != 0 and words in out, out
    assert cluster.value("beta", unit, "ActiveState") == "inactive"
