# SPDX-License-Identifier: Apache-2.0
"""Only a node knows whether it could take over. Every member shows what it says, and the failure
that follows proves it right."""

import pathlib
import re

import pytest

from lab import Role
from lab.own_files import give_place
from lab.status import named
from lab.shares import Directory, Share

VIP = "10.77.0.100/24"
UNHEALTHY, DEGRADED = 3, 6


def node_seen_by(cluster, name, node):
    return named(cluster.status(name).role("web")["nodes"], node, "member")


def wait_reason(cluster, node, reason, detail="", names=None):
    """Until these members, or all, give it for the node; None: the node is ready."""

    def seen():
        return {name: node_seen_by(cluster, name, node) for name in names or cluster.running()}

    cluster.wait_for(
        lambda: all(
            (said["reason"] or said["no_takeover"]) == reason and detail in (said["detail"] or "")
            for said in seen().values()
        ),
        lambda: f"{node}: {reason} in {seen()}",
    )


def wait_shown(cluster, code, words="", names=None):
    """Until `status` exits so on these members, or on all, and prints the words."""

    def seen():
        return {name: cluster.command(name, "status")[:2] for name in names or cluster.running()}

    cluster.wait_for(
        lambda: all(got == code and words in " ".join(out.split()) for got, out in seen().values()),
        lambda: f"{code} and {words!r} in {seen()}",
    )


def screens(cluster, name, lost):
    """What `what-if`, `quorum` and `status` say there of the loss of a member: the forecasts of the
    first two, and whether each of the three expects an outage."""
    code, out, _ = cluster.command(name, "what-if", lost)
    quorum_code, table, _ = cluster.command(name, "quorum")
    row = re.search(rf"^{lost} .*(web: \w+|nothing changes)", table, re.M)
    said = re.search(r"^web: (?:\w+ -> |stays on )?(\w+)", out, re.M)
    status = cluster.status(name).json
    return (
        said and said[1],
        row and row[1].removeprefix("web: "),
        code == UNHEALTHY,
        quorum_code == DEGRADED,
        status["single_point_of_failure"],
    )


def lose_as_forecast(cluster, lost, heir, names=None):
    """These members, or all that have a host, expect the role to go to the heir; None: down."""
    expected = (heir or "down",) * 2 + (heir is None,) * 3

    def seen():
        return {name: screens(cluster, name, lost) for name in names or cluster.running()}

    cluster.wait_for(lambda: set(seen().values()) == {expected}, lambda: f"{expected} in {seen()}")
    cluster.power_off(lost)
    if heir is not None:
        assert cluster.wait_up("web", after=lost) == heir
        return

    def is_down():
        return all(cluster.owner("web", name) is None for name in cluster.running())

    cluster.wait_for(is_down, "the role is down")
    assert cluster.holds_for(3 * cluster.promise, is_down)


def standby(cluster, name, *role):
    """The exit code and the last line."""
    code, out, _ = cluster.command(name, "standby", *role)
    return code, out.splitlines()[-1]


def cut(cluster, one, other):
    for direction in ("in", "out"):
        cluster.switch.lose(one, direction, [other], 100)


def set_share(share, name, mode):
    """`ro` or `rw`, on this node only."""
    path = share.store.path
    share.cluster.inside(
        name,
        [
            "sh",
            "-c",
            f"mountpoint -q {path} || mount --bind {path} {path}; "
            f"mount -o remount,bind,{mode} {path}",
        ],
    )


def test_a_standby_that_does_not_reach_the_witness_is_not_ready(make):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    wait_shown(cluster, 0)
    cut(cluster, "beta", "w1")
    wait_reason(cluster, "beta", "no-quorum", "majority", ["alpha", "beta"])
    assert standby(cluster, "beta") == (
        1,
        "not ready for web: the node cannot get a majority of the remaining voters",
    )
    cluster.heal()
    wait_reason(cluster, "beta", None)
    assert standby(cluster, "beta") == standby(cluster, "alpha", "web") == (0, "ready")
    assert standby(cluster, "w1") == (1, "not ready: no role lists this host")
    assert cluster.command("beta", "standby", "nothing")[0] == 1
    cut(cluster, "beta", "w1")
    cluster.wait_for(lambda: screens(cluster, "w1", "alpha")[2:] == (True,) * 3, "w1 warns")
    lose_as_forecast(cluster, "alpha", None, cluster.nodes)


