# SPDX-License-Identifier: Apache-2.0
"""A role follows a systemd unit that another system starts and stops."""

import pytest

from real.systemd.conftest import open_lab
from lab import Role
from real.systemd.nodes import PATIENCE, UnitCluster, make_base

DATABASE = """[Service]
ExecStartPre=/bin/sh -c 'while test -e /run/recovering; do sleep 0.1; done'
ExecStart=/bin/sleep infinity
"""
RESOURCES = {
    "beside": {"type": "follow", "service": "database"},
    "app": {"type": "process", "command": "/bin/sleep infinity"},
}


@pytest.fixture
def cluster(product):
    with open_lab() as lab:
        made = UnitCluster(
            lab, make_base(), product, timing="lan", roles=[Role("ssis", resources=RESOURCES)]
        )
        for name in made.nodes:
            units = made.members[name].directory / "container/upper/etc/systemd/system"
            (units / "multi-user.target.wants").mkdir(parents=True, exist_ok=True)
            (units / "database.service").write_text(DATABASE)
            if name == "alpha":
                (units / "multi-user.target.wants/database.service").symlink_to(
                    "../database.service"
                )
        yield made.boot()


@pytest.mark.keys(resource="service")
def test_a_role_runs_once_where_its_unit_is_active_and_never_touches_that_unit(cluster):
    def runs_on():
        return [name for name in cluster.nodes if cluster.status(name).process("app")]

    assert runs_on() == ["alpha"]
    assert "database.service is installed" in cluster.command("beta", "check")[1]
    cluster.containers["beta"].must("touch", "/run/recovering")
    cluster.systemctl("beta", "start", "--no-block", "database")
    cluster.systemctl("alpha", "stop", "database")
    cluster.wait_for(lambda: runs_on() == [], "it is released", PATIENCE)
    assert cluster.holds_for(2, lambda: runs_on() == [])
    cluster.containers["beta"].must("rm", "/run/recovering")
    cluster.wait_up("ssis", "beta", timeout=PATIENCE)

    cluster.systemctl("alpha", "start", "database")
    cluster.wait_for(lambda: cluster.status("beta").is_ready("ssis", "alpha"), "both have it")
    cluster.systemctl("beta", "daemon-reexec")
    assert cluster.holds_for(cluster.promise, lambda: runs_on() == ["beta"])
    cluster.isolate("beta")
    cluster.wait_up("ssis", "alpha", seen_by="alpha", timeout=PATIENCE)
    assert runs_on() == ["alpha"]
    cluster.containers["beta"].must("systemctl", "is-active", "database")
