# SPDX-License-Identifier: Apache-2.0
"""A start, a signal, `reload` and `config push` judge an edit alike; nothing else applies one."""

import os
import re
import shlex
import shutil
import signal
import socket
import subprocess

import pytest

from lab import base, paths
from lab.loopback import BINARY, CONFIG, DONE, REFUSED, USER, runs, until

RENAME = ("[role web]", "[role shop]")
FAILING_FENCES = [
    f"[fence {name}]\nagent = command\noff = /bin/false\nis_off = /bin/false\n"
    for name in ("alpha", "beta")
]


class Hosts:
    """Each member has a file of its own, and a script stands in for ssh. The resource app of the
    role web notes its process id at each start."""

    def __init__(self, cluster):
        self.cluster, self.alpha, self.beta = cluster, cluster.alpha, cluster.beta
        self.app = self.script("app", f"echo $$ >>{cluster.path}/starts; exec /bin/sleep 1000")
        self.text = cluster.configuration.replace("/bin/sleep 1000", self.app).replace(
            "name = local\n", "name = local\nboot_wait = 20s\n"
        )
        for member in cluster.members:
            member.places["config"] = member.path / "failoverd.ini"
            (member.path / "login").write_text(
                f'shift; {shlex.quote(BINARY)} "$@" {shlex.join(member.options())}\n'
            )

    def script(self, name, text):
        path = self.cluster.path / name
        path.write_text(f"#!/bin/sh\n{text}\n")
        path.chmod(0o755)
        return str(path)

    def edit(self, member, *changes):
        text = self.text
        for old, new in changes:
            assert old in text
            text = text.replace(old, new)
        member.places["config"].write_text(text)
        member.places["config"].chmod(0o644)
        return text

    def start(self, *changes):
        (self.text,) = {self.edit(member, *changes) for member in self.cluster.members}
        self.cluster.start().owned("alpha").all_ready()
        until(self.starts, "app has started")
        return self

    def starts(self):
        path = self.cluster.path / "starts"
        return [int(pid) for pid in path.read_text().split()] if path.exists() else []

    def push(self, expected=DONE):
        login = ("--", "/bin/sh", self.cluster.path / "%m/login")
        return said(self.alpha.command("config", "push", *self.alpha.options(), *login), expected)

    def is_undisturbed(self):
        return [runs(pid) for pid in self.starts()] == [True]


@pytest.fixture(name="hosts")
def make_hosts(cluster):
    return Hosts(cluster)


def said(done, expected=DONE):
    assert done.returncode == expected, done.stdout + done.stderr
    return done.stdout + done.stderr


def reload(member, *words, expected=DONE):
    return said(member.command("reload", *words, *member.options()), expected)


def role(member, name):
    return next((one for one in member.status()["roles"] if one["name"] == name), {})


def in_use(member):
    return member.say(b'{"verb":"digest"}\n')


def refusals(member):
    return "\n".join(line for line in member.status()["risks"] if "was refused" in line)


def assert_start_refuses(member, reason):
    before = in_use(member)
    member.end()
    member.start().ready()
    assert reason in refusals(member)
    assert in_use(member) == before


def assert_all_refuse(member, reason):
    assert reason in reload(member, expected=REFUSED)
    member.process.send_signal(signal.SIGHUP)
    until(lambda: "SIGHUP" in refusals(member), "the signal is refused")
    assert_start_refuses(member, reason)


# --- a start


def test_a_refused_file_on_a_witness_only_degrades_the_cluster(hosts):
    w1 = hosts.start().cluster.w1
    hosts.edit(w1, ("[cluster]", "[clutser]"))
    w1.end()
    w1.start()
    hosts.cluster.settle()
    for member in hosts.cluster.members:
        until(lambda m=member: "was refused" in m.ask("status").stdout, "the member knows of it")
        assert member.status()["degraded"], member.status()["problems"]


