# SPDX-License-Identifier: Apache-2.0
"""`failoverd why` names the true cause of each fault, on each member as far as it can know it."""

import json
import re
import signal
import uuid
from concurrent.futures import ThreadPoolExecutor

import pytest

from lab import NO_GATE, Role, boottime, paths
from lab.stories import capture

VIP = "10.77.0.100/24"
WDIOF_CARDRESET = 0x20


def why(cluster, member, role):
    """The first line, which names the cause."""
    code, out, err = cluster.command(member, "why", role)
    assert code == 0, err
    return out.splitlines()[0]


def tell(cluster, member, role, words):
    """Waits until `why` says these words there: the journal is written beside everything else."""
    cluster.wait_for(
        lambda: words in why(cluster, member, role),
        lambda: f"{member} tells '{words}', not '{why(cluster, member, role)}'",
    )


def show(cluster, member, role, pattern):
    """Waits until the whole story matches."""

    def story():
        return cluster.must(member, "why", role)

    cluster.wait_for(lambda: re.search(pattern, story()), lambda: f"'{pattern}' in {story()}")


def move(cluster, role, target):
    owner = cluster.wait_up(role)
    cluster.wait_for(lambda: cluster.status(owner).is_ready(role, target), f"{target} is ready", 60)
    cluster.must("w1", "move", role, target, "--wait")


def kill(cluster, member, resource):
    pid = cluster.status(member).process(resource)
    cluster.inside(member, ["kill", "-9", str(pid)])
    cluster.wait_for(lambda: cluster.status(member).process(resource) != pid, "it is gone")


def test_every_cause_is_told(make, tmp_path):
    """One cluster for all: each fault begins where the one before it ended."""
    deaf = tmp_path / "deaf"
    app = {"type": "process", "command": "/bin/sleep 1000", "restart": "1/1m"}
    job = {
        "type": "process",
        "command": "/bin/sleep 1000",
        "restart": "none",
        "probe": f"exec /bin/sh -c 'test ! -e $1-$FAILOVERD_NODE' probe-of-the-job {deaf}",
        "probe_interval": "100ms",
    }
    cluster = make(
        roles=[Role("web", VIP, resources={"app": app}), Role("api", resources={"job": job})]
    ).boot()

    move(cluster, "web", "beta")
    tell(cluster, "w1", "web", "web went from alpha to beta: it was moved by root, on w1")
    for member in "alpha", "beta":  # both ask w1; beta has to ask alpha for that first
        tell(cluster, member, "web", "web went from alpha to beta: it was moved by root, on w1")
    capture(cluster, "move", "web")

    since = boottime()
    cluster.isolate("beta")
    cluster.wait_up("web", "alpha", seen_by="alpha")
    cluster.wait_log("beta", "alpha is unreachable", since)
    tell(cluster, "alpha", "web", "beta fell silent, and has not been heard since")
    cluster.heal()
    cluster.settle()
    for member in "alpha", "beta":
        tell(cluster, member, "web", "beta was cut off from the other members")
    show(cluster, "beta", "web", r"last votes: alpha .*, w1 ")
    capture(cluster, "isolation", "web")

    since = boottime()
    cluster.switch.lose("alpha", "out", cluster.others("alpha"), 100)
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.wait_log("alpha", "does not hear this member", since)
    cluster.heal()
    cluster.settle()
    tell(cluster, "alpha", "web", "the network of alpha worked one way only")
    capture(cluster, "one-way-cut", "web")

    kill(cluster, "beta", "app")
    cluster.wait_for(lambda: cluster.status("beta").process("app"), "it is restarted")
    tell(cluster, "beta", "web", "stayed on beta, and was interrupted: resource app: was killed")
    kill(cluster, "beta", "app")
    cluster.wait_up("web", "alpha")
    tell(
        cluster,
        "beta",
        "web",
        "it failed on beta, and its restarts were used up: resource app: was killed by signal 9",
    )
    tell(cluster, "alpha", "web", "web went from beta to alpha: it failed on beta")
    capture(cluster, "process-death", "web")

    cluster.must("w1", "clear", "web")
    cluster.must("w1", "drain", "alpha")
    tell(cluster, "w1", "web", "alpha was drained by root, on w1")
    tell(cluster, "beta", "web", "alpha was drained by root, on w1")
    capture(cluster, "drain", "web")
    cluster.must("w1", "resume", "alpha")

    move(cluster, "api", "alpha")
    move(cluster, "web", "beta")
    cluster.end_daemon("alpha")
    cluster.wait_up("api", "beta")
    cluster.start("alpha")
    cluster.settle()
    for member in "alpha", "beta":
        tell(cluster, member, "api", "the daemon on alpha was killed or crashed")
    capture(cluster, "daemon-crash", "api")

    (tmp_path / "deaf-beta").touch()
    cluster.wait_up("api", "alpha")
    tell(cluster, "beta", "api", "it failed on beta: resource job: probe exec")
    show(
        cluster,
        "alpha",
        "api",
        r"was down for \d+ ms.*: from a resource failure between two health checks",
    )
    capture(cluster, "probe-failure", "api")
    cluster.must("w1", "drain", "--keep-roles", "beta")  # else its next attempt may come first
    (tmp_path / "deaf-alpha").touch()
    cluster.wait_log("alpha", "api: no owner for", timeout=60)
    tell(cluster, "alpha", "api", "api is down: it failed on alpha: resource job:")
    for node in cluster.nodes:  # a role that keeps failing never lets the cluster settle
        (tmp_path / f"deaf-{node}").unlink()
    cluster.must("w1", "resume", "beta")
    cluster.must("w1", "clear", "api")

    move(cluster, "web", "alpha")
    cluster.end_daemon("alpha", signal.SIGTERM)
    cluster.wait_up("web", "beta")
    tell(cluster, "alpha", "web", "the daemon on alpha was shut down")
    tell(cluster, "beta", "web", "the daemon on alpha was shut down")
    cluster.start("alpha")
    cluster.settle()

    cluster.power_off("beta")
    cluster.wait_up("web", "alpha")
    tell(cluster, "alpha", "web", "beta fell silent, and has not been heard since")


