# SPDX-License-Identifier: Apache-2.0
"""Where drivers keep what a copy would lose by following the primary, and how they report that.

Only an operator removes what was kept aside. In all functions, `parent` is a directory of the
driver that is not replicated.
"""
import os
import time

import driver

REPORT = "kept"


def name(parent, is_foreign):
    """A path under `parent` that is not in use."""
    seconds, rest = divmod(time.time_ns(), 10**9)
    when = time.strftime("%Y%m%dT%H%M%S", time.gmtime(seconds))
    return f"{parent}/aside/{'foreign' if is_foreign else 'diverged'}-{when}.{rest // 1000:06}Z"


def is_unexpected(data_id):
    """Whether an asynchronous copy with this id may have more than the writes that any takeover
    loses. Data without an id has never been the role's."""
    return bool(data_id) and (data_id != driver.variable("DATA_ID") or not driver.may_rewind())


def report(parent):
    """Notes durably that acknowledged writes may be among what is kept aside."""
    driver.write(os.path.join(parent, REPORT), "")


def clear(parent):
    """The verb `clear`. It removes no data."""
    driver.remove(os.path.join(parent, REPORT))


def status(parent):
    """The key `kept` of a status."""
    return {"kept": "yes"} if os.path.exists(os.path.join(parent, REPORT)) else {}
