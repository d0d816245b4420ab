# SPDX-License-Identifier: Apache-2.0
"""Commands get secrets from files, and members compare what is private."""

import pytest

from lab import Role, paths

FENCE_AGENT = paths.ROOT / "tests/daemon/fence/fence_fake.py"
SECRET = "open sesame"


@pytest.fixture(name="secret")
def make_secret(tmp_path):
    path = tmp_path / "secret"
    path.touch(0o600)
    path.write_text(SECRET + "\n")
    return path


def lines(path):
    return set(path.read_text().splitlines()) if path.exists() else set()


@pytest.mark.ci
@pytest.mark.keys(
    cluster="secret_files", resource="secret_files", fence="secret_files", match="secret_files"
)
def test_every_kind_of_command_gets_its_secret(make, tmp_path, secret):
    told, files = tmp_path / "told", {"secret_files": f"password={secret}"}

    def tell(who):
        return f"/bin/sh -c 'echo {who} $password >>{told}'"

    job = {
        "type": "script",
        "start": tell("start"),
        "stop": tell("stop"),
        "probe": "exec " + tell("probe"),
        "environment": "password=overridden",
        **files,
    }
    # This user cannot read the file.
    app = {
        "type": "process",
        "user": "nobody",
        **files,
        "command": "/bin/sh -c 'echo got $password && exec sleep infinity'",
    }
    agent = {"agent": FENCE_AGENT, "place": tmp_path, "behave": "repeat", **files}
    cluster = make(
        timing="lan",
        roles=[Role("web", resources={"job": job, "app": app}, fence="before-takeover")],
        settings={"notify": tell("notify"), "hook": tell("hook"), "notify_user": "root", **files},
        sections={
            ("fence", "alpha"): agent,
            ("fence", "beta"): agent,
            ("match", "same"): {"role": "web", "command": tell("match"), "user": "root", **files},
        },
    ).boot()
    cluster.wait_log("alpha", "got ***")
    expected = {f"{who} {SECRET}" for who in ("start", "probe", "notify", "hook", "match")}
    cluster.wait_for(lambda: lines(told) >= expected, "all have it")
    cluster.wait_for(
        lambda: f"password [{SECRET}]" in lines(tmp_path / "journal"), "the fence agent has it"
    )

    secret.write_text("changed\n")
    alpha = cluster.members["alpha"]
    alpha.command("stop", "web", *alpha.options("run-dir"))
    cluster.wait_for(lambda: "stop changed" in lines(told), "the file is read anew")


def test_a_file_that_others_can_read_is_refused(make, tmp_path, secret):
    secret.chmod(0o644)
    app = {
        "type": "process",
        "command": f"/bin/touch {tmp_path}/ran",
        "secret_files": f"A={secret}",
    }
    cluster = make(nodes=1, witnesses=0, timing="lan", roles=[Role("web", resources={"app": app})])
    alpha, why = cluster.members["alpha"], f"secret_files: {secret} has mode 0644"
    assert f"MISSING  app {why}" in alpha.command("check", *alpha.options()).stdout
    cluster.start_all()
    cluster.wait_log("alpha", why)
    assert not (tmp_path / "ran").exists()


@pytest.mark.keys(cluster="digest_key")
def test_a_new_digest_key_restarts_nothing(make):
    app = {"type": "process", "command": "/bin/sleep infinity"}
    cluster = make(
        timing="lan", roles=[Role("web", resources={"app": app})], settings={"digest_key": "a" * 32}
    ).boot()
    pid = cluster.status("alpha").json["resources"][0]["pid"]
    for member in cluster.members.values():
        member.places["config"].write_text(cluster.configuration.replace("a" * 32, "b" * 32))
        done = member.command("reload", *member.options("config", "key", "run-dir"))
        assert done.returncode == 0, done
        cluster.settle()
    assert cluster.status("alpha").json["resources"][0]["pid"] == pid
