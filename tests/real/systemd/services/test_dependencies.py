# SPDX-License-Identifier: Apache-2.0
"""Units that depend on others, and the order in which an edit or a shutdown stops units.

Each unit notes in /srv/events when it has started, and when its stop begins and ends.
"""

import pytest

from real.systemd.conftest import open_lab
from lab import Role
from real.systemd.nodes import PATIENCE, UNIT, UnitCluster, make_base

FILE = "/etc/failoverd/failoverd.ini"
NOTE = "/bin/sh -c 'echo {} %N >>/srv/events'"
SERVICE = (
    f"[Service]\nExecStart=/bin/sleep infinity\nExecStartPre={NOTE.format('start')}\n"
    f"ExecStop={NOTE.format('stopping')}\nExecStop=/bin/sleep 0.3\n"
    f"ExecStopPost={NOTE.format('stopped')}\n"
)
UNITS = {
    **{f"{name}.service": SERVICE for name in ("front", "db", "app", "helper", "late@")},
    # Common in units that administrators write.
    "cache.service": "[Unit]\nAfter=multi-user.target\n" + SERVICE,
    "storage.service": SERVICE,
    # A stop that is killed does not get as far as "saved".
    "slow@.service": SERVICE + "ExecStop=/bin/sh -c 'sleep 1 && kill -0 $MAINPID'\n"
    f"ExecStop={NOTE.format('saved')}\n",
    "resource-agents-deps.target": "[Unit]\nRequires=storage.service\nAfter=storage.service\n",
    "db.socket": "[Socket]\nListenStream=/run/db\n",
    "front.socket": "[Socket]\nListenStream=/run/front\n",
    "srv-disk.mount": "[Mount]\nWhat=tmpfs\nWhere=/srv/disk\nType=tmpfs\n",
    "db.timer": "[Timer]\nOnActiveSec=1h\n",
    "srv-my\\x2ddata.mount": "[Mount]\nWhat=tmpfs\nWhere=/srv/my-data\nType=tmpfs\n",
}


def services(*names):
    return {name: {"type": "service", "unit": name, "restart": "1/1m"} for name in names}


class Machines(UnitCluster):
    def upper(self, name):
        return self.members[name].directory / "container/upper"

    def equip(self):
        for name in self.nodes:
            place = self.upper(name) / "etc/systemd/system"
            place.mkdir(parents=True, exist_ok=True)
            for unit, text in UNITS.items():
                (place / unit).write_text(text)
            (place / "database.service").symlink_to("db.service")

    def edit(self, name, lines):
        """{unit: lines of its section [Unit]}, in place of all earlier edits."""
        script = "rm -rf /run/systemd/system/*.d\n" + "".join(
            f"mkdir -p /run/systemd/system/{unit}.d\n"
            f"printf '[Unit]\\n{text}\\n' >/run/systemd/system/{unit}.d/edit.conf\n"
            for unit, text in lines.items()
        )
        self.containers[name].must("sh", "-ec", script + "systemctl daemon-reload")

    def configure(self, text):
        for name in self.members:
            self.containers[name].must("tee", FILE, text=text)
            self.systemctl(name, "reload", UNIT)

    def check(self, name, text):
        self.containers[name].must("tee", "/etc/failoverd/other.ini", text=text)
        code, out, err = self.command(name, "check", "--config", "/etc/failoverd/other.ini")
        print(out, err)
        return code, out + err

    def events(self, name):
        path = self.upper(name) / "srv/events"
        return path.read_text().splitlines() if path.exists() else []

    def is_active(self, name, unit):
        return self.containers[name].run("systemctl", "is-active", "--quiet", unit)[0] == 0


@pytest.fixture(scope="module")
def machines(product):
    with open_lab() as lab:
        cluster = Machines(
            lab,
            make_base(),
            product,
            timing="lan",
            roles=[
                Role("front", resources=services("front")),
                Role("db", resources=services("db", "cache", "app")),
            ],
        )
        cluster.equip()
        yield cluster.boot()


@pytest.fixture
def cluster(machines):
    """Both roles are on alpha."""
    for role in ("front", "db"):
        machines.bring(role, "alpha")
    return machines


@pytest.fixture
def edited(cluster):
    yield cluster
    cluster.edit("beta", {})


def rows(out):
    return [line for line in out.splitlines() if " dependency: " in line]


