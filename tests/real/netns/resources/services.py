# SPDX-License-Identifier: Apache-2.0
"""Resources that write down in which order they start and stop."""

PATIENCE = 60

#: Notes its start and its end, and needs {linger} seconds to end.
SERVICE = """#!/bin/sh
trap 'sleep {linger}; echo "-{name}" >>{story}; exit' TERM
echo $$ >{directory}/{name}.pid
echo "+{name}" >>{story}
while :; do {work}; sleep 0.02; done
"""


class Services:
    """Processes that write one story."""

    def __init__(self, directory):
        self.directory, self.file = directory, directory / "story"
        self.file.touch()

    def __call__(self, name, linger=0.2, work=":", **keys):
        program = self.directory / name
        program.write_text(
            SERVICE.format(
                name=name, linger=linger, work=work, story=self.file, directory=self.directory
            )
        )
        return {
            "type": "process",
            "command": f"/bin/sh {program}",
            "probe": f"exec /bin/sh -c 'kill -0 $(cat {program}.pid) && ! rm {program}.ill'",
            "probe_interval": "200ms",
            "probe_timeout": "10s",
            "probe_fall": 1,
            **keys,
        }

    def story(self):
        return " ".join(self.file.read_text().split())

    def forget(self):
        self.file.write_text("")

    def fail(self, name):
        """Its probe fails once, while it still runs."""
        (self.directory / f"{name}.ill").touch()

    def wait(self, cluster, words):
        cluster.wait_for(lambda: len(self.story().split()) >= len(words.split()), words, PATIENCE)
        assert self.story() == words
