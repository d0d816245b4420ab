# SPDX-License-Identifier: Apache-2.0
"""An edit is a planned change: what the new file drops or changes is stopped as it was defined, in
order and under the lease, and nothing else is disturbed.

Every resource here writes what happens to it into one file, and does not end while a file
hold-NAME exists. So the tests decide how long a stop takes."""

import os
import signal

import pytest

from lab import Role

AGENTS = "/usr/lib/ocf/resource.d"
PROGRAM = r"""
say() { echo "$FAILOVERD_NODE $name $*" >>events; }
linger() { while [ -e "$1-$name" ]; do sleep 0.02; done; }
action=$1 name=${2:-$OCF_RESOURCE_INSTANCE} version=${3:-$OCF_RESKEY_version}
state=up-$FAILOVERD_NODE-$name-$version
case $action in
run)
    trap 'say TERM $version; asked=1' TERM
    trap 'say INT $version; asked=1' INT
    echo $$ >"pid-$FAILOVERD_NODE-$name"
    say start $version
    while [ -z "$asked" ]; do sleep 0.02; done
    linger hold
    say end $version ;;
start) say start $version; linger slow; touch "$state" ;;
stop) [ -e "$state" ] || exit 0; say stop $version; linger hold; say end $version; rm "$state" ;;
status) [ -e "$state" ] || exit 3 ;;
monitor) [ -e "$state" ] || exit 7 ;;
meta-data) echo '<resource-agent><actions><action name="stop" timeout="3s"/>
<action name="monitor" timeout="20s" interval="1s"/></actions></resource-agent>' ;;
esac
"""


class Scene:
    def __init__(self, make, place):
        self.make, self.place, self.cluster, self.seen = make, place, None, 0
        self.program = place / "program"
        self.program.write_text(f"#!/bin/sh\ncd {place}" + PROGRAM)
        self.program.chmod(0o755)
        (place / "events").touch()

    def process(self, name, version=1, **more):
        return {
            "type": "process",
            "command": f"{self.program} run {name} {version}",
            "stop_timeout": "60s",
            **more,
        }

    def script(self, name, version=1, **more):
        return {
            "type": "script",
            "stop_timeout": "60s",
            **more,
            **{
                key: f"{self.program} {key} {name} {version}" for key in ("start", "stop", "status")
            },
        }

    def boot(self, *roles, **more):
        self.cluster = self.make(timing="lan", roles=roles, **more)
        for name in self.cluster.nodes if "ocf:lab" in self.cluster.configuration else []:
            self.cluster.inside(
                name,
                [
                    "sh",
                    "-ec",
                    f"mount -t tmpfs none {AGENTS}; install -D -t {AGENTS}/lab {self.program}",
                ],
            )
        self.cluster.boot()
        self.wait(
            *(
                f"{(role.nodes or ['alpha'])[0]} {name} start 1"
                for role in roles
                for name, values in role.resources.items()
                if "program" in str(values)
            )
        )
        self.seen = len(self.events())
        return self.cluster

    def events(self):
        return (self.place / "events").read_text().splitlines()[self.seen :]

    def wait(self, *lines):
        self.cluster.wait_for(
            lambda: set(lines) <= set(self.events()), lambda: f"{lines} are among {self.events()}"
        )

    def hold(self, name, what="hold"):
        (self.place / f"{what}-{name}").touch()

    def let_go(self, name, what="hold"):
        (self.place / f"{what}-{name}").unlink()

    def crash(self, name):
        pid = (self.place / f"pid-alpha-{name}").read_text()
        self.cluster.inside("alpha", ["sh", "-c", f"kill -KILL {pid}"])

    def reload(self, *names):
        """What the first of them says."""
        self.cluster.write_configuration()
        return [self.cluster.must(name, "reload", "--force") for name in names or ["alpha"]][0]

    def stays(self, seconds=None):
        """Nothing happens for longer than a lease and its release."""
        before = self.events()
        assert self.cluster.holds_for(
            seconds or self.cluster.promise + 0.5, lambda: self.events() == before
        ), self.events()


@pytest.fixture
def scene(make, tmp_path):
    return Scene(make, tmp_path)