@pytest.mark.ci
def test_a_start_runs_the_applied_file_until_a_refused_edit_is_undone_or_forced(hosts):
    """Fault 55: a restart after an edit that must not be applied."""
    beta = hosts.start().beta
    changes = (RENAME, ("= app", "= job"), (" app]", " job]"), (base.DIGEST_KEY, "5a" * 16))
    hosts.edit(beta, *changes)
    assert_all_refuse(beta, "could run twice")
    until(lambda: "beta reports" in refusals(hosts.alpha), "alpha shows the risk, too")
    said(beta.command("internal", "keep", *beta.options()))  # as the systemd unit does
    assert_start_refuses(beta, "could run twice")
    said(beta.command("config", "rollback", *beta.options()))
    assert not refusals(beta) and hosts.is_undisturbed()

    said(hosts.alpha.ask("stop", "web"))
    hosts.edit(beta, *changes)
    reload(beta, "--force")
    assert role(beta, "shop") and not refusals(beta)


def test_a_reload_shows_every_objection_and_offers_no_force_for_an_unsafe_edit(hosts):
    alpha = hosts.start().alpha
    changes = (RENAME, ("= app", "= job"), (" app]", " job]"), (base.DIGEST_KEY, "5a" * 16))
    hosts.edit(alpha, *changes, (hosts.cluster.w1.section(), ""))
    for words, expected in ([], REFUSED), (["--force"], DONE):
        text = reload(alpha, "--dry-run", *words, expected=expected)
        assert "no longer lists voter" in text and "could run twice" in text
        assert "--force" not in text


def test_check_warns_of_an_outdated_applied_copy(hosts):
    beta = hosts.start().beta

    def warns():
        return "applied copy" in beta.command("check", *beta.options()).stdout

    hosts.edit(beta, ("release = 200ms", "release = 250ms"))
    reload(beta)
    (beta.path / "failoverd.ini.applied").write_text(hosts.text)  # as SIGHUP leaves it
    assert warns()
    reload(beta)
    assert not warns()


def test_a_start_applies_a_harmless_edit_and_survives_a_broken_one(hosts):
    beta = hosts.start().beta
    before = in_use(beta)
    beta.end()
    hosts.edit(beta, ("release = 200ms", "release = 250ms"))
    assert in_use(beta.start().ready()) != before and not refusals(beta)
    hosts.edit(beta, ("release = 200ms", "release = soon"))
    assert_start_refuses(beta, "the configuration file has errors")


def test_a_start_applies_the_correction_of_a_file_with_which_it_has_failed(hosts):
    beta, port = hosts.beta, re.search(r"port = \d+", hosts.text)[0]
    hosts.edit(beta)
    beta.start().ready().end()
    with socket.socket(type=socket.SOCK_DGRAM) as other:
        other.bind((beta.address, 0))
        hosts.edit(beta, (port, f"port = {other.getsockname()[1]}"))
        until(beta.start().process.poll, "the start fails")
        assert "is in use by another process" in beta.log
        hosts.edit(beta)
        beta.start()
        until(lambda: beta.process.poll() or beta.status(), "the second start ends")
        assert beta.status() and not refusals(beta), beta.log


def test_nothing_brings_a_retired_key_back(hosts):
    key = hosts.cluster.w1.public
    both = f"{key}, {hosts.cluster.w1.make_key(hosts.cluster.path / 'second')}"
    beta = hosts.start((key, both)).beta
    hosts.edit(beta, (both, key))
    reload(beta)
    hosts.edit(beta)
    assert_all_refuse(beta, "of w1 was retired")


def test_nothing_drops_a_stray_that_runs(hosts):
    flag = f"{hosts.cluster.path}/$FAILOVERD_NODE.disk"
    disk = (
        f"[resource disk]\ntype = script\nstray = report\nstatus_interval = 1s\n{USER}"
        + "".join(
            f"{verb} = {hosts.script(verb, text)}\n"
            for verb, text in (
                ("start", f"touch {flag}"),
                ("stop", f"rm -f {flag}"),
                ("status", f"test -e {flag} || exit 3"),
            )
        )
    )
    change = ("resources = app\n", f"resources = app, disk\n{disk}")
    beta = hosts.start(change).beta
    (hosts.cluster.path / "beta.disk").touch()
    until(lambda: "resource disk: runs on beta" in beta.log, "beta finds the stray")
    hosts.edit(beta, change[::-1])
    assert_all_refuse(beta, "runs here as a stray")


def fenced_by(sections):
    return "resources = app\n", "resources = app\nfence = before-takeover\n" + "".join(sections)


def start_fenced(hosts, *changes):
    return hosts.start(fenced_by(FAILING_FENCES), *changes)


