# SPDX-License-Identifier: Apache-2.0
"""`failoverd roll`: one member after the other, and on from there after an interruption."""

import json
import signal
import subprocess

import pytest

from lab import Role, boottime, paths

VIP = "10.77.0.100/24"
#: Says whose turn it is; while the file `hold` is there it does not end.
COMMAND = 'echo "$1" >> "$0/seen"; while test -e "$0/hold"; do sleep 0.02; done'


class Roll:
    """The same command line on one host, as often as a test types it."""

    def __init__(self, cluster, directory, host="alpha"):
        self.cluster, self.directory, self.host = cluster, directory, host
        self.file = cluster.members[host].directory / "state" / "roll"
        self.process = None
        self.options = []

    def words(self, command=COMMAND):
        return [
            str(paths.FAILOVERD),
            "roll",
            *self.cluster.members[self.host].options("state-dir", "run-dir"),
            *self.options,
            "--",
            "/bin/sh",
            "-c",
            command,
            str(self.directory),
            "%m",
        ]

    def begin(self, command=COMMAND):
        self.process = subprocess.Popen(
            self.words(command), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )

    def finish(self, command=COMMAND):
        """(exit code, what it printed)"""
        done = subprocess.run(
            self.words(command), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
        )
        return done.returncode, done.stdout

    def turn(self):
        """(whose it is, how far it has come)"""
        try:
            progress = json.loads(self.file.read_text())
        except FileNotFoundError:
            return None, None
        return progress["turn"], progress["step"]

    def kill_in(self, member, step):
        """Waits until the turn of this member is there, and kills the roll at once."""
        self.cluster.wait_for(
            lambda: self.turn() == (member, step), f"the turn of {member}: {step}", 40
        )
        self.process.kill()
        assert self.process.wait() == -signal.SIGKILL

    def wait_for_command(self):
        self.cluster.wait_for((self.directory / "seen").exists, "the command runs")

    def seen(self):
        return (self.directory / "seen").read_text().split()

    def hold(self, is_held):
        if is_held:
            (self.directory / "hold").touch()
        else:
            (self.directory / "hold").unlink()

    def assert_over(self):
        assert not self.file.exists()
        status = self.cluster.status("alpha").json
        assert [m["name"] for m in status["members"] if m["paused"]] == []


@pytest.fixture
def roll(make, tmp_path):
    """Three nodes; the role takes a second to stop."""
    slow = {"type": "script", "start": "/bin/true", "stop": "/bin/sleep 1", "status": "/bin/true"}
    cluster = make(nodes=3, witnesses=0, roles=[Role("web", VIP, resources={"slow": slow})]).boot()
    return Roll(cluster, tmp_path)


def test_a_roll_takes_one_member_after_the_other_without_an_outage(make, tmp_path):
    """The command upgrades nothing here, but it sees who is drained."""
    cluster = make(nodes=3, witnesses=0, roles=[Role("web", VIP)]).boot()
    since = boottime()
    roll = Roll(cluster, tmp_path)

    code, text = roll.finish()

    assert code == 0, text
    assert roll.seen() == ["beta", "gamma", "alpha"]
    roll.assert_over()
    cluster.assert_handed_over("web", since)


def test_a_roll_that_was_killed_continues_where_it_was(roll):
    """Killed while the command runs, while all members are to be well, and during a drain."""
    roll.hold(True)
    roll.begin()
    roll.wait_for_command()
    roll.kill_in("beta", "command")
    roll.hold(False)
    roll.begin()
    roll.kill_in("beta", "settle")
    assert roll.seen() == ["beta", "beta"]
    roll.begin()
    roll.kill_in("alpha", "drain")
    assert roll.seen() == ["beta", "beta", "gamma"]

    code, text = roll.finish()

    assert code == 0, text
    assert "continuing: beta, gamma are done" in text
    assert roll.seen() == ["beta", "beta", "gamma", "alpha"]
    roll.assert_over()


def test_another_command_starts_over(roll):
    """So does a file that is none; a second roll beside the first is refused."""
    roll.hold(True)
    roll.begin()
    roll.wait_for_command()
    for roll.options in ["--dry-run"], []:
        code, text = roll.finish()
        assert code == 1 and "another `failoverd roll` is running on this host" in text, text
    roll.kill_in("beta", "command")
    roll.hold(False)

    code, text = roll.finish(f'test "$1" = beta && exit 3; {COMMAND}')

    assert code == 1
    assert "the interrupted roll had a different command or different members" in text
    assert "may have left beta paused" in text and "exit code 3" in text
    roll.file.write_text("{")
    code, text = roll.finish()
    assert code == 0 and "the progress file is damaged" in text, text
    assert roll.seen() == ["beta", "beta", "gamma", "alpha"]