@pytest.mark.ci
def test_a_slow_stop_of_an_edited_script_disturbs_no_other_role(scene):
    web = Role("web", resources={"job": scene.script("job")})
    cluster = scene.boot(web, Role("mail", resources={"mta": scene.process("mta")}))
    epochs = [cluster.status("alpha").epoch(role) for role in ("web", "mail")]
    scene.hold("job")
    web.resources["job"] = scene.script("job", 2)
    told = scene.reload()
    assert "role web: restarts job\n" in told and "role mail: kept, nothing restarts" in told
    scene.wait("alpha job stop 1")
    scene.stays()
    assert cluster.status("alpha").resource("job")["state"] == "stopping"
    scene.let_go("job")
    scene.wait("alpha job start 2")
    assert scene.events() == ["alpha job stop 1", "alpha job end 1", "alpha job start 2"]
    assert [cluster.status("alpha").epoch(role) for role in ("web", "mail")] == epochs


def test_the_first_monitor_after_a_reload_comes_at_the_advised_interval(scene):
    if not os.path.isdir(AGENTS):
        pytest.skip("resource-agents is not installed")
    agent = {"type": "ocf", "agent": "ocf:lab:program", "param.version": 1}
    cluster = scene.boot(Role("web", resources={"data": agent}))
    scene.reload()
    (scene.place / "up-alpha-data-1").unlink()
    # Without the advice, the interval is 10 s.
    cluster.wait_for(scene.events, "it is started again", timeout=7)


def test_an_agent_is_stopped_with_its_old_parameters(scene):
    if not os.path.isdir(AGENTS):
        pytest.skip("resource-agents is not installed")
    agent = {
        "type": "ocf",
        "agent": "ocf:lab:program",
        "param.version": 1,
        "start_timeout": "60s",
        "stop_timeout": "60s",
        "status_timeout": "20s",
        "status_interval": "1s",
    }
    scene.boot(Role("web", resources={"data": agent, "app": scene.process("app")}))
    scene.hold("data")
    agent["param.version"] = 2
    assert "role web: restarts data, restarts app\n" in scene.reload()
    scene.wait("alpha data stop 1")
    scene.stays()
    scene.let_go("data")
    scene.wait("alpha app start 1")
    assert scene.events() == [
        "alpha app TERM 1",
        "alpha app end 1",
        "alpha data stop 1",
        "alpha data end 1",
        "alpha data start 2",
        "alpha app start 1",
    ]


def test_a_stop_under_way_keeps_the_time_that_its_agent_advises(scene):
    """Here less than the default, so that its end can be seen; databases advise more."""
    if not os.path.isdir(AGENTS):
        pytest.skip("resource-agents is not installed")
    agent = {"type": "ocf", "agent": "ocf:lab:program", "param.version": 1}
    cluster = scene.boot(Role("web", resources={"data": agent}))
    scene.hold("data")
    cluster.must("w1", "move", "web", "beta")
    scene.wait("alpha data stop 1")
    cluster.members["alpha"].daemon.kill_worker()
    cluster.wait_for(lambda: scene.events().count("alpha data stop 1") > 1, "a second stop", 15)
    scene.let_go("data")


def remove(scene, web, mail):
    del web.resources["db"]
    return []


def rename(scene, web, mail):
    web.resources["store"] = scene.process("store")
    del web.resources["db"]
    return ["alpha store start 1"]


def change(scene, web, mail):
    web.resources["db"] = scene.process("db", 2)
    return ["alpha db start 2"]


def change_type(scene, web, mail):
    web.resources["db"] = scene.script("db", 2)
    return ["alpha db start 2"]


def give_away(scene, web, mail):
    mail.resources["db"] = web.resources.pop("db")
    return ["alpha db start 1"]


def rename_role_too(scene, web, mail):
    web.name = "site"
    del web.resources["first"]
    web.resources["db"] = scene.process("db", 2)
    return ["alpha first TERM 1", "alpha first end 1", "alpha db start 2"]