def test_nothing_drops_a_node_that_is_still_to_be_fenced(hosts):
    alpha, beta = start_fenced(hosts).cluster.nodes
    until(lambda: role(beta, "web")["vote"]["holder"] == "alpha", "beta has voted")
    alpha.kill()
    until(lambda: role(beta, "web")["vote"]["promised_ms"] == 0, "only fencing frees the vote")
    hosts.edit(
        beta, (alpha.section(), ""), (FAILING_FENCES[0], ""), ("alpha, beta", "beta"), RENAME
    )
    assert_start_refuses(beta, "alpha may still run role web")
    assert_all_refuse(beta, "alpha may still run role web")


def test_a_start_drops_no_voter_until_a_reload_has_found_it_silent(hosts):
    alpha, beta = hosts.start().cluster.nodes
    hosts.edit(beta, (alpha.section(), ""), ("alpha, beta", "beta"))
    assert_start_refuses(beta, "no longer lists alpha, and only a running daemon can tell")
    until(lambda: role(beta, "web")["owner"] == "alpha", "beta hears alpha")
    assert "no longer lists voter alpha" in reload(beta, expected=REFUSED)
    assert hosts.is_undisturbed()

    alpha.end()
    until(lambda: role(beta, "web")["owner"] == "beta", "beta has taken over")
    reload(beta)
    assert not refusals(beta)


def test_a_reboot_does_not_rename_a_role_whose_owner_is_still_to_be_fenced(hosts):
    alpha, beta = start_fenced(hosts, ("boot_wait = 20s", "boot_wait = 5s")).cluster.nodes
    others = [member for member in hosts.cluster.members if member is not alpha]
    until(lambda: all(role(one, "web")["vote"]["holder"] == "alpha" for one in others), "votes")
    alpha.kill()
    for member in others:
        member.end()
        shutil.rmtree(member.path / "run")
        hosts.edit(member, RENAME)
    for member in others:
        member.start().ready()
    failures = beta.log.count("could not be fenced")
    until(
        lambda: len(hosts.starts()) > 1 or beta.log.count("could not be fenced") > failures,
        "beta starts the role, or tries to fence alpha",
    )
    assert len(hosts.starts()) == 1
    assert "could start in role shop without fencing" in refusals(beta)


def test_a_reservation_key_changes_only_while_the_role_is_stopped(hosts):
    agent = hosts.script("fence_scsi", "cat >/dev/null")
    fences = [
        f"[fence {name}]\nagent = {agent}\nkey = {name[0]}1\n{USER}" for name in ("alpha", "beta")
    ]
    beta = hosts.start(fenced_by(fences)).beta
    until(lambda: role(beta, "web")["vote"]["holder"] == "alpha", "beta has voted")
    hosts.edit(beta, ("key = a1\n", "key = a2\n"))
    assert_all_refuse(beta, "changes the disk reservation key of node alpha")
    said(hosts.alpha.ask("stop", "web"))
    until(lambda: role(beta, "web")["vote"]["holder"] is None, "alpha has released web")
    reload(beta)


# --- a start without the applied copy


def end_and_lose_the_copy(member, *more):
    """As after a reboot of a host whose daemon may not write beside its configuration."""
    member.end()
    for name in ("failoverd.ini.applied", "run/running.ini", *more):
        (member.path / name).unlink(missing_ok=True)


def assert_does_not_start(member, reason):
    member.start()
    until(lambda: member.process.poll() is not None or member.status(), "it starts or exits")
    assert member.process.poll() == CONFIG
    assert reason in member.log and f"empty file {member.path}/state/force" in member.log
    member.process = None


@pytest.mark.ci
@pytest.mark.parametrize("lost", [(), ("state/running.ini", "state/applied")])
def test_a_start_without_a_copy_is_judged_by_the_stored_voters(hosts, lost):
    alpha, beta = hosts.start().cluster.nodes
    hosts.edit(beta, (alpha.section(), ""), ("alpha, beta", "beta"))
    assert "no longer lists voter alpha" in reload(beta, expected=REFUSED)
    end_and_lose_the_copy(beta, *lost)
    assert_does_not_start(beta, "lists a member, which is one of" if lost else "lists alpha, and")
    hosts.edit(beta, ("20s", "21s"))
    beta.start().ready()
    assert hosts.is_undisturbed()