def test_a_roll_continues_after_the_reboot_of_its_own_host(roll):
    """The command reboots each host. That of alpha, where the roll runs, ends the roll with it."""
    cluster, alpha = roll.cluster, roll.cluster.members["alpha"]
    command = f'{COMMAND}; test "$1" != alpha || sleep 1000'
    first = alpha.host.start("roll", roll.words(command))
    cluster.wait_for(
        lambda: (roll.directory / "seen").exists() and "alpha" in roll.seen(),
        "the turn of alpha",
        60,
    )
    assert "run the same `failoverd roll` again" in first.text()
    cluster.power_off("alpha")
    cluster.power_on("alpha", start=False)
    boot = roll.directory / "boot_id"
    boot.write_text("11111111-2222-4333-8444-555555555555\n")
    cluster.inside("alpha", ["mount", "--bind", boot, "/proc/sys/kernel/random/boot_id"])
    cluster.start("alpha")
    cluster.wait_for(lambda: cluster.status("alpha"), "the daemon of alpha answers")

    again = alpha.host.start("roll", roll.words(command))

    assert again.wait_end(40) == 0, again.text()
    assert "this host was rebooted while the roll's command ran" in again.text()
    assert roll.seen() == ["beta", "gamma", "alpha"]
    roll.assert_over()


def test_no_command_runs_while_another_member_is_gone_or_paused(roll):
    """It may reboot its host, and the cluster would lose two at once: another roll, from another
    host, works on one, or one fails while the next is drained."""
    cluster = roll.cluster
    cluster.must("beta", "drain", "--keep-roles", "gamma")
    code, text = roll.finish()
    assert code == 1 and "gamma is paused" in text, text
    assert not (roll.directory / "seen").exists()
    cluster.must("beta", "resume", "gamma")

    roll.begin()

    cluster.wait_for(lambda: roll.turn()[0] == "alpha", "the turn of alpha", 40)
    cluster.power_off("gamma")
    text = roll.process.communicate(timeout=40)[0]
    assert roll.process.returncode == 1, text
    assert "gamma is silent" in text or "gamma does not answer" in text, text
    assert roll.seen() == ["beta", "gamma"]


def test_a_roll_stops_at_the_first_node_that_its_command_has_broken(make, tmp_path):
    """A standby does not run the program, so all members stay well without it."""
    program = tmp_path / "program"
    program.symlink_to("/bin/sleep")
    app = {"type": "process", "command": f"{program} 1000"}
    cluster = make(nodes=3, witnesses=0, roles=[Role("web", VIP, resources={"app": app})]).boot()
    roll = Roll(cluster, tmp_path)
    roll.options = ["--timeout", "10s"]

    code, text = roll.finish(f'rm -f "$0/program"; {COMMAND}')

    assert code == 1 and f"beta did not pass its check: app command: {program}" in text, text
    assert "beta stays paused" in text and roll.seen() == ["beta"]


#: Fails if another one runs; takes long enough to meet it.
ALONE = (
    'mkdir "$0/busy" || { echo "$1" >> "$0/met"; exit 9; }; sleep 1; rmdir "$0/busy"; ' + COMMAND
)


def test_of_two_rolls_that_begin_together_one_ends(make, tmp_path):
    """Else one would work on a node and the other on the witness, and the majority be lost."""
    cluster = make(roles=[Role("web", VIP)]).boot()
    rolls = [Roll(cluster, tmp_path, host) for host in ("alpha", "beta")]
    for roll in rolls:
        roll.begin(ALONE)

    first, second = [roll.process.communicate(timeout=90)[0] for roll in rolls]

    assert not (tmp_path / "met").exists(), first + second
    assert [roll.process.returncode for roll in rolls] == [0, 1], first + second
    assert "another roll is running on alpha" in second
    assert sorted(rolls[0].seen()) == ["alpha", "beta", "w1"]
    rolls[0].assert_over()


def test_a_roll_is_refused_while_another_host_rolls_and_not_after_its_end(roll, tmp_path):
    """It dies with its process, and nothing has to be cleaned up."""
    roll.hold(True)
    roll.begin()
    roll.wait_for_command()
    (tmp_path / "other").mkdir()
    other = Roll(roll.cluster, tmp_path / "other", "gamma")
    code, text = other.finish()
    assert code == 1 and "another roll is running on alpha" in text, text
    assert not other.file.exists(), "it has not begun"
    roll.kill_in("beta", "command")
    roll.hold(False)
    other.options = ["--without", "alfa"]
    assert other.finish()[0] == 1

    other.options = ["--without", "alpha"]
    code, text = other.finish()

    assert code == 0, text
    assert other.seen() == ["beta", "gamma"]