@pytest.mark.parametrize(
    "edit",
    [
        pytest.param(remove, marks=pytest.mark.smoke),
        rename,
        change,
        change_type,
        pytest.param(give_away, marks=pytest.mark.ci),
        rename_role_too,
    ],
)
def test_a_process_gets_its_old_stop_signal_and_its_time(scene, edit):
    web = Role(
        "web",
        resources={"first": scene.process("first"), "db": scene.process("db", stop_signal="INT")},
    )
    mail = Role("mail", resources={"mta": scene.process("mta")})
    scene.boot(web, mail)
    scene.hold("db")
    then = edit(scene, web, mail)
    scene.reload("alpha", "beta", "w1")
    scene.wait("alpha db INT 1")
    scene.stays(0.5)
    scene.let_go("db")
    scene.wait("alpha db end 1", *then)
    assert scene.events() == ["alpha db INT 1", "alpha db end 1", *then]


def test_what_needs_an_edited_resource_stops_first_in_every_role(scene):
    """Through a shared resource, and through `with`."""
    web = Role("web", resources={"data": scene.script("data"), "app": scene.process("app")})
    mail = Role("mail", resources={"mta": scene.process("mta", needs="data")}, others=["data"])
    mail.settings["resources"] = "data, mta"
    cron = Role("cron", resources={"job": scene.process("job")}, **{"with": "web"})
    scene.boot(web, mail, cron)
    scene.hold("job"), scene.hold("mta")
    web.resources["data"] = scene.script("data", 2)
    told = scene.reload()
    assert "role mail: restarts data, restarts mta\n" in told, told
    assert "role cron: restarts job\n" in told, told
    scene.wait("alpha job TERM 1", "alpha mta TERM 1")
    scene.stays(0.5)
    assert len(scene.events()) == 2
    scene.let_go("job")
    scene.wait("alpha app end 1")
    scene.stays(0.5)
    scene.let_go("mta")
    scene.wait("alpha job start 1", "alpha mta start 1", "alpha app start 1")
    assert scene.events()[5:9] == [
        "alpha mta end 1",
        "alpha data stop 1",
        "alpha data end 1",
        "alpha data start 2",
    ]


def test_what_is_put_before_a_running_resource_starts_before_it(scene):
    web = Role("web", resources={"db": scene.process("db")})
    scene.boot(web)
    web.resources = {"data": scene.script("data"), **web.resources}
    assert "role web: starts data, restarts db\n" in scene.reload()
    scene.wait("alpha db start 1")
    assert scene.events() == [
        "alpha db TERM 1",
        "alpha db end 1",
        "alpha data start 1",
        "alpha db start 1",
    ]


@pytest.mark.parametrize("loser", ["web", "mail"])
@pytest.mark.parametrize("is_removed", [False, True], ids=["drops it", "is removed"])
def test_a_shared_resource_stays_for_the_role_that_keeps_it(scene, loser, is_removed):
    roles = {
        name: Role(name, resources={f"{name}-app": scene.process(f"{name}-app")})
        for name in ("web", "mail")
    }
    (keeper,) = (role for name, role in roles.items() if name != loser)
    keeper.resources["proxy"] = scene.process("proxy", needs="none")
    roles[loser].others = ["proxy"]
    cluster = scene.boot(*roles.values())
    roles[loser].others = []
    if is_removed:
        cluster.roles.remove(roles[loser])
    scene.reload("beta", "w1")
    assert f"role {keeper.name}: kept, nothing restarts" in scene.reload()
    if is_removed:
        scene.wait(f"alpha {loser}-app end 1")
    scene.reload()
    scene.stays()
    assert [line for line in scene.events() if f"{loser}-app" not in line] == []


@pytest.mark.ci
@pytest.mark.parametrize("how", ["reload", "back", "killed"])
def test_a_stop_under_way_outlasts_the_next_worker(scene, how):
    web = Role("web", resources={"data": scene.script("data"), "db": scene.process("db")})
    cluster = scene.boot(web)
    scene.hold("db"), scene.hold("data")
    web.resources["data"] = scene.script("data", 2)
    scene.reload()
    last = {"reload": 3, "back": 1, "killed": 2}[how]
    web.resources["data"] = scene.script("data", last)

    def replace_worker():
        if how != "killed":
            return scene.reload()
        daemon = cluster.members["alpha"].daemon
        before = daemon.worker
        daemon.kill_worker()
        cluster.wait_for(
            lambda: daemon.worker not in (None, before) and cluster.status("alpha"),
            "the next worker answers",
        )

    stopped = [("db", "TERM")] + [("data", "stop")] * (how != "back")
    for name, begun in stopped:
        scene.wait(f"alpha {name} {begun} 1")
        replace_worker()
        scene.stays(0.3)
        scene.let_go(name)
    scene.wait("alpha db start 1")
    between = ["alpha data stop 1", "alpha data end 1", f"alpha data start {last}"]
    assert scene.events() == [
        "alpha db TERM 1",
        "alpha db end 1",
        *between * (how != "back"),
        "alpha db start 1",
    ]


