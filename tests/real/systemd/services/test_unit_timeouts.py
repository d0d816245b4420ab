# SPDX-License-Identifier: Apache-2.0
"""A unit has the time that it asks for, unless the configuration says otherwise."""

import pytest

from real.systemd.conftest import open_lab
from lab import Role
from real.systemd.nodes import UNIT, UnitCluster, make_base

#: Longer than the 30 s that other resources have, and than the first extension of them.
NEEDS = 40
PATIENCE = 3 * NEEDS
TAKE = f"""#!/bin/sh
test -e /run/slow || exit 0
for second in $(seq {NEEDS}); do
    test "$1" = extend && systemd-notify EXTEND_TIMEOUT_USEC=10000000
    sleep 1
done
"""
SERVE = "#!/bin/sh\n/usr/local/bin/take $1; systemd-notify --ready; exec sleep infinity\n"
NOTIFY = "Type=notify\nNotifyAccess=all\n"
STOP = "ExecStop=/bin/sh -c '/usr/local/bin/take {0} && kill -0 $MAINPID && touch /run/done-%N'\n"
UNITS = {
    "long": NOTIFY + "TimeoutSec=900\nExecStart=/usr/local/bin/serve\n" + STOP.format(""),
    "endless": NOTIFY + "TimeoutSec=infinity\nExecStart=/usr/local/bin/serve\n" + STOP.format(""),
    "extended": NOTIFY
    + "TimeoutSec=10\nExecStart=/usr/local/bin/serve extend\n"
    + STOP.format("extend"),
    # Active at once, and answers its probe much later.
    "probed": "TimeoutStartSec=900\nExecStopPost=/bin/rm -f /run/answers\n"
    "ExecStart=/bin/sh -c 'take; touch /run/answers; exec sleep infinity'\n",
    "limited": "TimeoutSec=100\nExecStart=/bin/sleep infinity\n",
}
KEYS = {
    "probed": {"probe": "exec /usr/bin/test -e /run/answers", "probe_interval": "1s"},
    "limited": {"start_timeout": "20s", "stop_timeout": "10s"},
}


@pytest.fixture(scope="module")
def cluster(product):
    with open_lab() as lab:
        made = UnitCluster(
            lab,
            make_base(),
            product,
            timing="lan",
            roles=[
                Role(
                    unit,
                    resources={
                        f"{unit}-unit": {"type": "service", "unit": unit, **KEYS.get(unit, {})}
                    },
                )
                for unit in UNITS
            ],
        )
        for name in made.nodes:
            upper = made.members[name].directory / "container/upper"
            files = {
                "usr/local/bin/take": TAKE,
                "usr/local/bin/serve": SERVE,
                **{
                    f"etc/systemd/system/{unit}.service": "[Service]\n" + text
                    for unit, text in UNITS.items()
                },
            }
            for path, text in files.items():
                (upper / path).parent.mkdir(parents=True, exist_ok=True)
                (upper / path).write_text(text)
                (upper / path).chmod(0o755 if "/bin/" in path else 0o644)
        yield made.boot()


def test_check_warns_where_a_unit_is_allowed_less_time_than_it_asks_for(cluster):
    _, out, err = cluster.command("alpha", "check")
    said = " ".join((out + err).split())
    assert "limited.service may take 100s to start, but start_timeout is 20s" in said
    assert "limited.service may take 100s to stop, but stop_timeout is 10s" in said
    own = "to stop, but TimeoutStopSec of failoverd.service is 2m"
    assert f"long.service may take 15m {own}" in said
    assert f"endless.service may take any time {own}" in said
    assert "extended.service may take" not in said


def test_a_slow_start_is_not_cut_short_and_move_waits_for_it(cluster):
    cluster.containers["beta"].must("touch", "/run/slow")
    for unit in UNITS.keys() - {"extended"}:
        cluster.must("alpha", "move", unit, "beta")
    cluster.must("alpha", "move", "extended", "beta", "--wait", timeout=PATIENCE)
    for unit in UNITS:
        cluster.wait_up(unit, "beta", timeout=PATIENCE)
    assert "did not start within" not in cluster.log("beta")


def test_a_slow_stop_is_not_cut_short_by_a_shutdown(cluster):
    for unit in UNITS:
        cluster.bring(unit, "beta", PATIENCE)
    cluster.containers["beta"].must("sh", "-c", "touch /run/slow; rm -f /run/done-*")
    cluster.systemctl("beta", "stop", UNIT, timeout=PATIENCE)
    cluster.containers["beta"].must(
        "ls", "/run/done-long", "/run/done-endless", "/run/done-extended"
    )
    assert "killing" not in cluster.log("beta")
    assert "is taking too long" not in cluster.log("beta")
    for unit in UNITS:
        cluster.wait_up(unit, "alpha", seen_by="alpha", timeout=PATIENCE)
