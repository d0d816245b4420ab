# SPDX-License-Identifier: Apache-2.0
"""The examples of failoverd-examples(7) and failoverd-resource-follow(5), and the proxy of the
cookbook, set up as they stand there, on hosts that fail. Into each unit comes a beacon: no two
copies ever run at once, of any service."""

import shutil
import signal
import subprocess

import pytest

from lab import boottime, paths
from real.systemd.nodes import BEACON, PATIENCE, Manual

EXAMPLES, FOLLOW = Manual("failoverd-examples.7"), Manual("failoverd-resource-follow.5")
COOKBOOK = Manual("failoverd-cookbook.7")
#: The unit of each role that is on alpha before each test.
UNITS = {"web": "nginx", "files": "nfs-ganesha"}
#: Those, and the ones with replicated data.
ROLES = (*UNITS, "cache", "uploads")
#: Those that stand in the manual for services of the reader.
MADE_UP = ("broker", "ssis-scaleout-master")
#: The unit that another cluster moves.
FOLLOWED = "mssql-server"
#: In the control group of the unit, and outside of its sandbox.
BEACON_BESIDE = "[Service]\nExecStartPost=+/bin/sh -c '" + BEACON + " &'\n"
ZONE = """$TTL 300
@ SOA ns hostmaster 1 3600 600 86400 60
@ NS ns
ns A 10.0.0.53
"""
NAME_SERVER = """options {{ directory "{0}"; pid-file none; session-keyfile none; recursion no;
    dnssec-validation no; listen-on {{ 10.0.0.53; }}; listen-on-v6 {{ none; }}; }};
controls {{ }};
zone "example.org" {{ type primary; file "{0}/zone"; allow-update {{ any; }}; }};
"""
DNS_KEY = f'key "examples" {{ algorithm hmac-sha256; secret "{"A" * 43}="; }};\n'


def start_name_server(cluster, keys=""):
    """At the address that the manual has for it, beside the witness."""
    place = cluster.members["w1"].directory / "names"
    place.mkdir()
    (place / "zone").write_text(ZONE)
    (place / "named.conf").write_text(keys + NAME_SERVER.format(place))
    host = cluster.members["w1"].host
    host.ip("addr add 10.0.0.53/24 dev eth0")
    # Hosts with AppArmor let the installed program see only its own directories.
    program = shutil.copy(shutil.which("named", path="/usr/sbin:/usr/bin"), place)
    host.start("name server", [program, "-g", "-n", "1", "-c", place / "named.conf"])


def write_unit(cluster, name, path, text):
    file = cluster.upper(name) / "etc/systemd/system" / path
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)


def add_beacons(cluster):
    for name in cluster.nodes:
        for directory in ("usr/local/bin", "srv/beacon"):
            (cluster.upper(name) / directory).mkdir(parents=True, exist_ok=True)
        shutil.copy(paths.tool("beacon"), cluster.upper(name) / "usr/local/bin")
        for unit in UNITS.values():
            write_unit(cluster, name, f"{unit}.service.d/beacon.conf", BEACON_BESIDE.format(unit))
        for unit in MADE_UP:
            write_unit(
                cluster, name, f"{unit}.service", f"[Service]\nExecStart={BEACON.format(unit)}\n"
            )
        write_unit(cluster, name, f"{FOLLOWED}.service", "[Service]\nExecStart=sleep infinity\n")


@pytest.fixture(scope="module")
def disk(tmp_path_factory):
    """The one that both nodes reach."""
    image = tmp_path_factory.mktemp("disk") / "image"
    with open(image, "wb") as file:
        file.truncate(64 << 20)
    subprocess.run(["mke2fs", "-q", "-t", "ext4", "-L", "files", image], check=True)
    device = subprocess.run(
        ["losetup", "--find", "--show", image], check=True, capture_output=True, text=True
    ).stdout.strip()
    yield device
    subprocess.run(["losetup", "--detach", device], check=True)


def unfenced(example):
    """Accepts the risk of the example's shared disk, because containers cannot be fenced."""
    return example.replace("= ext4\n", "= ext4\naccept_overlap = yes\n")


def connect_disk(cluster, name, device):
    number = subprocess.run(
        ["stat", "-c", "%Hr %Lr", device], check=True, capture_output=True, text=True
    ).stdout
    cluster.shell(
        name,
        f"""
mkdir -p /dev/disk/by-label
mknod /dev/disk/by-label/files b {number}""",
    )


def seed(cluster):
    """With what the services had before the roles were added."""
    cluster.shell("alpha", "echo picture >/srv/uploads/old; chown www-data: /srv/uploads/old")
    cluster.settle(timeout=PATIENCE)
    cluster.shell("alpha", EXAMPLES.block("seed cache") + EXAMPLES.block("seed uploads"))


