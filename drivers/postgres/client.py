# SPDX-License-Identifier: Apache-2.0
"""As much of PostgreSQL's protocol as the driver needs. One run of psql takes longer than most
verbs may."""
import _socket  # `socket` takes 10 ms to import
import os

from driver import Failure

MESSAGE_LIMIT = 1 << 22
ITERATIONS = 4096
ITERATIONS_LIMIT = 1 << 20
CANNOT_CONNECT_NOW = "57P03"
#: Whatever the defaults of the database are.
SESSION = {
    "database": "postgres", "application_name": "failoverd driver", "client_encoding": "SQL_ASCII",
    "search_path": "pg_catalog", "standard_conforming_strings": "on", "statement_timeout": "0",
    "default_transaction_read_only": "off", "default_transaction_isolation": "read committed",
    "idle_session_timeout": "0", "jit": "off",
}


class Refusal(Failure):
    """An error that the server has sent. `code` is its SQLSTATE."""

    def __init__(self, who, body):
        fields = {field[:1]: field[1:] for field in body.decode(errors="replace").split("\0")}
        super().__init__(f"{who}: {fields.get('M')}")
        self.code = fields.get("C")


def literal(text):
    return "'" + text.replace("'", "''") + "'"


def number(data):
    return int.from_bytes(data, "big", signed=True)


def base64(data):
    import binascii
    return binascii.b2a_base64(data, newline=False).decode()


def unbase64(text):
    import binascii
    return binascii.a2b_base64(text)


class Scram:
    """The keys of RFC 5802 for a password."""

    def __init__(self, password, salt, iterations=ITERATIONS):
        import hashlib
        import hmac
        if not password.isascii():
            import unicodedata
            password = unicodedata.normalize("NFKC", password)
        self.sign = lambda key, text: hmac.digest(key, text.encode(), "sha256")
        salted = hashlib.pbkdf2_hmac("sha256", os.fsencode(password), salt, iterations)
        self.client = self.sign(salted, "Client Key")
        self.server = self.sign(salted, "Server Key")
        self.stored = hashlib.sha256(self.client).digest()
        self.verifier = (f"SCRAM-SHA-256${iterations}:{base64(salt)}"
                         f"${base64(self.stored)}:{base64(self.server)}")

    def proof(self, exchange):
        return base64(bytes(a ^ b for a, b in zip(self.client, self.sign(self.stored, exchange))))


def dial(address, port, seconds):
    """A socket. `address` may be the directory of a local one."""
    if address[0] in "/@":
        family = _socket.AF_UNIX
        place = f"{address}/.s.PGSQL.{port}".replace("@", "\0", address[0] == "@")
    else:
        family, _, _, _, place = _socket.getaddrinfo(address.encode(), int(port), 0,
                                                     _socket.SOCK_STREAM)[0]
    channel = _socket.socket(family, _socket.SOCK_STREAM)
    channel.settimeout(seconds)
    channel.connect(place)
    return channel


class Connection:
    """Raises Failure for whatever goes wrong. With a password, the server must know it too."""

    def __init__(self, channel, who, user, seconds, password=None):
        self.channel, self.who, self.received = channel, who, b""
        channel.settimeout(seconds)
        pairs = "".join(f"{name}\0{value}\0" for name, value in {**SESSION, "user": user}.items())
        self.send(b"", b"\0\3\0\0" + pairs.encode() + b"\0")
        if password:
            try:
                self.authenticate(password)
            except (KeyError, ValueError):
                raise Failure(f"{who} does not authenticate with scram-sha-256") from None
        if self.receive() != (b"R", bytes(4)):
            raise Failure(f"{who} asks {user} for a password: "
                          f"begin pg_hba.conf with 'local postgres {user} peer'")
        self.rows()

    def authenticate(self, password):
        def challenge(step):
            kind, body = self.receive()
            if kind != b"R" or number(body[:4]) != step:
                raise ValueError
            return body[4:].decode()

        challenge(10)
        nonce = base64(os.urandom(18))
        first = f"n,,n=,r={nonce}"
        self.send(b"p", b"SCRAM-SHA-256\0" + len(first).to_bytes(4, "big") + first.encode())
        answer = challenge(11)
        fields = dict(field.split("=", 1) for field in answer.split(","))
        if not fields["r"].startswith(nonce) or int(fields["i"]) > ITERATIONS_LIMIT:
            raise ValueError
        keys = Scram(password, unbase64(fields["s"]), int(fields["i"]))
        last = f"c=biws,r={fields['r']}"
        exchange = f"{first[3:]},{answer},{last}"
        self.send(b"p", f"{last},p={keys.proof(exchange)}".encode())
        if challenge(12) != "v=" + base64(keys.sign(keys.server, exchange)):
            raise ValueError

    def send(self, kind, body):
        try:
            self.channel.sendall(kind + (len(body) + 4).to_bytes(4, "big") + body)
        except OSError as error:
            raise Failure(f"{self.who} does not answer: {error.strerror or error}") from None

    def take(self, count):
        while len(self.received) < count:
            try:
                more = self.channel.recv(65536)
            except OSError as error:
                raise Failure(f"{self.who} does not answer: {error.strerror or error}") from None
            if not more:
                raise Failure(f"{self.who} has closed the connection")
            self.received += more
        taken, self.received = self.received[:count], self.received[count:]
        return taken

    def receive(self):
        head = self.take(5)
        if not 4 <= number(head[1:]) <= MESSAGE_LIMIT:
            raise Failure(f"{self.who} does not speak the protocol of PostgreSQL")
        body = self.take(number(head[1:]) - 4)
        if head[:1] == b"E":
            raise Refusal(self.who, body)
        return head[:1], body

    def rows(self):
        """Of the statements that were submitted, as text. NULL is None."""
        rows = []
        while (message := self.receive())[0] != b"Z":
            if message[0] == b"D":
                row, rest = [], message[1][2:]
                while rest:
                    size = number(rest[:4])
                    row.append(None if size < 0 else rest[4:4 + size].decode(errors="replace"))
                    rest = rest[4 + max(size, 0):]
                rows.append(row)
        return rows

    def submit(self, statements):
        self.send(b"Q", statements.encode() + b"\0")

    def query(self, statements):
        """After an error the connection is of no further use."""
        self.submit(statements)
        return self.rows()

    def row(self, statement):
        return self.query(statement)[0]

    def value(self, statement):
        rows = self.query(statement)
        return rows[0][0] if rows else None

    def holds(self, condition):
        return self.value("SELECT " + condition) == "t"

    def __del__(self):
        """Without a last message the server would count the session as abandoned."""
        try:
            self.send(b"X", b"")
        except Failure:
            pass
        self.channel.close()