@pytest.mark.parametrize(
    "lines, row",
    [
        *(
            (
                {"front.service": f"{word}=db.service"},
                f"MISSING  front dependency: front.service pulls in db.service ({word}) of role db",
            )
            for word in ("Requires", "Wants", "BindsTo", "Upholds", "OnFailure")
        ),
        (
            {"front.service": "Wants=database.service"},
            "MISSING  front dependency: front.service pulls in db.service (Wants)",
        ),
        (
            {"front.service": "Wants=helper.service", "helper.service": "Requires=db.service"},
            "MISSING  front dependency: front.service pulls in db.service"
            " (Requires of helper.service)",
        ),
        (
            {"front.service": "Wants=db.timer"},
            "MISSING  front dependency: front.service pulls in db.service (Triggers of db.timer)",
        ),
        (
            {"front.service": "Requires=front.socket"},
            "MISSING  front dependency: front.service pulls in front.socket"
            " (Requires), which stays",
        ),
        (
            {"front.service": "Requires=front.socket", "front.socket": "PartOf=front.service"},
            "ok       front dependency: front.service pulls in front.socket"
            " (Requires), which stops",
        ),
        *(
            (
                {"front.service": f"{word}=db.service"},
                "warning  front dependency: front.service is tied to db.service"
                f" ({word}) of role db",
            )
            for word in ("PartOf", "Requisite", "Conflicts")
        ),
        (
            {"front.service": "Wants=helper.service storage.service network-online.target"},
            "warning  front dependency: front.service pulls in helper.service"
            " (Wants), which is in no",
        ),
        (
            {"app.service": "Requires=db.service"},
            "ok       app dependency: app.service pulls in db.service (Requires) of role db",
        ),
        (
            {"db.service": "Wants=app.service"},
            "warning  db dependency: db.service pulls in app.service"
            " (Wants) of role db, out of order",
        ),
    ],
)
def test_check_names_what_a_unit_pulls_in(edited, lines, row):
    edited.edit("beta", lines)
    code, out = edited.check("beta", edited.configuration)
    assert any(line.startswith(row) for line in rows(out))
    assert code == row.startswith("MISSING") and "storage.service" not in out


def test_check_accepts_a_dependency_on_the_role_that_a_role_is_with(edited):
    edited.edit("beta", {"front.service": "Requires=db.service"})
    text = edited.configuration
    assert edited.check("beta", text.replace("[role front]", "[role front]\nwith = db"))[0] == 0
    assert edited.check("beta", text.replace("[role db]", "[role db]\nwith = front"))[0] == 1


def test_check_refuses_a_unit_that_mounts_the_file_system_of_another_role(edited):
    edited.edit("beta", {"front.service": "RequiresMountsFor=/srv/my-data/files"})
    _, out = edited.check(
        "beta",
        edited.configuration
        + Role(
            "data",
            resources={
                "data": {
                    "type": "script",
                    "start": "/bin/mount /srv/my-data/",
                    "stop": "/bin/umount /srv/my-data",
                }
            },
        ).text(edited.nodes),
    )
    assert (
        "MISSING  front dependency: front.service pulls in srv-my\\x2ddata.mount (Requires) "
        "of role data"
    ) in out


@pytest.mark.parametrize(
    "keys, text",
    [
        ({"type": "service", "unit": "db.service"}, "have the same unit db.service"),
        ({"type": "service", "unit": "database"}, "database.service is an alias of db.service"),
        (
            {"type": "script", "start": "/bin/systemctl start database", "stop": "/bin/true"},
            "resource db of role db starts db.service, too",
        ),
    ],
)
def test_check_refuses_one_unit_under_two_names(cluster, keys, text):
    code, out = cluster.check(
        "beta", cluster.configuration + Role("again", resources={"again": keys}).text(cluster.nodes)
    )
    assert code != 0 and text in out


def test_check_warns_of_a_unit_that_cannot_be_stopped_in_order(edited):
    assert "without waiting for failoverd" not in edited.check("beta", edited.configuration)[1]
    edited.edit("beta", {"front.service": "After=failoverd.service"})
    assert (
        "warning  front unit: at a shutdown of the host, "
        "systemd would stop front.service without waiting for failoverd"
        in edited.check("beta", edited.configuration)[1]
    )