def test_what_an_edit_is_stopping_ends_with_the_lease(scene):
    web = Role("web", resources={"app": scene.process("app"), "db": scene.process("db")})
    cluster = scene.boot(web)
    scene.hold("db")
    del web.resources["db"]
    scene.reload("alpha", "beta", "w1")
    scene.wait("alpha db TERM 1")
    cluster.isolate("alpha")
    scene.wait("beta app start 1")
    assert cluster.members["alpha"].host.run(["pgrep", "-f", "program run d[b]"])[0] != 0, (
        "what must never happen: it outlived the lease"
    )


def test_a_removed_role_ends_with_its_hook_after_further_reloads(scene):
    hook = scene.place / "hook"
    hook.write_text(
        f'echo "$FAILOVERD_NODE hook $FAILOVERD_EVENT" | grep after-stop '
        f">>{scene.place}/events; true\n"
    )
    keys = {"hook": f"/bin/sh {hook}", "hook_timeout": "20s"}
    old = Role("old", resources={"db": scene.process("db")}, **keys)
    cluster = scene.boot(
        Role("web", resources={"app": scene.process("app")}), old, settings={"notify_user": "root"}
    )
    scene.hold("db")
    cluster.roles[1] = Role("new", nodes=["alpha"], resources={"job": scene.process("job")}, **keys)
    scene.reload("alpha", "beta", "w1")
    scene.wait("alpha db TERM 1", "alpha job start 1")
    del cluster.roles[1]
    scene.reload("alpha", "beta", "w1")
    scene.wait("alpha job end 1", "alpha hook after-stop")
    scene.let_go("db")
    cluster.wait_for(
        lambda: scene.events()[-2:] == ["alpha db end 1", "alpha hook after-stop"],
        lambda: f"the hook follows the stop: {scene.events()}",
    )
    assert scene.events().count("alpha db TERM 1") == 1


@pytest.mark.ci
def test_a_database_that_waits_for_its_probe_is_not_up_after_a_reload(scene, make):
    db = scene.process(
        "db",
        probe=f"file {scene.place}/answers",
        probe_interval="100ms",
        probe_timeout="10s",
        probe_fall=1,
        start_timeout="60s",
    )
    cluster = scene.cluster = make(
        timing="lan",
        roles=[Role("web", nodes=["alpha"], resources={"db": db, "app": scene.process("app")})],
    )
    cluster.start_all()
    scene.wait("alpha db start 1")
    scene.reload()
    scene.stays(1)
    assert cluster.status("alpha").resource("db")["state"] == "starting"
    (scene.place / "answers").touch()
    cluster.wait_up("web")
    scene.wait("alpha app start 1")
    assert scene.events() == ["alpha db start 1", "alpha app start 1"]


def test_a_slow_start_continues_through_a_reload(scene, make):
    scene.hold("data", "slow")
    cluster = scene.cluster = make(
        timing="lan",
        roles=[
            Role(
                "web",
                nodes=["alpha"],
                resources={
                    "data": scene.script("data", start_timeout="60s"),
                    "app": scene.process("app"),
                },
            )
        ],
    )
    cluster.start_all()
    scene.wait("alpha data start 1")
    scene.reload()
    scene.stays(1)
    scene.let_go("data", "slow")
    scene.wait("alpha app start 1")
    assert scene.events() == ["alpha data start 1", "alpha app start 1"]


