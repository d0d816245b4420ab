# SPDX-License-Identifier: Apache-2.0
"""Machines on one host: network namespaces with real daemons in them, and what watches them.

Used by the tests beside it, by the demonstration and by the benchmark.
"""

from .cluster import Cluster, NO_GATE, Role, WAIT
from .daemon import Daemon
from .host import Lab, LabError, boottime
from .observe import Knocker, Prober, SHORTEST_MS
from .privilege import enter_user_namespace, hide_installation, why_impossible
from .status import Status

__all__ = ["Cluster", "Daemon", "Knocker", "Lab", "LabError", "NO_GATE", "Prober", "Role",
           "SHORTEST_MS", "Status", "WAIT", "boottime", "enter_user_namespace", "hide_installation",
           "why_impossible"]