def with_failing_standby(make):
    cluster = make(timing="lan", roles=[Role("web", VIP)])
    cluster.give_disk("beta")
    cluster.boot()
    wait_shown(cluster, 0)
    cluster.break_disk("beta")
    wait_shown(cluster, DEGRADED, "beta cannot write its state", ["alpha", "w1"])
    return cluster


def test_a_failing_disk_of_a_standby_is_shown_before_anything_is_written(make):
    cluster = with_failing_standby(make)
    wait_shown(cluster, DEGRADED, "read-only", ["beta"])
    code, out, err = cluster.command("alpha", "move", "web", "beta")
    assert code == 1 and "disk" in out + err and cluster.owner("web") == "alpha", out + err
    cluster.mend_disk("beta")
    wait_shown(cluster, 0)


def test_a_standby_with_a_failing_disk_takes_over_while_it_has_nothing_to_write(make):
    cluster = with_failing_standby(make)
    lose_as_forecast(cluster, "alpha", "beta")


@pytest.mark.parametrize("nodes, heir", [(2, None), (3, "gamma")])
def test_a_standby_whose_failing_disk_has_missed_a_command_does_not_take_over(make, nodes, heir):
    cluster = make(
        nodes=nodes, witnesses=1 if heir is None else 2, timing="lan", roles=[Role("web", VIP)]
    )
    cluster.give_disk("beta")
    cluster.boot()
    cluster.break_disk("beta")
    cluster.must("alpha", "stop", "web")
    cluster.must("alpha", "start", "web")
    cluster.wait_up_on_best("web", "alpha")
    wait_reason(cluster, "beta", "disk-not-writable", "cannot write its state")
    lose_as_forecast(cluster, "alpha", heir)


def test_a_witness_that_can_only_be_read_is_shown_on_every_node(make, tmp_path):
    share = Share(make, tmp_path / "share", Directory)
    wait_shown(share.cluster, 0)
    set_share(share, "alpha", "ro")
    wait_shown(share.cluster, DEGRADED, "alpha cannot write to witness share")
    assert share.health("alpha") == "read-only" and share.health("beta") == "good"
    set_share(share, "alpha", "rw")
    wait_shown(share.cluster, 0)


@pytest.mark.parametrize("lost", ["alpha", "beta"])
def test_with_a_witness_that_can_only_be_read_the_loss_of_a_node_is_an_outage(make, tmp_path, lost):
    share = Share(make, tmp_path / "share", Directory)
    for name in share.cluster.nodes:
        set_share(share, name, "ro")
    lose_as_forecast(share.cluster, lost, None)


def test_a_standby_that_can_write_to_the_witness_takes_over(make, tmp_path):
    share = Share(make, tmp_path / "share", Directory)
    set_share(share, "alpha", "ro")
    wait_shown(share.cluster, DEGRADED, "alpha cannot write to witness share")
    for name in share.cluster.nodes:
        assert "web: alpha -> beta" in share.cluster.must(name, "what-if", "alpha")
    share.cluster.power_off("alpha")
    share.cluster.wait_up("web", "beta")


def test_no_takeover_is_promised_beyond_failover_limit(make):
    cluster = make(
        nodes=3, witnesses=2, timing="lan", roles=[Role("web", VIP, failover_limit="1/1h")]
    ).boot()
    lose_as_forecast(cluster, "alpha", "beta")
    wait_reason(cluster, "gamma", "failover-limit")
    lose_as_forecast(cluster, "beta", None)


def agent(place, name, mode="", **keys):
    """A [fence] section; see agent.sh for the modes."""
    place.mkdir(exist_ok=True)
    (place / "mode").write_text(mode)
    return {
        "agent": pathlib.Path(__file__).parents[1] / "agent.sh",
        "plug": name,
        "place": place,
        **keys,
    }