@pytest.mark.parametrize(
    "order", [pytest.param("beta w1 alpha", marks=pytest.mark.ci), "alpha beta w1"]
)
@pytest.mark.parametrize("case", ["its command changes", "a third role has its command"])
def test_a_resource_that_goes_to_another_node_never_runs_on_both(scene, case, order):
    web = Role(
        "web",
        nodes=["alpha", "beta"],
        resources={"app": scene.process("app"), "db": scene.process("db")},
    )
    mail = Role("mail", nodes=["beta", "alpha"], resources={"mta": scene.process("mta")})
    version = 2 if case == "its command changes" else 1
    third = Role(
        "third",
        nodes=["gamma"],
        resources={"twin": {"type": "process", "command": scene.process("db")["command"]}},
    )
    cluster = scene.make(
        timing="lan", nodes=3, witnesses=0, roles=[web, mail] + [third] * (version == 1)
    )
    scene.cluster = cluster.boot()
    scene.wait("alpha db start 1", "beta mta start 1")
    scene.hold("db")
    del web.resources["db"]
    mail.resources["db"] = scene.process("db", version)
    cluster.write_configuration()
    code, _, err = cluster.command("alpha", "reload", "--dry-run")
    for name in order.replace("w1", "gamma").split():
        scene.reload(name)
    scene.wait("alpha db TERM 1")
    second = f"beta db start {version}"
    assert cluster.holds_for(cluster.promise, lambda: second not in scene.events()), (
        "what must never happen: it runs on both nodes"
    )
    assert code == 1 and "reload beta first" in err, err
    scene.let_go("db")
    scene.wait(f"beta db start {version}")
    assert "beta mta TERM 1" not in scene.events() and "alpha app TERM 1" not in scene.events()


def test_an_address_that_an_edit_is_taking_from_a_node_is_no_stray_there(scene):
    address = {"type": "vip", "address": "10.77.0.100/24", "interface": "eth0"}
    web = Role(
        "web",
        nodes=["alpha", "beta"],
        resources={"data": scene.process("data"), "ip": address, "app": scene.process("app")},
    )
    mail = Role("mail", nodes=["beta", "alpha"], resources={"mta": scene.process("mta")})
    cluster = scene.boot(web, mail)
    scene.hold("app")
    del web.resources["app"]
    mail.resources["ip"] = web.resources.pop("ip")
    scene.reload("beta", "w1", "alpha")
    scene.wait("alpha app TERM 1")
    assert not any("ip: " in line for line in cluster.status("alpha").json["problems"])
    scene.let_go("app")
    cluster.wait_log("beta", "resource ip: up")
    assert "which does not own" not in cluster.log("alpha")


def test_a_role_whose_new_address_waits_for_another_node_is_not_up(scene):
    address = {"type": "vip", "address": "10.77.0.100/24", "interface": "eth0"}
    web = Role(
        "web", nodes=["alpha", "beta"], resources={"ip": address, "app": scene.process("app")}
    )
    mail = Role("mail", nodes=["beta", "alpha"], resources={"mta": scene.process("mta")})
    cluster = scene.boot(web, mail)
    mail.resources = {"address": web.resources.pop("ip"), **mail.resources}
    scene.reload("beta")
    cluster.wait_for(
        lambda: any(
            "mail is not up on beta: resource address is starting" in line
            for line in cluster.status("beta").json["problems"]
        ),
        "the status says so",
    )
    scene.reload("w1", "alpha")
    cluster.wait_log("beta", "resource address: up")


def test_a_role_that_an_edit_has_removed_does_not_hold_up_a_drain(scene):
    web = Role("web", nodes=["alpha", "beta"], resources={"app": scene.process("app")})
    old = Role("old", nodes=["alpha"], resources={"mta": scene.process("mta")})
    cluster = scene.boot(web, old)
    scene.hold("mta")
    cluster.roles.remove(old)
    scene.reload("beta", "w1", "alpha")
    cluster.must("alpha", "drain", "alpha", "--dry-run")
    scene.let_go("mta")


