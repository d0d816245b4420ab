# SPDX-License-Identifier: Apache-2.0
"""What a daemon finds and cannot stop, or an edit drops and cannot stop, is a problem in status
until it is down or cleared. It holds up neither the daemon nor any other role."""

import ctypes
import os
import re
import select
import shutil
import signal

import pytest

from lab import Role, boottime
from lab.cluster import idle_roles
from lab.daemon import Daemon
from real.netns.configuration.test_edits import scene  # noqa: F401 (a fixture)


def problems(cluster, name):
    code, out, _ = cluster.command(name, "status")
    return out if code == 3 else ""


def wait_problem(cluster, text, *names):
    for name in names:
        cluster.wait_for(
            lambda: re.search(text, problems(cluster, name)),
            lambda: f"{name} reports {text}: {cluster.command(name, 'status')}",
        )


def wait_no_problem(cluster):
    for name in ("alpha", "beta", "w1"):
        cluster.wait_for(
            lambda: cluster.command(name, "status")[0] in (0, 6),
            lambda: f"{name} has no problem: {cluster.command(name, 'status')}",
        )


def web_and_mail(scene):
    web = Role("web", resources={"data": scene.script("data")})
    mail = Role("mail", nodes=["alpha"], resources={"mta": scene.process("mta")})
    cluster = scene.boot(web, mail)
    return cluster, web, cluster.members["alpha"].directory / "run"


@pytest.mark.parametrize("has_lease", [False, True], ids=["crash", "reload"])
def test_a_role_whose_definition_is_lost_holds_up_no_other(scene, has_lease):
    cluster, web, run = web_and_mail(scene)
    scene.hold("data")
    cluster.roles.remove(web)
    (run / "running.ini").write_text("[what")
    if has_lease:
        scene.reload()
        scene.wait("alpha data stop 1")
        scene.stays()
    else:
        cluster.members["alpha"].daemon.kill_both()
        (run / "memory").unlink()
        cluster.write_configuration("alpha")
        cluster.start("alpha")
        scene.wait("alpha data stop 1", "alpha mta start 1")
        wait_problem(cluster, "web may still run on alpha", "alpha", "w1")
    assert cluster.status("alpha").owner("mail") == "alpha"
    scene.let_go("data")
    scene.wait("alpha data end 1")
    cluster.wait_up("web", "beta", seen_by="w1")


@pytest.mark.parametrize(
    "spoil",
    [lambda text: text[:40], lambda text: text.replace("\ntype ", "\ntype x")],
    ids=["damaged", "unknown"],
)
def test_an_unusable_record_may_still_run_until_it_is_cleared(scene, spoil):
    cluster, _, run = web_and_mail(scene)
    record = run / "left.script.data"
    record.write_text(spoil(record.read_text()))
    scene.reload()
    wait_problem(cluster, "web may still run on alpha", "alpha", "w1")
    scene.reload()
    scene.stays()
    assert scene.events() == []
    wait_problem(cluster, "web may still run on alpha", "alpha", "w1")
    (scene.place / "up-alpha-data-1").unlink()
    cluster.must("beta", "clear", "web", "alpha")
    cluster.wait_for(lambda: any("data start" in line for line in scene.events()), "web starts")
    wait_no_problem(cluster)
    assert not any("mta" in line for line in scene.events())


def test_a_damaged_record_of_no_role_is_cleared_under_the_name_of_its_resource(scene):
    cluster, _, run = web_and_mail(scene)
    cluster.end_daemon("alpha")
    (run / "left.process.old").write_text("what")
    cluster.start("alpha")
    wait_problem(cluster, "old may still run on alpha", "alpha")
    cluster.wait_up("mail", "alpha")
    cluster.must("alpha", "clear", "old", "alpha")
    wait_no_problem(cluster)


