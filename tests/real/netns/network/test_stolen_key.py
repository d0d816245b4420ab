# SPDX-License-Identifier: Apache-2.0
"""Somebody has the key of a member: what failoverd-protocol(7) says under A STOLEN KEY.

The thief is the daemon itself with lies in what it sends (thief.c). It takes the place of gamma,
which no role lists, or of the witness. The other members are a majority without either.
"""

import pytest

from lab import Role, boottime

VIP = "10.77.0.100/24"


@pytest.fixture(scope="module")
def robbed(make_shared):
    return make_shared(
        nodes=3, timing="lan", roles=[Role("web", VIP, nodes=["alpha", "beta"])]
    ).boot()


@pytest.fixture
def steal(robbed):
    """steal(name, lie): the member lies from now on, until the test is over."""
    stolen = []

    def begin(name, lie):
        stolen.append(name)
        robbed.give_key_to_thief(name, lie)

    yield begin
    for name in stolen:
        robbed.take_key_back(name)
    robbed.settle()


def told(cluster, line, since):
    """By whom of the honest members, "alpha: LINE"."""
    return [
        words
        for words in cluster.said_anywhere(line, since)
        if words.split(":")[0] in ("alpha", "beta")
    ]


def flagged(cluster, flag, name):
    """Whether the status of an honest member says this of that one."""
    return any(cluster.status(honest).member(name)[flag] for honest in ("alpha", "beta"))


# Of what is not believed of one member, a line is logged once a minute.
@pytest.mark.parametrize(
    "name, lie, line, flag",
    [
        ("w1", "claims", "web: the claim of w1 is ignored", "disbelieved"),
        ("gamma", "claims", "web: the claim of gamma is ignored", "disbelieved"),
        ("gamma", "sender", "names another cluster or sender", None),
        ("gamma", "signature", "datagrams from gamma refused: bad-signature", None),
        ("gamma", "values", "datagrams from gamma refused: malformed", None),
        ("gamma", "lease", "datagrams from gamma refused: malformed", None),
        ("gamma", "roles", "gamma claims more than", "too_many_roles"),
        ("w1", "epochs", "w1 reports epoch", "disbelieved"),
        ("gamma", "lives", "gamma reports incarnation", "disbelieved"),
    ],
)
def test_a_lie_is_told_and_moves_nothing(robbed, calm, steal, name, lie, line, flag):
    """Fault 71: a member says what its key lets it, and what is not true."""
    since = boottime()
    with calm(robbed, seconds=2 * robbed.promise):
        steal(name, lie)
        robbed.wait_for(lambda: told(robbed, line, since), f"the line '{line}'", 75)
        if flag is not None:
            robbed.wait_for(lambda: flagged(robbed, flag, name), f"'{flag}' in a status")
    assert not any(flagged(robbed, "disbelieved", honest) for honest in ("alpha", "beta"))
    assert len(told(robbed, line, since)) <= 2 * 3, "no flood of lines"
    assert told(robbed, "lease expired", since) == []
