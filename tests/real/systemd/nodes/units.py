# SPDX-License-Identifier: Apache-2.0
"""A cluster whose nodes get files before they boot, and the questions that tests ask of units."""

from .beacons import PATIENCE
from .cluster import UnitCluster


class FurnishedCluster(UnitCluster):
    def furnish(self, units, enabled=(), programs=None):
        """`units`: the text of each unit file; `enabled`: those that the boot pulls in."""
        for name in self.nodes:
            upper = self.members[name].directory / "container/upper"
            wants = upper / "etc/systemd/system/multi-user.target.wants"
            wants.mkdir(parents=True, exist_ok=True)
            for unit, text in units.items():
                (wants.parent / unit).write_text(text)
            for unit in enabled:
                (wants / unit).symlink_to(f"../{unit}")
            (upper / "usr/local/bin").mkdir(parents=True, exist_ok=True)
            for program, text in (programs or {}).items():
                (upper / "usr/local/bin" / program).write_text(text)
                (upper / "usr/local/bin" / program).chmod(0o755)
        return self

    def type(self, name, line):
        return self.containers[name].must("bash", "-ec", line, timeout=PATIENCE)

    def holds(self, name, line):
        return self.containers[name].run("bash", "-c", line)[0] == 0

    def value(self, name, unit, key):
        return self.systemctl(name, "show", "-P", key, unit).strip()

    def runs(self, name, unit):
        """Whether the unit has processes."""
        return bool(self.containers[name].processes(unit))

    def until(self, condition, what):
        return self.wait_for(condition, what, PATIENCE)

    def edit(self, expression, names=None):
        """Edits the configuration with sed, and applies nothing."""
        for name in names or self.members:
            self.containers[name].must("sed", "-i", expression, "/etc/failoverd/failoverd.ini")
