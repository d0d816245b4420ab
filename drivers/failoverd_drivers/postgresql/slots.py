# SPDX-License-Identifier: Apache-2.0
"""The physical replication slots through which the nodes receive WAL."""

from driver import Failure
from failoverd_drivers.postgresql.server import until

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Collection

    from failoverd_drivers.postgresql.client import Connection

PREFIX = "failoverd_"
ARCHIVE = PREFIX + "archive"  # see archive.py
RELEASE = 20  # seconds


def stem(node: str) -> str:
    """Returns the prefix of a node's slot names. A slot name has at most 63 characters, from a
    smaller set than a node name, so a name that must be altered gets a checksum."""
    plain = "".join(letter if letter.isalnum() else "_" for letter in node.lower())[:32]
    if plain != node:
        import binascii

        plain += f"_{binascii.crc32(node.encode()):08x}"
    return f"{PREFIX}{plain}_"


def drop(sql: "Connection", but: "Collection[str]" = ()) -> None:
    """Drops the nodes' slots, in use or not. This is repeated, because a receiver whose sender was
    terminated may take its slot again at once; after a second loss it pauses."""
    others = (
        f"FROM pg_replication_slots WHERE starts_with(slot_name, '{PREFIX}') "
        f"AND slot_type = 'physical' AND slot_name <> ALL ('{{{','.join([ARCHIVE, *but])}}}')"
    )

    def are_gone() -> bool:
        if not sql.query(f"SELECT pg_terminate_backend(active_pid) {others}"):
            return True
        sql.query(
            f"DO $$ BEGIN PERFORM pg_drop_replication_slot(slot_name) {others} "
            "AND NOT active; EXCEPTION WHEN object_in_use THEN NULL; END $$"
        )
        return False

    if not until(are_gone, RELEASE):
        raise Failure("a replica keeps using a slot of an earlier primary")
