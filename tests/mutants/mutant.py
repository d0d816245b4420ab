# SPDX-License-Identifier: Apache-2.0
"""What a row of the tables is."""

from typing import NamedTuple


class Mutant(NamedTuple):
    name: str
    file: str
    old: str
    new: str
    rule: str
    #: Of these tests at least one must notice: "sim", "sim:PROFILE", "sim:--sealed"; "oracle";
    #: "scenario/NAME", "reconciler/NAME"; "proto/NAME", "daemon/NAME" and "sim/NAME" for
    #: test_NAME.c in or below that directory; likewise "netns/FILE.py::TEST".
    killers: tuple[str, ...] = ("sim",)