def test_an_address_that_cannot_be_removed_holds_up_no_other_role(scene):
    address = "10.77.0.100/24"
    mail = Role("mail", nodes=["alpha"], resources={"mta": scene.process("mta")})
    cluster = scene.boot(Role("web", address), mail)
    cluster.must("w1", "stop", "web")
    cluster.end_daemon("alpha", signal.SIGTERM)
    alpha = cluster.members["alpha"]
    cluster.inside("alpha", ["ip", "address", "add", address, "dev", "eth0"])
    wrapper = scene.place / "without-net-admin"
    wrapper.write_text(
        f'#!/bin/sh\nexec setpriv --bounding-set -net_admin --inh-caps -all {alpha.binary} "$@"\n'
    )
    wrapper.chmod(0o755)
    alpha.binary = wrapper
    cluster.start("alpha")
    scene.wait("alpha mta start 1")
    wait_problem(cluster, "web may still run on alpha", "alpha", "w1")
    cluster.inside("alpha", ["ip", "address", "del", address, "dev", "eth0"])
    cluster.must("beta", "clear", "web", "alpha")
    wait_no_problem(cluster)


def test_a_removed_role_is_a_problem_while_it_stops(scene):
    cluster, web, _ = web_and_mail(scene)
    scene.hold("data")
    cluster.roles.remove(web)
    scene.reload("beta", "w1", "alpha")
    wait_problem(cluster, "web is not down yet: stopping on alpha", "alpha")
    wait_problem(cluster, "a removed role is not down yet: stopping on alpha", "beta", "w1")
    scene.let_go("data")
    wait_no_problem(cluster)


def unstoppable(scene, name, **more):
    """Its stop fails while the file stuck exists, and it has no status that could contradict."""
    return {
        "type": "script",
        "start": f"{scene.program} start {name} 1",
        **more,
        "stop": f"/bin/sh -c '! test -e {scene.place}/stuck && {scene.program} stop {name} 1'",
    }


@pytest.mark.parametrize("edit", ["removed", "given away"])
def test_a_role_that_left_the_node_is_cleared_on_any_member(scene, edit):
    web = Role("web", resources={"data": unstoppable(scene, "data")})
    cluster = scene.boot(web, Role("mail", resources={"mta": scene.process("mta")}))
    (scene.place / "stuck").touch()
    if edit == "removed":
        cluster.roles.remove(web)
    else:
        web.nodes = ["beta"]
    scene.reload("beta", "w1", "alpha")
    wait_problem(cluster, "may still run on alpha", "w1")
    assert "unknown role wed" in cluster.command("w1", "clear", "wed", "alpha")[2]
    assert "web on alpha" in cluster.must("beta", "clear", "web", "alpha")
    wait_no_problem(cluster)


def drop_optional(scene, replacement=None):
    """The same edit changes a critical resource, which has to start again all the same."""
    web = Role(
        "web",
        resources={
            "db": scene.process("db"),
            "opt": unstoppable(scene, "opt", critical="no", stop_timeout="1s"),
            "app": scene.process("app"),
        },
    )
    cluster = scene.boot(web)
    (scene.place / "stuck").touch()
    web.resources["app"] = scene.process("app", 2)
    if replacement:
        web.resources["opt"] = replacement
    else:
        del web.resources["opt"]
    scene.reload("beta", "w1", "alpha")
    scene.wait("alpha app start 2")
    wait_problem(cluster, "opt may still run on alpha", "alpha", "beta", "w1")
    return cluster


def test_an_optional_resource_that_cannot_be_stopped_blocks_only_a_release(scene):
    cluster = drop_optional(scene)
    scene.stays(7)  # the stop is given up after stop_timeout and 5 s
    assert cluster.status("w1").role("web")["phase"] == "up"
    scene.crash("db")
    scene.wait("alpha db start 1")
    cluster.wait_up("web", "alpha")
    cluster.must("w1", "move", "web", "beta")
    wait_problem(cluster, "web may still run on alpha", "w1")
    assert "beta db start 1" not in scene.events()
    cluster.must("beta", "clear", "web", "alpha")
    scene.wait("beta app start 2")
    wait_no_problem(cluster)


def test_an_edited_optional_resource_starts_once_its_old_version_is_cleared(scene):
    cluster = drop_optional(scene, scene.script("opt", 2, critical="no"))
    assert "alpha opt start 2" not in scene.events()
    cluster.must("beta", "clear", "web", "alpha")
    scene.wait("alpha opt start 2")
    wait_no_problem(cluster)
    assert "alpha db TERM 1" not in scene.events()