def test_a_lost_carrier_is_told(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    cluster.wait_up("web", "alpha")
    cluster.switch.carrier("alpha", False)
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.switch.carrier("alpha", True)
    cluster.settle()
    tell(
        cluster,
        "alpha",
        "web",
        "alpha cannot run the role: interface eth0 is down or has no carrier",
    )
    capture(cluster, "carrier-lost", "web")


def test_a_host_that_stood_still_is_told(make):
    cluster = make(roles=[Role("web", VIP)]).boot()
    if not cluster.rely_on_gate():
        pytest.skip(NO_GATE)
    cluster.freeze("alpha")
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.thaw("alpha")
    cluster.settle()
    for member in "alpha", "beta":
        tell(cluster, member, "web", "alpha was frozen: this process was not scheduled for ")


def test_a_timing_that_is_too_short_is_told(make):
    """The link of the owner loses nothing, but its queue grows."""
    app = {"type": "process", "command": "/bin/sleep 1000"}
    cluster = make(timing="lan", roles=[Role("web", resources={"app": app})]).boot()
    cluster.switch.throttle("alpha", 6)
    cluster.wait_up("web", "beta", seen_by="beta", timeout=60)
    cluster.switch.throttle("alpha", None)
    cluster.settle()
    for member in "alpha", "beta":
        tell(cluster, member, "web", "the lease is too short: votes reached alpha too late")
    show(cluster, "alpha", "web", r"last votes: .* \d+ ms ago \(took \d{4} ms\)")
    capture(cluster, "timing-too-short", "web")


def fake_watchdog(cluster, member, directory, bootstatus):
    """Namespaces have no watchdog, so sysfs describes /dev/null as one."""
    device = directory / "1:3"
    device.mkdir(parents=True)
    (device / "subsystem").symlink_to("../../class/watchdog")
    for name, value in {"nowayout": 0, "state": "inactive", "bootstatus": bootstatus}.items():
        (device / name).write_text(f"{value}\n")
    cluster.inside(member, ["mount", "--bind", directory, "/sys/dev/char"])


@pytest.mark.parametrize(
    "fault, bootstatus, cause",
    [
        ("power-off", 0, "alpha lost power, crashed or was reset"),
        ("watchdog", WDIOF_CARDRESET, "alpha was reset by its watchdog"),
    ],
    ids=["power", "watchdog"],
)
def test_a_reset_host_is_told(make, tmp_path, fault, bootstatus, cause):
    """The next boot has another identity, and the watchdog knows whether it caused that."""
    cluster = make(
        networks=2,
        roles=[Role("web", VIP)],
        settings={"watchdog": "off", "watchdog_device": "/dev/null"},
    ).boot()
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    show(
        cluster,
        "beta",
        "web",
        r"last heartbeat of alpha: \d+ ms ago on network 1, \d+ ms ago on network 2",
    )
    cluster.power_on("alpha", start=False)
    boot = tmp_path / "boot"
    boot.write_text(f"{uuid.uuid4()}\n")
    cluster.inside("alpha", ["mount", "--bind", boot, "/proc/sys/kernel/random/boot_id"])
    fake_watchdog(cluster, "alpha", tmp_path / "devices", bootstatus)
    cluster.start("alpha")
    cluster.settle()
    for member in "alpha", "beta":
        tell(cluster, member, "web", cause)
    capture(cluster, fault, "web")


# --- the whole outage, on every member


def story(cluster, role):
    """What all members tell, once they tell the same of an outage that is over."""

    def texts():
        return {cluster.must(member, "why", role) for member in cluster.running()}

    return cluster.wait_for(
        lambda: len(told := texts()) == 1 and " was down for " in (text := told.pop()) and text,
        lambda: "one story, not:\n" + "\n".join(texts()),
    )


def length(text):
    """In seconds."""
    number, unit = re.search(r" was down for ([\d.]+) (ms|s)\b", text).groups()
    return float(number) / (1000 if unit == "ms" else 1)


def assert_length(text, prober, since):
    """Within 10 % or one heartbeat of the longest outage of the client."""
    told = length(text)
    measured = max(outage["end"] - outage["start"] for outage in prober.outages(since))
    assert abs(told - measured) <= max(0.2, 0.1 * measured), f"{measured} s, not:\n{text}"


def test_an_outage_is_told_whole_with_each_failed_attempt(make, tmp_path):
    """The database fails on both nodes until it is repaired. The address comes up after it."""
    broken = tmp_path / "broken"
    db = {
        "type": "script",
        "start": f"/usr/bin/test ! -e {broken}",
        "stop": "/bin/true",
        "status": "/bin/true",
        "restart": "none",
    }
    app = {"type": "process", "command": "/bin/sleep 1000", "restart": "none"}
    role = Role("web", VIP, resources={"db": db, "app": app})
    role.settings["resources"] = "db, app, web-ip"
    cluster = make(timing="lan", roles=[role]).boot()
    since = boottime()
    broken.touch()
    kill(cluster, "alpha", "app")
    cluster.wait_log("alpha", "web: failed on this node", since)
    cluster.wait_log("beta", "web: failed on this node", since)
    cluster.wait_log("alpha", "resource db: start", since, timeout=60)
    for member in cluster.members:
        show(
            cluster,
            member,
            "web",
            r"^web is down: it failed on alpha: resource app: was killed"
            r"(?s:.*)web has been down for \d",
        )
    broken.unlink()
    cluster.probe("web").wait_owner(timeout=60)

    text = story(cluster, "web")
    assert "it failed on alpha: resource app: was killed by signal 9" in text.splitlines()[0]
    assert_length(text, cluster.probe("web"), since)
    failures = [
        (node, entry)
        for node in cluster.nodes
        for entry in cluster.journal(node)
        if entry["event"] == "resource-failed" and entry["resource"] == "db"
    ]
    assert sorted(re.findall(r" ms  (\w+) +resource db: start", text)) == [
        node for node, _ in failures
    ]
    assert re.search(
        rf"{len(failures)} attempts to start the role failed: db on beta.*db on alpha", text
    )
    assert "journal" not in text


def test_no_member_refers_to_another_that_answers(make):
    """The old owner knows the cause, the new one the end, and the witness who gave the command."""
    slow = {
        "type": "script",
        "start": "/bin/sleep 0.5",
        "stop": "/bin/sleep 0.5",
        "status": "/bin/true",
    }
    role = Role("web", VIP, resources={"db": slow})
    role.settings["resources"] = "db, web-ip"
    cluster = make(timing="lan", roles=[role]).boot()
    since = boottime()
    move(cluster, "web", "beta")
    cluster.probe("web").wait_owner("beta")

    text = story(cluster, "web")
    assert text.startswith("web went from alpha to beta: it was moved by root, on w1\n")
    assert_length(text, cluster.probe("web"), since)
    assert "journal" not in text


def test_a_thawed_node_does_not_call_a_role_down_that_is_up_elsewhere(make):
    """Neither before it hears the others again, nor afterwards."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    if not cluster.rely_on_gate():
        pytest.skip(NO_GATE)
    cluster.freeze("alpha")
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.isolate("alpha")
    cluster.thaw("alpha")
    cluster.wait_for(lambda: "was frozen" in why(cluster, "alpha", "web"), "alpha has noticed")
    assert why(cluster, "alpha", "web").startswith(
        "web has no owner, as far as member alpha knows: "
    )
    cluster.heal()
    cluster.settle()

    assert story(cluster, "web").startswith("web went from alpha to beta: alpha was frozen: ")


def test_the_history_of_all_shows_what_an_operator_cares_about(make):
    app = {"type": "process", "command": "/bin/sleep 1000"}
    cluster = make(timing="lan", roles=[Role("web", VIP, resources={"app": app})]).boot()
    move(cluster, "web", "beta")
    kill(cluster, "beta", "app")
    cluster.wait_for(
        lambda: any(entry["event"] == "restored" for entry in cluster.journal("beta")),
        "the restart",
    )
    cluster.power_off("beta")
    cluster.wait_up("web", "alpha", seen_by="alpha")
    cluster.power_on("beta")
    cluster.settle()

    def events(*words):
        lines = cluster.must("w1", "history", "--all", "--json", *words).splitlines()
        names = [json.loads(line)["event"] for line in lines]
        # Within a millisecond, members are in any order.
        return names[
            min(len(names) - names[::-1].index(name) - 1 for name in ("command", "releasing")) :
        ]

    cluster.wait_for(lambda: "member-back" in events(), "the history has the return of beta")
    assert sorted(events()) == sorted(
        [
            "command",
            "releasing",
            "command-done",
            "up",
            "resource-failed",
            "restored",
            "member-lost",
            "up",
            "daemon-started",
            "member-back",
        ]
    )
    assert {"seeking", "acquired", "owner-seen", "resource-up"} <= set(events("--verbose"))


def wait_for_datagram(cluster, names):
    """Until one more is queued in the socket of each of these frozen members."""

    def unread(name):
        sockets = cluster.inside(name, ["ss", "--udp", "--all", "--numeric", "--no-header"])
        return sum(int(line.split()[1]) for line in sockets.splitlines())

    before = {name: unread(name) for name in names}
    cluster.wait_for(lambda: all(unread(name) > before[name] for name in names), "a datagram")


def test_an_outage_keeps_its_length_when_the_frozen_owner_thaws(make):
    """A vote that was on its way waits in the socket, and looks late if alpha reads it before its
    timer. That order cannot be forced, so test_history.py checks it on a captured journal."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    if not cluster.rely_on_gate():
        pytest.skip(NO_GATE)
    for name in cluster.others("alpha"):
        cluster.freeze(name)
    for _ in range(2):  # the first may have been sent before the freeze
        wait_for_datagram(cluster, cluster.others("alpha"))
    cluster.freeze("alpha")
    for name in cluster.others("alpha"):
        cluster.thaw(name)
    cluster.wait_up("web", "beta", seen_by="beta")
    show(cluster, "beta", "web", " was down for ")
    before = length(cluster.must("beta", "why", "web"))
    cluster.thaw("alpha")
    cluster.settle()

    text = story(cluster, "web")
    assert "alpha was frozen" in text, text
    assert abs(length(text) - before) <= 0.1, f"{before} s, not:\n{text}"
    capture(cluster, "freeze", "web")


@pytest.mark.parametrize("is_up_between", [True, False], ids=["afterwards", "meanwhile"])
def test_the_death_of_what_ran_all_the_time_is_no_failed_start(make, is_up_between):
    process = {"type": "process", "command": "/bin/sleep 1000"}
    role = Role("web", resources={"db": process, "app": {**process, "command": "/bin/sleep 999"}})
    cluster = make(timing="lan", roles=[role]).boot()
    db = cluster.status("alpha").process("db")
    since = boottime()
    if not is_up_between:
        cluster.must("alpha", "maintenance", "app", "--for", "50s")
    kill(cluster, "alpha", "app")
    if is_up_between:
        cluster.wait_log("alpha", "resource app: up", since)
    cluster.inside("alpha", ["kill", str(db)])
    cluster.wait_log("alpha", "resource db: up", since)
    cluster.must("alpha", "maintenance", "app", "--end")
    cluster.wait_up("web", "alpha")

    text = story(cluster, "web")
    assert f"resource {'db' if is_up_between else 'app'}: " in text.splitlines()[0]
    assert "attempt" not in text


def test_a_takeover_by_a_node_with_a_full_disk_is_told(make):
    cluster = make(timing="lan", roles=[Role("web", VIP)])
    cluster.give_disk("beta", 4096)
    cluster.boot()
    cluster.fill_disk("beta")
    cluster.wait_log("beta", "the disk is nearly full")
    since = boottime()
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.probe("web").wait_owner("beta")

    def on_beta(verb, *places):
        """Only there is its disk mounted."""
        options = cluster.members["beta"].options(*places)
        return cluster.inside("beta", [paths.FAILOVERD, verb, "web", *options])

    text = cluster.must("w1", "why", "web")
    assert " was down for " in text and text.strip() == on_beta("why", "state-dir", "run-dir")
    assert_length(text, cluster.probe("web"), since)
    assert "web: up at epoch 2" in cluster.must("w1", "history", "--all")
    cluster.empty_disk("beta")
    cluster.wait_for(
        lambda: "web: up at epoch 2" in on_beta("history", "state-dir"), "the journal has caught up"
    )


@pytest.mark.parametrize("words", [("why", "web"), ("history", "--all")], ids=["why", "history"])
def test_an_answer_has_what_happened_since_the_last_one(make, words):
    """Members keep a copy of their journal for the next question."""
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    move(cluster, "web", "beta")
    cluster.must("w1", *words)
    cluster.must("w1", "restart", "web")
    assert "restart in place" in cluster.must("w1", *words)


def test_an_owner_that_is_lost_while_it_starts_does_not_end_the_outage(make):
    db = {
        "type": "script",
        "stop": "/bin/true",
        "status": "/bin/true",
        "start": "/bin/sh -c 'test $FAILOVERD_NODE != beta || exec sleep 60'",
    }
    role = Role("web", VIP, resources={"db": db})
    role.settings["resources"] = "db, web-ip"
    cluster = make(nodes=3, witnesses=2, timing="lan", roles=[role]).boot()
    cluster.wait_up("web", "alpha")
    since = boottime()
    cluster.power_off("alpha")
    cluster.wait_log("w1", "web: beta owns it", since)
    cluster.power_off("beta")
    cluster.probe("web").wait_owner("gamma", timeout=60)

    text = story(cluster, "web")
    assert text.startswith("web went from alpha to gamma: alpha fell silent"), text
    assert_length(text, cluster.probe("web"), since)
    assert "beta is unreachable" in text
    assert "No journal could be fetched from alpha or beta." in text


def test_a_slow_shutdown_is_told_whole_without_the_journal_of_the_owner(make):
    db = {"type": "script", "start": "/bin/true", "stop": "/bin/sleep 2"}
    cluster = make(timing="lan", roles=[Role("web", resources={"db": db})]).boot()
    with ThreadPoolExecutor() as pool:
        pool.submit(cluster.end_daemon, "alpha", signal.SIGTERM)
        cluster.wait_for(
            lambda: (
                cluster.status("w1").json["problems"][:2]
                == ["alpha is shutting down", "web is not down yet: stopping on alpha"]
            ),
            "the cause first",
        )
    cluster.wait_up("web", "beta", seen_by="beta")
    for member in "beta", "w1":
        show(cluster, member, "web", r"was shut down(?s:.*) was down for 2\d{3} ms: from the")


def test_a_shutdown_is_not_taken_for_the_beginning_of_an_earlier_outage(make):
    app = {"type": "process", "command": "/bin/sleep 1000"}
    cluster = make(timing="lan", roles=[Role("web", resources={"app": app})]).boot()
    cluster.must("alpha", "maintenance", "web")
    kill(cluster, "alpha", "app")
    cluster.wait_for(
        lambda: "app has failed" in str(cluster.status("beta").json["problems"]),
        "beta knows of the failure",
    )
    cluster.end_daemon("alpha", signal.SIGTERM)
    cluster.wait_up("web", "beta", seen_by="beta")
    show(cluster, "beta", "web", "was shut down(?s:.*) was down for at least ")


def test_a_failed_stop_is_named_as_the_cause(make, tmp_path):
    stuck = tmp_path / "stuck"
    db = {"type": "script", "start": "/bin/true", "stop": f"/usr/bin/test ! -e {stuck}"}
    cluster = make(timing="lan", roles=[Role("web", resources={"db": db})]).boot()
    stuck.touch()
    cluster.command("w1", "move", "web", "beta")
    words = "stopping the role failed on alpha: resource db: stop exited with status 1"
    tell(cluster, "w1", "web", words)
    problems = cluster.status("w1").json["problems"]
    assert "role web has no owner until it has been stopped on alpha" in problems
    stuck.unlink()
    cluster.wait_up("web", "beta")
    tell(cluster, "w1", "web", words)


def test_a_drain_that_was_over_is_not_named_as_the_cause(make):
    cluster = make(timing="lan", roles=[Role("web", VIP)]).boot()
    cluster.must("beta", "drain", "alpha", "--keep-roles")
    cluster.must("beta", "resume", "alpha")
    move(cluster, "web", "beta")
    cluster.power_off("alpha")  # Only its journal has the move.

    tell(cluster, "beta", "web", "web went from alpha to beta")
    assert "drained" not in why(cluster, "beta", "web")
