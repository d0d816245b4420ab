# SPDX-License-Identifier: Apache-2.0
"""Sets aside the data that a copy would lose by following the primary, and reports that.

Only an operator's command removes writes that the primary may lack. In all functions, `parent` is a
directory of the driver that is not replicated.
"""

import os
import time

import driver

TYPE_CHECKING = False
if TYPE_CHECKING:
    from driver import Facts

REPORT = "kept"
#: Name suffixes of set-aside copies: for the last writes of an asynchronous primary, which any
#: takeover loses, and for files that the primary has deleted all at once.
TAKEOVER, DELETED = "-takeover", "-deleted"
#: If takeovers have left more copies than this, they are reported before they fill the disk.
MAX_TAKEOVERS = 5


def name(parent: str, is_foreign: bool) -> str:
    """Returns an unused path under `parent` for data that is set aside."""
    seconds, rest = divmod(time.time_ns(), 10**9)
    when = time.strftime("%Y%m%dT%H%M%S", time.gmtime(seconds))
    return f"{parent}/aside/{'foreign' if is_foreign else 'diverged'}-{when}.{rest // 1000:06}Z"


def name_for(parent: str, data_id: "str | None") -> str:
    """Returns the path at which to keep an asynchronous copy with this id before a rebuild."""
    is_expected = bool(data_id) and not is_unexpected(data_id)
    return name(parent, data_id != driver.variable("DATA_ID")) + TAKEOVER * is_expected


def copies(parent: str, kind: str) -> list[str]:
    """Returns the set-aside copies whose names end with `kind`, the oldest first."""
    try:
        names = sorted(os.listdir(f"{parent}/aside"))
    except OSError:
        return []
    return [f"{parent}/aside/{each}" for each in names if each.endswith(kind)]


def prune(parent: str, kind: str, count: int) -> None:
    """Deletes all but the newest `count` copies of a kind."""
    import shutil

    for path in copies(parent, kind)[:-count]:
        for directory, names, _ in os.walk(path):  # a read-only directory cannot be emptied
            for below in (f"{directory}/{each}" for each in names):
                if not os.path.islink(below) and not os.access(below, os.W_OK):
                    os.chmod(below, 0o700)
        shutil.rmtree(path)


def is_unexpected(data_id: "str | None") -> bool:
    """Returns whether an asynchronous copy with this id may hold more than the writes that any
    takeover loses. Data without an id never belonged to the role."""
    return bool(data_id) and (data_id != driver.variable("DATA_ID") or not driver.may_rewind())


def report(parent: str, cause: str = "") -> None:
    """Records durably that the set-aside data may include acknowledged writes. `cause` names the
    copy for which the report is made."""
    driver.write(os.path.join(parent, REPORT), cause)


def report_cause(parent: str) -> "str | None":
    """Returns the `cause` that was given to report(), or None if there is no report."""
    return driver.read(os.path.join(parent, REPORT))


def is_reported(parent: str) -> bool:
    return os.path.exists(os.path.join(parent, REPORT))


def withdraw_report(parent: str) -> None:
    driver.remove(os.path.join(parent, REPORT))


def clear(parent: str) -> None:
    """Implements the verb `clear`. Deletes only copies that the daemon allowed to be rewound."""
    prune(parent, TAKEOVER, 1)
    withdraw_report(parent)


def status(parent: str) -> "Facts":
    """Returns the status key `kept` if set-aside data needs the operator's attention."""
    has_too_many = len(copies(parent, TAKEOVER)) > MAX_TAKEOVERS
    return {"kept": "yes"} if has_too_many or is_reported(parent) else {}