def test_an_address_without_a_record_is_removed_before_the_node_joins(make):
    cluster = make(timing="lan", roles=[Role("web", "10.77.0.100/24")])
    alpha = cluster.members["alpha"].host
    alpha.ip("address add 10.77.0.100/24 dev eth0")
    cluster.start("alpha")
    cluster.wait_log("alpha", "joined as incarnation")
    before = cluster.log("alpha").partition("joined as incarnation")[0]
    assert "found 10.77.0.100 on interface eth0: removed" in before
    assert "10.77.0.100" not in alpha.run(["ip", "address"])[1]


def test_a_witness_with_a_leftover_votes_for_every_other_role(scene):
    cluster = scene.boot(
        Role("web", resources={"data": scene.process("data")}),
        Role("mail", resources={"mta": scene.process("mta")}),
    )
    cluster.end_daemon("w1", signal.SIGTERM)
    (cluster.members["w1"].directory / "run" / "left.process.data").write_text("what")
    cluster.start("w1")
    wait_problem(cluster, "web may still run on w1", "w1")
    wait_problem(cluster, "w1 runs a resource of a role that it does not own", "alpha", "beta")
    cluster.power_off("alpha")
    scene.wait("beta mta start 1")
    scene.stays()
    assert "beta data start 1" not in scene.events()
    cluster.must("beta", "clear", "web", "w1")
    scene.wait("beta data start 1")


def boot_without_room(scene, *roles):
    others = idle_roles(64 - len(roles), ["beta"])
    cluster = scene.cluster = scene.make(timing="lan", roles=[*roles, *others])
    cluster.start_all()
    cluster.settle()
    cluster.wait_up(roles[0].name, "alpha")
    return cluster, cluster.members["alpha"].directory / "run"


def test_a_node_without_room_for_a_leftover_runs_and_reports_it(scene):
    cluster, run = boot_without_room(
        scene, Role("mail", nodes=["alpha"], resources={"mta": scene.process("mta")})
    )
    cluster.end_daemon("alpha", signal.SIGTERM)
    (run / "left.process.old").write_text("what")
    cluster.start("alpha")
    wait_problem(cluster, r"resource old may still run: (?s:.*)left\.unknown\.old", "alpha")
    wait_problem(cluster, "alpha runs a resource of a role that it does not own", "w1")
    cluster.wait_up("mail", "alpha")
    (run / "left.unknown.old").unlink()
    cluster.must("alpha", "reload")
    wait_no_problem(cluster)


def test_a_node_without_room_starts_no_leftover_again_under_a_new_role(scene):
    web = Role("web", nodes=["alpha"], resources={"data": unstoppable(scene, "data")})
    cluster, _ = boot_without_room(scene, web)
    (scene.place / "stuck").touch()
    cluster.members["alpha"].daemon.kill_both()
    web.name = "shop"
    scene.reload("beta", "w1")
    cluster.start("alpha")
    wait_problem(cluster, "shop may still run on alpha", "alpha", "w1")
    scene.stays()
    assert scene.events() == ["alpha data start 1"]


def test_no_node_starts_a_role_of_which_a_witness_has_a_leftover(scene):
    cluster = scene.boot(Role("web", resources={"data": scene.process("data")}))
    cluster.end_daemon("w1", signal.SIGTERM)
    (cluster.members["w1"].directory / "run" / "left.process.data").write_text("what")
    cluster.start("w1")
    wait_problem(cluster, "web may still run on w1", "alpha", "beta")
    cluster.must("alpha", "move", "web", "beta")
    scene.wait("beta data start 1")
    cluster.must("alpha", "stop", "web")
    scene.wait("beta data end 1")
    scene.seen += len(scene.events())
    cluster.command("alpha", "start", "web", "--timeout", "2s")
    scene.stays(1)
    assert scene.events() == []
    cluster.must("beta", "clear", "web", "w1")
    cluster.must("alpha", "start", "web")


