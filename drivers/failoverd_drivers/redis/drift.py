# SPDX-License-Identifier: Apache-2.0
"""Finds differences between a replica and its primary that clients would meet after a takeover.

Redis replicates neither settings nor users nor modules. Other nodes may not read them, because they
contain passwords. So the primary publishes a description as the name of a disabled user, with keyed
digests in place of passwords and permissions.
"""

import time

import driver
from driver import Failure
from failoverd_drivers import comparison

from . import peers
from .files import OWN
from .server import ADMIN, peer_password

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator

    from .resp import Connection, Info
    from .settings import Settings

    #: A server's settings, users and modules: values keyed by "KIND:NAME".
    Description = dict[str, str]

PREFIX = "failoverd-settings|"
#: A replica stores the primary's description here, since it matters most when the primary is gone.
FILE = f"{OWN}/primary"
FETCH_INTERVAL_S, FETCH_TIMEOUT_S = 5, 0.2
#: Limits that may be higher on a replica than on its primary. The value 0 means no limit.
LIMITS = ("databases", "maxclients", "maxmemory", "proto-max-bulk-len")
#: A replica that differs in one of these settings is not ready. Any other causes a warning.
COMPARED = (*LIMITS, "maxmemory-policy", "notify-keyspace-events")
#: The settings that differ by node, that the driver changes, or that are compared in another way.
OWN_SETTINGS = {
    *COMPARED,
    *"""aclfile appendonly availability-zone bind bind-source-addr dir logfile masterauth masteruser
    pidfile port primaryauth primaryuser rdb-del-sync-files repl-ping-replica-period replicaof
    requirepass tls-port unixsocket""".split(),
}
#: A setting whose name has such a part is about the host, or is the former name of another.
OWN_PARTS = ("announce", "cpulist", "-cert-", "-key-file", "slave", "ziplist", "lua-time")
#: A resident driver asks for all settings only this often, in seconds.
REPORT_INTERVAL_S = 30

next_fetch = 0.0
#: The last packed report: the server's run id, when the report expires, and its text.
last_report = "", 0.0, ""


def describe_users(link: "Connection") -> "Iterator[tuple[str, str]]":
    key = peer_password().encode()

    def digest(*words: str) -> str:
        return driver.hmac_sha256(key, " ".join(words).encode()).hex()[:8]

    yield "key", digest()
    for _, name, *rules in (line.split(" ") for line in link.call("ACL", "LIST")):
        if "on" in rules and not name.startswith(ADMIN):
            passwords = {rule for rule in rules if rule.startswith("#") or rule == "nopass"}
            rights = {rule for rule in rules if not rule.endswith("sanitize-payload")} - passwords
            yield f"user:{name}", ",".join(sorted(digest(name, each) for each in passwords))
            yield f"rights:{name}", digest(*sorted(rights))


def report(settings: "Settings", link: "Connection", info: "Info") -> str:
    """Returns all settings, packed. The server gives no types, so only numbers and switches count
    as plain values."""
    global last_report
    if last_report[0] == info["run_id"] and time.monotonic() < last_report[1]:
        return last_report[2]
    product = peers.version(info)[0]
    reporter = comparison.Reporter(info[f"{product}_version"])
    values = link.call("CONFIG", "GET", "*")
    for name, value in zip(values[::2], values[1::2]):
        if name not in OWN_SETTINGS and not any(part in name for part in OWN_PARTS):
            is_plain = value in ("yes", "no") or value.lstrip("-").isdecimal()
            kind = "value" if settings.get(name) is None else "setting"
            reporter.add(kind, name, value, is_text=not is_plain)
    last_report = (
        info["run_id"],
        time.monotonic() + REPORT_INTERVAL_S,
        comparison.pack(reporter.report),
    )
    return last_report[2]


def describe(settings: "Settings", link: "Connection", info: "Info") -> "Description":
    values, modules = link.batch(("CONFIG", "GET", *COMPARED), ("INFO", "modules"))
    product = peers.version(info)[0]
    facts = {
        f"version:{product}": info[f"{product}_version"],
        "persistence": "yes" if settings.persists else "no",
        # A replica of release 0.10.0 adds no log, and would not be ready if this said "yes".
        "appendonly": "added" if settings.adds_log else "yes" if settings.appends else "no",
        **{f"setting:{name}": value for name, value in zip(values[::2], values[1::2])},
        **{
            f"module:{rest.split(',')[0]}": rest.partition("ver=")[2].split(",")[0]
            for rest in modules.split("module:name=")[1:]
        },
        "report": report(settings, link, info) if driver.current_verb() == "status" else "",
        **dict(describe_users(link)),
    }
    return {name.replace("|", "?"): value for name, value in facts.items()}


def publish(link: "Connection", own: "Description") -> None:
    wanted = PREFIX + "|".join(f"{name}={value}" for name, value in sorted(own.items()))
    present = peers.users(link, PREFIX)
    if present != [wanted]:
        link.batch(*(("ACL", "DELUSER", name) for name in present), ("ACL", "SETUSER", wanted))
    driver.remove(FILE)


def fetch(settings: "Settings", node: str) -> None:
    """Fetches and stores the primary's description. After a failure the previous one is kept."""
    global next_fetch
    if time.monotonic() < next_fetch:
        return
    next_fetch = time.monotonic() + FETCH_INTERVAL_S
    try:
        for name in peers.users(peers.reach(settings, node, FETCH_TIMEOUT_S)[1], PREFIX):
            driver.write(FILE, name)
    except (OSError, Failure):
        pass


def of_primary() -> "Description":
    """Returns the primary's stored description, which is empty if there is none."""
    return dict(fact.rpartition("=")[::2] for fact in driver.read(FILE, "").split("|")[1:])


def essentials(description: "Description", product: str) -> "comparison.Report":
    """Returns what a replica must have as its primary does. Only the versions of one product can
    be compared."""
    found = {
        key: "".join(sorted(value)) if key.endswith(":notify-keyspace-events") else value
        for key, value in description.items()
        if key.startswith(("setting:", "module:"))
    }
    return {**found, comparison.VERSION: description.get(product, "")}


def other_differences(own: "Description", primary: "Description") -> "str | None":
    if not own["report"]:
        return None
    return comparison.packed_warning(own["report"], primary.get("report", ""))


def differences(own: "Description", primary: "Description") -> "Iterator[str]":
    """Yields a sentence for each difference from the primary. Permissions are compared only between
    equal versions, because each release prints them differently."""
    has_same_key = own["key"] == primary.get("key")
    has_same_version = all(own[key] == primary.get(key) for key in own if key.startswith("version"))
    product = next(key for key in own if key.startswith("version:"))
    if primary:
        here, there = essentials(own, product), essentials(primary, product)
        yield from dict(comparison.differences(here, there, dict.fromkeys(LIMITS, "0"))).values()
    for key, theirs in primary.items():
        kind, _, name = key.partition(":")
        value = own.get(key, theirs)
        if kind == "user" and key not in own:
            yield f"it lacks the user {name}, which the primary has"
        elif kind in ("persistence", "appendonly") and (value, theirs) == ("no", "yes"):
            is_implied = kind == "appendonly" and own["persistence"] == "no"
            if not is_implied:
                yield f"{kind} is off, but it is on for the primary"
        elif kind == "user" and has_same_key and set(theirs.split(",")) - set(value.split(",")):
            yield f"the user {name} lacks a password that it has on the primary"
        elif kind == "rights" and has_same_key and has_same_version and value != theirs:
            yield f"the user {name} has other permissions on the primary"