def test_a_resource_can_be_given_to_a_role_on_a_paused_node(scene):
    web = Role(
        "web",
        nodes=["alpha", "beta"],
        resources={"app": scene.process("app"), "db": scene.process("db")},
    )
    mail = Role("mail", nodes=["beta", "alpha"], resources={"mta": scene.process("mta")})
    cluster = scene.boot(web, mail)
    cluster.must("beta", "drain", "--keep-roles", "beta")
    mail.resources["db"] = web.resources.pop("db")
    scene.reload("beta")
    cluster.wait_for(lambda: cluster.command("alpha", "reload")[0] == 0, "alpha takes the file")
    scene.wait("alpha db end 1", "beta db start 1")


def test_an_edit_of_one_of_two_resources_with_the_same_command_is_accepted(scene):
    """The command is then that of the other role alone, but nothing has moved there."""
    web = Role("web", nodes=["alpha", "beta"], resources={"db": scene.process("db")})
    mail = Role("mail", nodes=["beta", "alpha"], resources={"twin": scene.process("db")})
    cluster = scene.cluster = scene.make(timing="lan", roles=[web, mail]).boot()
    web.resources["db"] = scene.process("db", 2)
    cluster.write_configuration()
    for name in ("beta", "alpha", "w1"):
        cluster.must(name, "reload")
    cluster.wait_for(lambda: "alpha db start 2" in scene.events(), "the new command runs")


def test_a_removed_resource_whose_stop_fails_may_still_run(scene):
    data = scene.script("data", stop_timeout="1s")
    web = Role("web", resources={"app": scene.process("app"), "data": data})
    cluster = scene.boot(web)
    scene.hold("data")
    del web.resources["data"]
    scene.reload("beta", "w1", "alpha")
    cluster.wait_for(
        lambda: any(node["may_still_run"] for node in cluster.status("w1").role("web")["nodes"]),
        "the others know that it may still run",
        30,
    )
    assert "beta app start 1" not in scene.events()
    scene.let_go("data")
    scene.wait("alpha data end 1", "beta app start 1")


@pytest.mark.parametrize(
    "is_removed", [pytest.param(False, marks=pytest.mark.ci), True], ids=["listed", "removed"]
)
def test_a_slow_stop_of_what_has_no_lease_holds_up_no_other_role(scene, is_removed):
    web = Role("web", resources={"data": scene.script("data")})
    mail = Role("mail", nodes=["alpha"], resources={"mta": scene.process("mta")})
    cluster = scene.boot(web, mail)
    scene.hold("data")
    cluster.members["alpha"].daemon.kill_both()
    (cluster.members["alpha"].directory / "run/memory").unlink()
    if is_removed:
        cluster.roles.remove(web)
        cluster.write_configuration("alpha")
    cluster.start("alpha")
    scene.wait("alpha data stop 1", "alpha mta start 1")

    def may_still_run():
        return any(node["may_still_run"] for node in cluster.status("w1").role("web")["nodes"])

    cluster.wait_for(may_still_run, "the others know that it may still run")
    scene.let_go("data")
    scene.wait("alpha data end 1")
    cluster.wait_for(lambda: not may_still_run(), "it is proven to be down")
    cluster.wait_up("web", seen_by="w1")


def test_a_removed_role_is_not_reported_as_unowned(scene):
    mail = Role("mail", resources={"mta": scene.process("mta")})
    cluster = scene.boot(Role("web", resources={"app": scene.process("app")}), mail)
    cluster.roles.remove(mail)
    scene.reload("beta", "w1", "alpha")
    scene.wait("alpha mta end 1")
    assert cluster.holds_for(
        2 * cluster.promise + 1, lambda: "mail: no owner for" not in cluster.log("alpha")
    )


def test_cleanup_leaves_an_address_that_only_an_unapplied_edit_names(make):
    cluster = make(timing="lan", roles=[Role("web", "10.77.0.100/24")]).boot()
    alpha = cluster.members["alpha"]
    alpha.host.ip("addr add 10.77.0.200/24 dev eth0")
    file = alpha.directory / "failoverd.ini"
    file.write_text(file.read_text().replace("10.77.0.100", "10.77.0.200"))
    cluster.end_daemon("alpha", signal.SIGKILL)
    code, said = alpha.host.run(
        [alpha.binary, "cleanup", *alpha.options("config", "key", "state-dir", "run-dir")]
    )
    _, left = alpha.host.run(["ip", "address"])
    assert code == 0 and "10.77.0.200" in left and "10.77.0.100" not in left, said
