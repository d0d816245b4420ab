# SPDX-License-Identifier: Apache-2.0
"""The lab for all tests of real daemons, the demonstration and the benchmark.

A Cluster runs on machines that are network namespaces, watched by the programs of tools/.
loopback.py has a smaller one that needs no privileges; both extend the classes of base.py.
"""

from .cluster import Cluster, NO_GATE, Role, WAIT
from .daemon import Daemon
from .host import Lab, LabError, boottime
from .observe import Knocker, Prober, SHORTEST_MS
from .privilege import disarm_machine, enter_user_namespace, hide_installation, why_impossible
from .status import Status

__all__ = [
    "Cluster",
    "Daemon",
    "Knocker",
    "Lab",
    "LabError",
    "NO_GATE",
    "Prober",
    "Role",
    "SHORTEST_MS",
    "Status",
    "WAIT",
    "boottime",
    "disarm_machine",
    "enter_user_namespace",
    "hide_installation",
    "why_impossible",
]
