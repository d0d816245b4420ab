# SPDX-License-Identifier: Apache-2.0
"""What check.py searches: the sizes of each model, and the rules that are taken out of them."""

from typing import NamedTuple


class Variant(NamedTuple):
    """A size of the model in which all rules must hold, and what it is for."""

    name: str
    options: str
    about: str
    model: str = "lease.pml"


RELEASE, SUCCESSOR, CHAIN = "release.pml", "successor.pml", "generations.pml"
THREE, FOUR = "MEMBERS=3 CHANGES=2", "MEMBERS=4 CHANGES=2"

VARIANTS = [
    Variant("lease", "LEASE=2 ORDERED", "leases longer than a tick, any faults"),
    Variant("epochs", "LEASE=1 EPOCHS=3", "three epochs claimed in any order, any faults"),
    Variant("drift", "LEASE=1 SLACK=1 ORDERED FAULTS=0", "clocks that miss ticks"),
    Variant("reload", "LEASE=2 RELOAD ORDERED FAULTS=0", "an owner's lease that changes"),
    Variant("fresh", "LEASE=1 SLACK=1 ECHO EPOCHS=1 ORDERED", "freshness by echo, any faults"),
    Variant("pages", "LEASE=1 TWO_PAGES ORDERED FAULTS=0", "an old page heard after a newer one"),
    Variant("retract", "LEASE=2 RETRACT ORDERED FAULTS=0", "renewals that are taken back"),
    Variant("gate", "LEASE=1 GATE ORDERED", "a packet gate that comes and goes, any faults"),
    Variant("small", "LEASE=1 ORDERED", "the smallest in which most rules are missed"),
    Variant("release", "LONG=2 REBOOTS=2", "a role with a release of its own", RELEASE),
    Variant("outlasts", "LONG=3 REBOOTS=1 OUTLASTS", "its lease outlasts a reboot", RELEASE),
    Variant("ballots", "MEMBERS=3 BALLOTS=3", "one successor for a generation", SUCCESSOR),
    Variant("even", "MEMBERS=4 BALLOTS=3", "the same among four voters", SUCCESSOR),
    Variant("changes", FOUR, "owners while voters change", CHAIN),
    Variant("prefix", f"{THREE} EPOCHS", "epochs while voters change", CHAIN),
    Variant("command", "MEMBERS=4 CHANGES=3 COMMAND", "a command while voters change", CHAIN),
    Variant("forced", f"{THREE} FORCE", "forced while the others run", CHAIN),
    Variant("forced of four", f"{FOUR} FORCE", "one more member", CHAIN),
    Variant("forced command", f"{THREE} FORCE COMMAND", "a command before that", CHAIN),
    Variant("others off", f"{THREE} FORCE OTHERS_OFF", "forced by a minority", CHAIN),
]

LARGE = [
    Variant("lease, any order", "LEASE=2", "as lease, each node may skip epochs"),
    Variant("drift, any faults", "LEASE=1 SLACK=1", "as drift, with faults and in any order"),
    Variant("pages, any faults", "LEASE=1 TWO_PAGES ORDERED", "as pages, with faults"),
    Variant("reload, any faults", "LEASE=2 RELOAD ORDERED", "as reload, with faults"),
    Variant("retract, any faults", "LEASE=2 RETRACT ORDERED", "as retract, with faults"),
    Variant("gate, two ticks", "LEASE=2 GATE ORDERED FAULTS=0", "a lease that outlasts its gate"),
    Variant("four epochs", "LEASE=1 EPOCHS=4", "as epochs, one more"),
    Variant("four ballots", "MEMBERS=3 BALLOTS=4", "as ballots, one more", SUCCESSOR),
    Variant("three changes", "MEMBERS=4 CHANGES=3", "as changes, one more", CHAIN),
    Variant("five members", "MEMBERS=5 CHANGES=2", "as changes, one more member", CHAIN),
    Variant("prefix of four", f"{FOUR} EPOCHS", "one more member", CHAIN),
    Variant("forced epochs", f"{THREE} FORCE EPOCHS", "as forced, with epochs", CHAIN),
    Variant("forced command of four", f"{FOUR} FORCE COMMAND", "one more member", CHAIN),
    Variant("others off of four", f"{FOUR} FORCE OTHERS_OFF", "one more member", CHAIN),
]


class Removal(NamedTuple):
    """A rule, the switch that takes it out, and the variant in which that is seen."""

    switch: str
    variant: str
    rule: str