@pytest.mark.parametrize("name", ["web", "shop"])
def test_an_owner_that_becomes_a_witness_is_awaited_until_it_has_stopped(scene, name):
    web = Role("web", resources={"data": scene.script("data")})
    cluster = scene.boot(web)
    scene.hold("data")
    web.name, web.nodes = name, ["beta"]
    cluster.members["alpha"].kind = "witness"
    scene.reload("alpha", "beta", "w1")
    scene.wait("alpha data stop 1")
    assert cluster.holds_for(2 * cluster.promise, lambda: "beta data start 1" not in scene.events())
    wait_problem(cluster, "may still run on alpha", "alpha", "beta", "w1")
    scene.let_go("data")
    scene.wait("beta data start 1")


def test_no_node_starts_a_role_of_which_one_without_room_has_a_leftover(scene):
    web = Role("web", resources={"data": unstoppable(scene, "data")})
    cluster, run = boot_without_room(scene, web)
    (scene.place / "stuck").touch()
    cluster.roles[0] = Role("mail", nodes=["beta"], resources={"mta": scene.process("mta")})
    cluster.write_configuration("alpha")
    cluster.members["alpha"].daemon.kill_both()
    cluster.start("alpha")
    wait_problem(cluster, "alpha runs a resource of a role that it does not own", "beta")
    scene.stays()
    assert scene.events() == ["alpha data start 1"]
    (run / "left.unknown.data").unlink()
    cluster.must("alpha", "reload", "--force")
    scene.wait("beta data start 1")


@pytest.mark.parametrize("words", [["run"], ["run", "--join"], ["cleanup"]], ids=" ".join)
def test_a_command_with_another_run_directory_leaves_the_daemon_alone(make, words):
    cluster = make(timing="lan", roles=[Role("web", "10.77.0.100/24")]).boot()
    alpha = cluster.members["alpha"]
    files = [*alpha.options("config", "key", "state-dir"), "--run-dir", alpha.directory / "other"]
    stored = sorted(path.name for path in (alpha.directory / "state").iterdir())
    code, text = alpha.host.run([alpha.binary, *words, *files])
    assert code == 1 and "is in use by another process" in text, text
    assert "removed" not in text and "gate" not in text, text
    assert stored == sorted(path.name for path in (alpha.directory / "state").iterdir())
    since = boottime()
    cluster.must("w1", "move", "web", "beta", "--wait")
    cluster.probe("web").wait_owner("beta", after=since)
    cluster.must("w1", "move", "web", "alpha", "--wait")
    cluster.probe("web").wait_owner("alpha", after=since)


@pytest.mark.parametrize("command", ["run", "cleanup"])
@pytest.mark.parametrize("edit", ["address", "port", "copy"])
def test_another_run_directory_and_an_edited_file_leave_the_daemon_alone(make, command, edit):
    """The edit gives the member another endpoint, so the running daemon's port looks free."""
    cluster = make(timing="lan", roles=[Role("web", "10.77.0.100/24")]).boot()
    alpha, own = cluster.members["alpha"], cluster.switch.ports["alpha"][0].ipv4
    file = alpha.places["config"]
    applied = file.with_name(f"{file.name}.applied")
    before, was_applied = file.read_text(), applied.read_text()
    if edit == "port":
        after = re.sub(r"(?m)^port .*\n", "", before).replace("[cluster]", "[cluster]\nport = 7361")
    else:
        after = before.replace(f"= {own}\n", "= 10.77.0.77\n")
    assert after != before
    trial = file.with_name("trial.ini") if edit == "copy" else file
    trial.write_text(after)
    other = alpha.directory / "other"
    files = ["--config", trial, *alpha.options("key", "state-dir"), "--run-dir", other]
    code, text = alpha.host.run(["timeout", "20", alpha.binary, command, *files])
    file.write_text(before)
    assert code == 1 and "in use by another process" in text, text
    assert "removed" not in text and "gate" not in text, text
    assert applied.read_text() == was_applied
    cluster.probe("web").wait_owner("alpha", after=boottime())