@pytest.mark.ci
def test_a_unit_that_was_edited_does_not_start_the_database_of_another_role(edited):
    """Whether or not the standby has noticed by then."""
    reason = "front.service pulls in db.service of another role"
    before = len(edited.events("beta"))
    edited.edit("beta", {"front.service": "Requires=db.service"})
    try:
        code = edited.command("alpha", "move", "front", "beta", "--wait")[0]
        assert "start db" not in edited.events("beta")[before:]
        assert code != 0
        edited.wait_for(lambda: reason in edited.log("beta"), "beta gives the reason", PATIENCE)
        edited.wait_for(lambda: edited.owner("front") == "alpha", "front is up", PATIENCE)
        assert "start db" not in edited.events("beta")[before:]
    finally:
        edited.command("alpha", "clear", "front")


def test_a_standby_is_not_ready_for_a_unit_that_pulls_in_another_role(edited):
    def is_ready():
        return edited.status("alpha").is_ready("front", "beta")

    edited.wait_for(is_ready, "beta is ready", PATIENCE)
    edited.edit("beta", {"front.service": "Wants=db.service"})
    edited.wait_for(lambda: not is_ready(), "beta is not ready", PATIENCE)
    assert "front.service pulls in db.service" in edited.command("beta", "status", "front")[1]
    before = edited.events("alpha")
    assert edited.command("alpha", "move", "front", "beta", "--wait")[0] != 0
    assert edited.events("alpha") == before


MOUNT = "srv-my\\x2ddata.mount"


def test_a_unit_that_pulls_in_a_mount_of_no_role_is_refused(edited):
    """Fault 45: the mount would outlive the stop of the unit."""
    edited.wait_for(lambda: edited.status("alpha").is_ready("front", "beta"), "ready", PATIENCE)
    edited.edit("beta", {"front.service": "RequiresMountsFor=/srv/my-data"})
    try:
        assert edited.command("alpha", "move", "front", "beta", "--wait")[0] != 0
        assert not edited.is_active("beta", MOUNT)
        code, out = edited.check("beta", edited.configuration)
        assert code == 1 and f"{MOUNT} (Requires), which could stay mounted" in out
    finally:
        edited.command("alpha", "clear", "front")


def test_a_unit_may_pull_in_a_mount_that_the_host_has_anyway(edited):
    needs = "RequiresMountsFor=/srv/my-data"
    edited.edit("beta", {"front.service": needs, "local-fs.target": needs})
    try:
        edited.bring("front", "beta", PATIENCE)
        assert edited.check("beta", edited.configuration)[0] == 0
    finally:
        edited.bring("front", "alpha")
        edited.edit("beta", {})
        edited.systemctl("beta", "stop", MOUNT)


@pytest.mark.parametrize("everywhere", ["no", "yes"])
def test_a_mount_that_is_a_resource_stops_with_the_role_unless_all_may_have_it(edited, everywhere):
    verbs = {"start": "start", "stop": "stop", "status": "is-active"}
    disk = {key: f"/bin/systemctl {verb} srv-disk.mount" for key, verb in verbs.items()}
    resources = {"disk": {"type": "script", "everywhere": everywhere, **disk}, **services("helper")}
    edited.edit("beta", {"helper.service": "RequiresMountsFor=/srv/disk"})
    try:
        role = Role("files", nodes=["beta", "alpha"], resources=resources)
        edited.configure(edited.configuration + role.text(edited.nodes))
        edited.wait_up("files", timeout=PATIENCE)
        edited.bring("files", "beta")
        edited.bring("files", "alpha")
        assert edited.is_active("beta", "srv-disk.mount") == (everywhere == "yes")
    finally:
        edited.configure(edited.configuration)
        edited.wait_for(
            lambda: not any(edited.is_active(name, "srv-disk.mount") for name in edited.nodes),
            "the removed role has stopped",
        )


def test_a_resource_with_an_alias_leaves_the_unit_of_another_role_alone(cluster):
    before = cluster.events("alpha")
    try:
        cluster.configure(
            cluster.configuration
            + Role("again", nodes=["alpha"], resources=services("database")).text(cluster.nodes)
        )
        cluster.wait_for(lambda: "again: released" in cluster.log("alpha"), "it fails", PATIENCE)
        assert "database.service is an alias of db.service" in cluster.log("alpha")
        assert cluster.events("alpha") == before
    finally:
        cluster.configure(cluster.configuration)


