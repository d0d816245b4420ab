# SPDX-License-Identifier: Apache-2.0
"""Resources stop and start in order when one of them is restarted in place, and all of them stop
in a release.
"""

import shutil
import signal
from pathlib import Path

import pytest

from lab import Role
from real.netns.resources.services import PATIENCE, Services

FILESYSTEM = Path("/usr/lib/ocf/resource.d/heartbeat/Filesystem")


@pytest.fixture
def services(tmp_path):
    return Services(tmp_path)


@pytest.mark.skipif(not FILESYSTEM.exists(), reason="resource-agents is not installed")
def test_no_row_is_written_beneath_the_mount_point_when_monitor_is_late(make, services, tmp_path):
    disk, mount, late = tmp_path / "disk", tmp_path / "mount", tmp_path / "late"
    disk.mkdir()
    mount.mkdir()
    late.mkdir()
    # The real agent. Each file in `late` makes one recurring monitor hang.
    agent, real = tmp_path / "agent", shutil.copy(FILESYSTEM, tmp_path)
    agent.write_text(f"""#!/bin/sh
if [ "$1" = monitor ] && [ "$OCF_RESKEY_CRM_meta_interval" != 0 ]; then
    for file in {late}/*; do rm "$file" 2>/dev/null && exec sleep 1000; done
    echo >>{tmp_path}/monitors
fi
[ "$1" = stop ] && echo -data >>{services.file}
[ "$1" = start ] && echo +data >>{services.file}
exec {real} "$@"
""")
    agent.chmod(0o755)
    data = {
        "type": "ocf",
        "agent": "ocf:heartbeat:Filesystem",
        "param.device": disk,
        "param.directory": mount,
        "param.fstype": "none",
        "param.options": "bind",
        "param.force_unmount": "false",
        "status_interval": "200ms",
        "status_timeout": "2s",
        "start_timeout": "60s",
        "stop_timeout": "60s",
    }
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                resources={
                    "data": data,
                    "db": services("db"),
                    "app": services("app", work=f"echo row >>{mount}/rows"),
                },
            )
        ],
    )
    for name in cluster.nodes:
        assert cluster.members[name].host.run(["mount", "--bind", agent, FILESYSTEM])[0] == 0
    cluster.boot()
    services.wait(cluster, "+data +db +app")
    services.forget()

    (late / "1").touch()
    cluster.wait_log("alpha", "resource data: status took longer than 2s", timeout=PATIENCE)
    (tmp_path / "monitors").write_text("")
    cluster.wait_for(lambda: (tmp_path / "monitors").stat().st_size >= 2, "two monitors", PATIENCE)
    assert not (mount / "rows").exists(), "rows beneath the mount point"
    assert services.story() == ""

    for name in "123":
        (late / name).touch()
    services.wait(cluster, "-app -db -data +data +db +app")
    assert not (mount / "rows").exists(), "rows beneath the mount point"
    assert (disk / "rows").exists() and cluster.wait_up("web") == "alpha"


def test_only_what_needs_a_resource_restarts_with_it(make, services):
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                resources={
                    "cache": services("cache", restart_dependents="no"),
                    "db": services("db"),
                    "agent": services("agent", critical="no"),
                    "app": services("app"),
                    "mail": services("mail", needs="cache"),
                },
            )
        ],
    ).boot()
    for name, story in [
        ("db", "-app -agent -db +db +agent +app"),
        ("cache", "-cache +cache"),
        ("agent", "-agent +agent"),
    ]:
        services.forget()
        services.fail(name)
        services.wait(cluster, story)
        cluster.wait_for(lambda: cluster.command("alpha", "status")[0] == 0, "health", PATIENCE)
        assert services.story() == story


def marker(directory, name, **keys):
    """A script that is up on a node while its file is there, and starts unless it is `broken`."""
    file = f"{directory}/{name}-$FAILOVERD_NODE"
    return {
        "type": "script",
        "start": f"/bin/sh -c 'test ! -e {file}.broken && touch {file}'",
        "stop": f"/bin/sh -c 'rm -f {file}'",
        **keys,
    }


@pytest.mark.parametrize("how", [pytest.param("move", marks=pytest.mark.ci), "partition"])
def test_what_was_given_up_and_started_by_hand_does_not_run_twice(make, tmp_path, how):
    (tmp_path / "helper-alpha.broken").touch()
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                "10.77.0.100/24",
                resources={
                    "helper": marker(tmp_path, "helper", critical="no", restart="none"),
                    "app": marker(tmp_path, "app"),
                },
            )
        ],
    ).boot()
    cluster.wait_log("alpha", "continues without this resource")
    record = cluster.members["alpha"].directory / "run" / "left.script.helper"
    cluster.wait_for(lambda: not record.exists(), "the end of its stop", PATIENCE)
    (tmp_path / "helper-alpha").touch()
    if how == "move":
        cluster.must("w1", "move", "web", "beta", "--wait")
    else:
        cluster.isolate("alpha")
    cluster.wait_for((tmp_path / "helper-beta").exists, "the start on beta", PATIENCE)
    assert not (tmp_path / "helper-alpha").exists(), "two copies"


def test_roles_that_follow_stop_before_their_leader_restarts_and_start_after_it(make, services):
    cluster = make(
        timing="lan",
        roles=[
            Role("front", resources={"proxy": services("proxy")}, **{"with": "web"}),
            Role(
                "store",
                resources={
                    "cache": services("cache", restart_dependents="no"),
                    "data": services("data"),
                    "db": services("db"),
                },
            ),
            Role("web", resources={"app": services("app")}, **{"with": "store"}),
            Role(
                "reports",
                resources={"report": {"type": "process", "command": "/bin/sleep 1000"}},
                after="store",
            ),
        ],
    ).boot()
    epochs = [cluster.status("alpha").epoch(role.name) for role in cluster.roles]
    for name, story in [
        ("data", "-proxy -app -db -data +data +db +app +proxy"),
        ("cache", "-cache +cache"),
        ("app", "-proxy -app +app +proxy"),
    ]:
        services.forget()
        services.fail(name)
        services.wait(cluster, story)
        cluster.wait_for(lambda: cluster.command("alpha", "status")[0] == 0, "health", PATIENCE)
        assert services.story() == story
    assert epochs == [cluster.status("alpha").epoch(role.name) for role in cluster.roles]
    assert cluster.log("alpha").count("resource report: up") == 1

    services.forget()
    cluster.end_daemon("alpha", signal.SIGTERM)
    services.wait(cluster, "-proxy -app -db -data -cache +cache +data +db +app +proxy")


def test_an_edit_of_the_leader_stops_its_followers_first_as_foretold(make, services):
    roles = [
        Role("store", resources={"db": services("db", linger=0)}),
        Role("web", resources={"app": services("app", linger=0.5)}, **{"with": "store"}),
    ]
    cluster = make(timing="lan", roles=roles).boot()
    services.forget()
    cluster.roles[0].resources["db"]["environment"] = "A=b"
    cluster.write_configuration()
    assert "role web: restarts app" in cluster.must("alpha", "reload", "--dry-run")
    cluster.must("alpha", "reload")
    services.wait(cluster, "-app -db +db +app")
