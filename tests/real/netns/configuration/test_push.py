# SPDX-License-Identifier: Apache-2.0
"""The configuration of the whole cluster changes together, or not at all."""

import pytest

from lab import Role
from lab.remote import Remote

VIP, OTHER = "10.77.0.100/24", "10.77.0.101/24"
APP = {"type": "process", "command": "/usr/bin/sleep 1111"}


@pytest.fixture
def cluster(make):
    cluster = make(timing="lan", roles=[Role("web", VIP, resources={"app": dict(APP)})]).boot()
    with Remote(cluster) as remote:
        cluster.remote = remote
        yield cluster


def file_of(cluster, name, ending=""):
    path = cluster.members[name].directory / f"failoverd.ini{ending}"
    return path.read_text() if path.exists() else None


def files(cluster):
    return {file_of(cluster, name) for name in cluster.members}


def edit(cluster, name="alpha"):
    """Another command for app, in the file of one member, as an editor does it."""
    before = file_of(cluster, name)
    cluster.roles[0].resources["app"]["command"] = "/usr/bin/sleep 2222"
    cluster.write_configuration(name)
    return before, file_of(cluster, name)


def differs(cluster):
    return [
        m["name"]
        for name in cluster.running()
        for m in cluster.status(name).json["members"]
        if m["config_differs"]
    ]


def test_all_members_get_the_file_and_can_go_back(cluster):
    before, after = edit(cluster)
    pid = cluster.status("alpha").process("app")

    code, text = cluster.remote.config("alpha", "push")

    assert code == 0, text
    assert "alpha: role web: restarts app" in text
    assert files(cluster) == {after}
    assert {file_of(cluster, name, ".previous") for name in cluster.members} == {before}
    assert {file_of(cluster, name, ".staged") for name in cluster.members} == {None}
    cluster.wait_for(lambda: not differs(cluster), "all use the same")
    cluster.wait_for(
        lambda: cluster.status("alpha").process("app") not in (None, pid), "app was restarted"
    )
    assert cluster.remote.calls[-1][0] != "alpha", "this host needs no command"

    for now, then in ((before, after), (after, before)):
        code, text = cluster.remote.config("alpha", "rollback")
        assert code == 0, text
        assert files(cluster) == {now}
        assert {file_of(cluster, name, ".previous") for name in cluster.members} == {then}
    cluster.wait_for(lambda: not differs(cluster), "all use the same")
    cluster.wait_up("web", "alpha")


@pytest.mark.ci
def test_a_refusal_of_one_member_changes_nothing_anywhere(cluster):
    """Fault 72: a member lacks what the file needs."""
    before, after = edit(cluster)
    wrong = after.replace("interface = eth0", "interface = eth0\ninterface.beta = eth7")
    (cluster.members["alpha"].directory / "failoverd.ini").write_text(wrong)

    code, text = cluster.remote.config("alpha", "push")

    assert code == 1
    assert "beta: MISSING" in text and "eth7" in text and "nothing was changed" in text, text
    assert file_of(cluster, "beta") == file_of(cluster, "w1") == before
    assert file_of(cluster, "alpha") == wrong, "what the operator wrote stays"
    assert {file_of(cluster, name, ".staged") for name in cluster.members} == {None}
    assert "switch" not in [act for _, act in cluster.remote.calls]


def test_a_dry_run_changes_nothing(cluster):
    before, _ = edit(cluster)
    code, text = cluster.remote.config("alpha", "push", "--dry-run")
    assert code == 0 and "alpha: role web: restarts app" in text, text
    assert file_of(cluster, "beta") == file_of(cluster, "w1") == before
    assert {
        file_of(cluster, name, end) for name in cluster.members for end in (".staged", ".previous")
    } == {None}


def test_a_member_that_is_down_gets_the_file_later(cluster):
    """Fault 72: a member is down."""
    before, after = edit(cluster)
    cluster.power_off("beta")

    code, text = cluster.remote.config("alpha", "push")
    assert code == 1 and "beta: connect to host beta" in text and "--without" in text, text
    assert file_of(cluster, "w1") == before

    code, text = cluster.remote.config("alpha", "push", "--without", "beta")
    assert code == 0 and "Left out: beta" in text and "config push --" in text, text
    assert file_of(cluster, "w1") == after and file_of(cluster, "beta") == before

    cluster.power_on("beta")
    cluster.settle()
    last = after.replace("2222", "3333")
    (cluster.members["alpha"].directory / "failoverd.ini").write_text(last)
    code, text = cluster.remote.config("alpha", "push")
    assert code == 0, text
    assert files(cluster) == {last}
    assert file_of(cluster, "alpha", ".previous") == after, "and not what beta had"
    cluster.wait_for(lambda: not differs(cluster), "all use the same")