@pytest.fixture(scope="module")
def shared_examples(equipped, disk):
    with equipped(add_beacons) as cluster:
        cluster.disk = disk
        start_name_server(cluster, DNS_KEY)
        cluster.everywhere(f"(umask 077; echo '{DNS_KEY}' >/etc/failoverd/dns.key)")
        for name in cluster.nodes:
            connect_disk(cluster, name, disk)
        cluster.wait_for(
            lambda: (
                cluster.containers["beta"].run("redis-cli", "set", "greeting", "hello")[1] == "OK\n"
            ),
            "Redis runs",
            PATIENCE,
        )
        cluster.everywhere(
            "".join(
                EXAMPLES.block(word)
                for word in ("disable --now nginx", "requirepass", "directory.conf", "ganesha.conf")
            )
            + COOKBOOK.block("monitor-uri")
        )
        cluster.add(
            "".join(unfenced(EXAMPLES.block(f"[role {role}]")) for role in (*ROLES, "orders"))
            + FOLLOW.block("[role ssis]")
            + COOKBOOK.block("[role proxy]")
        )
        seed(cluster)
        yield cluster


def is_well(cluster):
    """Each unit runs where its role is, and nowhere else. All copies are in sync."""
    status = cluster.status("w1")
    return (
        status
        and all(
            status.is_in_sync(role, name)
            for role in ROLES
            if role not in UNITS
            for name in cluster.nodes
        )
        and all(
            cluster.owner(role) is not None
            and [name for name in cluster.nodes if cluster.is_beating(name, unit)]
            == [cluster.owner(role)]
            for role, unit in UNITS.items()
        )
    )


@pytest.fixture
def examples(shared_examples):
    """The roles are on alpha."""
    cluster = shared_examples
    for role in ROLES:
        cluster.wait_up(role, timeout=PATIENCE)
        cluster.bring(role, "alpha")
    cluster.wait_for(lambda: is_well(cluster), "all is well", PATIENCE)
    since = boottime()
    yield cluster
    cluster.wait_for(lambda: is_well(cluster), "all is well", PATIENCE)
    assert {unit: cluster.meetings(unit, since) for unit in UNITS.values()} == {
        unit: [] for unit in UNITS.values()
    }


def answers(cluster):
    """What a client gets from each service, at the addresses of the manual."""
    questions = {
        "web": "curl -sf http://10.0.0.102/ | grep -o 'Welcome to nginx' | head -n 1",
        "name": "dig +short @10.0.0.53 www.example.org",
        "cache": "redis-cli -h 10.0.0.103 --no-auth-warning -a secret get greeting",
        "files": "nfs-ls 'nfs://10.0.0.104/files?version=4' | grep -o 'lost+found'",
    }
    return {
        name: cluster.containers["w1"].run("sh", "-c", question)[1].strip()
        for name, question in questions.items()
    }


ANSWERS = {"web": "Welcome to nginx", "name": "10.0.0.102", "cache": "hello", "files": "lost+found"}


def wait_answers(cluster):
    cluster.wait_for(lambda: answers(cluster) == ANSWERS, lambda: str(answers(cluster)), PATIENCE)


def test_services_answer_where_they_are_moved(examples):
    """Fault 49: a web server, a cache and a file server."""
    wait_answers(examples)
    for role in ROLES:
        examples.must("alpha", "move", role, "beta", "--wait", timeout=PATIENCE)
    wait_answers(examples)


def test_the_last_write_before_a_move_is_there_after_it(examples):
    cache = "redis-cli -h 10.0.0.103 --no-auth-warning -a secret"
    examples.shell(
        "alpha",
        f"""{cache} set last write
        failoverd move cache beta --wait
        runuser -u www-data -- sh -c 'umask 27; echo text >/srv/uploads/new'
        failoverd move uploads beta --wait""",
    )
    assert examples.shell(
        "beta", f"{cache} get last; cd /srv/uploads; cat *; stat -c '%U %a' new"
    ).split() == ["write", "text", "picture", "www-data", "640"]


def test_services_of_a_host_without_power_answer_elsewhere(examples):
    """Fault 1: a web server, a cache and a file server."""
    since = examples.power_off("alpha")
    for unit in UNITS.values():
        print(f"{unit}: silent for {examples.wait_silence(unit, since):.2f} s")
    wait_answers(examples)
    examples.power_on("alpha")
    connect_disk(examples, "alpha", examples.disk)


def test_services_of_a_host_that_is_cut_off_end_before_others_start(examples):
    """Fault 6: a web server, a cache and a file server."""
    examples.isolate("alpha")
    try:
        for role in ROLES:
            examples.wait_up(role, "beta", seen_by="beta", timeout=PATIENCE)
    finally:
        examples.heal()


@pytest.mark.parametrize("which", ["worker", "guard", "guard+worker"])
def test_services_outlive_the_daemon(examples, which):
    """Fault 33: a web server, a cache and a file server."""
    before = {unit: examples.beats("alpha", unit)[-1][1] for unit in UNITS.values()}
    old = examples.worker("alpha")
    found = {"guard": examples.guard("alpha"), "worker": old}
    examples.signal("alpha", signal.SIGKILL, *(found[name] for name in which.split("+")))
    examples.wait_for(lambda: examples.worker("alpha") not in (0, old), "a new worker")
    examples.wait_for(lambda: is_well(examples), "all is well", PATIENCE)
    assert {unit: examples.beats("alpha", unit)[-1][1] for unit in UNITS.values()} == before


