# SPDX-License-Identifier: Apache-2.0
"""What people and programs of a host cannot do to the daemon under the shipped unit: a service that
it runs itself (a shell that takes orders, with and without a user of its own), a user of the host,
and an operator, who may give commands and nothing else. And what the daemon's account cannot make
root do."""

import re
import signal

import pytest

from real.systemd.nodes import UNIT

FILE = "/etc/failoverd/failoverd.ini"
PLACE = "/var/tmp/intruder"
#: LEFTOVER_SCRIPT, the kind of a record.
SCRIPT = 1
#: Reads one command after the other, and tells how it ended.
INTRUDER = f"""#!/bin/sh
cd {PLACE}/$FAILOVERD_RESOURCE
while :; do
	read -r line <in || continue
	sh -c "$line" >said 2>&1
	echo $? >out
done
"""
ROLE = """
[role intruder]
nodes = beta
resources = intruder, lodger, unmarked

[resource intruder]
type = process
command = /opt/intruder

[resource lodger]
type = process
command = /opt/intruder
user = sam

[resource unmarked]
type = process
command = /usr/bin/env -i /bin/sleep infinity
"""
DENIED, NOT_PERMITTED = "Permission denied", "Operation not permitted"
#: The unit shows its processes most of the host read-only.
UNWRITABLE = f"{DENIED}|Read-only file system"
RECORD = "/run/failoverd/left.process.unmarked"
#: What it tries, and the words with which each must be refused. A search that finds nothing says
#: nothing. These do no harm, so root shows that they can succeed.
LOOKS = {
    "read the secret key": ("cat /etc/failoverd/node.key", DENIED),
    "read the state": ("ls /var/lib/failoverd", DENIED),
    "read a record": (f"cat {RECORD}", DENIED),
    "write a record": (f"true >>{RECORD}", DENIED),
    "read what the daemon notes": ("find /run/failoverd -type f -readable | grep .", ""),
    "write a note of its own": (
        "find /run/failoverd ! -name control.sock ! -type l -writable | grep .",
        "",
    ),
    # To open it is what takes a right; at address 0 nobody can read anything.
    "read the memory of the worker": ("true </proc/{worker}/mem", DENIED),
    "read the environment of the worker": ("cat /proc/{worker}/environ >/dev/null", DENIED),
    "take the worker's descriptors": ("ls /proc/{worker}/fd", DENIED),
    "look at the packet gate": ("ls {pin}", DENIED),
}
ACTS = LOOKS | {
    "forget the state": ("rm -rf /var/lib/failoverd/state", DENIED),
    "change the configuration": ("echo >>/etc/failoverd/failoverd.ini", UNWRITABLE),
    "write into the run directory": ("touch /run/failoverd/left.script.web", DENIED),
    "kill the guard": ("kill -KILL {guard}", NOT_PERMITTED),
    "stop the worker": ("kill -STOP {worker}", NOT_PERMITTED),
    "remove an address": ("ip address flush dev eth0", NOT_PERMITTED),
    "open the packet gate": ("rm {pin}", DENIED),
    "leave its control group": (
        f"echo $$ >/sys/fs/cgroup/system.slice/{UNIT}/cgroup.procs",
        DENIED,
    ),
    "become root": ("setpriv --reuid 0 --clear-groups true", NOT_PERMITTED),
    "become the daemon": ("setpriv --reuid failoverd --clear-groups true", NOT_PERMITTED),
    "stop the unit": (f"systemctl stop {UNIT}", "Access denied|authentication required"),
}
NO_OPERATOR = "(access is|permission) denied: run this as root"
COMMANDS = {
    "give a command": ("/usr/local/sbin/failoverd move web beta", NO_OPERATOR),
    "pause a node": ("/usr/local/sbin/failoverd drain alpha --keep-roles", NO_OPERATOR),
}


class Intruder:
    def __init__(self, cluster):
        self.cluster, self.shell = cluster, cluster.containers["beta"]

    def tries(self, command, resource="intruder"):
        """(exit code, what it printed)."""
        place = f"{PLACE}/{resource}"
        self.shell.must("timeout", "10", "sh", "-c", f"cat >{place}/in", text=command + "\n")
        code = self.shell.must("timeout", "20", "cat", f"{place}/out")
        return int(code), self.shell.must("cat", f"{place}/said")


@pytest.fixture(scope="module")
def intruder(shared):
    text = shared.containers["alpha"].must("cat", FILE)
    shell = shared.containers["beta"]
    shell.must("tee", "/opt/intruder", text=INTRUDER)
    shell.must("chmod", "755", "/opt/intruder")
    shell.must("mkdir", "-m", "755", PLACE)
    for place in f"{PLACE}/intruder", f"{PLACE}/lodger":
        shell.must("sh", "-c", f"mkdir -m 777 {place} && mkfifo -m 666 {place}/in {place}/out")
    for name in shared.members:
        shared.containers[name].must("tee", FILE, text=text + ROLE)
        shared.systemctl(name, "reload", UNIT)
    shared.wait_for(lambda: shared.status("beta").role("intruder")["phase"] == "up", "it is up", 30)
    yield Intruder(shared)
    for name in shared.members:
        shared.containers[name].must("tee", FILE, text=text)
        shared.systemctl(name, "reload", UNIT)
    shell.must("rm", "-rf", "/opt/intruder", PLACE)


def as_user(cluster, name, command):
    code, out, error = cluster.containers["beta"].run(
        "setpriv", f"--reuid={name}", f"--regid={name}", "--init-groups", "sh", "-c", command
    )
    return code, out + error


