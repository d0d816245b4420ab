# SPDX-License-Identifier: Apache-2.0
"""`reload --dry-run` says what a reload will do, and the daemon then does that and nothing else."""

import copy
import re
import signal

import pytest

from lab import Role, boottime

VIP, EXTRA = "10.77.0.100/24", "10.77.0.102/24"


def sleeper(seconds, **more):
    return {"type": "process", "command": f"/usr/bin/sleep {seconds}", **more}


def change(**values):
    return lambda role: role.resources["app"].update(values)


def rename(role):
    role.resources["fresh"] = role.resources.pop("app")


def add_address(role):
    role.resources["extra"] = {"type": "vip", "address": EXTRA, "interface": "eth0"}


def make_script(role):
    role.resources["app"] = {
        "type": "script",
        "start": "/bin/true",
        "stop": "/bin/true",
        "status": "/bin/true",
    }


#: What is edited, and what becomes of the role on its owner.
EDITS = [
    ("nothing", lambda role: None, "kept, nothing restarts"),
    ("a command", change(command="/usr/bin/sleep 7777"), "restarts app, restarts log"),
    ("its environment", change(environment="A=b"), "restarts app, restarts log"),
    ("a time-out", change(stop_timeout="9s"), "kept, nothing restarts"),
    ("a new resource", lambda role: role.resources.update(more=sleeper(3333)), "starts more"),
    ("one less", lambda role: role.resources.pop("log"), "stops log"),
    ("another name", rename, "restarts log, starts fresh, stops app"),
    ("another type", make_script, "restarts app, restarts log"),
    ("an address", add_address, "starts extra"),
]


@pytest.fixture(scope="module")
def web(make_shared):
    resources = {"app": sleeper(1111), "log": sleeper(2222)}
    cluster = make_shared(timing="lan", roles=[Role("web", VIP, resources=resources)]).boot()
    cluster.original = copy.deepcopy(cluster.roles)
    return cluster


def reload(cluster):
    text = cluster.must("alpha", "reload")
    cluster.wait_for(
        lambda: (
            cluster.status("alpha").is_active("web")
            and all(r["state"] == "up" for r in cluster.status("alpha").json["resources"])
        ),
        "all is up",
    )
    return text


def running(cluster):
    """Each resource with the number of what is up of it: another one after a restart."""
    status = cluster.status("alpha").json
    return {item["name"]: item["pid"] for item in status["resources"] if item["state"] == "up"}


def done(before, after):
    """In the words of the prediction."""
    acts = [("restarts", name) for name in before if name in after and before[name] != after[name]]
    acts += [("starts", name) for name in after if name not in before]
    acts += [("stops", name) for name in before if name not in after]
    return sorted(acts)


@pytest.mark.parametrize(
    "edit, becomes", [edit[1:] for edit in EDITS], ids=[edit[0] for edit in EDITS]
)
def test_a_reload_does_what_was_foretold(web, edit, becomes):
    web.roles[:] = copy.deepcopy(web.original)
    web.write_configuration()
    reload(web)
    before = running(web)
    epoch = web.status("alpha").epoch("web")

    edit(web.roles[0])
    web.write_configuration()
    foretold = web.must("alpha", "reload", "--dry-run")
    assert running(web) == before, "a dry run changes nothing"
    assert f"role web: {becomes}\n" in foretold, foretold
    assert ("nothing changes" in foretold) == (edit is EDITS[0][1]), foretold

    told = reload(web)
    assert foretold in told, "a reload says the same before it acts"
    assert web.status("alpha").epoch("web") == epoch
    assert done(before, running(web)) == sorted(
        re.findall(r"(restarts|starts|stops) (\w+)", foretold)
    )


@pytest.mark.parametrize(
    "cause, mistake",
    [
        ("interface eth7", {"type": "vip", "address": EXTRA, "interface": "eth7"}),
        ("resource extra", {"type": "route", "route": "10.97.0.0/16 via 10.55.0.1"}),
    ],
    ids=["address", "route"],
)
def test_a_reload_goes_back_from_a_mistake_in_the_network(make, cause, mistake):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.roles[0].resources["extra"] = mistake
    cluster.write_configuration("alpha")
    file = cluster.members["alpha"].directory / "failoverd.ini"
    file.write_text(file.read_text().replace("user = root\n", ""))  # A route has no user.

    code, _, text = cluster.command("alpha", "reload")

    assert code == 1 and cause in text and "the roles are up again" in text, text
    assert cluster.status("alpha").role("web")["phase"] == "up"
    assert "the same configuration" in cluster.must("alpha", "config", "diff", "beta")


def test_a_reload_foretells_what_becomes_of_roles_and_settings(make):
    roles = [Role("web", VIP), Role("mail", "10.77.0.101/24"), Role("old", EXTRA)]
    cluster = make(timing="lan", roles=roles).boot()
    web, mail, _ = cluster.roles
    mail.nodes = ["beta"]
    cluster.roles[:] = [web, mail, Role("new", "10.77.0.103/24")]
    cluster.timing = "wan"
    cluster.write_configuration()
    cluster.configuration += (
        "[witness w2]\naddress = 10.77.0.99\nkey = " + cluster.make_key("alpha", "other.key") + "\n"
    )
    (cluster.members["alpha"].directory / "failoverd.ini").write_text(cluster.configuration)

    text = cluster.must("alpha", "reload", "--dry-run")

    for line in (
        "role web: kept, nothing restarts",
        "role mail: moves to another node: "
        "the new configuration does not list this node for the role",
        "role old: stopped: the new configuration no longer has this role",
        "role new: added",
        "[cluster] lease: 2s -> 10s",
        "[witness w2] added",
        "voters: the new configuration and the running cluster have different voters",
    ):
        assert line in text, text