def test_an_owner_that_the_new_file_does_not_list_hands_over(cluster):
    cluster.roles[0].nodes = ["beta"]
    cluster.write_configuration("alpha")
    code, text = cluster.remote.config("alpha", "push")
    assert code == 0, text
    assert "alpha: role web: moves to another node" in text
    cluster.wait_up("web", "beta")
    cluster.probe("web").wait_owner("beta")
    cluster.wait_for(lambda: not differs(cluster), "all use the same")


def test_a_resource_that_changes_its_role_goes_in_the_safe_order(make):
    """Its new owner has to be first, which only the members know."""
    extra = {"type": "vip", "address": "10.77.0.102/24", "interface": "eth0"}
    web = Role("web", VIP, nodes=["alpha", "beta"], resources={"extra": extra})
    mail = Role("mail", OTHER, nodes=["beta", "alpha"])
    cluster = make(timing="lan", roles=[web, mail]).boot()
    mail.resources["extra"] = web.resources.pop("extra")
    cluster.write_configuration("w1")
    with Remote(cluster) as remote:
        code, text = remote.config("w1", "push")
    assert code == 0, text
    switched = [name for name, act in remote.calls if act == "switch"]
    assert switched.index("beta") < len(switched) - 1 - switched[::-1].index("alpha")
    cluster.wait_for(
        lambda: list(cluster.watch.standing("10.77.0.102")) == ["beta"],
        "the address is in its new role",
    )
    assert cluster.watch.overlaps("10.77.0.102") == []


@pytest.mark.parametrize("act", ["receive", "switch"])
def test_a_push_that_is_killed_can_be_repeated(cluster, act):
    """Fault 72: the command is killed while a member works on it, and goes on."""
    before, after = edit(cluster)

    def kill(name, words):
        if words[2] == act:
            program.kill(9)
            program.wait_end(10)

    cluster.remote.before = kill
    program = cluster.remote.start("alpha", "push")
    program.is_expected_to_end = True
    program.wait_end(60)
    cluster.remote.before = lambda name, words: None
    assert files(cluster) <= {before, after}, "no member has half a file"

    code, text = cluster.remote.config("alpha", "push")
    assert code == 0, text
    assert files(cluster) == {after}
    code, text = cluster.remote.config("alpha", "rollback")
    assert code == 0, text
    assert files(cluster) == {before}
    cluster.wait_for(lambda: not differs(cluster), "all use the same")


def test_a_failure_in_the_middle_says_who_has_what_and_how_to_go_back(cluster):
    """Fault 72: the connection to a member ends."""
    before, after = edit(cluster)
    cluster.remote.before = lambda name, words: (
        (255, "", "Connection \33[2Jreset\n") if (name, words[2]) == ("w1", "switch") else None
    )

    code, text = cluster.remote.config("alpha", "push")

    assert code == 1
    assert "w1: Connection ?[2Jreset" in text, "nothing steers the terminal"
    for line in (
        "beta: uses the new configuration",
        "w1: configuration not known",
        "alpha: uses the previous configuration",
        "config rollback --",
    ):
        assert line in text, text
    assert file_of(cluster, "beta") == after and file_of(cluster, "w1") == before
    cluster.remote.before = lambda name, words: None
    code, text = cluster.remote.config("alpha", "rollback")
    assert code == 0, text
    assert files(cluster) == {before}
    cluster.wait_for(lambda: not differs(cluster), "all use the same")


def test_one_node_can_go_back_alone(cluster):
    alpha = cluster.members["alpha"]
    options = alpha.options("config", "key", "state-dir", "run-dir")

    code, text = alpha.host.run([alpha.binary, "config", "rollback", *options])
    assert code == 1 and "no other version of the configuration was in use here" in text, text
    before, after = edit(cluster)
    code, text = alpha.host.run([alpha.binary, "config", "push", *options, "--", "/bin/true", "%m"])
    assert code == 1 and "beta: not accepted" in text, "a command that does nothing is no answer"

    code, text = cluster.remote.config("alpha", "push")
    assert code == 0, text
    cluster.wait_up("web", "alpha")
    cluster.wait_for(lambda: cluster.status("alpha").process("app"), "app is up again")
    code, text = alpha.host.run([alpha.binary, "config", "rollback", *options])
    assert code == 0 and "restarts app" in text, text
    assert file_of(cluster, "alpha") == before and file_of(cluster, "beta") == after
    cluster.wait_for(lambda: differs(cluster), "the others see that")