REMOVALS = [
    Removal("NO_BY", "small", "a vote is dated by the page it was given for, not by the echo"),
    Removal("LEASE_FROM_RECEIPT", "lease", "a lease runs from the page's send, not the answer"),
    Removal("TODAYS_LEASE", "reload", "a vote lasts the lease its page declared, not today's"),
    Removal("PROMISE_SHORTENED", "reload", "a promise is never shortened by a renewal"),
    Removal("NO_RELEASE_IN_PROMISE", "small", "a promise covers the release after the lease"),
    Removal("NO_DRIFT_IN_PROMISE", "drift", "a promise covers the drift of both clocks"),
    Removal("PROMISE_IGNORED", "small", "a vote is promised until its promise is over"),
    Removal("OLD_EPOCH", "small", "a seeker's epoch is above all that the voter granted"),
    Removal("REBOOT_FORGETS_EPOCHS", "small", "a reboot starts above all epochs it may have used"),
    Removal("SMALL_QUORUM", "small", "two majorities share a voter"),
    Removal("NO_ABSTAIN", "small", "a voter that lost its memory abstains for a promise"),
    Removal("FORGET_ABSTAIN", "small", "a restart of the process does not end an abstention"),
    Removal("FORGET_GRANT", "small", "a restart of the process does not forget a grant"),
    Removal("RESTART_SAYS_NONE", "small", "a restarted owner goes on claiming what is up"),
    Removal("NONE_WHILE_UP", "small", "no `none` before the resources are down"),
    Removal("LEASE_COMES_BACK", "small", "a lease that ended never comes back"),
    Removal("NO_GUARD", "small", "resources are down by the end of lease and release"),
    Removal("NO_FRESH", "fresh", "a page proves by an echo that it is not old"),
    Removal("RETRACT_EARLY", "retract", "renewals are taken back only after the lease has expired"),
    Removal("RETRACT_ALL", "retract", "a renewal that the owner has heard of stands"),
    Removal("GATED_VOTES_COUNT", "gate", "a vote for a gated claim counts only behind a gate"),
    Removal("GATED_LEASE_STAYS", "gate", "a lease that loses its gate ends a release earlier"),
    Removal("FORGET_GATE", "gate", "a restart does not forget that the lease rests on the gate"),
    Removal("RELEASE_AS_WISHED", "release", "an owner takes the release that a majority promised"),
    Removal("LONG_SHORTENED", "release", "a page that asks for less shortens no promise"),
    Removal("SEEKER_AFTER_REBOOT", "release", "no seeker gets a vote that may be promised long"),
    Removal("FORGOTTEN_UNBOUND", "outlasts", "an owner inherits the promise that was forgotten"),
    Removal("NO_FIRST_PHASE", "ballots", "a proposer first asks a majority what it accepted"),
    Removal("NO_ADOPTION", "ballots", "it proposes the change of the highest accepted ballot"),
    Removal("LATE_ACCEPT", "ballots", "no ballot below the promised one is accepted"),
    Removal("HALF_DECIDES", "even", "half of the voters are not enough"),
    Removal("SOME_OF_THE_REST", "ballots", "fewer than a majority must be all that have a disk"),
    Removal("VOLATILE_PROMISE", "ballots", "the promised ballot is on disk before it is said"),
    Removal("VOLATILE_ACCEPT", "ballots", "the accepted ballot is on disk before it is said"),
    Removal("SAME_VOTER", "ballots", "a member that lost its disk is another voter"),
    Removal("ANY_GENERATION", "changes", "a vote counts only in the generation that it names"),
    Removal("ENTERING_FORGETS", "changes", "a promise binds in the next generation, too"),
    Removal("TWO_AT_ONCE", "changes", "a successor differs by one voter"),
    Removal("NO_WAIT", "changes", "a voter waits for a promise before it settles"),
    Removal("RESTART_ENDS_WAIT", "changes", "a restart does not end that wait"),
    Removal("NO_PREFIX", "prefix", "an epoch begins with its generation"),
    Removal("SEEKER_GOES_ON", "prefix", "a seeker withdraws when it enters a generation"),
    Removal("ACCEPT_WITHOUT_RECORDS", "command", "a voter settles with the records of a majority"),
    Removal(
        "VOTES_BEFORE_OPEN", "forced", "no vote counts in a forced generation until it is open"
    ),
    Removal("OPEN_WITHOUT_ALL", "forced", "it opens only when all its voters are in it"),
    Removal("OPEN_AT_ONCE", "forced", "it opens only a promise after that"),
    Removal("ANY_PART_FORCES", "forced", "its voters block the generation that it replaces"),
    Removal("PREDECESSOR_IGNORED", "forced", "they block the one before, unless that has ended"),
    Removal("ACCEPTED_IGNORED", "forced", "they block a successor that one of them accepted"),
    Removal("FURTHER_FOLLOWS", "forced", "one of them that is in a later generation contests"),
    Removal(
        "OPEN_WITHOUT_RECORDS", "forced command", "it opens with the records of all its voters"
    ),
    Removal("ONLY_VOTERS_OFF", "others off", "every other member is off, voter or not"),
    Removal("NO_JOIN", "others off", "the others come back without a vote"),
]

# Rules whose removal breaks no promise, and why they stay.
KEPT = [
    Removal(
        "SEEKER_REVIVED",
        "small",
        "a seeker's expired grant is not renewed (it only lets who waits for that vote come first)",
    ),
    Removal(
        "RELEASING_GRANTED",
        "small",
        "`releasing` gains no vote (it could not bring its lease back, only make the next "
        "owner wait for one promise more)",
    ),
    Removal(
        "TOP_OF_GRANTS",
        "small",
        "a refused owner's epoch raises `top` (any later majority has a voter that granted it, "
        "so the seeker would be refused anyway, one hop later)",
    ),
]
