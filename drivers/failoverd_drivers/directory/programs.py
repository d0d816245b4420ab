# SPDX-License-Identifier: Apache-2.0
"""Runs rsync and stunnel. The key never appears in a file on disk or in an argument."""

import asyncio
import contextlib
import errno
import os
import re
import shutil
import signal
import socket
from ipaddress import ip_address
from subprocess import DEVNULL, PIPE

import driver
from driver import Failure

from .mark import OWN, PEERS, TEMPORARY

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import AsyncIterator, Iterator
    from typing import Any

    from .replica import Source

DEFAULT_PORT = "7873"
SETTINGS = f"{OWN}/rsyncd.conf"
STALLED_S = 60
PROXY_BYTES = 256
#: A shell check that the parent still lives: setpriv's death signal misses an earlier death.
UNLESS_ORPHANED = 'test "$PPID" = "$0" && exec "$@"'
VANISHED = 24  # rsync's exit code for files that vanished; the next pass catches up

#: The process IDs of the rsync servers that `send_files` is running.
senders: set[int] = set()


def port() -> int:
    text = driver.param("port", DEFAULT_PORT)
    if not text.isdecimal() or not 0 < int(text) < 65536:
        raise Failure("param.port has to be a number from 1 to 65535")
    return int(text)


def find(*names: str) -> str:
    if path := next(filter(None, map(shutil.which, names)), None):
        return path
    raise Failure(f"{names[0]} is missing: install it")


def stunnel() -> str:
    return find("stunnel", "stunnel4")


def memory_file(stack: contextlib.ExitStack, text: str) -> int:
    file = stack.enter_context(open(os.memfd_create("settings"), "w+b"))
    os.fchmod(file.fileno(), 0o600)
    file.write(os.fsencode(text))
    file.seek(0)
    return file.fileno()


def key() -> str:
    return driver.derived_secret("directory " + driver.variable("RESOURCE"))


def tunnel(stack: contextlib.ExitStack, settings: str) -> tuple[list[str], list[int]]:
    """Returns the command for stunnel, and the descriptors that it needs."""
    secrets = memory_file(stack, f"failoverd:{key()}\n")
    # The TLS version matters: in 1.2 the cipher suite makes the key the only way to authenticate.
    text = memory_file(
        stack,
        f"""syslog = no
PSKsecrets = /proc/self/fd/{secrets}
sslVersion = TLSv1.2
ciphers = ECDHE-PSK-CHACHA20-POLY1305
TIMEOUTconnect = 2
TIMEOUTbusy = {STALLED_S}
TIMEOUTclose = 0
{settings}""",
    )
    return [stunnel(), "-fd", str(text)], [secrets, text]


def paths_to(node: str) -> list[tuple[str, str]]:
    """Returns, for each network, the address of this node and the address of `node`."""
    if node not in driver.nodes():
        raise Failure(f"{node} is not a node of the role")
    return list(zip(driver.nodes()[driver.variable("NODE")], driver.nodes()[node]))


def client_settings(path: tuple[str, str]) -> str:
    """Returns stunnel's client settings. The source address is set because the kernel may prefer
    one that the primary refuses."""
    return f"client = yes\nlocal = {path[0]}\nconnect = {path[1]}:{port()}\n"


def is_from_node(connection: socket.socket) -> bool:
    """Returns whether the client has the address of a node of the role. Blocks to read the PROXY
    protocol line with which our own stunnel begins a connection, and reads nothing more."""
    line = b""
    while not line.endswith(b"\n") and len(line) < PROXY_BYTES and (byte := connection.recv(1)):
        line += byte
    _, _, source, *_ = line.decode("ascii").split()
    return any(
        ip_address(source.partition("%")[0]) == ip_address(address.partition("%")[0])
        for own in driver.nodes().values()
        for address in own
    )


def can_bind(address: str, number: int) -> bool:
    with socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET) as trial:
        trial.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            trial.bind((address, number))
        except OSError as error:
            if error.errno != errno.EADDRNOTAVAIL:
                raise Failure(
                    f"cannot listen on port {number} of {address}: {error.strerror}; "
                    "give each directory its own param.port"
                ) from None
            return False
    return True


def own_addresses(number: int = 0) -> list[str]:
    """Returns those of this node's configured addresses that the host has now."""
    return [
        address for address in driver.nodes()[driver.variable("NODE")] if can_bind(address, number)
    ]


def server_settings() -> str:
    return "foreground = quiet\n" + "".join(
        f"[{index}]\naccept = {address}:{port()}\nconnect = /proc/self/cwd/{PEERS}\n"
        "protocol = proxy\n"
        for index, address in enumerate(own_addresses())
    )


@contextlib.asynccontextmanager
async def running(
    command: list[str], descriptors: list[int], **options: "Any"
) -> "AsyncIterator[asyncio.subprocess.Process]":
    """Runs a program that is killed, with its children, when the block or this process ends."""
    child = await asyncio.create_subprocess_exec(
        find("setpriv"),
        "--pdeathsig",
        "TERM",
        "/bin/sh",
        "-c",
        UNLESS_ORPHANED,
        str(os.getpid()),
        *command,
        pass_fds=descriptors,
        start_new_session=True,
        env={"PATH": os.environ["PATH"]},
        **{"stdin": DEVNULL, "stdout": DEVNULL, "stderr": DEVNULL, **options},
    )
    try:
        yield child
    finally:
        if child.returncode is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(child.pid, signal.SIGKILL)
        await child.wait()


