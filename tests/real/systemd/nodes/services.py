# SPDX-License-Identifier: Apache-2.0
"""A layer over the common system with the packages of real services, made once and kept in the
build directory. Knows nothing of how they are set up.
"""

from concurrent.futures import ThreadPoolExecutor

from .base import make_base
from .beacons import Beacons
from .cluster import UnitCluster
from .fresh import make_installed

SERVICES = (
    "postgresql",
    "nginx-light",
    "redis-server",
    "redis-tools",
    "nfs-ganesha-vfs",
    "libnfs-utils",
    "resource-agents",
    "kmod",
    "psmisc",
    "curl",
    "bind9-dnsutils",
    "haproxy",
    "python3",
    "rsync",
    "stunnel4",
)
#: As in failoverd.ini(5); gamma is the one that the README adds.
ADDRESSES = {"alpha": "10.0.0.11", "beta": "10.0.0.12", "w1": "10.0.0.13", "gamma": "10.0.0.14"}


def make_services():
    """The directory; the first time takes a minute or two."""
    return make_installed("systemd-services", SERVICES)


class EquippedCluster(Beacons, UnitCluster):
    """Machines with these services, at the addresses that the manual has for them, and the daemon
    with a configuration that can grow."""

    def __init__(self, lab, services, product, **wishes):
        super().__init__(lab, f"{services}:{make_base()}", product, **wishes)
        # Where the package has what the manual names.
        (product / "usr/share").mkdir(parents=True, exist_ok=True)
        if not (product / "usr/share/failoverd").is_symlink():
            (product / "usr/share/failoverd").symlink_to("/usr/local/share/failoverd")

    def _power_on(self, member):
        super()._power_on(member)
        member.host.ip(f"addr add {ADDRESSES[member.name]}/24 dev eth0")

    def shell(self, name, text, timeout=120):
        """Types this as root; everything printed."""
        return self.containers[name].must("bash", "-e", "-c", text, timeout=timeout)

    def everywhere(self, text, names=None):
        """The same on these machines, at the same time; on each node if none is named."""
        with ThreadPoolExecutor() as pool:
            return list(pool.map(lambda name: self.shell(name, text), names or self.nodes))

    def report(self):
        """With what the services said."""
        return super().report() + "".join(
            f"\n== services of {name}\n"
            + container.run(
                "bash",
                "-c",
                """
                journalctl --no-pager -o short-precise -n 300 -u 'postgresql@*' -u nginx -u 'redis*'
                tail -n 300 /var/log/postgresql/*.log /var/log/redis/*.log""",
            )[1]
            for name, container in self.containers.items()
        )

    def add(self, text):
        """Roles for every member, each of which reads them without stopping anything."""
        self.configuration += text
        for name, member in self.members.items():
            (member.directory / "failoverd.ini").write_text(self.configuration)
            self.containers[name].must(
                "tee", "/etc/failoverd/failoverd.ini", text=self.configuration
            )
        self.everywhere("failoverd check; systemctl reload failoverd", self.members)