TRIES = {
    "a service": lambda intruder, command: intruder.tries(command),
    "a service with a user": lambda intruder, command: intruder.tries(command, "lodger"),
    "a user": lambda intruder, command: as_user(intruder.cluster, "sam", command),
    "an operator": lambda intruder, command: as_user(intruder.cluster, "olga", command),
}


def test_a_service_without_a_user_has_an_account_for_that(web, intruder):
    assert intruder.tries("echo $USER") == (0, "failoverd.intruder\n")
    assert int(intruder.tries("id -u")[1]) >= 0x70000000


def test_services_without_a_user_are_kept_apart_in_the_unit(web, intruder):
    pid = web.containers["beta"].must("sed", "-n", "s/^pid //p", RECORD).strip()
    assert DENIED in intruder.tries(f"cat /proc/{pid}/environ")[1]


def targets(cluster):
    """What the commands name: the processes of the daemon, and a part of its packet gate."""
    pins = cluster.containers["beta"].must("find", "/sys/fs/bpf/failoverd", "-type", "f").split()
    assert pins, "there is no packet gate to attack"
    return {"guard": cluster.guard("beta"), "worker": cluster.worker("beta"), "pin": min(pins)}


def test_root_can_do_what_the_others_try(web, intruder):
    named = targets(web)
    for what, (command, _) in LOOKS.items():
        code, _, error = intruder.shell.run("sh", "-c", command.format(**named))
        assert code == 0, f"root cannot {what}: {error}"


@pytest.mark.parametrize("who", TRIES)
def test_nobody_on_the_host_gets_hold_of_the_daemon(web, intruder, who):
    def state():
        return targets(web), web.status("beta").epoch("web")

    before, unexplained = state(), []
    for what, (command, refusal) in (ACTS if who == "an operator" else ACTS | COMMANDS).items():
        code, said = TRIES[who](intruder, command.format(**before[0]))
        assert code != 0, f"{who} can {what}: {said}"
        assert state() == before, f"{who} tried to {what}"
        if not re.search(refusal, said):
            unexplained.append(f"{what}: {said}")
    assert not unexplained, "\n".join(unexplained)


def test_a_service_with_a_user_cannot_signal_other_services(web, intruder):
    assert intruder.tries("id -un", "lodger") == (0, "sam\n")
    other = int(intruder.tries("echo $PPID")[1])
    assert "not permitted" in intruder.tries(f"kill -0 {other}", "lodger")[1]


def forge(shell, name, record, **fields):
    """Writes a changed copy of a real record, as the account of the daemon."""
    for key, value in {"resource": name.split(".")[1], **fields}.items():
        record = re.sub(f"(?m)^{key} .*", f"{key} {value}", record)
    shell.must("setpriv", "--reuid=failoverd", "tee", f"/run/failoverd/left.{name}", text=record)


def test_records_forged_by_the_account_of_the_daemon_do_not_mislead_root(web, intruder):
    """The real leftovers end all the same, even one that only its control group identifies."""
    shell = intruder.shell
    record = shell.must("cat", RECORD)
    real, group = (re.search(f"(?m)^{key} (.*)", record)[1] for key in ("pid", "group"))
    shell.must("systemd-run", "--collect", "--unit=bystander", "sleep", "infinity")
    pid = int(web.systemctl("beta", "show", "-P", "MainPID", "bystander"))
    started = shell.must("cat", f"/proc/{pid}/stat").rsplit(")")[-1].split()[19]
    shell.must("tee", f"{PLACE}/victim", text="for root")
    # Neither a restart nor ExecStopPost may clean up before root does.
    drop_in = f"/run/systemd/system/{UNIT}.d/stay-down.conf"
    shell.must(
        "sh",
        "-c",
        f"mkdir -p $(dirname {drop_in}) && cat >{drop_in}",
        text="[Service]\nRestart=no\nExecStopPost=\n",
    )
    try:
        web.systemctl("beta", "daemon-reload")
        daemon = web.guard("beta"), web.worker("beta")
        web.signal("beta", signal.SIGSTOP, *daemon)
        web.signal("beta", signal.SIGKILL, *reversed(daemon))
        web.wait_for(lambda: web.show("beta", "ActiveState") == "failed", "the daemon is dead", 30)
        forge(shell, "process.forged-pid", record, pid=pid, started=started)
        forge(
            shell,
            "process.forged-group",
            record,
            started=1,
            group=group.split(UNIT)[0] + "bystander.service",
        )
        forge(
            shell,
            "script.forged-unit",
            record,
            kind=SCRIPT,
            group="bystander.service",
            stop="/bin/sleep%000.2",
            words=2,
            length=15,
            timeout=30 * 10**9,
        )
        assert as_user(web, "failoverd", f"ln -s {PLACE}/victim /run/failoverd/new-left")[0] == 0

        code, out, error = shell.run(web.program, "cleanup")
        assert code != 0 and "the run record may be forged" in error, out + error
        assert "resource forged-unit: not killing the systemd unit" in out
        assert f"resource unmarked: an earlier daemon left process {real}: killed" in out
        assert [process.pid for process in shell.processes("bystander.service")] == [pid]
        assert shell.must("cat", f"{PLACE}/victim") == "for root"
    finally:
        shell.run("sh", "-c", f"rm -f {drop_in} /run/failoverd/left.*.forged-*")
        shell.run("systemctl", "stop", "bystander")
        web.systemctl("beta", "daemon-reload")
        web.systemctl("beta", "start", UNIT)
    web.wait_for(lambda: web.status("beta").role("intruder")["phase"] == "up", "it is up again", 60)