def test_a_start_without_a_copy_refuses_what_could_run_twice_until_it_is_forced(hosts):
    beta = hosts.start().beta
    hosts.edit(beta, RENAME, ("= app", "= job"), (" app]", " job]"), (base.DIGEST_KEY, "5a" * 16))
    end_and_lose_the_copy(beta)
    assert_does_not_start(beta, "could run twice")
    said(hosts.alpha.ask("stop", "web"))
    (beta.path / "state/force").touch()
    assert role(beta.start().ready(), "shop") and not (beta.path / "state/force").exists()


def test_a_start_without_a_copy_keeps_a_node_that_is_still_to_be_fenced(hosts):
    alpha, beta = start_fenced(hosts).cluster.nodes
    until(lambda: role(beta, "web")["vote"]["holder"] == "alpha", "beta has voted")
    alpha.kill()
    hosts.edit(beta, (alpha.section(), ""), (FAILING_FENCES[0], ""), ("alpha, beta", "beta"))
    end_and_lose_the_copy(beta, "state/running.ini")
    assert_does_not_start(beta, "may still run a role and has not been fenced")


def test_a_start_without_a_copy_keeps_a_renamed_role_stopped(hosts):
    said(hosts.start().alpha.ask("stop", "web"))
    for member in hosts.cluster.members:
        until(lambda m=member: role(m, "web")["wanted"] == "stopped", "each member knows")
    for member in hosts.cluster.members:
        end_and_lose_the_copy(member)
        hosts.edit(member, RENAME)
    hosts.cluster.start().settle()
    assert role(hosts.alpha, "shop")["wanted"] == "stopped" and len(hosts.starts()) == 1


def test_a_crash_without_a_copy_applies_no_refused_edit(hosts):
    alpha, beta = hosts.start().cluster.nodes
    hosts.edit(beta, (alpha.section(), ""), ("alpha, beta", "beta"))
    (beta.path / "failoverd.ini.applied").unlink()
    os.kill(beta.worker, signal.SIGKILL)
    until(lambda: "no longer lists alpha" in beta.log, "the next worker refuses")
    hosts.edit(beta)
    assert beta.ready() and hosts.is_undisturbed()


# --- what applies no edit


@pytest.mark.parametrize("victim", ["worker", "guard"])
def test_a_crash_applies_no_edit(hosts, victim):
    alpha = hosts.start().alpha
    before, worker = in_use(alpha), alpha.worker
    hosts.edit(alpha, (hosts.app, "/bin/false"))
    if victim == "worker":
        os.kill(worker, signal.SIGKILL)
    else:
        os.kill(worker, signal.SIGSTOP)  # or it would start the next guard itself
        alpha.end(signal.SIGKILL)
        alpha.start()
    until(lambda: not runs(worker), "the worker is gone")
    assert in_use(alpha.ready()) == before and hosts.is_undisturbed()


def run_script_of_package(hosts, script):
    """Stand-ins lead systemctl and failoverd to alpha, and keep the script away from this host."""
    options = shlex.join(hosts.alpha.options())
    hosts.script("failoverd", f'exec {shlex.quote(BINARY)} "$@" {options}')
    hosts.script("systemctl", '[ "$1" != reload ] || exec failoverd reload')
    for name in "systemd-sysusers", "systemd-tmpfiles":
        hosts.script(name, "")
    text = (paths.ROOT / "packaging" / script).read_text().replace("/run/systemd/system", "/")
    text = text.replace("/usr/share/failoverd/", f"{paths.ROOT}/scripts/systemd/")
    return subprocess.run(
        ["/bin/sh", "-c", text, script, "configure"],
        env={**os.environ, "PATH": f"{hosts.cluster.path}:{os.environ['PATH']}"},
        capture_output=True,
        text=True,
        check=False,
    )


