# SPDX-License-Identifier: Apache-2.0
"""Who may log in as the replication role: the driver's lines in pg_hba.conf.

A replica cannot change the role's password, and may never receive the WAL with a new one. So a
replica rejects that role unless its data is known to have the current secret. Nothing needs to log
in to a replica, and each promotion sets the password before it admits the nodes again.
"""

import os

import driver
from failoverd_drivers.postgresql import layout
from failoverd_drivers.postgresql.layout import ROLE
from failoverd_drivers.postgresql.server import signal

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Collection

    from failoverd_drivers.postgresql.server import Server

BEGIN = "# Begin of the lines that failoverd maintains.\n"
END = "# End of the lines that failoverd maintains.\n"
#: These lines reject the role, which the administrator's lines for all users would admit.
REJECT = f"local all,replication {ROLE} reject\nhost all,replication {ROLE} all reject\n"


def secret_digest() -> str:
    return driver.derived_secret("postgresql password") + "\n"


def verifier(server: "Server") -> str:
    """Returns the SCRAM verifier that the server stores for the secret: see RFC 5802.

    Iterations only slow down guessing, and each login during a move would wait for them. The
    daemon's own secret has 128 random bits and needs none. Any other secret gets the server's
    default number.
    """
    if not is_random_secret():
        return server.sql.verifier(ROLE, driver.variable("SECRET"))
    return quick_verifier(os.urandom(16))


def is_random_secret() -> bool:
    secret = driver.variable("SECRET")
    return len(secret) == 32 and not secret.strip("0123456789abcdef")


def quick_verifier(salt: bytes) -> str:
    from binascii import b2a_base64

    salted = driver.hmac_sha256(driver.variable("SECRET").encode(), salt + b"\0\0\0\1")
    stored_key = driver.sha256(driver.hmac_sha256(salted, b"Client Key"))
    parts = salt, stored_key, driver.hmac_sha256(salted, b"Server Key")
    return "SCRAM-SHA-256$1:%s$%s:%s" % tuple(b2a_base64(part).decode().strip() for part in parts)


def is_role_intact(server: "Server") -> bool:
    """Returns whether a node could log in as the replication role. The password is checked only for
    the daemon's own secret, which is cheap to compare."""
    from binascii import a2b_base64

    stored = server.sql.value(f"""
        SELECT rolpassword FROM pg_authid WHERE rolname = '{ROLE}' AND rolcanlogin
            AND rolreplication AND rolconnlimit < 0 AND coalesce(rolvaliduntil = 'infinity', true)
        """)
    if not stored or not is_random_secret():
        return bool(stored)
    salt = stored.partition("SCRAM-SHA-256$1:")[2].partition("$")[0]
    return stored == quick_verifier(a2b_base64(salt))


def has_present_secret(server: "Server") -> bool:
    return driver.read(server.file(layout.SECRET_DIGEST)) == secret_digest()


def addresses() -> list[str]:
    return [address.partition("%")[0] for own in driver.nodes().values() for address in own]


def line_for(address: str) -> str:
    mask = "/128" if ":" in address else "/32" if address.replace(".", "").isdigit() else ""
    return f"host replication,postgres {ROLE} {address}{mask} scram-sha-256\n"


def write(path: str, lines: str) -> bool:
    """Puts the driver's lines at the top of pg_hba.conf, because the first match decides. Returns
    whether the file has changed."""
    path = os.path.realpath(path)
    text = driver.read(path, "")
    if END in text.partition(BEGIN)[2]:
        text = text.partition(BEGIN)[0] + text.partition(END)[2]
    return driver.write(path, BEGIN + lines + END + text, os.stat(path).st_mode & 0o777)


def put_in_force(server: "Server", lines: str) -> None:
    if write(server.sql.value("SHOW hba_file"), lines):
        server.signal(signal.SIGHUP)


def admit_nodes(server: "Server") -> None:
    put_in_force(server, "".join(map(line_for, addresses())))


def end_sessions(server: "Server", but: "Collection[str]" = ()) -> None:
    """Terminates the replication role's sessions, except those from the addresses in `but`."""
    for pid, address in server.sql.query(
        f"SELECT pid, host(client_addr) FROM pg_stat_activity WHERE usename = '{ROLE}'"
    ):
        if address not in but:
            server.sql.query(f"SELECT pg_terminate_backend({pid})")


def restrict_stopped_replica(server: "Server") -> None:
    if not has_present_secret(server):
        reject_nodes(server)


def reject_nodes(server: "Server") -> None:
    """Rejects the replication role without a connection to the server. The change takes effect with
    the next start or reload."""
    try:
        write(server.settings().get("hba_file") or server.file("pg_hba.conf"), REJECT)
    except OSError:
        pass  # the next status tries again with the server's own path, and reports a failure


def restrict_running_replica(server: "Server") -> None:
    """Rejects the replication role unless the replica has the current secret and password file.
    That includes a change of the nodes that has left the secret as it was."""
    if not (has_present_secret(server) and server.has_password()):
        put_in_force(server, REJECT)
        end_sessions(server)
        server.store_password()
