# SPDX-License-Identifier: Apache-2.0
"""The agent: the process that `start` leaves running.

Only the agent's memory says that the copy is the primary, so nothing is served after a restart. The
agent exits when the directory is no longer the one in which it started.
"""

import asyncio
import contextlib
import os
import socket
import time

import driver
from driver import Failure

from . import changes, inventory, mark, programs, replica
from .local import Received
from .mark import CONTROL, MARK, NONE, PEERS, UNSENT, Mark
from .odd import Odd
from .watch import Watch

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from driver import Facts

RETRY_S = 1
#: How long `demote` waits for a replica that receives nothing, beyond three times its last pass.
PATIENCE_S = 5


def milliseconds() -> int:
    return time.clock_gettime_ns(time.CLOCK_BOOTTIME) // 10**6


def modified_at(path: str) -> int:
    try:
        return os.stat(path).st_mtime_ns
    except FileNotFoundError:
        return 0


def listening(path: str) -> socket.socket:
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path)
    listener = socket.socket(socket.AF_UNIX)
    listener.bind(path)
    listener.listen()
    listener.setblocking(False)
    return listener


async def end(*tasks: "asyncio.Task[None] | None") -> None:
    for task in filter(None, tasks):
        task.cancel()
    await asyncio.gather(*filter(None, tasks), return_exceptions=True)


def current_task() -> asyncio.Task[None]:
    task = asyncio.current_task()
    assert task
    return task


def adopt(variables: dict[str, str]) -> None:
    """Copies a verb's variables into the agent's environment. A verb that runs without the daemon,
    and so without the secret, passes only its reason."""
    if not variables.get("FAILOVERD_SECRET"):
        os.environ["FAILOVERD_REASON"] = variables.get("FAILOVERD_REASON", "")
        return
    for name in [name for name in os.environ if name.startswith("FAILOVERD_")]:
        del os.environ[name]
    os.environ.update(variables)


class Follower:
    """A replica, as the primary sees it."""

    def __init__(self) -> None:
        self.task = current_task()
        self.confirmed: "int | None" = None
        self.pass_s: float = 0


class Term:
    """The period for which this copy is the primary after one promotion."""

    def __init__(self, before: Mark) -> None:
        self.name = os.urandom(8).hex()
        self.former = f"{NONE if before.is_dirty else before.term} {before.position}"
        self.origin = milliseconds() - before.position - 1
        self.calendar = changes.Calendar(self.origin, before.position + 1, modified_at(MARK))
        self.last: "int | None" = None
        self.is_over = asyncio.Event()
        self.followers: dict[str, Follower] = {}
        #: For each replica whose last pass has left files out: whether it lacks data, and a text.
        self.left_out: dict[str, tuple[bool, str]] = {}
        self.tasks: set[asyncio.Task[None]] = set()

    def position(self) -> int:
        return self.last or milliseconds() - self.origin

    def close(self) -> None:
        """Ends the term, at a last position higher than that of any pass in progress."""
        self.last = self.last or self.position() + 1
        self.is_over.set()

    async def list_changes(self, position: int, writer: asyncio.StreamWriter) -> None:
        search = asyncio.create_task(
            asyncio.to_thread(changes.since, self.calendar.earliest(position))
        )
        while not (await asyncio.wait([search], timeout=RETRY_S))[0]:
            writer.write(b"change - 0 0\n")
        for name, size, modified in search.result():
            writer.write(f"change {os.fsencode(name).hex()} {size} {modified}\n".encode())
            await writer.drain()
        writer.write(b"change end 0 0\n")

    async def drain(self) -> None:
        """Waits until the replicas have made their last pass, or no longer make progress."""
        followers = list(self.followers.values())
        pending = {each.task for each in followers}
        patience = PATIENCE_S + 3 * max((each.pass_s for each in followers), default=0)
        seen, deadline = programs.sending_progress(), time.monotonic() + patience
        while pending and time.monotonic() < deadline:
            _, pending = await asyncio.wait(pending, timeout=RETRY_S)
            if (progress := programs.sending_progress()) != seen:
                seen, deadline = progress, time.monotonic() + patience


