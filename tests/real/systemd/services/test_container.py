# SPDX-License-Identifier: Apache-2.0
"""The container of failoverd-examples(7), set up as it stands there, with podman of the
distribution. Its image is made of local files, and has a beacon beside its web server."""

import shutil
import signal

import pytest

from real.systemd.conftest import open_lab
from lab import boottime, paths
from lab.clients import TCP_PORT, Session
from real.systemd.nodes import PATIENCE, EquippedCluster, Manual, make_product
from real.systemd.nodes.fresh import make_installed

EXAMPLES = Manual("failoverd-examples.7")
PACKAGES = ("podman", "runc", "busybox-static")
#: These machines are containers themselves, on an overlay, without keys of the kernel and
#: without the right to raise limits, on which crun insists.
NESTED = {
    "storage.conf": '[storage]\ndriver = "vfs"\ngraphroot = "/var/lib/containers/storage"\n'
    'runroot = "/run/containers/storage"\n',
    "containers.conf": "[containers]\nkeyring = false\ndefault_sysctls = []\ndefault_ulimits = []\n"
    'pids_limit = 0\nvolumes = ["/srv/beacon:/srv/beacon"]\n'
    '[engine]\nruntime = "runc"\n',
}
IMAGE = r"""
mkdir -p /srv/beacon /var/tmp/image/www
cd /var/tmp/image
cp --parents -L /bin/busybox /usr/local/bin/beacon $(ldd /usr/local/bin/beacon | grep -o '/[^ ]*') .
echo wiki >www/index.html
cat >serve <<'END'
#!/bin/busybox sh
trap 'echo $$ >>/srv/beacon/orderly; exit 0' TERM
/usr/local/bin/beacon /srv/beacon/wiki &
/bin/busybox httpd -f -p 8080 -h /www &
/bin/busybox nc -ll -p 7000 -e /bin/busybox sh -c 'echo wiki; read line' &
wait
END
chmod +x serve
tar -c . | podman import --change 'CMD ["/serve"]' - localhost/wiki
"""


@pytest.fixture(scope="module")
def shared_wiki(tmp_path_factory):
    system = make_installed("systemd-podman", PACKAGES)
    with open_lab() as lab:
        product = make_product(tmp_path_factory.mktemp("wiki"), system)
        cluster = EquippedCluster(lab, system, product, timing="lan")
        for name in cluster.nodes:
            for directory in ("usr/local/bin", "etc/containers"):
                (cluster.upper(name) / directory).mkdir(parents=True, exist_ok=True)
            shutil.copy(paths.tool("beacon"), cluster.upper(name) / "usr/local/bin")
            for file, text in NESTED.items():
                (cluster.upper(name) / "etc/containers" / file).write_text(text)
        cluster.start(*cluster.members)
        cluster.everywhere(IMAGE + EXAMPLES.block("podman run"))
        cluster.add(EXAMPLES.block("[role wiki]"))
        yield cluster


def wait_well(cluster):
    def is_well():
        page = cluster.containers["w1"].run("busybox", "wget", "-qO-", "http://10.0.0.107:8080/")
        return (
            page[1] == "wiki\n"
            and [name for name in cluster.nodes if cluster.is_beating(name, "wiki")]
            == [cluster.owner("wiki")]
            and all(cluster.status(member).json["healthy"] for member in cluster.members)
        )

    cluster.wait_up("wiki", timeout=PATIENCE)
    cluster.wait_for(is_well, "all is well", PATIENCE)


@pytest.fixture
def wiki(shared_wiki):
    """It is on alpha."""
    wait_well(shared_wiki)
    shared_wiki.bring("wiki", "alpha")
    wait_well(shared_wiki)
    since = boottime()
    yield shared_wiki
    wait_well(shared_wiki)
    assert not shared_wiki.meetings("wiki", since), "it ran twice"


def test_a_container_is_stopped_in_order_and_moves(wiki):
    wiki.shell("alpha", "rm -f /srv/beacon/orderly")
    wiki.must("alpha", "move", "wiki", "beta", "--wait", timeout=PATIENCE)
    wiki.shell("alpha", 'test -s /srv/beacon/orderly; test -z "$(podman ps -aq)"')


def test_a_container_that_dies_is_started_again(wiki):
    wiki.shell("alpha", "podman kill wiki")
    wiki.wait_for(
        lambda: wiki.status("alpha").restarts("wiki-container") > 0, "it is restarted", PATIENCE
    )
    wiki.wait_up("wiki", "alpha", timeout=PATIENCE)


def test_the_container_of_an_owner_that_is_cut_off_ends_before_another_starts(wiki):
    wiki.isolate("alpha")
    try:
        wiki.wait_up("wiki", "beta", seen_by="beta", timeout=PATIENCE)
    finally:
        wiki.heal()


def test_the_container_of_an_owner_whose_worker_hangs_ends_before_another_starts(wiki):
    # Otherwise the new worker may win the role back before beta asks for it.
    wiki.must("alpha", "drain", "alpha", "--keep-roles")
    wiki.signal("alpha", signal.SIGSTOP, wiki.worker("alpha"))
    try:
        wiki.wait_up("wiki", "beta", seen_by="beta", timeout=PATIENCE)
        wiki.wait_for(lambda: wiki.status("alpha"), "alpha has a new worker", PATIENCE)
    finally:
        wiki.must("alpha", "resume", "alpha")


@pytest.mark.recipes("failoverd-examples.7: CONTAINER")
def test_a_waiting_client_of_the_container_opens_a_new_session(shared_wiki):
    """Each change is checked for a second copy by itself: a container that returns to a node has
    the process ids of the one before, so its beacon looks like the same one."""
    wiki = shared_wiki
    wait_well(wiki)
    wiki.bring("wiki", "alpha")
    session = Session(wiki, wiki.members["w1"].host, "10.0.0.107", TCP_PORT)
    for change, owner in (
        (lambda: wiki.must("alpha", "move", "wiki", "beta", "--wait", timeout=PATIENCE), "beta"),
        (lambda: wiki.power_off("beta"), "alpha"),
    ):
        with session.is_renewed():
            since = boottime()
            change()
            wiki.wait_up("wiki", owner, seen_by=owner, timeout=PATIENCE)
        assert not wiki.meetings("wiki", since), "it ran twice"
    wiki.power_on("beta")