@pytest.mark.parametrize("script", ["debian/failoverd.postinst", "needrestart/failoverd.service"])
def test_an_upgrade_switches_the_program_and_applies_no_edit(hosts, script):
    """Fault 55: the file has an edit that a push has refused."""
    alpha = hosts.start().alpha
    before = in_use(alpha)
    for command in "/no/such/program", "'unclosed":
        worker, edited = alpha.worker, hosts.edit(alpha, (hosts.app, command))
        if command.startswith("/"):
            assert "nothing was changed on any member" in hosts.push(REFUSED)
        said(run_script_of_package(hosts, script))
        assert alpha.worker != worker and in_use(alpha) == before and hosts.is_undisturbed()
        assert alpha.places["config"].read_text() == edited

    worker = alpha.worker
    (alpha.path / "failoverd.ini.applied").unlink()
    assert "has no copy" in run_script_of_package(hosts, script).stderr
    assert alpha.worker == worker


# --- by resources, not by the names of roles


def test_no_edit_leaves_a_resource_down_that_was_up(hosts):
    """Fault 55: the role has another name in the new file."""
    idle = f"[role idle]\nnodes = alpha\nresources = nap\n[resource nap]\ntype = process\n{USER}"
    alpha = hosts.start(("[resource app]", f"{idle}command = /bin/sleep 99\n[resource app]")).alpha
    said(alpha.ask("stop", "idle"))
    said(alpha.ask("drain", "beta"))
    said(alpha.ask("drain", "--keep-roles", "alpha"))
    web = "[role web]\nnodes = alpha, beta\nresources = app\n"
    for reason, *changes in (
        ("role web would be stopped: no node can take the role", RENAME),
        ("`failoverd stop idle`", (web, ""), ("= nap", "= nap, app")),
        ("/no/such/program", (hosts.app, "/no/such/program")),
    ):
        hosts.edit(alpha, *changes)
        assert reason in hosts.push(REFUSED)
        assert reason in reload(alpha, expected=REFUSED)
    assert hosts.is_undisturbed()


def test_a_push_is_undone_if_a_resource_fails_in_a_renamed_role(hosts):
    alpha = hosts.start().alpha
    hosts.edit(alpha, RENAME, (hosts.app, "/bin/false"))
    text = hosts.push(REFUSED)
    assert "role shop failed" in text and "the roles are up again" in text
    assert role(alpha, "web")["phase"] == "up"


def test_a_rename_in_cluster_maintenance_ends_with_the_role_up_or_is_refused(hosts):
    alpha = hosts.start().alpha
    said(alpha.ask("maintenance", "--cluster"))
    hosts.edit(alpha, RENAME)
    hosts.push()
    assert (role(alpha, "shop")["owner"], role(alpha, "shop")["phase"]) == ("alpha", "up")
    said(alpha.ask("move", "shop", "beta", "--wait"))
    for changes in [], [("[role web]", "[role till]"), ("alpha, beta", "alpha")]:
        hosts.edit(alpha, *changes)
        assert "while the cluster is in maintenance" in hosts.push(REFUSED)


@pytest.mark.parametrize("way", ["push", "start"])
def test_a_stopped_role_stays_stopped_under_a_new_name(hosts, way):
    """Fault 55: the command was given for the old name."""
    members = hosts.start().cluster.members
    said(hosts.alpha.ask("stop", "web"))
    until(lambda: all(role(one, "web")["wanted"] == "stopped" for one in members), "all know it")
    for member in members:
        hosts.edit(member, RENAME)
    if way == "push":
        hosts.push()
    else:
        assert [member.end() for member in members] == [DONE] * 3
        hosts.cluster.start()
    hosts.cluster.settle()
    assert {role(member, "shop")["wanted"] for member in members} == {"stopped"}
    assert len(hosts.starts()) == 1
    said(hosts.alpha.ask("start", "shop"))
    until(lambda: role(hosts.alpha, "shop")["phase"] == "up", "shop starts on request")

    hosts.edit(hosts.alpha)
    assert "`failoverd stop web`" in hosts.push(REFUSED)


def test_a_push_keeps_a_renamed_role_stopped_on_members_whose_daemons_are_down(hosts):
    alpha, *others = hosts.start().cluster.members
    said(alpha.ask("stop", "web"))
    until(lambda: all(role(one, "web")["wanted"] == "stopped" for one in others), "all know it")
    assert [member.end() for member in others] == [DONE] * 2
    hosts.edit(alpha, RENAME)
    hosts.push()
    alpha.end()  # or it would tell the others
    for member in others:
        assert role(member.start().ready(), "shop")["wanted"] == "stopped"
