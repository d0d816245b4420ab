# SPDX-License-Identifier: Apache-2.0
"""`check` tells from the firmware that announcements will not move an address."""

from lab import Role

HYPER_V = {"sys_vendor": "Microsoft Corporation", "product_name": "Virtual Machine"}
AZURE = {**HYPER_V, "chassis_asset_tag": "7783-7084-3265-9085-8269-3286-77"}
MACHINES = [
    ("Azure", AZURE),
    ("AWS", {"sys_vendor": "Amazon EC2", "product_name": "m5.large"}),
    ("AWS", {"sys_vendor": "Xen", "bios_version": "4.11.amazon"}),
    ("Google Cloud", {"sys_vendor": "Google", "product_name": "Google Compute Engine"}),
    ("Oracle Cloud", {"sys_vendor": "QEMU", "chassis_asset_tag": "OracleCloud.com"}),
    ("OpenStack", {"sys_vendor": "Red Hat", "product_name": "OpenStack Compute"}),
    ("Hetzner", {"sys_vendor": "Hetzner", "product_name": "vServer"}),
    ("DigitalOcean", {"sys_vendor": "DigitalOcean", "product_name": "Droplet"}),
    ("Alibaba Cloud", {"sys_vendor": "Alibaba Cloud", "product_name": "Alibaba Cloud ECS"}),
]


def rows(cluster, firmware):
    """{role: its row about the cloud}, on a machine with that firmware."""
    script = "mount -t tmpfs tmpfs /sys/class && mkdir -p /sys/class/dmi/id && " + "".join(
        f"echo '{text}' >/sys/class/dmi/id/{name} && " for name, text in firmware.items()
    )
    alpha = cluster.members["alpha"]
    _, text = alpha.host.run(
        [
            "unshare",
            "--mount",
            "sh",
            "-c",
            script + 'exec "$@"',
            "sh",
            alpha.binary,
            "check",
            *alpha.options(),
        ]
    )
    assert " missing, " in text
    words = [line.split() for line in text.splitlines()]
    return {row[1]: " ".join(row).lower() for row in words if row[2:3] == ["cloud:"]}


def test_a_cloud_is_noticed_and_a_hypervisor_is_none(make):
    cluster = make(roles=[Role("web", "10.77.0.100/24")])
    for cloud, firmware in MACHINES:
        row = rows(cluster, firmware)["web"]
        assert row.startswith("warning") and f"runs in {cloud.lower()}, where gratuitous arp" in row
    for firmware in (
        {},
        {**HYPER_V, "chassis_asset_tag": "1234-5678-9012-3456-7890-1234-56"},
        {"sys_vendor": "Google", "product_name": "Eve"},
    ):
        assert rows(cluster, firmware) == {}


def test_a_role_that_has_what_it_needs_gets_no_warning(make):
    cluster = make(
        roles=[
            Role(
                "port", "10.77.0.100/24", resources={"lb": {"type": "health_port", "port": 59999}}
            ),
            Role(
                "agent",
                "10.77.0.101/24",
                resources={"api": {"type": "ocf", "agent": "ocf:heartbeat:awsvip"}},
            ),
            Role("job", resources={"app": {"type": "process", "command": "/bin/sleep 1000"}}),
        ]
    )
    for firmware, agent in ((MACHINES[1][1], "ok"), (AZURE, "warning")):
        assert {role: row.split()[0] for role, row in rows(cluster, firmware).items()} == {
            "port": "ok",
            "agent": agent,
        }
