# SPDX-License-Identifier: Apache-2.0
"""The show of scripts/demo: two nodes and a witness on this machine, a page behind a virtual
address, and a client that watches while the owner loses its power; or the same with a database.
Called with everything built."""

import contextlib
import signal
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests"))

from real.systemd import nodes  # noqa: E402
from lab import (  # noqa: E402
    SHORTEST_MS,
    Cluster,
    Lab,
    LabError,
    Role,
    boottime,
    enter_user_namespace,
    paths,
    why_impossible,
)
from lab.console import Console  # noqa: E402
from real.systemd.nodes import database  # noqa: E402

PAGE_PORT = 80
ADDRESS = "10.77.0.100"
CONSOLE_OPTIONS = ("--idle", "8h")
TICK = 0.1  # one character of the picture
IS_TERMINAL = sys.stdout.isatty()
COLOURS = {"alpha": "32", "beta": "36", "bold": "1", "grey": "90", "red": "31"}


def paint(text, colour):
    return f"\033[{COLOURS[colour]}m{text}\033[0m" if IS_TERMINAL else text


def title(text):
    print(f"\n{paint(text, 'bold')}", flush=True)


def tell(text):
    print(f"  {text}", flush=True)


class Show:
    """A subclass has a `cluster`, and `answering`: who has answered the client since the last
    call, with None for each failure."""

    def picture(self, seconds):
        """The live client for so long: one letter for each tenth of a second."""
        sys.stdout.write("  client  ")
        end = boottime() + seconds
        tick = boottime()
        while tick < end:
            tick += TICK
            self.cluster.wait_for(lambda: boottime() >= tick, "a tenth of a second")
            names = self.answering()
            sys.stdout.write(
                paint(names[-1][0], names[-1]) if names and None not in names else paint(".", "red")
            )
            sys.stdout.flush()
        print(flush=True)

    def keep_running(self, console):
        with console:
            tell("Open the console in a browser. Its address works once:")
            tell(f"  {paint(console.url, 'bold')}")
            while True:
                self.picture(6)

    def run(self, member, *words):
        """A command as an operator types it, and what it prints."""
        print(f"  {member}$ failoverd {' '.join(words)}", flush=True)
        _, out, err = self.cluster.command(member, *words)
        for line in (out + err).rstrip().splitlines():
            tell(paint(line, "grey"))


class WebShow(Show):
    def __init__(self, lab):
        page = {
            "type": "process",
            "command": f"{sys.executable} -S -E {ROOT}/scripts/lib/page.py {PAGE_PORT}",
        }
        self.lab = lab
        self.role = Role("web", f"{ADDRESS}/24", resources={"page": page})
        self.cluster = Cluster(lab, nodes=2, witnesses=1, timing="fast", roles=[self.role])
        self.browser = None
        self.shown = 0  # loads that are in the picture already

    def start(self):
        self.cluster.boot()
        self.browser = self.cluster.client.start(
            "browser",
            [sys.executable, str(ROOT / "scripts/lib/browser.py"), ADDRESS, str(PAGE_PORT)],
        )
        self.wait_page("alpha")

    def wait_page(self, node):
        """Until the page comes from this node."""

        def loads():
            events = self.browser.events("load")
            return events and events[-1]["node"] == node

        self.lab.wait_for(loads, 20, f"the page comes from {node}")

    def answering(self):
        loads = self.browser.events("load")[self.shown :]
        self.shown += len(loads)
        return [load["node"] for load in loads]

    def outage(self, since, after):
        """How long there was no answer at the address, and no page, until `after`, in words."""
        silent = [o["ms"] for o in self.cluster.probe("web").outages(since) if o["after"] == after]
        loads = [e for e in self.browser.events("load") if e["node"] is not None]
        back = next(e["t"] for e in loads if e["t"] > since and e["node"] == after)
        last = max(e["t"] for e in loads if e["t"] < back)
        silence = f"for {silent[0]:.1f} ms" if silent else f"for less than {SHORTEST_MS} ms"
        return f"The address was silent {silence}, the page for {(back - last) * 1000:.0f} ms."

    def introduce(self):
        title("Two nodes and a witness, one virtual address, one web page")
        tell(f"alpha and beta may own the role web: the address {ADDRESS} and a page behind it.")
        tell("The witness w1 only votes. Each is a machine of its own (network namespaces).")
        self.start()
        self.run("alpha", "status")
        tell("A client loads the page all the time: a is alpha, b is beta, a dot is no answer.")
        self.picture(4)

    def lose_power(self):
        title("alpha loses its power")
        since = self.cluster.power_off("alpha")
        self.picture(5)
        self.cluster.wait_up("web", "beta")
        self.wait_page("beta")
        tell(self.outage(since, "beta"))
        tell(f"No other node may take over for {self.cluster.promise * 1000:.0f} ms (preset fast),")
        tell("because alpha might still be alive. The log of beta:")
        for when, line in self.cluster.members["beta"].daemon.lines:
            if when >= since and "debug" not in line.lower():
                tell(paint(line, "grey"))
        self.run("beta", "status")

    def boot_again(self):
        title("alpha gets its power back")
        self.cluster.power_on("alpha")
        self.cluster.settle()
        tell("It is a member again; the role stays where it is.")
        self.picture(4)

    def move_back(self):
        title("The role moves back, on command")
        since = boottime()
        self.run("w1", "move", "web", "alpha", "--wait")
        self.wait_page("alpha")
        self.picture(4)
        tell(self.outage(since, "alpha"))
        self.run("alpha", "status")

    def stay(self):
        title("The cluster keeps running until you press Ctrl-C")
        tell("In another terminal, as the same user (root if you are root):")
        for member in self.cluster.members.values():
            tell(f"  {paths.FAILOVERD} status --run-dir {member.directory / 'run'}")
        tell("and move, stop, start, drain, resume in the same way.")
        self.keep_running(Console(self.cluster.members["beta"], *CONSOLE_OPTIONS))


