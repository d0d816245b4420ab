#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Records the incident owner-loses-power with real daemons. Run play.py --update afterwards."""

import shutil
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2]))

from lab import loopback  # noqa: E402

INCIDENT = Path(__file__).parent / "owner-loses-power"
DB = f"""[role db]
nodes = beta, alpha
resources = store
[resource store]
type = process
command = /bin/sleep 1001
{loopback.USER}"""


def role_of(member, name):
    return next(role for role in member.status()["roles"] if role["name"] == name)


def wait_up(member, name):
    def is_up():
        role = role_of(member, name)
        return (role["owner"], role["phase"]) == (member.name, "up")

    loopback.until(is_up, f"{name} is up on {member.name}")


def record(cluster):
    gamma = cluster.w1 = cluster.members[2] = loopback.Member(cluster, "gamma", "127.0.0.3")
    alpha, beta = cluster.nodes
    head, _, rest = cluster.configuration.partition("[witness w1]")
    roles = rest[rest.index("[role web]") :].replace("alpha, beta", "alpha, beta, gamma")
    head = head.replace(loopback.LEASE_LINE, "lease = 1s")
    cluster.config.write_text(head + gamma.section() + roles + DB)
    for member in alpha, beta, gamma:
        member.start()
    wait_up(alpha.ready(), "web")
    wait_up(beta.ready(), "db")
    file = alpha.path / "state" / "recording"
    loopback.until(lambda: alpha.status()["uptime_ms"] > 3000, "the cluster is at rest")
    size = file.stat().st_size
    loopback.until(lambda: file.stat().st_size > size, "alpha writes its recording")
    alpha.kill()
    wait_up(beta, "web")
    since = beta.status()["uptime_ms"]
    loopback.until(lambda: beta.status()["uptime_ms"] > since + 1000, "the cluster is at rest")
    beta.end()
    gamma.end()
    for member in alpha, beta, gamma:
        shutil.copy(member.path / "state" / "recording", INCIDENT / f"{member.name}.recording")


def main():
    with tempfile.TemporaryDirectory() as directory:
        Path(directory).chmod(0o755)
        cluster = loopback.Cluster(Path(directory), "incident")
        try:
            record(cluster)
        finally:
            cluster.close()


if __name__ == "__main__":
    main()