@pytest.mark.parametrize("early_status", ["yes", "auto"])
def test_no_takeover_is_promised_with_a_fence_agent_that_fails(make, tmp_path, early_status):
    nodes = ("alpha", "beta", "gamma")
    cluster = make(
        nodes=3,
        witnesses=0,
        timing="lan",
        roles=[Role("web", VIP, fence="before-takeover")],
        sections={
            ("fence", name): agent(tmp_path, name, "fail", early_status=early_status)
            for name in nodes
        },
    ).boot()
    for name in nodes[1:]:
        wait_reason(cluster, name, "cannot-fence")
    text = cluster.command("beta", "check")[1]
    assert re.search(r"(?m)^warning +fencing alpha: ", text), text
    assert not re.search(r"(?m)^ok +fence alpha", text), text
    lose_as_forecast(cluster, "alpha", None)


def test_no_takeover_is_promised_between_two_nodes_whose_fence_agents_fail(make, tmp_path):
    cluster = make(
        witnesses=0,
        timing="lan",
        roles=[Role("web", VIP)],
        settings={"two_node": "yes"},
        sections={("fence", name): agent(tmp_path, name, "fail") for name in ("alpha", "beta")},
    ).boot()
    wait_reason(cluster, "beta", "cannot-fence")
    lose_as_forecast(cluster, "alpha", None)


@pytest.mark.parametrize("verify", ["yes", "no"])
def test_a_takeover_is_promised_while_a_second_fence_agent_may_work(make, tmp_path, verify):
    """One without `verify` is never asked for a status."""
    sections = {}
    for name in ("alpha", "beta"):
        sections["fence", name] = agent(tmp_path / "bmc", name, "fail", early_status="yes")
        sections["fence", f"{name} 2"] = agent(tmp_path / "pdu", name, verify=verify)
    cluster = make(
        timing="lan", roles=[Role("web", VIP, fence="before-takeover")], sections=sections
    ).boot()
    cluster.wait_log("beta", "fence agent of alpha reports no status")
    wait_reason(cluster, "beta", None)
    assert (tmp_path / "pdu" / "journal").exists() == (verify == "yes")
    (tmp_path / "pdu" / "alpha.off").touch()
    lose_as_forecast(cluster, "alpha", "beta")


def differing(make, tmp_path, **contents):
    """A cluster whose nodes have these texts in a file that has to match; None: no file."""
    place = tmp_path / "etc"
    place.mkdir()
    cluster = make(
        nodes=len(contents),
        witnesses=5 - len(contents) if len(contents) > 2 else 1,
        timing="lan",
        roles=[Role("web", VIP)],
        sections={
            ("match", "keys"): {"role": "web", "file": place / "keys", "on_mismatch": "not_ready"}
        },
    )
    give_place(cluster, place)
    for name, text in contents.items():
        if text is not None:
            (cluster.members[name].directory / "etc" / "keys").write_text(text)
    return cluster.boot()


def test_a_node_that_differs_in_a_match_is_the_last_resort(make, tmp_path):
    cluster = differing(make, tmp_path, alpha="new", beta="old")
    wait_reason(cluster, "beta", "last-resort", "fails the comparison with alpha")
    lose_as_forecast(cluster, "alpha", "beta")


def test_a_node_that_differs_goes_before_one_that_lacks_the_file(make, tmp_path):
    cluster = differing(make, tmp_path, alpha="new", beta=None, gamma="old")
    wait_reason(cluster, "gamma", "last-resort")
    wait_reason(cluster, "beta", "resource-unfit", "match keys")
    lose_as_forecast(cluster, "alpha", "gamma")


def test_a_node_that_agrees_with_the_owner_goes_before_two_that_agree_otherwise(make, tmp_path):
    cluster = differing(make, tmp_path, alpha="new", beta="old", gamma="old", delta="new")
    wait_reason(cluster, "gamma", "last-resort")
    lose_as_forecast(cluster, "alpha", "delta")