def test_a_shared_service_runs_once_where_any_of_its_roles_is(examples):
    def hosts():
        return [name for name in examples.nodes if examples.is_beating(name, "broker")]

    for orders, expected in (("alpha", ["alpha", "beta"]), ("beta", ["beta"])):
        for role, node in (("orders", orders), ("invoices", "beta")):
            if examples.owner(role) != node:
                examples.must("alpha", "move", role, node, "--wait")
        examples.wait_for(lambda e=expected: hosts() == e, f"the broker runs on {expected}")


def test_a_shared_service_keeps_running_when_its_other_role_is_taken_over(examples):
    """Fault 1: both roles end up on one node, whose service notices nothing."""
    for role, node in (("orders", "alpha"), ("invoices", "beta")):
        examples.bring(role, node)
    examples.wait_for(
        lambda: all(examples.is_beating(name, "broker") for name in examples.nodes),
        "the broker runs on both nodes",
    )
    _, before = examples.beats("beta", "broker")[-1]
    since = examples.power_off("alpha")
    try:
        for role in ("orders", "invoices"):
            examples.wait_up(role, "beta", seen_by="beta", timeout=PATIENCE)
        up = boottime()
        examples.wait_for(lambda: examples.beats("beta", "broker")[-1][0] > up, "the broker runs")
        assert {who for when, who in examples.beats("beta", "broker") if when > since} == {before}
        for address in ("10.0.0.105", "10.0.0.106"):
            assert f" {address}/" in examples.shell("beta", "ip -o addr show dev eth0")
    finally:
        examples.power_on("alpha")
        connect_disk(examples, "alpha", examples.disk)


def test_a_service_follows_the_service_of_another_cluster(examples):
    unit = "ssis-scaleout-master"
    for name, other in (("beta", "alpha"), ("alpha", "beta")):
        examples.shell(other, f"systemctl stop {FOLLOWED}")
        examples.shell(name, f"systemctl start {FOLLOWED}")
        examples.wait_for(lambda n=name: examples.is_beating(n, unit), f"it runs on {name}")
    assert not examples.meetings(unit)


def test_an_address_goes_where_the_proxy_answers(examples):
    """The proxy runs on both nodes; that of the owner is stopped."""
    owner = examples.wait_up("proxy", timeout=PATIENCE)
    examples.shell(owner, "systemctl stop haproxy")
    examples.wait_up("proxy", after=owner, timeout=PATIENCE)
    examples.wait_for(
        lambda: examples.status("w1").is_ready("proxy", owner),
        "the proxy is started again",
        PATIENCE,
    )


def test_the_address_of_a_web_farm_goes_where_nginx_answers(equipped):
    def server(name):
        return cluster.shell(name, "systemctl show -P MainPID nginx").strip()

    def is_ready(name):
        return cluster.status("w1").is_ready("farm", name)

    def wait_page():
        cluster.wait_for(
            lambda: (
                "Welcome to nginx"
                in cluster.containers["w1"].run("curl", "-sf", "-m", "1", "http://10.0.0.108/")[1]
            ),
            "the page is served",
            PATIENCE,
        )

    with equipped() as cluster:
        cluster.add(EXAMPLES.block("[role farm]"))
        cluster.wait_up("farm", timeout=PATIENCE)
        cluster.wait_for(lambda: all(map(is_ready, cluster.nodes)), "both are ready", PATIENCE)
        servers = [server(name) for name in cluster.nodes]
        for name in "beta", "alpha":
            cluster.bring("farm", name)
            wait_page()
        assert [server(name) for name in cluster.nodes] == servers and "0" not in servers

        cluster.shell(
            "alpha", "echo mistake >/etc/nginx/conf.d/new.conf\nsystemctl kill -s KILL nginx"
        )
        cluster.wait_up("farm", "beta", timeout=PATIENCE)
        wait_page()
        assert not is_ready("alpha") and server("beta") == servers[1]
        cluster.shell("alpha", "rm /etc/nginx/conf.d/new.conf")
        cluster.wait_for(lambda: is_ready("alpha"), "alpha is a standby again", PATIENCE)


def test_services_of_a_frozen_host_end_when_it_thaws(shared_examples):
    """Fault 28: until the guard runs again, they do."""
    cluster = shared_examples
    for role in UNITS:
        cluster.wait_up(role, timeout=PATIENCE)
    since = boottime()
    cluster.containers["alpha"].freeze()
    try:
        for role in UNITS:
            cluster.wait_up(role, "beta", seen_by="beta", timeout=PATIENCE)
        cluster.wait_for(lambda: boottime() > since + 8, "the thaw")
    finally:
        cluster.containers["alpha"].thaw()
    cluster.wait_for(lambda: is_well(cluster), "all is well", PATIENCE)
    wait_answers(cluster)
