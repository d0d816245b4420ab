# SPDX-License-Identifier: Apache-2.0
"""`config push` and `config rollback` succeed only when the roles that were up are up again."""

import pytest

from lab import Role
from lab.remote import Remote

from real.netns.configuration.test_push import OTHER, VIP, cluster, file_of, files  # noqa: F401 (a fixture)

SCRIPT = {"type": "script", "start": "/bin/true", "stop": "/bin/true"}
#: What is mistyped, and the words of the error.
MISTAKES = {
    "exits at once": ({"type": "process", "command": "/usr/bin/sleep 11x"}, "status 1"),
    "exits later": ({"type": "process", "command": '/bin/sh -c "sleep 2; exit 7"'}, "status 7"),
    "start fails": ({**SCRIPT, "start": "/bin/false"}, "start exited"),
    "first status fails": (
        {**SCRIPT, "status": "/bin/false", "status_interval": "8s"},
        "status exited",
    ),
    "probe of what runs": (
        {
            "type": "process",
            "command": "/usr/bin/sleep 1111",
            "probe": "tcp 127.0.0.1:1",
            "probe_interval": "3s",
        },
        "probe tcp",
    ),
    "never answers": (
        {
            "type": "process",
            "command": "/usr/bin/sleep 2222",
            "probe": "tcp 127.0.0.1:1",
            "start_timeout": "4s",
        },
        "probe tcp",
    ),
}


def assert_up_without_failures(cluster):
    """At once: the command has waited for it."""
    role = cluster.status("alpha").role("web")
    assert role["phase"] == "up", role
    assert cluster.status(role["owner"]).process("app")
    cluster.wait_for(
        lambda: not any(node["failures"] for node in cluster.status("alpha").role("web")["nodes"]),
        "no failures",
    )


@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_mistyped_resource_is_named_and_all_members_go_back(cluster, mistake):
    before = file_of(cluster, "alpha")
    cluster.roles[0].resources["app"], error = MISTAKES[mistake]
    cluster.write_configuration("alpha")
    wrong = file_of(cluster, "alpha")

    code, text = cluster.remote.config("alpha", "push")

    assert code == 1 and "the roles are up again" in text, text
    assert [
        line
        for line in text.splitlines()
        if "role web failed" in line and "resource app" in line and error in line
    ], text
    assert files(cluster) == {before}
    assert file_of(cluster, "alpha", ".previous") == wrong, "the edit is not lost"
    assert_up_without_failures(cluster)


def test_a_push_goes_back_although_this_host_was_reloaded_first(cluster):
    before, w1 = file_of(cluster, "w1"), cluster.members["w1"]
    cluster.roles[0].resources["app"], _ = MISTAKES["exits at once"]
    cluster.write_configuration("w1")
    assert w1.host.run([w1.binary, "reload", *w1.options()])[0] == 0

    code, text = cluster.remote.config("w1", "push")

    assert code == 1 and "the roles are up again" in text, text
    assert files(cluster) == {before}


def test_a_rollback_to_a_file_that_fails_is_undone(cluster):
    before = file_of(cluster, "alpha")
    (cluster.members["alpha"].directory / "failoverd.ini.previous").write_text(
        before.replace("sleep 1111", "sleep 11x")
    )

    code, text = cluster.remote.config("alpha", "rollback")

    assert code == 1 and "role web failed" in text and "resource app" in text, text
    assert files(cluster) == {before}
    assert_up_without_failures(cluster)


def test_a_role_that_no_node_can_run_any_more_comes_back(cluster):
    """Nothing fails: its only node is drained during the push."""
    before = file_of(cluster, "alpha")

    def drain(member, words):
        if (member, words[2]) == ("beta", "switch"):
            cluster.must("alpha", "drain", "--keep-roles", "beta")

    cluster.remote.before = drain
    cluster.roles[0].nodes = ["beta"]
    cluster.write_configuration("alpha")

    code, text = cluster.remote.config("alpha", "push", "--timeout", "10s")

    assert code == 1 and "role web is not up" in text and "beta: paused" in text, text
    assert files(cluster) == {before}
    assert_up_without_failures(cluster)


def test_a_file_that_leaves_a_role_without_a_node_is_refused_before_any_switch(make):
    cluster = make(
        timing="lan", roles=[Role("web", VIP, ["alpha"], priority=1), Role("mail", OTHER)]
    ).boot()
    before = file_of(cluster, "beta")
    cluster.must("alpha", "drain", "--keep-roles", "beta")
    cluster.roles[1].settings["never_with"] = "web"
    cluster.write_configuration("alpha")
    with Remote(cluster) as remote:
        for options in (["--dry-run"], []):
            code, text = remote.config("alpha", "push", *options)
            assert code == 1 and "role mail would be stopped" in text, text
            assert "never on the same node as web; beta: paused" in text, text
            assert file_of(cluster, "beta") == before
        assert len(cluster.watch.intervals(cluster.roles[1].address)) == 1
        assert cluster.owner("mail") == "alpha"
        cluster.must("alpha", "stop", "mail")
        code, text = remote.config("alpha", "push")
    assert code == 0, text


def test_a_corrected_role_does_not_wait_out_its_failures(make):
    app = {**SCRIPT, "start": "/bin/false"}
    cluster = make(timing="lan", roles=[Role("web", VIP, resources={"app": app})])
    cluster.start_all()
    cluster.wait_for(
        lambda: all(node["failures"] > 0 for node in cluster.status("alpha").role("web")["nodes"]),
        "it fails on both",
    )
    app["start"] = "/bin/true"
    cluster.write_configuration("alpha")
    with Remote(cluster) as remote:
        code, text = remote.config("alpha", "push")
    assert code == 0 and "cleared" in text, text
    cluster.wait_up("web")


def test_roles_that_are_removed_or_stopped_are_not_waited_for(make):
    app = {"type": "process", "command": "/usr/bin/sleep 1111"}
    roles = [Role("web", VIP, resources={"app": app}), Role("mail", OTHER)]
    cluster = make(timing="lan", roles=roles).boot()
    cluster.must("alpha", "stop", "web")
    app["command"] = "/usr/bin/sleep 11x"
    cluster.roles.pop()
    cluster.write_configuration("alpha")
    with Remote(cluster) as remote:
        code, text = remote.config("alpha", "push")
    assert code == 0 and "not up" not in text, text
    assert files(cluster) == {file_of(cluster, "alpha")}


def test_an_added_role_starts_on_its_first_node_although_that_switches_last(cluster):
    cluster.roles.append(Role("mail", OTHER))
    cluster.write_configuration("alpha")

    def hold_back_the_witness(member, words):
        """Beta switches first, then the witness, then alpha."""
        if (member, words[2]) == ("w1", "switch"):
            cluster.wait_for(
                lambda: any(
                    f"mail: {text}" in cluster.log("beta") for text in ("acquired", "no owner for")
                ),
                "beta has acquired the role or left it alone",
            )

    cluster.remote.before = hold_back_the_witness

    code, text = cluster.remote.config("alpha", "push")

    assert code == 0, text
    assert cluster.wait_up("mail") == "alpha"
    assert [name for name, _, _ in cluster.watch.intervals(cluster.roles[1].address)] == ["alpha"]