class Agent:
    def __init__(self) -> None:
        self.path, found = os.getcwd(), mark.read()
        assert found  # the verb `start` has checked the mark
        self.mark = found
        self.position = self.durable = self.mark.position
        self.control, self.peers = listening(CONTROL), listening(PEERS)
        self.inode = os.stat(CONTROL).st_ino
        self.term: "Term | None" = None
        self.follows: "str | None" = None
        self.puller: "asyncio.Task[None] | None" = None
        # Before Python 3.12, asyncio.wait_for can lose the cancellation of the puller.
        self.is_pulling = False
        self.tunnel: "asyncio.Task[None] | None" = None
        self.tunnel_made: "tuple[str, str] | None" = None
        self.trouble: "str | None" = None
        self.odd = Odd()  # what the last pass has left out
        self.is_diverged = False
        self.connections: set[asyncio.Task[None]] = set()
        self.watch = Watch()
        programs.offer_files(NONE)

    def check_place(self) -> None:
        """Exits the agent, with its children, if the directory was replaced, restored or
        emptied."""
        with contextlib.suppress(OSError):
            if (
                os.path.samefile(self.path, ".")
                and os.stat(CONTROL).st_ino == self.inode
                and driver.read(MARK) == self.mark.text()
                and not inventory.was_emptied(self.watch.expected)
            ):
                return
        os._exit(0)

    def present(self) -> Mark:
        """Returns the current mark, including passes that changed nothing and were not stored."""
        return Mark(
            self.mark.id,
            self.mark.term,
            self.position,
            self.mark.is_dirty or self.watch.has_changed,
        )

    async def store(self, term: str, position: int, is_dirty: bool) -> None:
        self.check_place()
        new = Mark(self.mark.id, term, position, is_dirty)
        new.overwrite()
        self.mark = new
        await asyncio.to_thread(driver.sync, MARK)
        self.durable = position

    async def run(self) -> None:
        self.watch.begin(self.mark)
        await asyncio.start_unix_server(self.obey, sock=self.control)
        accepting = asyncio.create_task(self.accept())
        while not accepting.done():
            self.check_place()
            await asyncio.sleep(RETRY_S)

    async def open_tunnel(self) -> None:
        """Starts stunnel, or restarts it if it has exited or the addresses or secret changed."""
        wanted = programs.server_settings(), programs.key()
        if wanted != self.tunnel_made or not self.tunnel or self.tunnel.done():
            await end(self.tunnel)
            self.tunnel_made = None
            programs.own_addresses(programs.port())
            self.tunnel, self.tunnel_made = asyncio.create_task(programs.listen()), wanted

    # --- The verbs

    async def obey(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Answers a request, which is a verb and its variables, with a status or a failure."""
        verb, *variables = os.fsdecode(await reader.read()).split("\0")
        self.check_place()
        try:
            adopt(dict(variable.split("=", 1) for variable in variables))
            verbs: dict[str, Callable[[], Awaitable[None]]] = {
                "follow": self.follow,
                "promote": self.promote,
                "demote": self.demote,
                "stop": self.stop,
            }
            if verb in verbs:
                await verbs[verb]()
            facts = await self.status()
        except (Failure, OSError) as error:
            facts = {"failure": error}
        writer.write(
            os.fsencode(
                "".join(f"{key}={value}\n" for key, value in facts.items() if value is not None)
            )
        )
        writer.close()

    async def status(self) -> "Facts":
        left_out = max(self.term.left_out.values(), default=(False, ""))[1] if self.term else ""
        detail: "str | Failure | None" = self.trouble or left_out or self.odd.text() or None
        try:
            await self.open_tunnel()
        except Failure as failure:
            detail = failure
        facts = {
            "id": self.mark.id,
            "durable": self.durable,
            "detail": detail,
            "process": os.getpid(),
        }
        if self.odd.lacks_data():
            facts["ready"] = "no"
        if self.watch.has_changed:
            return {
                "state": "diverged",
                **facts,
                "position": self.position,
                "ready": "no",
                "detail": inventory.CHANGED,
            }
        if not self.term:
            return {
                "state": "diverged" if self.is_diverged else "replica",
                **facts,
                "position": self.position,
                "follows": self.follows,
            }
        return {
            "state": "primary",
            "position": self.term.position(),
            **facts,
            **{f"replica.{node}": each.confirmed for node, each in self.term.followers.items()},
        }

    async def follow(self, node: "str | None" = None) -> None:
        node = driver.variable("PRIMARY") if node is None else node
        if self.term and node:
            raise Failure("the copy is the primary: it follows nobody until it is demoted")
        if node != self.follows:
            self.is_pulling = False
            await end(self.puller)
            self.is_pulling = True
            self.follows, self.trouble = node or None, None
            self.puller = asyncio.create_task(self.pull(node)) if node else None

    async def promote(self) -> None:
        if self.mark.id != driver.variable("DATA_ID"):
            raise Failure(f"the directory does not have the data {driver.variable('DATA_ID')}")
        if self.term and not self.term.last:
            return
        await self.retire()
        self.watch.check()
        term = Term(self.present())
        programs.offer_files(term.name)
        self.watch.end()
        await self.store(term.name, term.position(), is_dirty=True)
        self.term, self.is_diverged, self.odd = term, False, Odd()
        driver.remove(UNSENT)

    async def demote(self) -> None:
        if term := self.term:
            term.close()
            assert term.last is not None
            self.position = term.last
            if driver.variable("REASON") != "lease-over":
                await self.store(term.name, term.last, is_dirty=False)
                await term.drain()
                if any(lacks_data for lacks_data, _ in term.left_out.values()):
                    await self.keep_unsent(term.name, term.last)
        if self.term is term:
            await self.retire()
            self.watch.begin(self.mark)

    async def keep_unsent(self, term: str, position: int) -> None:
        """A pass from the next primary would delete the files that this copy could not send. So the
        copy counts as diverged, and its rebuild keeps them aside and reports that."""
        await self.store(term, position, is_dirty=True)
        with contextlib.suppress(OSError):  # the disk may be full
            driver.write(UNSENT, "")

    async def stop(self) -> None:
        """Prepares the agent for being killed."""
        await self.demote()
        await self.watch.is_listed.wait()

    async def retire(self) -> None:
        term, self.term = self.term, None
        await end(*(term.tasks if term else ()))
        await self.follow("")

    # --- As a replica

    async def pull(self, node: str) -> None:
        while self.is_pulling:
            try:
                async with replica.source_at(node, self.mark.id) as source:
                    self.is_diverged = not source.contains(self.present())
                    if self.is_diverged:
                        self.follows = self.trouble = None
                        return
                    await self.receive(source)
            except (Failure, OSError, ValueError) as error:
                self.trouble = " ".join(str(error).split())
            await asyncio.sleep(RETRY_S)

    async def receive(self, source: replica.Source) -> None:
        self.watch.end()
        try:
            stored_at = modified_at(MARK)
            idle_at = max(stored_at, modified_at(inventory.FILE))
            driver.remove(inventory.FILE)
            received = await asyncio.to_thread(Received, stored_at, idle_at)
            while self.is_pulling:
                await self.make_pass(source, received)
        finally:
            self.watch.begin(self.mark)

    async def make_pass(self, source: replica.Source, received: Received) -> None:
        position = await source.next_pass()
        self.check_place()
        has_changed = await replica.fetch(source, received, odd := Odd(), self.present())
        self.position, self.trouble, self.odd = position, None, odd
        if has_changed or self.mark.term != source.term:  # an idle copy writes nothing
            await self.store(source.term, position, is_dirty=False)
        source.confirm(position, has_changed, odd)

    # --- As the primary

    async def accept(self) -> None:
        while True:
            connection, _ = await asyncio.get_running_loop().sock_accept(self.peers)
            task = asyncio.create_task(self.serve(connection))
            self.connections.add(task)
            task.add_done_callback(self.connections.discard)

    async def serve(self, connection: socket.socket) -> None:
        """Serves a connection that stunnel has authenticated, from an agent or its rsync."""
        with connection, contextlib.suppress(Failure, OSError, ValueError):
            connection.settimeout(replica.ANSWER_S)
            if not await asyncio.to_thread(programs.is_from_node, connection):
                await asyncio.to_thread(connection.recv, 4096)  # unread data would cause a reset
                connection.send(b"refused its role has no node with this address\n")
                return
            is_rsync = await asyncio.to_thread(connection.recv, 1, socket.MSG_PEEK) == b"@"
            self.check_place()
            if term := self.term:
                term.tasks.add(current_task())
                current_task().add_done_callback(term.tasks.discard)
            if not is_rsync:
                reader, writer = await asyncio.open_unix_connection(sock=connection)
                with contextlib.closing(writer):
                    await self.greet(term, reader, writer)
            elif term:
                await programs.send_files(connection)

    async def greet(
        self, term: "Term | None", reader: asyncio.StreamReader, writer: asyncio.StreamWriter
    ) -> None:
        node, data_id = await replica.expect(reader, "hello", 2, replica.ANSWER_S)
        if not term or data_id != self.mark.id or node not in driver.nodes():
            writer.write(
                b"refused it is not the primary\n"
                if not term
                else b"refused it has other data\n"
                if data_id != self.mark.id
                else b"refused its role does not have this node\n"
            )
            return
        writer.write(f"primary {term.name} {term.former}\n".encode())
        if node in term.followers:
            term.followers[node].task.cancel()
        follower = term.followers[node] = Follower()
        try:
            await self.lead(term, node, follower, reader, writer)
        finally:
            if term.followers[node] is follower:
                del term.followers[node]

    async def lead(
        self,
        term: Term,
        node: str,
        follower: Follower,
        reader: asyncio.StreamReader,
        writer: asyncio.StreamWriter,
    ) -> None:
        while not term.last or follower.confirmed != term.last:
            self.check_place()
            began = time.monotonic()
            writer.write(f"pass +{term.position()}\n".encode())
            if (words := await replica.read_words(reader, None))[0] == "since":
                await term.list_changes(int(*replica.operands(words, "since", 1)), writer)
                words = await replica.read_words(reader, None)
            if words[0] == "left":
                lacks_data, text = replica.operands(words, "left", 2)
                term.left_out[node] = (
                    lacks_data == "1",
                    " ".join(bytes.fromhex(text).decode().split()),
                )
                words = await replica.read_words(reader, None)
            elif words[0] == "have":
                term.left_out.pop(node, None)
            position, has_changed = replica.operands(words, "have", 2)
            follower.confirmed, follower.pass_s = int(position), time.monotonic() - began
            if has_changed == "1" and not term.last:  # so that earlier backups look older
                await self.store(term.name, term.position(), is_dirty=True)
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(term.is_over.wait(), replica.interval())


def launch() -> None:
    """Starts the agent in the background, and returns once its socket accepts requests."""
    programs.find("rsync"), programs.find("setpriv"), programs.stunnel(), programs.key()
    replica.interval()
    programs.own_addresses(programs.port())
    ready, done = os.pipe()
    if os.fork() != 0:
        os.close(done)
        with open(ready, errors="replace") as lines:
            for line in lines:
                if not line.startswith("progress="):
                    raise Failure(line)
                print(line, end="", flush=True)
        return
    try:
        os.setsid()
        # Without a control group, the daemon tells the agent from the verbs by its name.
        with contextlib.suppress(OSError), open("/proc/self/comm", "w") as name:
            name.write(f"agent-{os.getpid()}")
        for descriptor in range(3):
            os.dup2(os.open(os.devnull, os.O_RDWR), descriptor)
        agent = Agent()  # in the child: SO_PEERCRED reports the socket's creator
        agent.watch.resume(agent.mark, lambda text: os.write(done, f"progress={text}\n".encode()))
        os.close(done)
        asyncio.run(agent.run())
    except OSError as error:
        os.write(done, os.fsencode(f"cannot start: {error}"))
    finally:
        os._exit(1)