def slow_role(cluster, **units):
    """The configuration with one more role, of {resource: instance of slow@.service}."""
    return cluster.configuration + Role(
        "slow",
        nodes=["alpha"],
        resources={
            name: {"type": "service", "unit": f"slow@{unit}"} for name, unit in units.items()
        },
    ).text(cluster.nodes)


@pytest.mark.parametrize(
    "edit", [{"client": "app"}, {"renamed": "db", "client": "app"}], ids=["removed", "renamed"]
)
def test_a_unit_that_an_edit_drops_is_stopped_in_order_and_not_killed(cluster, edit):
    def events_until(last):
        cluster.wait_for(lambda: last in cluster.events("alpha")[before:], last, PATIENCE)
        return cluster.events("alpha")[before:]

    try:
        cluster.configure(slow_role(cluster, store="db", client="app"))
        cluster.wait_up("slow", "alpha", timeout=PATIENCE)
        before = len(cluster.events("alpha"))
        epoch = cluster.status("alpha").epoch("slow")
        cluster.configure(slow_role(cluster, **edit))
        stops = [
            f"{event} slow@{unit}"
            for unit in ("app", "db")
            for event in ("stopping", "saved", "stopped")
        ]
        assert events_until("stopped slow@db")[: len(stops)] == stops
        assert events_until("start slow@app") == stops + [
            f"start slow@{unit}" for unit in edit.values()
        ]
        assert cluster.status("alpha").epoch("slow") == epoch
    finally:
        cluster.configure(cluster.configuration)
        running = ("list-units", "--no-legend", "--state=activating,active,deactivating", "slow@*")
        cluster.wait_for(
            lambda: not cluster.systemctl("alpha", *running),
            "the units of the removed role have stopped",
            PATIENCE,
        )


def in_order(*units):
    return [f"{event} {unit}" for unit in units for event in ("stopping", "stopped")]


def stops_of(cluster, action, *units):
    """Of these units on alpha, during the action."""
    targets = [f"failoverd-order@{unit}.service.target" for unit in units if unit != "storage"]
    cluster.wait_for(
        lambda: all(cluster.is_active("alpha", target) for target in targets),
        "the units are ordered",
    )
    before = len(cluster.events("alpha"))
    action()
    return [
        event
        for event in cluster.events("alpha")[before:]
        if event.split()[1] in units and not event.startswith("start")
    ]


def test_systemctl_stop_stops_the_units_in_the_order_of_their_role(cluster):
    assert stops_of(
        cluster,
        lambda: cluster.systemctl("alpha", "restart", UNIT, timeout=25),
        "app",
        "cache",
        "db",
    ) == in_order("app", "cache", "db")


@pytest.mark.ci
def test_a_shutdown_stops_the_units_in_the_order_of_their_role(cluster):
    """And what resource-agents-deps.target requires after them."""
    order = ("app", "cache", "db", "storage")
    cluster.systemctl("alpha", "start", "storage")
    assert stops_of(cluster, lambda: cluster.reboot("alpha"), *order) == in_order(*order)
    assert cluster.is_active("alpha", "storage")
    assert "ordering cycle" not in cluster.containers["alpha"].must("journalctl")
    cluster.wait_for(lambda: cluster.owner("db") == "beta", "beta has taken over", PATIENCE)


def test_a_shutdown_keeps_the_order_of_units_that_a_reload_added_without_root(cluster):
    """By `failoverd reload`, of which systemd is not the cause."""
    units = ("late@one", "late@two", "late@three")
    text = cluster.configuration + Role(
        "late",
        nodes=["alpha"],
        resources={
            unit.replace("@", "-"): {"type": "service", "unit": unit, "user": "olga"}
            for unit in units
        },
    ).text(cluster.nodes)
    try:
        for name in cluster.members:
            cluster.containers[name].must("tee", FILE, text=text)
        cluster.containers["alpha"].must(
            "tee",
            "/etc/polkit-1/rules.d/50-failoverd.rules",
            text=cluster.must("alpha", "config", "polkit"),
        )
        for name in cluster.members:
            cluster.must(name, "reload")
        cluster.bring("late", "alpha")
        assert stops_of(cluster, lambda: cluster.reboot("alpha"), *units) == in_order(*units[::-1])
    finally:
        cluster.configure(cluster.configuration)
