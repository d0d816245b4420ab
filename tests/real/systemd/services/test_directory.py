# SPDX-License-Identifier: Apache-2.0
"""A replicated directory in the sandbox of the shipped unit: what it says without its drop-in, and
what root preserves with all of it."""

from lab.status import wait_in_sync
from real.systemd.nodes import PATIENCE, Manual

EXAMPLES = Manual("failoverd-examples.7")
LISTING = "cd /srv/uploads; find * -printf '%p %u %g %m\\n' | sort"


def test_root_keeps_owners_and_modes_with_the_drop_in(equipped):
    with equipped() as cluster:
        cluster.everywhere("mkdir /srv/uploads")
        cluster.shell(
            "alpha",
            """install -d -o sam -g operators -m 2770 /srv/uploads/shared
            install -o olga -m 600 /etc/hostname /srv/uploads/shared/private""",
        )
        cluster.add(EXAMPLES.block("[role uploads]").replace("www-data", "root"))

        def status():
            return cluster.command("w1", "status")[1]

        cluster.wait_for(
            lambda: "add it to ReadWritePaths= of failoverd.service" in status(),
            lambda: f"the status asks for the drop-in:\n{status()}",
            PATIENCE,
        )
        cluster.everywhere("""mkdir -p /etc/systemd/system/failoverd.service.d
            sed -E 's/^#([A-Z])/\\1/' /usr/share/failoverd/drop-ins/directory.conf \\
                >/etc/systemd/system/failoverd.service.d/directory.conf
            systemctl daemon-reload
            systemctl restart failoverd""")
        cluster.settle(timeout=PATIENCE)
        cluster.shell("alpha", EXAMPLES.block("seed uploads"))
        wait_in_sync(cluster, "uploads", cluster.nodes, PATIENCE)
        assert (
            cluster.shell("beta", LISTING)
            == cluster.shell("alpha", LISTING)
            == "shared sam operators 2770\nshared/private olga operators 600\n"
        )