def test_two_nodes_that_each_lack_another_file_do_not_wait_for_each_other(make, tmp_path):
    place = tmp_path / "etc"
    place.mkdir()
    cluster = make(
        nodes=3,
        witnesses=0,
        timing="lan",
        roles=[Role("web", VIP)],
        sections={
            ("match", file): {"role": "web", "file": place / file, "on_mismatch": "not_ready"}
            for file in "ab"
        },
    )
    give_place(cluster, place)
    for name, files in (("alpha", "ab"), ("beta", "a"), ("gamma", "b")):
        for file in files:
            (cluster.members[name].directory / "etc" / file).write_text("same")
    cluster.boot()
    for name in ("beta", "gamma"):
        wait_reason(cluster, name, "last-resort")
    lose_as_forecast(cluster, "alpha", "beta")


@pytest.mark.keys(resource="standby")
def test_a_node_whose_standby_command_fails_gets_no_role(make, tmp_path):
    act = tmp_path / "act"
    act.write_text(f"""#!/bin/sh
[ $FAILOVERD_EVENT = standby ] || exit 0
[ ! -e {tmp_path}/hangs ] || sleep 99
[ -e {tmp_path}/behind.$FAILOVERD_NODE ] || exit 0
echo "error: an earlier line"; echo "the replica is 3 hours behind"; exit 1
""")
    act.chmod(0o755)
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                VIP,
                resources={
                    "db": {
                        "type": "script",
                        "start": act,
                        "stop": act,
                        "standby": act,
                        "user": "root",
                        "status_interval": "1s",
                        "status_timeout": "2s",
                    }
                },
            )
        ],
    ).boot()
    (tmp_path / "hangs").touch()
    wait_reason(cluster, "beta", "resource-unfit", "took longer than status_timeout")
    for name in cluster.nodes:
        (tmp_path / f"behind.{name}").touch()
    (tmp_path / "hangs").unlink()
    wait_reason(cluster, "beta", "resource-unfit", "db: the replica is 3 hours behind")
    assert standby(cluster, "beta") == (1, "not ready for web: db: the replica is 3 hours behind")
    assert cluster.command("alpha", "move", "web", "beta")[0] == 1
    assert cluster.owner("web") == "alpha", "an owner does not run the command"
    lose_as_forecast(cluster, "alpha", None)
    (tmp_path / "behind.beta").unlink()
    cluster.wait_up("web", "beta")


def needing_files(make, place, **earlier):
    """A cluster whose nodes each have a program, a secret file and a hook of their own."""
    app = {
        "type": "process",
        "command": place / "app",
        "user": "root",
        "secret_files": f"TOKEN={place}/token",
    }
    cluster = make(
        timing="lan",
        settings={"notify_user": "root"},
        roles=[Role("web", VIP, hook=place / "hook", resources={**earlier, "app": app})],
    )
    give_place(cluster, place)
    for name in cluster.nodes:
        for file, text, mode in (
            ("app", "#!/bin/sh\nexec sleep infinity\n", 0o755),
            ("hook", "#!/bin/sh\n", 0o755),
            ("token", "sesame\n", 0o600),
        ):
            own_file(cluster, name, file).write_text(text)
            own_file(cluster, name, file).chmod(mode)
    return cluster


def own_file(cluster, name, file):
    return cluster.members[name].directory / "etc" / file


def hide(cluster, name, file):
    """Returns a function that puts the file back."""
    path = own_file(cluster, name, file)
    hidden = path.rename(path.with_suffix(".gone"))
    return lambda: hidden.rename(path)


