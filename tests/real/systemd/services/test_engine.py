# SPDX-License-Identifier: Apache-2.0
"""Containers that belong to Docker, which starts them again by itself: the role `shop` is a oneshot
unit that runs docker-compose, and `mail` is a script without `status` that runs docker. Their image
is made of local files."""

import pytest

from real.systemd.conftest import open_lab
from real.systemd.nodes import PATIENCE, EquippedCluster, make_product
from real.systemd.nodes.fresh import make_installed

PACKAGES = ("docker.io", "docker-compose", "busybox-static")
#: These machines are containers themselves, on an overlay, and may not change their firewall.
NESTED = '{"storage-driver": "vfs", "bridge": "none", "iptables": false, "ip-forward": false}'
#: They have no keys of the kernel either.
RUNC = r"""#!/bin/bash
for word; do
    words+=("$word")
    [ "$word" != create ] || words+=(--no-new-keyring)
done
exec /usr/sbin/runc.real "${words[@]}"
"""
SETUP = r"""
mkdir -p /var/tmp/image/bin /srv/shop
cp /bin/busybox /var/tmp/image/bin
systemctl start docker
tar -C /var/tmp/image -c . |
    docker import --change 'CMD ["/bin/busybox", "sleep", "86400"]' - local/idle
cat >/srv/shop/docker-compose.yml <<'END'
version: "3"
services:
  app:
    image: local/idle
    container_name: shop
    network_mode: host
    restart: unless-stopped
    stop_signal: SIGKILL
END
echo FILE=docker-compose.yml >/etc/default/shop
cat >/etc/systemd/system/shop.service <<'END'
[Unit]
After=docker.service
[Service]
Type=oneshot
RemainAfterExit=yes
WorkingDirectory=/srv/%N
EnvironmentFile=/etc/default/shop
ExecStart=/usr/bin/docker-compose -f ${FILE} up -d
ExecStop=/usr/bin/docker-compose -f ${FILE} down
END
cat >/usr/local/sbin/mail <<'END'
#!/bin/sh
case $1 in
start) docker start mail || docker run -d --name mail --network host --restart always local/idle ;;
stop) docker stop -t 0 mail || true ;;
esac
END
chmod 755 /usr/local/sbin/mail
systemctl daemon-reload
"""
SHOP = """
[role shop]
nodes = alpha, beta
resources = shop-app
[resource shop-app]
type = service
unit = shop.service
accept_overlap = yes
"""
MAIL = """
[role mail]
nodes = alpha, beta
resources = mail-app
[resource mail-app]
type = script
start = /usr/local/sbin/mail start
stop = /usr/local/sbin/mail stop
user = root
accept_overlap = yes
"""
ROLES = ("mail", "shop")


@pytest.fixture(scope="module")
def shared_engines(tmp_path_factory):
    system = make_installed("systemd-docker", PACKAGES)
    with open_lab() as lab:
        product = make_product(tmp_path_factory.mktemp("engine"), system)
        cluster = EquippedCluster(lab, system, product, timing="lan")
        for name in cluster.members:
            upper = cluster.upper(name)
            for directory in ("etc/docker", "usr/sbin", "etc/systemd/system"):
                (upper / directory).mkdir(parents=True, exist_ok=True)
            (upper / "etc/docker/daemon.json").write_text(NESTED)
            (upper / "usr/sbin/runc.real").write_bytes((system / "usr/sbin/runc").read_bytes())
            (upper / "usr/sbin/runc").write_text(RUNC)
            for program in ("runc", "runc.real"):
                (upper / "usr/sbin" / program).chmod(0o755)
        for unit in ("docker", "containerd"):
            (cluster.upper("w1") / f"etc/systemd/system/{unit}.service").symlink_to("/dev/null")
        cluster.start(*cluster.members)
        cluster.everywhere(SETUP)
        cluster.add(SHOP + MAIL)
        yield cluster


def containers(cluster, node):
    return sorted(cluster.shell(node, "docker ps --format '{{.Names}}'").split())


def findings(cluster, member):
    status = cluster.wait_for(lambda: cluster.status(member), f"{member} answers", PATIENCE).json
    return status["problems"] + status["risks"]


def wait_well(cluster, owner, bystanders=()):
    """Both containers run there and nowhere else, and no member has anything to report."""

    def is_well():
        return all(
            [name for name in containers(cluster, node) if name not in bystanders]
            == (list(ROLES) if node == owner else [])
            for node in cluster.nodes
        ) and not any(findings(cluster, member) for member in cluster.members)

    cluster.wait_for(is_well, f"all is well on {owner}", PATIENCE)


@pytest.fixture
def engines(shared_engines):
    """Both roles are on alpha. They were started one after the other."""
    for role in ROLES:
        shared_engines.wait_up(role, timeout=PATIENCE)
        shared_engines.bring(role, "alpha")
        shared_engines.must("alpha", "restart", role, timeout=PATIENCE)
    wait_well(shared_engines, "alpha")
    return shared_engines


def cut_power(cluster):
    cluster.shell("alpha", "sync")
    cluster.power_off("alpha")
    for role in ROLES:
        cluster.wait_up(role, "beta", seen_by="beta", timeout=PATIENCE)
    cluster.power_on("alpha")


