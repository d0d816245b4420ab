# SPDX-License-Identifier: Apache-2.0
"""Where and when units run: each has a beacon, which writes the time every two milliseconds into
the file of its unit in /srv/beacon. Knows nothing of what else they do.
"""

from lab import boottime

#: Far beyond what any of it takes, on a busy machine.
PATIENCE = 90
BEACON = "/usr/local/bin/beacon /srv/beacon/{0}"


class Tape:
    """A file that grows by 500 lines a second while tests ask for its end: each is read once."""

    def __init__(self, path, machine):
        self._path, self._machine = path, machine
        self._place, self._beats = 0, []

    def read(self):
        if self._path.exists():
            with open(self._path, "rb") as file:
                file.seek(self._place)
                whole, newline, _ = file.read().rpartition(b"\n")
            self._place += len(whole + newline)
            self._beats += [
                (float(when), (self._machine, *writer))
                for when, *writer in map(str.split, whole.decode().splitlines())
            ]
        return self._beats


class Beacons:
    """The part of a cluster that knows when each beacon wrote on which machine."""

    def __init__(self, *arguments, **wishes):
        self._tapes = {}
        super().__init__(*arguments, **wishes)

    def upper(self, name):
        """What the machine has written into its file system."""
        return self.members[name].directory / "container/upper"

    def beats(self, name, unit):
        """(when, process) of each line that it wrote there."""
        path = self.upper(name) / "srv/beacon" / unit
        if path not in self._tapes:
            self._tapes[path] = Tape(path, name)
        return self._tapes[path].read()

    def is_beating(self, name, unit):
        beats = self.beats(name, unit)
        return bool(beats) and beats[-1][0] > boottime() - 0.5

    def end(self, unit, since):
        """When the process that wrote at that moment did so last."""
        beats = [beat for name in self.nodes for beat in self.beats(name, unit)]
        _, writer = max(beat for beat in beats if beat[0] <= since)
        return max(when for when, who in beats if who == writer)

    def wait_silence(self, unit, since):
        """Seconds from there to the first line of the next one, wherever it runs."""

        def find():
            end = self.end(unit, since)
            later = [
                when for name in self.nodes for when, _ in self.beats(name, unit) if when > end
            ]
            return min(later) - end if later else None

        return self.wait_for(find, f"{unit} runs again", PATIENCE)

    def meetings(self, unit, since=0.0):
        """The moments at which one process wrote between two lines of another, on any machine."""
        beats = sorted(
            beat for name in self.nodes for beat in self.beats(name, unit) if beat[0] >= since
        )
        last, found = {}, []
        for number, (when, writer) in enumerate(beats):
            if writer in last and last[writer] < number - 1:
                found.append(when)
            last[writer] = number
        return found