@pytest.mark.parametrize("file", [pytest.param("app", marks=pytest.mark.ci), "token", "hook"])
def test_a_file_that_vanishes_on_a_standby_is_known_to_every_member(make, tmp_path, file):
    cluster = needing_files(make, tmp_path).boot()
    cluster.command("alpha", "check", "--all")  # the next periodic check is minutes away
    wait_shown(cluster, 0)
    epoch = cluster.status("alpha").epoch("web")
    restore = hide(cluster, "beta", file)
    wait_reason(cluster, "beta", "resource-unfit", f"{tmp_path}/{file}")
    wait_shown(cluster, DEGRADED, "web cannot run on beta")
    for name in cluster.members:
        assert cluster.command(name, "what-if", "alpha")[0] == UNHEALTHY
        for command in "move web beta", "move web", "drain alpha --dry-run":
            assert cluster.command(name, *command.split())[0] != 0, command
    assert cluster.status("alpha").epoch("web") == epoch
    restore()
    wait_shown(cluster, 0)
    cluster.must("w1", "move", "web", "beta", "--wait")


def test_a_finding_stops_no_owner_and_does_not_hold_back_the_last_node(make, tmp_path):
    """The check takes the argument for a log that cannot be written. The program ignores it."""
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                VIP,
                resources={
                    "app": {
                        "type": "process",
                        "user": "root",
                        "command": f'/bin/sh -c "exec sleep infinity" {tmp_path}/absent/app.log',
                    }
                },
            )
        ],
    ).boot()
    epoch = cluster.status("alpha").epoch("web")
    cluster.command("alpha", "check", "--all")
    wait_shown(cluster, DEGRADED, "alpha reports: check: app log", ["beta", "w1"])
    wait_reason(cluster, "beta", "resource-unfit", "app log")
    assert (cluster.owner("web"), cluster.status("alpha").epoch("web")) == ("alpha", epoch)
    cluster.must("w1", "stop", "web")
    cluster.must("w1", "start", "web")
    owner = cluster.wait_up("web")
    (other,) = set(cluster.nodes) - {owner}
    wait_reason(cluster, other, "resource-unfit")
    cluster.power_off(owner)
    cluster.wait_up("web", other)


def test_a_file_that_an_earlier_resource_may_bring_counts_only_when_it_vanishes(make, tmp_path):
    cluster = needing_files(
        make,
        tmp_path,
        disk={
            "type": "script",
            "start": "/bin/true",
            "stop": "/bin/true",
            "status": "/bin/true",
            "user": "root",
        },
    )
    restore = hide(cluster, "beta", "app")
    cluster.boot()
    wait_shown(cluster, DEGRADED, "check: app command")
    wait_reason(cluster, "beta", None)
    restore()
    wait_shown(cluster, 0)
    hide(cluster, "beta", "app")
    wait_reason(cluster, "beta", "resource-unfit", "app command")


def test_what_an_edit_on_disk_would_lack_refuses_no_move(make, tmp_path):
    cluster = needing_files(make, tmp_path).boot()
    (cluster.members["beta"].directory / "failoverd.ini").write_text(
        cluster.configuration.replace(f"{tmp_path}/app", f"{tmp_path}/next")
    )
    wait_shown(cluster, DEGRADED, "check: app command")
    cluster.must("w1", "move", "web", "beta", "--wait")


@pytest.mark.parametrize("name, file", [("alpha", "failoverd.ini"), ("w1", "node.key")])
def test_a_file_with_which_the_daemon_would_not_start_degrades_the_cluster(make, name, file):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    path = cluster.members[name].directory / file
    good = path.read_bytes()
    path.write_text("[clutser]\n")
    wait_shown(cluster, DEGRADED, "fail or keep the earlier file")
    path.write_bytes(good)
    wait_shown(cluster, 0)


def test_a_check_that_cannot_start_does_not_count_as_passed(make):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    directory = cluster.members["beta"].directory
    (directory / "failoverd-tools").unlink()
    cluster.wait_for(
        lambda: "periodic check of this host did not finish" in str(cluster.status("beta").json),
        "the status names the check",
        30,
    )


