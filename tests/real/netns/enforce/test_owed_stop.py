# SPDX-License-Identifier: Apache-2.0
"""A node that went down with a script owes its stop, whatever happens to the file meanwhile."""

from lab import Role

OWED = "where no stop of it is recorded"


def script(directory):
    """Its work is a file, which outlasts a power cut as a container does."""
    work = f"{directory}/$(uname -n)"
    return {
        "type": "script",
        "start": f"/bin/sh -c 'touch {work}'",
        "stop": f"/bin/sh -c 'while test -e {directory}/hold; do sleep 0.02; done; rm -f {work}'",
    }


def boot(make, directory):
    """Returns the cluster once alpha has stored that it runs the script."""
    idle = {"type": "process", "command": "/bin/sleep 1000"}
    role = Role("web", resources={"idle": idle, "app": script(directory)})
    cluster = make(timing="lan", roles=[role]).boot()
    file = cluster.members["alpha"].directory / "state" / "footprints"
    cluster.wait_for(lambda: file.exists() and "app " in file.read_text(), "it is stored")
    return cluster


def test_a_resource_that_is_removed_while_its_node_is_down_is_stopped_at_the_boot(make, tmp_path):
    cluster = boot(make, tmp_path)
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta", seen_by="beta")
    del cluster.roles[0].resources["app"]
    cluster.write_configuration()
    for member in ("beta", "w1"):
        cluster.must(member, "reload")
    (tmp_path / "hold").touch()
    cluster.power_on("alpha")
    cluster.wait_log("alpha", "went down while resource app was up")
    cluster.wait_for(lambda: OWED in cluster.command("alpha", "status")[1], "the stop is due")
    state = cluster.members["alpha"].options("state-dir")
    code, _, err = cluster.command("alpha", "reload", *state)
    assert code != 0 and "has no command to stop it" in err, err

    (tmp_path / "hold").unlink()
    cluster.wait_log("alpha", "resource app: stopped, because this host went down")
    assert not (tmp_path / "alpha").exists()
    cluster.must("alpha", "reload", *state)
    cluster.must("alpha", "status", "--wait")


def test_a_renamed_resource_owes_no_stop(make, tmp_path):
    cluster = boot(make, tmp_path)
    resources = cluster.roles[0].resources
    resources["shop"] = resources.pop("app")
    cluster.write_configuration()
    (tmp_path / "hold").touch()
    cluster.must("alpha", "reload", "--dry-run")
    cluster.must("alpha", "reload", "--force")  # It must not wait for the stop.
    said = cluster.command("alpha", "status")[1]
    (tmp_path / "hold").unlink()
    assert OWED not in said
