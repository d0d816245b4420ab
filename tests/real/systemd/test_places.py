# SPDX-License-Identifier: Apache-2.0
"""The unit on hosts that lack something: it starts, without a restart, and says what is missing.
And commands that root types between two starts of it."""

import re

import pytest

from lab import commands
from real.systemd.nodes import PROGRAM, UNIT

#: What a kernel without a BPF file system shows: no /sys/fs/bpf. The control groups stay.
HIDE = """set -e
mkdir -p /run/kept
mount --rbind /sys/fs/cgroup /run/kept
mount -t tmpfs tmpfs /sys/fs
mkdir /sys/fs/cgroup
mount --rbind /run/kept /sys/fs/cgroup
mount -o remount,ro /sys/fs
"""
SHOW = """umount -l /sys/fs/cgroup && umount -l /sys/fs && umount -l /run/kept && rmdir /run/kept"""


def restart(web, name):
    web.systemctl(name, "reset-failed", UNIT)
    web.systemctl(name, "restart", UNIT)
    web.wait_active(name)
    assert web.show(name, "NRestarts") == "0"


def test_the_unit_starts_without_a_bpf_file_system_and_says_so(web):
    shell = web.containers["beta"]
    shell.must("sh", "-c", HIDE)
    try:
        restart(web, "beta")
        code, out, _ = web.command("beta", "check")
        assert code == 0, out
        assert "warning  gate: this kernel has no BPF file system (/sys/fs/bpf:" in out
    finally:
        shell.must("sh", "-c", SHOW)
    restart(web, "beta")
    assert "ok       gate:" in web.command("beta", "check")[1]


@pytest.mark.parametrize("place", ["/var/tmp", "/run/failoverd-bpf", "/run/failoverd"])
def test_the_unit_starts_where_a_directory_is_missing(web, place):
    shell = web.containers["beta"]
    web.systemctl("beta", "stop", UNIT)
    there = shell.run("test", "-e", place)[0] == 0
    if there:
        shell.must("mv", place, place + ".away")
    try:
        restart(web, "beta")
    finally:
        web.systemctl("beta", "stop", UNIT)
        if there:
            shell.run("rm", "-rf", place)
            shell.must("mv", place + ".away", place)
    restart(web, "beta")


def test_the_unit_starts_where_the_settings_of_the_kernel_are_read_only(web):
    shell = web.containers["beta"]
    shell.must("mount", "-o", "bind,ro", "/proc/sys", "/proc/sys")
    try:
        restart(web, "beta")
    finally:
        shell.must("umount", "/proc/sys")


def test_the_key_may_be_a_credential_that_only_root_can_read(web):
    shell, place = web.containers["beta"], "/etc/systemd/system/failoverd.service.d"
    shell.must("cp", "/usr/local/share/failoverd/drop-ins/credential.conf", place)
    shell.must("chmod", "600", "/etc/failoverd/node.key")
    try:
        web.systemctl("beta", "daemon-reload")
        restart(web, "beta")
        web.systemctl("beta", "reload", UNIT)
        web.wait_active("beta")
        code, out, err = web.command("beta", "check")
        assert code == 0, out + err
        # A busy member answers with what it found for an earlier test until its new check ends.
        web.wait_for(
            lambda: web.command("beta", "check", "--all")[0] == 0,
            lambda: web.command("beta", "check", "--all")[1],
            60,
        )
    finally:
        shell.must("chmod", "640", "/etc/failoverd/node.key")
        shell.must("rm", place + "/credential.conf")
        web.systemctl("beta", "daemon-reload")
    restart(web, "beta")


