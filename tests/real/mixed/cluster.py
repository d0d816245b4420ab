# SPDX-License-Identifier: Apache-2.0
"""A cluster of two nodes with Windows, one with Linux, and a witness with Linux. They share a role
with one service, a beacon.
"""

import os
import shutil
import time

from lab import Role, boottime, paths
from lab.cluster import DRIFT
from lab.daemon import read
from real.systemd.nodes import BEACON, PATIENCE, Beacons, UnitCluster

from real.mixed.windows import ACTOR, WindowsNodes

WINDOWS = ("alpha", "beta")
ROLE = "ledger"
SERVICE = {
    "type": "service",
    "unit": "beacon.service",
    **{f"unit.{name}": "beacon" for name in WINDOWS},
}
#: In the run directory; a service has no other way to learn the epoch of its start.
RECORD = "left.script.beacon"
#: Wine has to start a guard and a worker within a lease, and to stop the service within the release
#: time. On a busy machine, a worker alone has needed 1.7 s. A lease of 2000 ms gives `lan`.
LEASE_MS = int(os.environ.get("FAILOVERD_LEASE_MS", "6000"))
RELEASE_MS = LEASE_MS // 4
PROMISE_MS = (LEASE_MS + RELEASE_MS) * (1 + DRIFT) / (1 - DRIFT)
TIMES = {"heartbeat": f"{LEASE_MS // 10}ms", "lease": f"{LEASE_MS}ms", "release": f"{RELEASE_MS}ms"}
#: The clock of Windows counts steps of 100 ns since 1601.
TICKS, TICKS_TO_1970 = 10_000_000, 116_444_736_000_000_000


class MixedCluster(WindowsNodes, Beacons, UnitCluster):
    with_windows = WINDOWS

    def __init__(self, lab, base, product):
        super().__init__(
            lab,
            base,
            product,
            nodes=3,
            timing="lan",
            settings=TIMES,
            roles=[Role(ROLE, resources={"beacon": SERVICE})],
        )
        for name in self.nodes:
            (self.upper(name) / "srv/beacon").mkdir(parents=True)
        upper = self.upper("gamma")
        for place in ("etc/systemd/system", "usr/local/bin"):
            (upper / place).mkdir(parents=True)
        shutil.copy(paths.tool("beacon"), upper / "usr/local/bin/beacon")
        (upper / "etc/systemd/system/beacon.service").write_text(
            f"[Service]\nExecStart={BEACON.format(ROLE)} /run/failoverd/{RECORD}\n"
        )

    def service_of(self, name):
        return (
            "beacon",
            ACTOR,
            "member",
            self.upper(name) / "srv/beacon" / ROLE,
            round((time.time() - boottime()) * TICKS) + TICKS_TO_1970,
            self.members[name].directory / "run" / RECORD,
        )

    def epoch_of(self, name):
        """That which the service wrote there last."""
        _, (_, _, epoch) = self.beats(name, ROLE)[-1]
        return int(epoch)

    def awaiting(self, name):
        """The processes there that wait to start the service."""
        return {
            pid
            for pid in self.members[name].host.pids()
            if b"\0unit\0await\0" in read(f"/proc/{pid}/cmdline")
        }

    def audited(self):
        return super().audited() + [self.members[name].directory / "state" for name in WINDOWS]

    def forget_beats(self):
        """All but the last: looking through those of many runs would slow the machines down."""
        for name in self.nodes:
            del self.beats(name, ROLE)[:-1]

    def boot(self):
        self.start(*self.members)
        self.wait_up(ROLE, timeout=PATIENCE)
        return self

    def freeze(self, name):
        if name in WINDOWS:
            return super().freeze(name)
        moment = boottime()
        self.containers[name].freeze()
        return moment

    def thaw(self, name):
        if name in WINDOWS:
            return super().thaw(name)
        moment = boottime()
        self.containers[name].thaw()
        return moment
