# SPDX-License-Identifier: Apache-2.0
"""The process that runs beside a server and accepts requests for a copy. It exits with the server.

SIGHUP makes the listener reread the file donor.TERMS. Any change aborts running copies.
"""

import contextlib
import os
import select
import signal
import socket
import sys
from ipaddress import ip_address

import driver
from failoverd_drivers.mariadb import backup, donor
from failoverd_drivers.mariadb.server import Server, identity

IP_FREEBIND = 15  # an address of the node may be missing for a while
PERIOD = 2  # seconds between checks that the server is still running
MAX_CONNECTIONS = 4


def listen(address: str, port: int) -> socket.socket:
    family, kind, _, _, place = socket.getaddrinfo(address, port, type=socket.SOCK_STREAM)[0]
    made = socket.socket(family, kind)
    made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    made.setsockopt(socket.SOL_IP, IP_FREEBIND, 1)
    made.bind(place)
    made.listen()
    made.setblocking(False)
    return made


def is_among(address: str, addresses: str) -> bool:
    wanted = ip_address(address.partition("%")[0])
    return any(ip_address(each.partition("%")[0]) == wanted for each in addresses.split())


class Listener:
    def __init__(self) -> None:
        self.server = Server()
        self.terms: list[str] = []
        self.sockets: list[socket.socket] = []
        self.children: set[int] = set()

    def close(self) -> None:
        while self.sockets:
            self.sockets.pop().close()
        for child in self.children:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(child, signal.SIGKILL)

    def take_terms(self) -> None:
        terms = driver.read(self.server.own(donor.TERMS), "").splitlines()
        if terms != self.terms:
            self.close()
            self.terms = terms
        if self.sockets or not terms:
            return
        try:
            self.sockets = [listen(address, int(terms[1])) for address in terms[2].split()]
            driver.remove(self.server.own(donor.TROUBLE))
        except OSError as error:
            driver.write(self.server.own(donor.TROUBLE), error.strerror or str(error))

    def accept(self, listening: socket.socket) -> None:
        link, (address, *_) = listening.accept()
        with link:
            if not is_among(address, self.terms[3]) or len(self.children) >= MAX_CONNECTIONS:
                return
            if child := os.fork():
                self.children.add(child)
                os.setpgid(child, child)
                return
            try:
                os.setpgid(0, 0)
                for each in self.sockets:
                    each.close()
                backup.serve(self.server, link, self.terms[0])
            finally:
                os._exit(0)

    def run(self, its_server: str) -> None:
        woken, waker = socket.socketpair()
        waker.setblocking(False)
        signal.set_wakeup_fd(waker.fileno())
        signal.signal(signal.SIGHUP, lambda *_: None)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGHUP])
        ready: list[socket.socket] = []
        while identity(its_server.split()[0]) == its_server:
            self.children = {each for each in self.children if not os.waitpid(each, os.WNOHANG)[0]}
            with contextlib.suppress(OSError):  # a full disk, or a connection that was given up
                if woken in ready:
                    woken.recv(4096)
                self.take_terms()
                for each in set(ready) & set(self.sockets):
                    self.accept(each)
            ready = select.select([woken, *self.sockets], [], [], PERIOD)[0]
        self.close()


def main() -> None:
    listener = Listener()
    os.chdir(listener.server.own())
    listener.run(sys.argv[2])
