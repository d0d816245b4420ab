# SPDX-License-Identifier: Apache-2.0
"""The account with which the nodes log in to each other, and those connections.

Each node creates the account locally, outside the binary log. The account can read the binary log,
the replication status, and which events are enabled. It cannot read other tables or write.
"""

import driver
import reach
from driver import Failure
from failoverd_drivers.mariadb import client, layout, tls
from failoverd_drivers.mariadb.server import MIXED, Server
from failoverd_drivers.mariadb.server import USER as LOCAL_USER

USER = "failoverd_replication"
ACCOUNT = f"{USER}@'%'"
GRANTS = (
    "REPLICATION SLAVE, SLAVE MONITOR ON *.*",
    "SELECT (db, name, modified, status) ON mysql.event",
)
CHECK_EVERY = 5  # seconds
UNKNOWN_THREAD = 1094
NO_SUCH_ACCOUNT = (1133, 1141)


def password() -> str:
    """The password depends on the data id. MariaDB allows a replica at most 32 characters."""
    return driver.derived_secret("mariadb account " + driver.variable("DATA_ID"))[:28] + MIXED


def has_credentials(server: Server) -> bool:
    """Whether this verb has the secret, and the data is the role's."""
    return bool(driver.variable("SECRET")) and server.data_id() == driver.variable("DATA_ID")


def digest() -> str:
    """A digest of everything that a connection between the nodes depends on."""
    parts = password(), driver.variable("NODES"), str(driver.wants_tls()), driver.param("ca", "")
    return driver.sha256(" ".join(parts).encode()).hex()


def end_sessions(server: Server, ids: list[str]) -> None:
    for each in ids:
        try:
            server.sql.run(f"KILL {int(each)}")
        except client.Error as error:
            if error.code != UNKNOWN_THREAD:  # the session has ended
                raise


def end_clients(server: Server, spared_states: tuple[str, ...] = ()) -> None:
    """Closes the client sessions. Do not call this while a commit is waiting: in a server that
    lacks the library of guard.py, that would acknowledge the other commits in its group."""
    spared = (USER, LOCAL_USER, "system user", "event_scheduler")
    sessions = server.sql.rows("SHOW PROCESSLIST")
    # While the SQL thread runs a trigger, it shows as the user who has defined that.
    clients = [
        each
        for each in sessions
        if each["User"] not in spared and not each["Command"].startswith("Slave_")
    ]
    end_sessions(server, [each["Id"] for each in clients if each["State"] not in spared_states])


def show(server: Server, what: str) -> list[list[str]]:
    """The rows of a SHOW statement about an account, or none if the account does not exist."""
    try:
        return server.sql.query(f"SHOW {what}")
    except client.Error as error:
        if error.code not in NO_SUCH_ACCOUNT:
            raise
        return []


def repair_local_account(server: Server) -> None:
    """Loading a dump of the `mysql` database drops the driver's local account on both nodes, or
    gives it another node's password. The open session of a resident driver keeps its rights."""
    expected = server.sql.value(f"PASSWORD('{server.password()}')")
    if expected not in repr(show(server, f"CREATE USER {LOCAL_USER}@localhost")):
        server.sql.run(*server.account_statements())


def description(server: Server) -> str:
    """Text that changes when the account, the credentials or the server process changes."""
    rows = show(server, f"GRANTS FOR {ACCOUNT}") + show(server, f"CREATE USER {ACCOUNT}")
    return f"{digest()} {server.own_pid()} {driver.sha256(repr(rows).encode()).hex()}"


def admit(server: Server) -> None:
    """Installs the peers, the account and the certificate. Closes sessions of older credentials."""
    before = driver.read(server.own(layout.ADMITTED), "")
    if before == description(server):
        return
    if tls.provide(server):
        server.sql.run("FLUSH LOCAL SSL")
    server.sql.run(
        f"CREATE OR REPLACE USER {ACCOUNT} IDENTIFIED BY '{password()}'"
        f" REQUIRE {'SSL' if driver.wants_tls() else 'NONE'} PASSWORD EXPIRE NEVER",
        *(f"GRANT {grant} TO {ACCOUNT}" for grant in GRANTS),
        "FLUSH LOCAL HOSTS",  # failed handshakes may have got the other node blocked
    )
    if not before.startswith(digest()):
        sessions = server.sql.rows("SHOW PROCESSLIST")
        end_sessions(server, [each["Id"] for each in sessions if each["User"] == USER])
    driver.write(server.own(layout.ADMITTED), description(server))


def keep_up(server: Server) -> None:
    """For `status`: applies a new secret immediately, and repairs the accounts periodically."""
    is_current = driver.read(server.own(layout.ADMITTED), "").startswith(digest())
    # A waiting commit may hold the lock on the grant tables.
    if not is_current or server.is_due("account", CHECK_EVERY) and not server.waiting_commits():
        repair_local_account(server)
        admit(server)


def other_node() -> "str | None":
    return next((name for name in driver.nodes() if name != driver.variable("NODE")), None)


def connect(server: Server, node: str, seconds: float) -> client.Connection:
    """A new connection to the server of another node, at its first address that answers."""
    failure = Failure(f"{node} is not a node of the role")
    addresses = driver.nodes().get(node, [])
    for address in addresses:
        try:
            return client.Connection(
                f"the server on {node}",
                seconds / len(addresses),
                host=address,
                bind_address=reach.source_for(address) or None,
                port=server.extra_port(),
                user=USER,
                password=password(),
                ssl=tls.context(server),
            )
        except client.Error as error:
            failure = error
    raise failure


def peer(server: Server, node: str, seconds: float) -> client.Connection:
    """A cached connection to another node."""
    key = node, digest()
    if key not in server.peers or not server.peers[key].is_idle():
        while server.peers:
            server.peers.popitem()[1].close()
        server.peers[key] = connect(server, node, seconds)
    server.peers[key].seconds = seconds
    return server.peers[key]
