# SPDX-License-Identifier: Apache-2.0
"""Global transaction ids: positions, and whether one history contains another."""

#: The domain, the server_id and the sequence number.
Gtid = tuple[int, int, int]


def parse(text: str) -> list[Gtid]:
    parts = (word.strip().split("-") for word in text.split(",") if word.strip())
    return [(int(domain), int(server), int(number)) for domain, server, number in parts]


def join(gtids: list[Gtid]) -> str:
    return ",".join("-".join(map(str, each)) for each in gtids)


def latest(*texts: str) -> list[Gtid]:
    """The GTID with the highest number in each domain. The first GTID wins a tie."""
    found: dict[int, Gtid] = {}
    for each in parse(",".join(texts)):
        if each[0] not in found or each[2] > found[each[0]][2]:
            found[each[0]] = each
    return list(found.values())


def position(*texts: str) -> int:
    """The number of transactions up to the latest of these GTIDs."""
    return sum(number for _, _, number in latest(*texts))


def within(text: str, other: str) -> str:
    """The GTIDs of `text` whose domains also occur in `other`."""
    domains = {each[0] for each in parse(other)}
    return join([each for each in parse(text) if each[0] in domains])


def includes(state: str, *texts: str) -> bool:
    """Whether a server with this gtid_binlog_state has all of these transactions."""
    return all(contains(parse(state), each) for each in parse(",".join(texts)))


def contains(state: list[Gtid], gtid: Gtid) -> bool:
    """Whether a server with this gtid_binlog_state has the transaction, and so all before it."""
    return any(each[:2] == gtid[:2] and each[2] >= gtid[2] for each in state)