class DatabaseShow(Show):
    def __init__(self, cluster, prompt):
        self.cluster, self.ledger, self.prompt = cluster, cluster.ledger, prompt
        self.shown = 0  # commits that are in the picture already

    def answering(self):
        commits = self.ledger.commits()[self.shown :]
        self.shown += len(commits)
        return [commit.server for commit in commits]

    def introduce(self):
        self.cluster.boot()
        engine = self.cluster.engine
        tell(f"alpha and beta have {engine.name} as its package leaves it. The file says:")
        section = self.cluster.configuration.partition(f"[resource {engine.resource}]\n")[2]
        for line in section.splitlines()[:2]:
            tell(paint(line, "grey"))
        self.run("alpha", "seed", database.ROLE, "alpha", "--wait")
        self.cluster.begin_writing()
        self.run("alpha", "status")
        tell("Clients insert rows: a is a commit on alpha, b on beta, a dot is none.")
        self.picture(4)

    def count(self, since):
        if found := self.ledger.violations(database.ADDRESS):
            raise LabError("; ".join(found))
        tell(
            f"No commit for {self.ledger.longest_silence(since) * 1000:.0f} ms. "
            f"Of {len(self.ledger.commits())} acknowledged commits, none is lost."
        )

    def lose_power(self):
        title("alpha loses its power")
        since = self.cluster.power_off("alpha")
        self.picture(6)
        self.ledger.wait_commit(server="beta")
        self.cluster.wait_up(database.ROLE, "beta")
        self.count(since)
        self.run("beta", "status")

    def boot_again(self):
        title("alpha gets its power back")
        self.cluster.power_on("alpha")
        self.picture(4)
        self.cluster.wait_in_sync()
        tell("It has become a replica by itself, and is in sync.")
        self.run("beta", "status")

    def move_back(self):
        title("The database moves back, on command")
        since = boottime()
        self.run("w1", "move", database.ROLE, "alpha", "--wait")
        self.ledger.wait_commit(server="alpha")
        self.picture(4)
        self.count(since)

    def stay(self):
        title("The cluster keeps running until you press Ctrl-C")
        tell(f"In another terminal, as root, for failoverd or {self.prompt}:")
        for name, container in self.cluster.containers.items():
            tell(f"  nsenter -a -t {container.first}    # {name}")
        # The console sees the files of beta, but listens on the loopback of this machine.
        enter = ["nsenter", "--mount", "--pid", "-t", str(self.cluster.containers["beta"].first)]
        self.keep_running(Console(None, *CONSOLE_OPTIONS, program=[*enter, nodes.PROGRAM]))


@contextlib.contextmanager
def web_show():
    with Lab() as lab:
        yield WebShow(lab)


@contextlib.contextmanager
def database_show(name, make_layers, prompt):
    if reason := nodes.why_impossible():
        raise LabError(reason)
    title(f"Two nodes and a witness, one {name}")
    tell("Each is a container with systemd. Making their system takes minutes the first time.")
    with (
        Lab() as lab,
        contextlib.closing(
            nodes.DatabaseCluster(lab, make_layers(lab.directory), timing="lan")
        ) as cluster,
    ):
        yield DatabaseShow(cluster, prompt)


SHOWS = {
    "database": lambda: database_show(
        "PostgreSQL", nodes.make_database, "runuser -u postgres psql"
    ),
    "mariadb": lambda: database_show("MariaDB", nodes.make_mariadb, "mariadb"),
}


def play(make_show, once):
    with make_show() as show:
        show.introduce()
        show.lose_power()
        show.boot_again()
        show.move_back()
        if not once:
            show.stay()
    title("Cleaned up: nothing is left on this machine")


def main():
    enter_user_namespace([sys.executable, *sys.argv])
    reason = why_impossible()
    if reason is not None:
        advice = "; run it as root" if "namespaces" in reason else ""
        sys.exit(f"scripts/demo: {reason}{advice}")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))
    try:
        play(SHOWS.get(sys.argv[-1], web_show), "--once" in sys.argv[1:])
    except KeyboardInterrupt:
        print("\nCleaned up: nothing is left on this machine")
    except LabError as error:
        sys.exit(f"scripts/demo: {error}")


main()
