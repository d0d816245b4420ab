#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A recorded incident becomes a scenario, in which roles have the same owners one after the other.

usage: test_to_scenario.py TO_SCENARIO SCENARIO
"""

import datetime
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

INCIDENT = pathlib.Path(__file__).parent / "owner-loses-power"
DECISIONS = (INCIDENT / "decisions.txt").read_text()
#: The incident is over half a second before the daemons are ended.
END = datetime.datetime.fromisoformat(re.search(r"(?m)^(\S+) .* shutting down", DECISIONS)[1])
UNTIL = (END - datetime.timedelta(seconds=0.5)).strftime("%Y-%m-%dT%H:%M:%S.%f")[:-3] + "Z"
#: Their names in a scenario.
MEMBERS = {"alpha": "n1", "beta": "n2", "gamma": "n3"}
ROLES = {"web": "r1", "db": "r2"}


class Incident(unittest.TestCase):
    to_scenario = scenario = ""

    def write(self, *words):
        return subprocess.run(
            [self.to_scenario, *words], capture_output=True, text=True, check=False
        )

    def test_the_same_owners_follow_each_other(self):
        written = self.write("--until", UNTIL, *sorted(map(str, INCIDENT.glob("*.recording"))))
        self.assertEqual((written.returncode, written.stderr), (0, ""))
        self.assertIn("\ncrash n1 power\n", written.stdout)
        with tempfile.TemporaryDirectory() as directory:
            file = pathlib.Path(directory, "incident.txt")
            file.write_text(written.stdout)
            subprocess.run([self.scenario, "--rewrite", file], check=True, capture_output=True)
            subprocess.run([self.scenario, file], check=True)
            played = re.findall(r"(n\d)  (r\d): acquired at epoch (\d)", file.read_text())
        acquired = re.findall(r"(\S+)  (\w+) +(\w+): acquired at epoch (\d)", DECISIONS)
        decided = [
            (MEMBERS[member], ROLES[role], epoch)
            for time, member, role, epoch in acquired
            if time < UNTIL
        ]
        self.assertIn(("n2", "r1", "2"), played)
        self.assertEqual([one for one in decided if one[2] != "1"], played)

    def test_what_is_no_recording_is_told(self):
        written = self.write(__file__)
        self.assertEqual((written.returncode, written.stdout), (1, ""))
        self.assertIn("this file is not a recording", written.stderr)


if __name__ == "__main__":
    Incident.scenario, Incident.to_scenario = sys.argv.pop(), sys.argv.pop()
    unittest.main()