def test_a_failed_state_script_degrades_the_cluster_until_it_succeeds(make, tmp_path):
    (tmp_path / "beta").touch()
    cluster = make(
        timing="lan",
        settings={"notify_user": "root"},
        roles=[Role("web", VIP, notify_state=f'/bin/sh -c "test ! -e {tmp_path}/$FAILOVERD_NODE"')],
    ).boot()
    wait_shown(cluster, DEGRADED, "notify_state for 'standby': exited with status 1")
    cluster.must("beta", "reload", "--force")
    wait_shown(cluster, DEGRADED, "notify_state for 'standby': exited with status 1")
    (tmp_path / "beta").unlink()
    cluster.must("w1", "clear", "web", "beta")
    wait_shown(cluster, 0)


def test_a_journal_that_cannot_be_written_degrades_the_cluster(make):
    cluster = make(timing="lan", roles=[Role("web", VIP)])
    cluster.give_disk("beta")
    cluster.boot()
    cluster.fill_disk("beta")
    cluster.must("w1", "move", "web", "beta", "--wait")
    wait_shown(cluster, DEGRADED, "the journal cannot be written")
    cluster.empty_disk("beta")
    wait_shown(cluster, 0)


def test_a_node_is_not_ready_before_its_standby_command_answers(make, tmp_path):
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                VIP,
                resources={
                    "db": {
                        "type": "script",
                        "start": "/bin/true",
                        "stop": "/bin/true",
                        "user": "root",
                        "standby": f'/bin/sh -c "while test -e {tmp_path}/$FAILOVERD_NODE; '
                        'do sleep 0.1; done"',
                        "status_timeout": "5m",
                    }
                },
            )
        ],
    ).boot()
    (tmp_path / "alpha").touch()
    cluster.must("w1", "move", "web", "beta", "--wait")
    wait_reason(cluster, "alpha", "checking", "has not answered yet")
    for name in cluster.nodes:
        cluster.must(name, "reload", "--force")
    assert cluster.command("w1", "move", "web", "alpha", "--timeout", "2s")[0] != 0
    assert cluster.owner("web") == "beta"
    lose_as_forecast(cluster, "beta", None)
    (tmp_path / "alpha").unlink()
    cluster.wait_up("web", "alpha")
    assert "not possible here" not in cluster.log("alpha")


@pytest.mark.parametrize("name, hook", [("beta", "input"), ("w1", "output")])
def test_a_path_that_drops_long_datagrams_is_reported_and_costs_no_lease(make, name, hook):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    host = cluster.members[name].host
    wait_shown(cluster, 0)
    epoch = cluster.status("alpha").epoch("web")
    host.plumb(
        ["nft", "-f", "-"],
        f"table inet mtu {{\nchain long {{ type filter hook {hook} "
        "priority 0;\nmeta length > 576 drop\n}\n}\n",
    )
    cluster.wait_for(
        lambda: all(
            "drops datagrams of" in str(cluster.status(each).json["risks"])
            for each in cluster.members
        ),
        "every member reports it",
        20,
    )
    host.plumb(["nft", "delete", "table", "inet", "mtu"])
    wait_shown(cluster, 0)
    assert cluster.status("alpha").epoch("web") == epoch


def test_a_standby_of_a_leader_is_ready_for_its_followers(make):
    cluster = make(
        timing="lan", roles=[Role("web", VIP), Role("api", "10.77.0.101/24", **{"with": "web"})]
    ).boot()
    wait_shown(cluster, 0)
    assert standby(cluster, "beta") == standby(cluster, "beta", "api") == (0, "ready")
    cluster.must("beta", "drain", "--keep-roles", "beta")
    assert standby(cluster, "beta", "api")[0] == 1


def test_a_role_is_not_called_down_where_only_its_owner_is_unheard(make):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    wait_shown(cluster, 0)
    cluster.switch.lose("beta", "in", ["alpha"], 100)
    wait_shown(cluster, DEGRADED, "alpha is unreachable", ["beta"])
    assert cluster.status("beta").role("web")["owner"] == "alpha"
    assert "web: alpha -> beta" in cluster.must("beta", "what-if", "alpha")
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")