async def listen() -> None:
    with contextlib.ExitStack() as stack:
        async with running(*tunnel(stack, server_settings())) as child:
            await child.wait()


@contextlib.asynccontextmanager
async def connected(
    path: tuple[str, str],
) -> "AsyncIterator[tuple[asyncio.StreamReader, asyncio.StreamWriter]]":
    """Connects to the agent at the other end of `path`, and yields a reader and a writer."""
    with contextlib.ExitStack() as stack:
        ours, theirs = map(stack.enter_context, socket.socketpair())
        async with running(*tunnel(stack, client_settings(path)), stdin=theirs, stdout=theirs):
            theirs.close()
            reader, writer = await asyncio.open_unix_connection(sock=ours)
            with contextlib.closing(writer):
                yield reader, writer


def offer_files(term: str) -> None:
    """Writes the rsync server's configuration. The module is named after the term, so a replica
    never gets the files of a later term."""
    user = "uid = 0\ngid = 0\n" if os.getuid() == 0 else ""
    # Overwrite without truncating first, so that a promotion needs no free disk space.
    with open(os.open(SETTINGS, os.O_WRONLY | os.O_CREAT, 0o600), "w", encoding="ascii") as file:
        file.write(f"""log file = /dev/null
reverse lookup = no
[{term}]
path = .
read only = yes
use chroot = no
munge symlinks = no
timeout = {STALLED_S}
{user}""")
        file.truncate()


async def send_files(connection: socket.socket) -> None:
    async with running(
        [find("rsync"), "--daemon", f"--config={os.path.abspath(SETTINGS)}"], [], stdin=connection
    ) as child:
        senders.add(child.pid)
        try:
            await child.wait()
        finally:
            senders.discard(child.pid)


def sending_progress() -> set[str]:
    """Returns the I/O counters of each rsync that is sending files."""
    counters = set()
    for pid in senders:
        with contextlib.suppress(PermissionError):  # the process has just exited
            counters.add(f"{pid} {driver.read(f'/proc/{pid}/io')}")
    return counters


def pass_options(replaced: str, suffix: str, is_thorough: bool) -> "Iterator[str]":
    yield from (
        "--links",
        "--perms",
        "--times",
        "--owner",
        "--group",
        "--acls",
        "--xattrs",
        "--hard-links",
        "--one-file-system",
        "--force",
        "--fsync",
        f"--exclude=/{OWN}",
        "--exclude=/lost+found",
        f"--temp-dir={TEMPORARY}",
        "--modify-window=-1",  # or a second change in the same second is never copied
        f"--timeout={STALLED_S}",
        "--info=nonreg0",
        "--out-format=%i %n",
        "-8",
        "--backup",
        f"--backup-dir={replaced}",
        f"--suffix={suffix}",
    )
    if is_thorough or driver.param("checksum") == "yes":
        yield "--checksum"


async def changed_names(output: asyncio.StreamReader) -> set[str]:
    """Returns the names in rsync's list of changes, in which unprintable bytes are escaped."""
    changed = set()
    async for line in output:
        name = re.sub(rb"\\#([0-3][0-7]{2})", lambda code: bytes([int(code[1], 8)]), line[12:-1])
        changed.add(os.fsdecode(name).rstrip("/"))
    return changed


async def first_error(output: asyncio.StreamReader) -> str:
    """Returns rsync's first error, skipping the warnings about files that have vanished."""
    while (line := await output.readline()).startswith((b"file has van", b"directory has van")):
        pass
    while await output.read(4096):
        pass
    return line.decode(errors="replace").strip()


def sync_directories(names: set[str]) -> None:
    for path in {os.path.dirname(name) or "." for name in names}:
        with contextlib.suppress(FileNotFoundError, NotADirectoryError):
            driver.sync(path)


async def fetch_files(
    source: "Source",
    replaced: str,
    suffix: str = "",
    is_thorough: bool = False,
    only: "set[str] | None" = None,
) -> set[str]:
    """Runs one rsync pass, and flushes it to disk. Returns the names of what it changed.

    Files that the pass replaces or deletes go to the directory `replaced`. A pass can be limited
    to the files in `only`.
    """
    node, term = source.node, source.term
    await asyncio.to_thread(shutil.rmtree, TEMPORARY, ignore_errors=True)
    os.makedirs(TEMPORARY, exist_ok=True)
    with contextlib.ExitStack() as stack:
        command, descriptors = tunnel(stack, client_settings(source.path))
        shell = f"--rsh=/bin/sh -c 'exec {' '.join(command)}'"  # drops rsync's arguments
        options = [*pass_options(replaced, suffix, is_thorough)]
        names = DEVNULL
        if only is None:
            options += "--recursive", "--delete-delay"
        else:  # without "./", a name that begins with "#" would be a comment
            names = memory_file(stack, "".join(f"./{name}\0" for name in only))
            options += "--files-from=-", "--from0", "--ignore-missing-args"
        async with running(
            [find("rsync"), shell, *options, f"{node}::{term}/", "."],
            descriptors,
            stdin=names,
            stdout=PIPE,
            stderr=PIPE,
        ) as child:
            assert child.stdout and child.stderr
            changed, error, code = await asyncio.gather(
                changed_names(child.stdout), first_error(child.stderr), child.wait()
            )
    await asyncio.to_thread(sync_directories, changed)  # rsync syncs files, but not their names
    if code not in (0, VANISHED):
        raise Failure(f"cannot copy from {node}: {error or f'rsync exited with {code}'}")
    return changed