USAGE = 2
CONFIGURATION = "/etc/failoverd/failoverd.ini"
#: Typed while the unit is stopped, with a start after each.
COMMANDS = [
    ("check",),
    ("status",),
    ("status", "--json"),
    ("version",),
    ("help",),
    ("cleanup", "--expired"),
    ("cleanup",),
    ("reload",),
    ("move", "web", "beta"),
    ("stop", "web"),
    ("start", "web"),
    ("drain", "beta", "--keep-roles"),
    ("resume", "beta"),
    ("keygen", "--out", "/var/lib/failoverd/another.key"),
    ("run",),
]
#: Likewise, with one start after all: they only read, or ask a daemon.
READERS = [
    "quorum",
    "history",
    "history --all",
    "why web",
    "drain beta",
    "clear web",
    "status web",
    "maintenance web --for 1s",
    "what-if alpha",
    "maintenance --cluster --for 1s",
    "maintenance --cluster --end",
    "restart app",
    "am-i web",
    "standby",
    "key show",
    "config polkit",
    "internal unit status failoverd",
    "internal probe tcp 127.0.0.1:9",
    "replay",
    "seed web alpha",
    "rebuild web beta --force",
    "replay --audit",
    "internal dns stop a.example.org 10.0.0.1 --server 127.0.0.1",
    "internal complete -- sta",
    "internal spn HTTP/a.example.org /dev/null",
    "force-quorum --voters alpha --reason none",
    "internal health-port try 59999",
    "import keepalived /dev/null",
    "import wsfc /dev/null",
    "bundle /root/made/stopped.tar",
]
STAGE = (
    f"sed 's/sleep infinity/sleep 7777/' {CONFIGURATION} >/root/made/new.ini\n"
    "digest=$(b2sum -l 256 /root/made/new.ini | cut -c-16)\n"
    "failoverd internal receive $digest </root/made/new.ini\n"
)
#: Typed while it runs, and each succeeds: they write files, or may. `config push` types `receive`
#: and `switch` on each member.
WRITERS = {
    "key rotate": "failoverd key rotate\n"
    "runuser -u failoverd -- test -r /etc/failoverd/node.key.new",
    "config push": STAGE + "failoverd internal switch $digest",
    "config rollback": STAGE + "failoverd internal switch $digest\nfailoverd config rollback",
    "bundle": "failoverd bundle /root/made/running.tar",
    "witness init": "install -d -o failoverd-store /srv/failoverd-witness\n"
    "failoverd witness init /srv/failoverd-witness",
    "rehearse": "failoverd rehearse web --stay 100ms",
    "roll": "failoverd roll -- true",
}
EXCUSED = {
    **dict.fromkeys(["init", "invite", "join"], "test_readme.py types it before the unit starts"),
    "service": "for Windows",
    "web": "test_readme.py starts it under a unit of its own",
}


def tried():
    words = {words[0] for words in COMMANDS} | {line.split()[0] for line in READERS}
    return words | set(re.findall(r"\bfailoverd ([a-z][\w-]*)", "\n".join(WRITERS.values())))


COMMANDS += [tuple(line.split()) for line in commands.others(tried() | set(EXCUSED))]


def test_every_command_is_tried_or_excused():
    assert tried() | set(EXCUSED) == commands.listed()
    assert not tried() & set(EXCUSED)


@pytest.mark.parametrize("words", COMMANDS, ids=" ".join)
def test_the_unit_starts_after_root_typed_this_while_it_was_stopped(web, words):
    shell = web.containers["beta"]
    web.systemctl("beta", "stop", UNIT)
    assert shell.run("timeout", "3", PROGRAM, *words)[0] != USAGE
    restart(web, "beta")
    shell.run("rm", "-f", "/var/lib/failoverd/another.key")


@pytest.fixture
def beta(web):
    """Other tests get its files back, however this one ends."""
    shell = web.containers["beta"]
    shell.must("sh", "-ec", "mkdir /root/made; cp -a /etc/failoverd /root/made/before")
    yield shell
    shell.must(
        "sh",
        "-ec",
        "find /etc/failoverd -mindepth 1 -delete\n"
        "cp -a /root/made/before/. /etc/failoverd\nrm -rf /root/made /srv/failoverd-witness",
    )
    restart(web, "beta")


def closed_to_the_daemon(shell):
    """What root has left in its directories, and it cannot read. It makes the permits itself."""
    return shell.must(
        "runuser",
        "-u",
        "failoverd",
        "--",
        "env",
        "-C",
        "/",
        "find",
        "/var/lib/failoverd",
        "/run/failoverd",
        "-user",
        "root",
        "!",
        "-readable",
        "!",
        "-path",
        "/run/failoverd/permits",
    )


def test_the_unit_starts_after_root_typed_all_that_only_reads(web, beta):
    web.systemctl("beta", "stop", UNIT)
    for line in READERS:
        code, out, err = beta.run(PROGRAM, *line.split())
        assert code != USAGE, (line, out, err)
        assert closed_to_the_daemon(beta) == "", line
    restart(web, "beta")


@pytest.mark.parametrize("script", WRITERS.values(), ids=WRITERS)
def test_the_unit_starts_again_after_root_typed_this_while_it_ran(web, beta, script):
    beta.must("sh", "-ec", "umask 077\n" + script)
    assert closed_to_the_daemon(beta) == ""
    restart(web, "beta")