def try_another_run_directory(cluster):
    """Runs alpha's daemon once with another run directory, as a trial by hand does, and stops it.
    Returns that directory."""
    alpha = cluster.members["alpha"]
    other = alpha.directory / "other"
    files = [*alpha.options("config", "key", "state-dir"), "--run-dir", other]
    trial = Daemon(alpha.host, "the trial", other, [alpha.binary, "run", *files])
    trial.program.wait_line("joined as incarnation")
    assert trial.end(signal.SIGTERM) == 0
    return other


@pytest.mark.parametrize("gate", ["auto", "off"])
def test_the_gate_of_a_trial_with_another_run_directory_silences_no_later_daemon(make, gate):
    settings = {"gate": "auto"}
    cluster = make(timing="lan", settings=settings, roles=[Role("web", "10.77.0.100/24")])
    shutil.rmtree(try_another_run_directory(cluster))
    settings["gate"] = gate
    cluster.write_configuration()
    cluster.boot()
    cluster.probe("web").wait_owner("alpha", after=boottime())


def test_a_cleanup_of_a_used_run_directory_leaves_the_running_daemons_address(make):
    cluster = make(timing="lan", roles=[Role("web", "10.77.0.100/24")])
    other, alpha = try_another_run_directory(cluster), cluster.members["alpha"]
    cluster.boot()
    files = [*alpha.options("config", "key", "state-dir"), "--run-dir", other]
    code, text = alpha.host.run([alpha.binary, "cleanup", *files])
    assert code == 1 and "is in use by another process" in text, text
    assert "10.77.0.100" not in text, text


def test_a_second_daemon_is_refused_while_the_members_own_address_is_missing(make):
    cluster = make(timing="lan", roles=[Role("web", "10.77.0.100/24")]).boot()
    beta, own = cluster.members["beta"], cluster.switch.ports["beta"][0].ipv4
    beta.host.ip(f"address del {own}/24 dev eth0")
    files = [*beta.options("config", "key", "state-dir"), "--run-dir", beta.directory / "other"]
    code, text = beta.host.run([beta.binary, "run", *files])
    assert code == 1 and "is in use by another process" in text and "gate" not in text, text
    assert f"{own} is not an address of this host" in cluster.command("beta", "check")[1]
    beta.host.ip(f"address add {own}/24 dev eth0")
    cluster.settle()


def test_a_cleanup_stops_recorded_processes_although_another_program_has_the_port(scene):
    cluster = scene.boot(Role("web", nodes=["alpha"], resources={"app": scene.process("app")}))
    alpha = cluster.members["alpha"]
    alpha.daemon.kill_both()
    (alpha.directory / "run/memory").unlink()
    bind = "import signal, socket; s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('', 7360))"
    command = ["/usr/bin/python3", "-uc", f"{bind}; print('bound'); signal.pause()"]
    alpha.host.start("another program", command).wait_line("bound")
    code, text = alpha.host.run([alpha.binary, "cleanup", *alpha.options()])
    assert re.search(r"resource app: an earlier daemon left process \d+: killed", text), text
    assert code == 1 and "is in use by another process" in text, text


def test_a_start_that_waits_for_an_exiting_daemon_applies_an_edit(scene):
    web = Role("web", nodes=["alpha"], resources={"app": scene.process("app")})
    cluster = scene.boot(web)
    alpha = cluster.members["alpha"]
    web.resources["app"] = scene.process("app", 2)
    cluster.write_configuration("alpha")
    scene.hold("app")
    alpha.daemon.is_expected_to_end = alpha.daemon.program.is_expected_to_end = True
    os.kill(alpha.daemon.guard, signal.SIGTERM)
    scene.wait("alpha app TERM 1")
    libc, lock, in_close = ctypes.CDLL(None), alpha.directory / "run/lock", 0x18
    with open(libc.inotify_init1(os.O_CLOEXEC), "rb") as attempts:
        assert libc.inotify_add_watch(attempts.fileno(), bytes(lock), in_close) >= 0
        cluster.start("alpha")
        assert select.select([attempts], [], [], 30)[0], "the new guard has not tried the lock"
    scene.let_go("app")
    scene.wait("alpha app start 2")
