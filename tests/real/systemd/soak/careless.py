# SPDX-License-Identifier: Apache-2.0
"""The steps of the soak in which an operator who has read no warning is at work.

The operator harms one member at a time, so no acknowledged commit may be lost, and the cluster has
to recover once the mistake is undone. tests/simulated/sim/careless.c also harms several members at
once.
"""

from real.systemd.soak.machines import PATIENCE, STATE, WEB
from real.systemd.nodes import UNIT
from real.systemd.nodes.database import HOME, ROLE

#: These steps are grouped as in test_soak.py, by the daemons that they may stop.
OPENING = ("reinstall_witness", "restore_witness")
ENDING = (
    "reinstall_primary",
    "reinstall_replica",
    "restore_state",
    "restore_primary",
    "restore_replica",
    "restart_with_join",
    "edit_one_file",
    "mistype_one_file",
)
SPARING = ("start_by_hand", "stop_by_hand", "promote_by_hand", "repeat_setup", "wrong_order")
CONFIGURATION = "/etc/failoverd/failoverd.ini"
#: Changes the `stop_timeout` of app to another value. A second run changes it back.
EDIT = f"sed -i 's/= 10s$/= 11s/; t; s/= 11s$/= 10s/' {CONFIGURATION}"
#: The audit would find the events of a restored recording twice.
BACK_UP_STATE = f"tar -C / --exclude='recording*' -cf /root/state.tar {STATE} || [ $? = 1 ]"
RESTORE_STATE = f"rm -r /{STATE}; tar -C / -xf /root/state.tar"
#: Commands that make sense only in a certain order. The program may refuse each of them.
COMMANDS = (
    *(f"drain {node} --timeout 10s" for node in ("alpha", "beta")),
    *(f"resume {node}" for node in ("alpha", "beta")),
    *(
        words.format(role)
        for role in (ROLE, WEB)
        for words in (
            "stop {}",
            "start {}",
            "move {} alpha",
            "move {} beta",
            "clear {}",
            "maintenance {}",
            "maintenance {} --end",
        )
    ),
)
#: Exit codes of a command that has crashed, or that the program did not understand.
MISUNDERSTOOD = (2, *range(-64, 0), *range(126, 256))


class Careless:
    """A part of the class Soak."""

    def back_up_states(self):
        for name in self.cluster.members:
            self.cluster.shell(name, BACK_UP_STATE)

    def delete_kept(self, node):
        self.cluster.shell(node, f"find /{HOME} -name '*.kept-*' -prune -exec rm -r {{}} +")

    def restart_after(self, name, script):
        self.cluster.systemctl(name, "stop", UNIT, timeout=PATIENCE)
        self.cluster.shell(name, script)
        self.cluster.systemctl(name, "start", UNIT, timeout=PATIENCE)

    def wait_reported(self, name, words):
        def text():
            return " ".join(self.cluster.command(name, "status")[1].split())

        self.cluster.wait_for(
            lambda: self.cluster.pass_time(0.5) or words in text(),
            lambda: f"'{words}' in: {text()}",
            PATIENCE,
        )

    # reinstalled hosts

    def reinstall(self, name):
        self.cluster.power_off(name)
        self.writes_go_on()
        self.cluster.reinstall(name)
        self.cluster.power_on(name)

    def reinstall_witness(self):
        self.reinstall(self.cluster.witness)

    def reinstall_primary(self):
        self.reinstall(self.victim)
        self.wait_well()
        self.delete_kept(self.victim)  # the empty database of the distribution

    reinstall_replica = reinstall_primary

    # restored backups, always without --join

    def restore(self, name, script):
        self.cluster.systemctl(name, "stop", UNIT, timeout=PATIENCE)
        if RESTORE_STATE in script:
            self.cluster.keep_last_recording(name)
        self.restart_after(name, script)
        self.writes_go_on()

    def restore_witness(self):
        self.restore(self.cluster.witness, RESTORE_STATE)

    def restore_state(self):
        self.restore(self.victim, RESTORE_STATE)

    def restore_primary(self):
        """Restores the last backup of the database, and in half of the cases the state too."""
        script = f"runuser -u postgres -- {self.cluster.tool} --delta restore\n"
        self.restore(self.victim, script + self.dice.choice(["", RESTORE_STATE]))

    restore_replica = restore_primary

    def restart_with_join(self):
        self.restart_after(self.victim, f"touch /{STATE}/join")

    # edits of one member's file

    def edit_one_file(self):
        self.restart_after(self.victim, EDIT)
        self.wait_reported(self.spared, "different configuration")
        self.writes_go_on()
        self.restart_after(self.victim, EDIT)

    def mistype_one_file(self):
        self.restart_after(self.victim, f"echo '[nonsense]' >>{CONFIGURATION}")
        self.wait_reported(self.victim, "refused")
        self.writes_go_on()
        self.restart_after(self.victim, f"sed -i '$d' {CONFIGURATION}")

    # services

    def start_by_hand(self):
        """The daemon has to stop the second nginx. Debian's unit must not disturb PostgreSQL."""
        node = self.other(self.web)
        self.cluster.containers[node].run("systemctl", "start", "nginx")
        self.cluster.wait_for(
            lambda: self.cluster.containers[node].run("pgrep", "-x", "nginx|beacon")[0] == 1,
            f"nginx is stopped on {node}",
            PATIENCE,
        )
        self.cluster.excuse("nginx", node)
        for name in self.cluster.nodes:
            unit = f"postgresql@{self.cluster.version}-main"
            self.cluster.containers[name].run("systemctl", "start", unit)
        self.writes_go_on()

    def stop_by_hand(self):
        self.cluster.systemctl(self.web, "stop", "nginx")
        self.cluster.run_script(
            self.either(), f"{self.cluster.bin}/pg_ctl -WD {self.cluster.data} stop"
        )
        self.writes_go_on()

    def promote_by_hand(self):
        self.delete_kept(self.replica)
        self.cluster.run_script(self.replica, "psql -c 'SELECT pg_promote(false)'")
        disk = self.cluster.members[self.replica].directory / "disk"
        self.cluster.wait_for(lambda: any(disk.glob("*/main.kept-*")), "data is kept", PATIENCE)
        self.writes_go_on(self.primary)
        self.wait_well()
        self.delete_kept(self.replica)

    # commands

    def repeat_setup(self):
        """Runs the commands of the first day again, and others that need a stopped daemon."""
        for name in self.cluster.nodes:
            for words in f"seed {ROLE} {self.replica}", f"rebuild {ROLE} {self.primary}", "run":
                code, out, err = self.cluster.command(name, *words.split(), timeout=PATIENCE)
                assert code not in MISUNDERSTOOD, f"{words}: {code}: {out}{err}"
            self.cluster.command(name, "cleanup", timeout=PATIENCE)
        self.writes_go_on(self.primary)

    def wrong_order(self):
        """Gives random commands without waiting for their effect, and then takes them back."""
        undo = [words for words in COMMANDS if words.endswith("--end")]
        undo += [words for words in COMMANDS if words.startswith(("resume", "start"))]
        for words in self.dice.sample(COMMANDS, 8) + undo:
            code, out, err = self.cluster.command(self.anybody(), *words.split(), timeout=PATIENCE)
            assert code not in MISUNDERSTOOD, f"{words}: {code}: {out}{err}"
            self.dawdle(0.5)
        self.writes_go_on()
