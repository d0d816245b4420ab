# SPDX-License-Identifier: Apache-2.0
"""Redis with the settings of Debian's package, under real daemons."""

from real.netns.data.test_async_copies import ROLE, Redis

from lab import paths
from lab.drivers import install_drivers


class PackagedRedis(Redis):
    def params(self):
        directory = self.cluster.lab.directory
        (config := directory / "redis.conf").write_text(
            f"dir {self.data}\nrequirepass secret\nbind 127.0.0.1 -::1\nprotected-mode yes\n"
            "appendonly no\nappendfsync everysec\n"
        )
        drivers = install_drivers(paths.DRIVERS, directory)
        return {"param.config": config, "driver": drivers / self.driver}


def test_the_writes_outlast_a_power_cut_of_both_nodes(make):
    store = PackagedRedis(make).seed()
    cluster = store.cluster
    assert all(store.put("alpha", item) for item in range(1, 50))
    store.wait_copied("beta", 49)
    cluster.pass_time(10)
    for name in cluster.nodes:
        cluster.power_off(name)
    for name in cluster.nodes:
        store.power_on(name)
    store.wait_in_sync()
    assert store.items("alpha") == store.items("beta") == set(range(50))
    assert "kept aside" not in cluster.must("alpha", "status")


def test_a_client_reaches_the_role_but_not_the_nodes(make):
    store = PackagedRedis(make).seed()
    for item, target in enumerate(("beta", "alpha"), 1):
        assert store.ask("w1", store.cluster.switch.ports[target][0].ipv4, "ping") == ""
        store.cluster.must("alpha", "move", ROLE, target, "--wait")
        assert store.put_as_client(item)
        store.wait_in_sync()
