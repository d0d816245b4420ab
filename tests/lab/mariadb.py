# SPDX-License-Identifier: Apache-2.0
"""The Ledger and the Campaign for MariaDB, with changes of the schema and a comparison of copies.

A replica of MariaDB repeats changes of rows, so it can differ from its primary at the same
position. Knows nothing of what the machines are. Their servers need ACCOUNT.
"""

from collections import defaultdict

from .campaign import KINDS, Campaign
from .ledger import IMPATIENT, TOOLS, Ledger

#: An account of an application, which may not write on a server that is read-only.
ACCOUNT = """CREATE DATABASE ledger; CREATE USER ledger IDENTIFIED BY 'ledger';
GRANT ALL ON ledger.* TO ledger"""
TABLES = """CREATE TABLE entries (writer int, number int, PRIMARY KEY (writer, number));
CREATE TABLE scratch (id serial, value double); CREATE TABLE shelf LIKE scratch"""
LAGS = ("lag_then_power_primary", "lag_then_power_both")
MARIADB_KINDS = KINDS + LAGS


class MariaLedger(Ledger):
    def query(self, address, statement):
        login = ["-h", address, "-uledger", "-pledger", "ledger"]
        return ["mariadb", "--no-defaults", "-BN", "--unbuffered", *login, "-e", statement]

    def sql(self, address, statement):
        return [row.replace("\t", "|") for row in super().sql(address, statement)]

    def create_tables(self, address):
        self.sql(address, TABLES)

    def start(self, address, own_addresses, period=0.05, at_address=5, impatient=IMPATIENT):
        """The first of the writers at `address` changes the schema."""
        self.writer = [TOOLS / "mariadb_writer.py", *["--ddl"] * (at_address > 0)]
        super().start(address, own_addresses, period, at_address, impatient)

    def present(self, address):
        present = defaultdict(set)
        for row in self.sql(
            address,
            "SET group_concat_max_len = 1 << 24; "
            "SELECT writer, group_concat(number) FROM entries GROUP BY writer; "
            r"SHOW TABLES LIKE 'entry\_%'",
        ):
            writer, numbers = row.removeprefix("entry_").replace("_", "|").split("|")
            present[int(writer)].update(map(int, numbers.split(",")))
        return present

    def entries(self, address, last):
        """(writer, number) of all that the server has, up to the `last` number of each writer."""
        return {
            (writer, number)
            for writer, numbers in self.present(address).items()
            for number in numbers
            if number <= last.get(writer, 0)
        }

    def checksums(self, address):
        """The position, the names of the views, and the columns, keys and checksum of each
        table."""
        names = dict(row.split("|") for row in self.sql(address, "SHOW FULL TABLES"))
        tables = sorted(name for name, kind in names.items() if kind != "VIEW")
        described = "".join(f"SHOW COLUMNS FROM {table}; " for table in tables)
        return sorted(names) + self.sql(
            address, f"{described} CHECKSUM TABLE {', '.join(tables)}; SELECT @@gtid_binlog_pos"
        )

    def wait_equal(self, look, addresses):
        """Until `look` finds the same at both addresses: a replica applies a moment later."""
        found = []

        def is_equal():
            found[:] = map(look, addresses)
            return found[0] == found[1]

        def difference():
            first, second = map(set, found)
            return f"{sorted(first - second)[:20]} and {sorted(second - first)[:20]}"

        self.client.news.wait_for(
            is_equal, self.patience, lambda: f"the copies are equal, but have {difference()}"
        )

    def compare_entries(self, addresses):
        """While the writers go on. It includes entries that were never acknowledged."""
        last = {commit.writer: commit.number for commit in self.commits()}
        self.wait_equal(lambda address: self.entries(address, last), addresses)

    def compare_tables(self, addresses):
        """Ends the writers."""
        self.program.stop()
        self.wait_equal(self.checksums, addresses)


class MariaCampaign(Campaign):
    """Of a cluster it also needs `address(name)`."""

    def addresses(self):
        return [self.cluster.address(name) for name in self.cluster.nodes]

    def run(self, seed, count, kinds=MARIADB_KINDS):
        super().run(seed, count, kinds)
        self.ledger.compare_tables(self.addresses())
        print("     the tables of both copies have equal checksums")

    def judge(self):
        """After each fault, because a later full copy would hide a difference."""
        super().judge()
        self.ledger.compare_entries(self.addresses())

    def lag(self):
        """A reader locks a table, so the replica acknowledges commits that it has not applied."""
        seconds = 3 * self.cluster.promise
        statement = f"LOCK TABLES entries READ; SELECT 'locked'; DO sleep({seconds})"
        reader = self.ledger.client.start(
            "reader", self.ledger.query(self.cluster.address(self.replica), statement)
        )
        reader.is_expected_to_end = True
        reader.wait_line("locked", self.ledger.patience)
        self.ledger.wait_commit()
        self.dawdle(self.cluster.promise)

    def lag_then_power_primary(self):
        self.lag()
        self.power_primary()

    def lag_then_power_both(self):
        """Only the relay log of the replica has the last commits when it takes over."""
        self.lag()
        self.cluster.power_off(self.primary)
        self.cluster.power_off(self.replica)
        self.cluster.power_on(self.replica)
        self.writes_go_on(self.replica)
        self.cluster.power_on(self.primary)