def test_a_reload_does_not_cut_this_member_off(make):
    """Unless it is forced; a restart by hand says it in the log."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    file = cluster.members["beta"].directory / "failoverd.ini"
    before = file.read_text()
    witness = re.search(r"\[witness w1\]\n(.+\n)+", before)[0]
    for edit, says in (
        (("name = lab", "name = lab\nport = 7444"), "from 7360 to 7444, so members"),
        (("10.77.0.12", "10.77.0.99"), "replaces all addresses of member"),
        (
            (cluster.keys["alpha"][0], cluster.make_key("beta", "other.key")),
            "replaces all public keys of member",
        ),
        (("name = lab", "name = other"), "the cluster is renamed from lab to other"),
        (("beta", "gamma"), "renames member beta to gamma"),
        (("witness w1", "witness w2"), "renames member w1 to w2"),
        ((witness, ""), "the new file no longer lists voter w1"),
    ):
        file.write_text(before.replace(*edit))
        for words in ([], ["--dry-run"]):
            code, _, text = cluster.command("beta", "reload", *words)
            assert code == 1 and says in text and "--force" not in text, text
        rows = cluster.command("beta", "check")[1]
        assert re.search(f"^warning  reload: .*{says}", rows, re.M), rows
    assert cluster.status("beta").heard() >= {"alpha", "w1"}

    file.write_text(before.replace("name = lab", "name = lab\nport = 7444"))
    since = boottime()
    cluster.must("beta", "reload", "--force")
    cluster.wait_log("beta", "from 7360 to 7444, so members", since)
    cluster.wait_for(lambda: not cluster.status("beta").has_quorum, "nobody is heard any more")
    file.write_text(before)
    cluster.must("beta", "reload")  # the way back cuts nobody off
    cluster.settle()


def test_a_member_that_hears_nobody_keeps_its_name_and_that_of_its_cluster(make):
    """Nobody would be cut off, but the next worker would refuse the state."""
    cluster = make(timing="lan", roles=[Role("web", VIP)])
    cluster.start("beta")
    cluster.wait_for(lambda: cluster.status("beta"), "beta answers")
    file = cluster.members["beta"].directory / "failoverd.ini"
    for edit in (("name = lab", "name = other"), ("beta", "gamma")):
        file.write_text(cluster.configuration.replace(*edit))
        code, _, text = cluster.command("beta", "reload")
        assert code == 1 and "RENAME THE CLUSTER OR A MEMBER" in text, text


def test_a_member_leaves_the_file_once_it_neither_votes_nor_owns(make):
    cluster = make(timing="lan", nodes=3, roles=[Role("web", VIP)])
    whole = cluster.configuration.replace("[node gamma]", "[node gamma]\nvotes = 0")
    for member in cluster.members.values():
        (member.directory / "failoverd.ini").write_text(whole)
    cluster.boot()

    def without(*names):
        text = re.sub(rf"\[\w+ ({'|'.join(names)})\]\n(.+\n)+", "", whole).replace(", gamma", "")
        (cluster.members["beta"].directory / "failoverd.ini").write_text(text)
        return cluster.command("beta", "reload", "--dry-run")

    cluster.wait_up_on_best("web", "gamma")
    cluster.settle()
    code, _, text = without("gamma")
    assert code == 1 and "`failoverd drain gamma`" in text, text
    cluster.wait_up_on_best("web", "alpha")
    cluster.settle()
    assert without("gamma")[0] == 0
    assert without("gamma", "w1")[0] == 1
    cluster.end_daemon("w1", signal.SIGTERM)
    cluster.wait_for(lambda: "w1" not in cluster.status("beta").heard(), "w1 is missed")
    assert without("gamma", "w1")[0] == 0


@pytest.mark.parametrize(
    "edit, anew",
    [
        (("name = lab", "name = other"), ("alpha", "beta", "w1")),
        (("witness w1", "witness w2"), ("w1",)),
    ],
    ids=["cluster", "member"],
)
def test_a_name_is_changed_as_the_cookbook_says(make, edit, anew):
    cluster = make(roles=[Role("web", VIP)]).boot()
    for name in cluster.members:
        cluster.end_daemon(name, signal.SIGTERM)
    for name, member in cluster.members.items():
        (member.directory / "failoverd.ini").write_text(cluster.configuration.replace(*edit))
        if name in anew:
            (member.directory / "state").rename(member.directory / "state.before")
            (member.directory / "state").mkdir()
    cluster.start_all()
    cluster.probe("web").wait_owner(cluster.wait_up("web"))
    for name in sorted(set(cluster.members) - set(anew)):
        cluster.must(name, "reload")

    cluster.settle(*cluster.members)
    assert len(cluster.status("alpha").voters) == 3
