# SPDX-License-Identifier: Apache-2.0
"""Where the asynchronous drivers keep what a copy would lose by following the primary.

The tails that failures leave are limited in number. Data with another id or none was overruled by
an operator's command, and only an operator removes it.
"""
import os
import time


def name(parent, is_foreign):
    """A path under `parent` that is not in use."""
    seconds, rest = divmod(time.time_ns(), 10**9)
    when = time.strftime("%Y%m%dT%H%M%S", time.gmtime(seconds))
    return f"{parent}/aside/{'foreign' if is_foreign else 'diverged'}-{when}.{rest // 1000:06}Z"


def prune(parent, kept):
    import glob
    import shutil
    for path in sorted(glob.glob(f"{parent}/aside/diverged-*"), key=os.path.getmtime)[:-kept]:
        shutil.rmtree(path, ignore_errors=True)