@pytest.mark.parametrize("role", ROLES)
def test_a_container_that_is_killed_is_started_again(engines, role):
    before = {name: engines.status("alpha").restarts(f"{name}-app") for name in ROLES}
    engines.shell("alpha", f"docker kill {role}")
    engines.wait_for(
        lambda: engines.status("alpha").restarts(f"{role}-app") > before[role],
        "it is restarted",
        PATIENCE,
    )
    wait_well(engines, "alpha")
    after = {name: engines.status("alpha").restarts(f"{name}-app") for name in ROLES}
    assert after == {**before, role: before[role] + 1}


def test_an_application_that_has_lost_one_of_its_containers_is_degraded(engines):
    engines.shell(
        "alpha",
        """cd /srv/shop
        cp docker-compose.yml one.yml
        sed -n '/^  app:/,$ {s/app:/cache:/; s/shop/cache/; p}' one.yml >>docker-compose.yml""",
    )
    engines.must("alpha", "restart", "shop", timeout=PATIENCE)
    engines.shell("alpha", "docker kill cache")
    engines.wait_for(
        lambda: any(
            "shop-app is not monitored: container" in one for one in findings(engines, "w1")
        ),
        "another member names the container",
        PATIENCE,
    )
    assert "shop" in containers(engines, "alpha")
    engines.shell("alpha", "cd /srv/shop; docker rm cache; mv one.yml docker-compose.yml")


def test_the_containers_of_an_owner_that_lost_power_do_not_return(engines):
    engines.shell("alpha", "docker run -d --name other --network host --restart always local/idle")
    cut_power(engines)
    wait_well(engines, "beta", bystanders=["other"])
    assert containers(engines, "alpha") == ["other"]
    engines.shell("alpha", "docker rm -f other")


def test_an_engine_that_starts_late_revives_nothing_for_good(engines):
    """Without the engine the stop of the unit fails, and that of the script seems to succeed."""
    engines.shell("alpha", "systemctl mask docker.service docker.socket")
    cut_power(engines)
    for member in engines.members:
        engines.wait_for(
            lambda m=member: any("shop-app may still run" in one for one in findings(engines, m)),
            f"{member} says that the stop is due",
            PATIENCE,
        )
    engines.wait_for(
        lambda: "resource mail-app: stopped" in engines.log("alpha"), "mail is stopped", PATIENCE
    )
    assert not engines.status("w1").json["healthy"]
    engines.shell("alpha", "systemctl unmask docker.service docker.socket; systemctl start docker")
    wait_well(engines, "beta")


def test_a_restart_of_the_engine_revives_nothing_after_a_planned_move(engines):
    """With `--restart always`, Docker starts even a container that was stopped in order."""
    for role in ROLES:
        engines.bring(role, "beta")
    wait_well(engines, "beta")
    engines.shell("alpha", "systemctl restart docker")
    wait_well(engines, "beta")
    assert any("mail-app: ran on alpha" in one for one in engines.status("alpha").json["warnings"])


def test_containers_whose_start_nobody_has_recorded_stay_up_and_do_not_return(engines):
    """As after the upgrade from 0.10.0."""
    before = engines.shell("alpha", "docker ps -q")
    engines.shell("alpha", "rm /var/lib/failoverd/footprints; failoverd reload --force")
    engines.wait_for(
        lambda: sum("is not monitored" in one for one in findings(engines, "alpha")) == len(ROLES),
        "both resources are reported",
        PATIENCE,
    )
    assert engines.shell("alpha", "docker ps -q") == before
    cut_power(engines)
    wait_well(engines, "beta")


#: Stands in for libvirt: a guest is a scope of this name, with a new number at each start.
GUEST = r"""
cat >/usr/local/sbin/guest <<'END'
#!/bin/sh
case $1 in
start)
    unit="machine-qemu\\x2d$$\\x2dguest.scope"
    systemd-run --quiet --scope --slice machine.slice --unit "$unit" \
        setsid --fork sleep 86400 >/dev/null 2>&1 ;;
stop) systemctl stop 'machine-qemu*' ;;
esac
END
chmod 755 /usr/local/sbin/guest
unit() {
    printf '[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=%s\nExecStop=%s\n' "$2" "$3" \
        >/etc/systemd/system/$1.service
}
unit guest '/usr/local/sbin/guest start' '/usr/local/sbin/guest stop'
unit flag '/bin/touch /run/flag' '/bin/rm -f /run/flag'
systemctl daemon-reload
"""
UNIT = """
[role {0}]
nodes = alpha, beta
resources = {0}-app
[resource {0}-app]
type = service
unit = {0}.service
accept_overlap = yes
"""


def test_a_guest_is_recognized_under_its_next_number_and_a_bare_unit_is_not_healthy(engines):
    engines.everywhere(GUEST)
    engines.add(UNIT.format("guest"))
    engines.wait_up("guest", timeout=PATIENCE)
    for node in ("alpha", "beta"):
        engines.bring("guest", node)
    wait_well(engines, "alpha")
    engines.shell("alpha", "guest start; systemctl list-units 'machine-qemu*' | grep guest")
    engines.wait_for(
        lambda: "guest" not in engines.systemctl("alpha", "list-units", "machine-qemu*"),
        "the guest that was started on the standby is stopped",
        PATIENCE,
    )
    wait_well(engines, "alpha")

    engines.add(UNIT.format("flag"))
    engines.wait_for(
        lambda: any("flag-app is not monitored" in one for one in findings(engines, "w1")),
        "the unit that leaves nothing to watch is reported",
        PATIENCE,
    )
    assert "`probe = exec COMMAND`" in " ".join(engines.shell("alpha", "failoverd check").split())