def test_the_wait_for_a_stopped_role_is_forecast_and_no_move_begins_it(make):
    cluster = make(
        timing="lan", roles=[Role("web", VIP, after="db"), Role("db", "10.77.0.101/24")]
    ).boot()
    cluster.must("alpha", "stop", "db")
    wait_shown(cluster, DEGRADED, "losing alpha would take web down for 10m")
    assert cluster.command("beta", "what-if", "alpha")[:2] == (
        UNHEALTHY,
        "quorum: 2 voters reachable, 2 needed\n"
        "web: alpha -> beta, but down for 10m: starts after db, which is not up\n",
    )
    assert cluster.command("w1", "quorum")[0] == DEGRADED
    for command in (["move", "web"], ["drain", "alpha"]):
        code, out, err = cluster.command("alpha", *command)
        assert code == 1 and "starts after db" in out + err
    assert cluster.owner("web", "alpha") == "alpha"


def test_the_status_names_the_command_that_gives_a_role_an_owner(make):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.must("alpha", "stop", "web")
    for name in ("alpha", "beta"):
        cluster.must(name, "drain", name)
    cluster.command("alpha", "start", "web", "--timeout", "5s")
    wait_shown(cluster, UNHEALTHY, "to give web an owner, run `failoverd resume alpha`")
    cluster.must("beta", "resume", "alpha")
    assert cluster.wait_up("web") == "alpha"


def test_any_lasting_finding_of_one_member_degrades_the_others(make):
    """No heartbeat says which voters a witness hears."""
    cluster = make(nodes=2, witnesses=3, timing="lan", roles=[Role("web", VIP)]).boot()
    wait_shown(cluster, 0)
    cut(cluster, "w1", "w2")
    cut(cluster, "w1", "w3")
    wait_shown(cluster, DEGRADED, names=["w1"])
    wait_shown(cluster, DEGRADED, "w1 reports: ", cluster.nodes)
    cluster.heal()
    wait_shown(cluster, 0)


@pytest.mark.parametrize(
    "header, file, words",
    [
        ("/bin/bash", "/bin/bash", "interpreter"),
        ("/usr/bin/env bash", "/bin/bash", "interpreter"),
        ("/bin/sh", "/etc/passwd", "games"),
    ],
    ids=["interpreter", "env", "user"],
)
def test_what_a_script_needs_is_missed_on_a_standby_within_seconds(make, header, file, words):
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                VIP,
                resources={"app": {"type": "process", "user": "games", "command": "/mnt/app"}},
            )
        ],
    )
    for name in cluster.nodes:
        cluster.inside(
            name,
            [
                "sh",
                "-ec",
                f"""mount -t tmpfs -o mode=755 none /mnt; cd /mnt
            printf '#!{header}\\nexec sleep infinity\\n' >app; chmod 755 app
            grep -v ^games: /etc/passwd >other""",
            ],
        )
    cluster.boot()
    cluster.command("alpha", "check", "--all")  # the next periodic check is minutes away
    wait_shown(cluster, 0)
    cluster.inside("beta", ["mount", "--bind", "/mnt/other", file])
    wait_reason(cluster, "beta", "resource-unfit", words)
    cluster.inside("beta", ["umount", file])
    wait_shown(cluster, 0)


def test_a_check_that_hangs_ends_with_its_worker(make):
    cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                VIP,
                resources={
                    "app": {"type": "process", "user": "games", "command": "/bin/sleep infinity"}
                },
            )
        ],
    ).boot()
    beta = cluster.members["beta"]

    def checks():
        return set(
            cluster.inside(
                "beta", ["sh", "-c", f"pgrep -f '[c]heck --config {beta.directory}/' || true"]
            ).split()
        )

    cluster.inside(
        "beta", ["sh", "-ec", f"cd {beta.directory}; mkfifo pipe; mount --bind pipe /etc/passwd"]
    )
    hung = cluster.wait_for(checks, "the check runs", 30)
    assert cluster.holds_for(1, lambda: hung & checks())
    cluster.inside("beta", ["umount", "--lazy", "/etc/passwd"])
    beta.daemon.kill_worker()
    cluster.wait_for(lambda: not hung & checks(), "the check has ended")
