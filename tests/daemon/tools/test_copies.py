# SPDX-License-Identifier: Apache-2.0
"""What the commands say and do about replicated data; see OPERATION in failoverd-replication(7)."""

import json
import os
import pathlib
import re
import shlex
import signal
import subprocess

import jsonschema
import pytest
from daemon.terminal import Terminal
from daemon.resource.test_replicated import Pair

from lab import paths
from lab.loopback import BINARY, DEGRADED, DONE, PATIENCE, REFUSED, UNHEALTHY, USAGE, Member, until
from lab.manual import Manual

SCHEMA = json.loads((paths.ROOT / "daemon/status/status.schema.json").read_text())
MANUAL = Manual("failoverd-replication.7")
WAITS = r"web waits for alpha, which has the newest data; beta is stale since [\d :-]+ UTC"


def example(text):
    """A command of the manual."""
    assert f"failoverd {text}\n" in MANUAL.text
    return shlex.split(text.replace(" db ", " web "))


class Copies(Pair):
    """Each status passes through the script of sed in NODE.sed."""

    def __init__(self, cluster):
        super().__init__(cluster)
        driver = self.root / "driver"
        driver.write_text(
            driver.read_text().replace(
                'exec ./example "$1"', './example "$1" >"$it.out"; sed -f "$it.sed" "$it.out"'
            )
        )
        for node in cluster.nodes:
            self.says(node, "")

    def write(self, keys="", nodes="alpha, beta"):
        super().write(keys, nodes)
        config = self.cluster.config
        config.write_text(config.read_text().replace("max_lag = 1m", "max_lag = 3s"))
        return self

    def says(self, node, script):
        self.file(node, "new.sed").write_text(script + "\n")
        self.file(node, "new.sed").rename(self.file(node, "sed"))

    def install(self, node, user_data):
        """Gives the node data without an id. The driver says `user_data` of it, unless it is ""."""
        self.says(node, f"s/^id=$/user-data={user_data}/" * bool(user_data))
        self.file(node, "id").write_text("\n")

    def becomes(self, node, state):
        return until(lambda: (copy := self.copy(node)).get("state") == state and copy, state)

    def lag_behind(self):
        self.says(self.alpha, "s/position=0/position=50000/")
        self.becomes(self.beta, "catching-up")

    def catch_up(self):
        for node in self.cluster.nodes:
            self.says(node, "s/=0$/=50000/")

    def lose_the_newest(self):
        self.cut_power(self.beta)
        self.becomes(self.beta, "stale")
        self.cut_power(self.alpha)
        self.beta.start()
        until(lambda: (self.role()["replication"]["outage"] or "").endswith("UTC"), "it waits")

    def shows(self, member, pattern, *words):
        return until(
            lambda: re.search(pattern, (result := member.ask(*words)).stdout) and result,
            f"{words} on {member.name}: {pattern}",
        )

    def begin(self, name, *words):
        return subprocess.Popen(
            [BINARY, name, *self.w1.options("run-dir"), *words],
            text=True,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
        )


@pytest.fixture(name="pair")
def make_pair(cluster):
    return Copies(cluster)


def refusal(member, *words):
    result = member.ask(*words)
    assert result.returncode == REFUSED, result
    return result.stdout + result.stderr


@pytest.mark.ci
def test_a_seed_says_what_it_does_and_every_member_shows_the_copies(pair):
    alpha, beta, w1 = pair.cluster.members
    pair.install(beta, user_data="no")
    pair.cluster.start()
    until(
        lambda: (
            pair.copy(beta).get("driver_state") == "stopped"
            and pair.copy(alpha)["reason"] == "empty"
        ),
        "both drivers have answered",
    )
    hint = "web is not seeded: run `failoverd seed web NODE`"
    assert pair.shows(w1, hint, "status").returncode == UNHEALTHY
    assert hint in refusal(w1, "move", "web", "beta", "--accept-data-loss")
    assert "witness" in refusal(w1, "seed", "web", "w1")
    pair.logs(alpha, hint)

    said = pair.must(beta, *example("seed db alpha --wait"))
    assert said.startswith(
        "alpha: has no data: the role begins with an empty data set\n"
        "beta: gets a copy of the data from alpha; "
        "any data that the node already has is kept aside\n"
    )
    assert "beta: in sync\n" in said and pair.role()["replication"]["in_sync"] == 2
    for member in alpha, beta, w1:
        pair.shows(member, r"(?s): healthy\n.*\nweb +alpha primary; beta in sync\n", "status")
        jsonschema.validate(member.status(), SCHEMA)
    assert re.search(
        r"2 of 2 in sync\n +alpha +primary\n +beta +in sync\n", pair.must(w1, "status", "web")
    )
    assert "already seeded" in pair.must(beta, "seed", "web", "beta")
    assert pair.calls(beta, "create") == []

    assert (
        "web: alpha -> beta\n  no acknowledged write is lost; "
        "new writes go to one copy only, without redundancy\n" in pair.must(w1, "what-if", "alpha")
    )
    assert "  writes stall until the primary notices that the replica is gone; new" in pair.must(
        w1, "what-if", "beta"
    )
    assert re.search(r"^beta .* web: loses a copy$", pair.must(w1, "what-if"), re.M)
    assert pair.must(beta, "what-if", "w1").endswith("web: stays on alpha\n")

    pair.must(w1, "move", "web", "beta", "--accept-data-loss", "--wait")
    assert pair.calls(beta, "create") == [], "with a primary it is an ordinary move"


def test_status_gives_the_drivers_advice_for_writes_that_are_kept_in_the_copy(pair):
    pair.start().seed()
    pair.fault(pair.beta, "rebuild", "echo wipe the disk; exit 1")
    pair.says(pair.beta, "s/state=.*/state=diverged\\nkept=yes/")
    shown = pair.shows(pair.w1, "may lack acknowledged writes.*wipe the disk", "status")
    assert "failoverd clear" not in shown.stdout


def test_a_terminal_asks_before_an_empty_copy_replaces_data(pair, tmp_path):
    pair.file(pair.beta, "id").write_text("\n")
    pair.start()
    command = [BINARY, "seed", "web", "alpha", "--accept-data-loss", *pair.beta.options("run-dir")]
    with Terminal(tmp_path, command) as tty:
        until(lambda: "Begin without data?" in tty.shown(), "the question")
        tty.press("no", "Enter")
        until(tty.has_ended, "the end")
    assert pair.calls(pair.alpha) == []


def test_a_seed_that_fails_gives_the_reason_of_the_driver(pair):
    alpha, beta, w1 = pair.start().cluster.members
    pair.fault(alpha, "create", "echo no room on the disk; exit 1")
    for member in alpha, beta:
        assert re.search("create failed: .*no room", refusal(member, "seed", "web", "alpha"))
    pair.mend(alpha, "create")
    pair.fault(alpha, "start", "echo the port is in use; exit 1")
    assert re.search("start failed: .*port is in use", refusal(beta, "seed", "web", "alpha"))
    pair.mend(alpha, "start")
    pair.says(beta, "s/state=.*/state=broken\\ndetail=set a password/")
    until(lambda: pair.copy(beta)["detail"], "the detail arrives")
    assert "set a password" in refusal(beta, "seed", "web", "beta") and pair.calls(beta) == []
    assert "web: the replicated data on beta is broken: set a password" in w1.status()["problems"]
    beta.end()
    pair.shows(w1, "beta +node +shut-down", "status")
    assert "beta is unreachable; nothing was changed" in refusal(alpha, "seed", "web", "beta")
    assert "beta may have data of web" in refusal(alpha, "seed", "web", "alpha")
    assert pair.copy(beta)["state"] == "unknown"
    assert pair.role()["replication"]["outage"].endswith("waits to learn what data is on beta")
    pair.must(alpha, "seed", "web", "alpha", "--accept-data-loss")


@pytest.mark.ci
def test_a_seed_overrules_data_of_an_earlier_one_only_if_the_loss_is_accepted(pair):
    for node in pair.cluster.nodes:
        pair.file(node, "id").write_text("0000abcd\n")
    alpha, beta, w1 = pair.start().cluster.members
    assert "beta has data of web" in refusal(beta, "seed", "web", "alpha")
    assert "data on alpha and beta" in pair.role()["replication"]["outage"]
    assert pair.calls(alpha) == pair.calls(beta) == []
    pair.must(beta, "seed", "web", "alpha", "--accept-data-loss", "--wait")
    assert "already seeded" in pair.must(beta, "seed", "web", "beta", "--accept-data-loss")


def test_a_role_waits_for_the_newest_copy_until_the_loss_is_accepted(pair):
    alpha, beta, w1 = pair.cluster.members
    config, notices = pair.cluster.config, pair.root / "notices"
    config.write_text(
        config.read_text().replace(
            "[cluster]\n",
            (
                "[cluster]\n"
                + "notify_user = root\n" * (os.geteuid() == 0)
                + f"notify = /bin/sh -c 'echo $FAILOVERD_EVENT $FAILOVERD_MEMBER >>{notices}'\n"
            ),
        )
    )
    pair.start().seed().lose_the_newest()
    for member in beta, w1:
        assert pair.shows(member, WAITS, "status").returncode == UNHEALTHY
    pair.shows(beta, WAITS, "why", "web", *beta.options("state-dir"))
    assert re.search(WAITS, beta.log)
    assert re.search(WAITS + "; --accept-data-loss", refusal(w1, "move", "web", "beta"))
    assert w1.ask("move", "web", "--accept-data-loss").returncode == USAGE
    assert "alpha is unreachable" in refusal(w1, "move", "web", "alpha", "--accept-data-loss")

    command = example("move db beta --accept-data-loss")
    plan = pair.must(w1, *command, "--dry-run")
    assert re.fullmatch(
        r"alpha is in sync: the node is unreachable\n.* kept aside\n"
        r"beta is stale since .*\n.* writes that it lacks are lost\n",
        plan,
    )
    assert pair.calls(beta, "create") == []
    assert (
        pair.must(beta, *command, "--wait")
        == plan + "web continues from the copy of its data on beta\n"
    )
    assert pair.is_primary(beta)
    pair.shows(
        beta,
        r"; a loss of data was accepted by \w+, on beta",
        "why",
        "web",
        *beta.options("state-dir"),
    )
    pair.shows(
        w1,
        r"(?s)move --accept-data-loss web beta.*writes that only other copies have",
        "history",
        "--all",
        *w1.options("state-dir"),
    )
    alpha.start()
    pair.in_sync(beta)
    until(
        lambda: (
            {
                "seeded beta",
                "copy-in-sync beta",
                "copy-stale beta",
                "data-loss-accepted beta",
                "copy-in-sync alpha",
            }
            <= set(notices.read_text().splitlines())
        ),
        "the notices",
    )


def reload_says(member, code, *words):
    result = member.command("reload", *member.options(), *words)
    assert result.returncode == code, result
    return result.stdout + result.stderr


def test_a_file_without_the_only_current_copy_is_refused_and_then_named_as_the_cause(pair):
    alpha, beta, w1 = pair.start().seed().cluster.members
    pair.lag_behind()
    pair.write(nodes="beta")
    for member in alpha, beta, w1:
        assert "alpha has the newest data of role web" in reload_says(member, REFUSED)
    for member in alpha, beta, w1:
        reload_says(member, DONE, "--force")
    for member in alpha, beta, w1:
        pair.shows(
            member,
            "web has its newest data on alpha, which must be added to the role's `nodes` "
            r"again; beta(?s:.*)\nweb +beta stale[^;\n]*\n",
            "status",
        )
    pair.catch_up()
    pair.write().reload()
    pair.in_sync(alpha)


def test_a_role_is_stopped_before_it_is_renamed(pair):
    alpha, beta, w1 = pair.start().seed().cluster.members
    pair.lag_behind()
    config = pair.cluster.config
    config.write_text(config.read_text().replace("[role web]", "[role shop]"))
    assert "first `failoverd stop web`" in reload_says(alpha, REFUSED)
    pair.must(alpha, "stop", "web")
    assert "without knowing which copies are in sync" in reload_says(alpha, REFUSED)
    plan = pair.reload(options=["--force"])
    assert re.findall(r"role web: node (\w+) has its newest data", plan) == ["alpha"]
    pair.must(alpha, "start", "shop")
    pair.shows(
        w1,
        "shop has no record of which copies are in sync, but there is data on alpha and beta",
        "status",
    )


def test_a_role_is_stopped_before_its_data_gets_another_place(pair):
    config, shipped = pair.cluster.config, pair.root / "redis"
    shipped.symlink_to("driver")

    def write(keys):
        pair.write(keys)
        config.write_text(config.read_text().replace(f"{pair.root}/driver", str(shipped)))

    write("param.directory = /one\n")
    alpha = pair.start().seed().alpha
    write("param.directory = /one\nparam.config = /two\n")
    reload_says(alpha, DONE, "--dry-run")
    for keys in "param.directory = /two\n", "param.config = /two\n", "":
        write(keys)
        assert "first `failoverd stop web`" in reload_says(alpha, REFUSED)
    pair.must(alpha, "stop", "web")
    reload_says(alpha, DONE)


def test_a_new_worker_knows_what_the_copy_had_on_disk(pair):
    beta = pair.start().seed().beta
    pair.says(beta, "s/position=0/position=700\\ndurable=700/")
    until(lambda: pair.copy(beta).get("position") in (700, "700"), "beta has more")
    os.kill(worker := beta.worker, signal.SIGSTOP)
    pair.says(beta, "")
    os.kill(worker, signal.SIGKILL)
    until(lambda: "has less data than before" in beta.log, "the older data is recognized")


def test_a_reload_says_that_min_copies_will_stop_the_writes(pair):
    alpha, beta, _ = pair.start().seed().cluster.members
    pair.write("min_copies = 2\n")
    assert "no writes" not in reload_says(alpha, DONE, "--dry-run")
    pair.cut_power(beta)
    pair.says(alpha, "/^replica/d")
    pair.becomes(beta, "stale")
    until(
        lambda: (
            "web: accepts no writes until 2 copies of its data receive them (min_copies); now 1 can"
            in reload_says(alpha, DONE, "--dry-run")
        ),
        "the warning",
    )


def test_a_current_copy_is_not_called_stale_nor_is_another_blamed_for_it(pair):
    alpha, _, w1 = pair.start().seed().cluster.members
    pair.lag_behind()
    pair.must(alpha, "stop", "web")
    released = until(lambda: pair.journal(alpha, "candidates")[1:], "the release is journalled")
    assert "alpha stale" not in released[0]
    pair.must(alpha, "drain", "alpha", "--keep-roles")
    pair.must(w1, "start", "web")
    pair.shows(w1, "run `failoverd resume alpha`", "status")
    assert "beta is" not in refusal(w1, "move", "web", "alpha")


def test_a_backup_becomes_the_data_of_the_role(pair):
    alpha, beta, w1 = pair.start().seed().cluster.members
    for node in beta, alpha:
        node.end()
        pair.file(node, "id").unlink()
    pair.file(alpha, "id").write_text("0000abcd\n")
    for node in alpha, beta:
        node.start()
    pair.shows(
        w1,
        "web has no current copy of its replicated data: "
        "alpha is stale: this copy holds a different data set; "
        "beta is stale.*: this copy of the data is empty",
        "status",
    )
    assert "ALL DATA IS LOST" in pair.must(
        w1, "move", "web", "beta", "--accept-data-loss", "--dry-run"
    )
    pair.must(beta, "move", "web", "alpha", "--accept-data-loss")
    pair.in_sync(alpha)


def test_no_copy_is_in_sync_without_a_quorum_or_after_a_forced_one(pair):
    alpha, beta, w1 = pair.start().seed().cluster.members
    w1.kill()
    pair.cut_power(alpha)
    pair.shows(beta, "alpha not known to be in sync; beta not known to be in sync", "status")
    assert beta.status()["roles"][0]["replication"]["outage"] is None
    until(
        lambda: (
            [member["state"] for member in beta.status()["members"]] == ["silent", "self", "silent"]
        ),
        "beta hears nobody",
    )
    pair.must(beta, "force-quorum", "--voters", "beta", "--reason", "fire", "--others-are-off")
    pair.shows(beta, "because quorum was forced; last known to be in sync: alpha, beta", "status")
    assert beta.status()["roles"][0]["replication"]["in_sync"] == 0
    assert "stale" not in pair.must(beta, "move", "web", "beta", "--accept-data-loss", "--dry-run")
    pair.must(beta, "move", "web", "beta", "--accept-data-loss", "--wait")
    assert pair.is_primary(beta)


def test_a_move_waits_while_its_target_catches_up(pair):
    alpha, beta, w1 = pair.start().seed().cluster.members
    pair.lag_behind()
    behind = r"catching up, \d+\.\ds and 50 kB behind"
    status = pair.shows(
        w1, f"web: the replicated data on beta is {behind}(?s:.*)none: beta catching up", "status"
    )
    assert status.returncode == DEGRADED
    assert re.search(f"web: down: beta is {behind}", w1.ask("what-if", "alpha").stdout)
    assert re.search(f"acquire web now: beta is {behind}", refusal(w1, "move", "web"))
    assert re.search(
        f"web: stays: beta is {behind}\nalpha has the only current copy of the data of role web",
        refusal(w1, "drain", "alpha"),
    )
    assert re.search(
        f"has not moved within 1s: the replica on beta is {behind}",
        refusal(w1, "move", "web", "beta", "--timeout", "1s"),
    )
    assert pair.must(w1, "move", "web", "beta", "--dry-run") == "web: beta\n"

    # An earlier request that still waited would make the owner refuse the next as busy.
    with pair.begin("move", "web", "beta") as interrupted:
        assert re.match(f"waiting for beta: {behind}", interrupted.stdout.readline())
        interrupted.kill()
    until(
        lambda: "not moved" in refusal(w1, "move", "web", "beta", "--timeout", "500ms"),
        "the interrupted move is withdrawn",
    )
    with pair.begin("move", "web", "beta", "--wait") as move:
        assert re.match(f"waiting for beta: {behind}", move.stdout.readline())
        assert pair.calls(alpha, "demote") == []
        pair.catch_up()
        assert "up on beta" in move.communicate(timeout=PATIENCE)[0] and move.returncode == DONE


def test_a_drained_node_keeps_its_copy_and_gets_the_role_back(pair):
    alpha, _, w1 = pair.start().seed().cluster.members
    pair.must(w1, *example("drain alpha"))
    pair.shows(w1, "alpha in sync; beta primary", "status")
    pair.must(w1, *example("resume alpha"))
    pair.must(w1, *example("move db alpha --wait"))
    assert pair.is_primary(alpha)


def test_a_move_to_a_broken_copy_is_refused_with_its_reason(pair):
    alpha, beta, w1 = pair.start().seed().cluster.members
    pair.says(beta, "s/state=.*/state=broken\\ndetail=bad block/")
    until(lambda: pair.copy(beta)["detail"], "the detail arrives")
    assert "web stays where it is: the replica on beta is broken: bad block" in refusal(
        w1, "move", "web", "beta"
    )
    assert pair.calls(alpha, "demote") == []


def test_writes_that_wait_for_min_copies_are_an_outage(pair):
    _, beta, w1 = pair.write("min_copies = 2\n").start().seed().cluster.members
    forecast = w1.ask("what-if", "beta")
    assert forecast.returncode == UNHEALTHY and "writes wait until 2 copies" in forecast.stdout
    assert "web: no writes" in w1.ask("what-if").stdout
    with pair.begin("roll", "--dry-run", "--", "/bin/true") as roll:
        assert "web: stops: writes wait until 2 copies" in roll.communicate(timeout=PATIENCE)[0]
        assert roll.returncode == REFUSED
    pair.cut_power(beta)
    status = pair.shows(w1, r"web accepts no writes until 2 copies of its data can", "status")
    assert status.returncode == UNHEALTHY and pair.role()["replication"]["writes_wait"]


def test_an_asynchronous_copy_is_shown_with_its_lag_and_its_bound(pair):
    alpha, beta, w1 = pair.cluster.members
    for node in alpha, beta:
        pair.says(node, "/^state=/a mode=async")
    pair.start().seed()
    pair.shows(
        w1, r"(?s): healthy\n.*beta asynchronous, 0.0s and 0 bytes behind \(max_lag 3s\)", "status"
    )
    assert "  may lose up to 3s of writes (max_lag); beta is now 0.0s" in pair.must(
        w1, "what-if", "alpha"
    )
    assert "web: beta without the last writes" in pair.must(w1, "what-if")
    assert "stall" not in pair.must(w1, "what-if", "beta")


def test_a_copy_beyond_those_wanted_is_no_alarm_and_can_be_moved_to(cluster):
    gamma = Member(cluster, "gamma", "127.0.0.4")
    cluster.nodes.append(gamma)
    cluster.members.append(gamma)
    cluster.config.write_text(cluster.config.read_text() + gamma.section())
    pair = Copies(cluster).write(nodes="alpha, beta, gamma").start()
    pair.must(pair.alpha, "seed", "web", "alpha", "--wait")
    pair.shows(pair.w1, r"(?s): healthy\n.* following, 0.0s", "status")
    assert "web runs on all of its nodes" in pair.must(pair.w1, "rehearse", "web")


def test_a_roll_waits_for_the_copy_of_each_node(pair):
    alpha, beta, w1 = pair.start().seed().cluster.members
    turns, gate = pair.root / "turns", pair.root / "gate"
    script = f"echo %m >>{turns}; test %m != beta || while test ! -e {gate}; do sleep 0.1; done"
    with pair.begin(
        "roll", "--without", "w1", *w1.options("state-dir"), "--", "/bin/sh", "-c", script
    ) as roll:
        try:
            until(turns.exists, "the turn of beta")
            pair.lag_behind()
            gate.touch()
            assert any(line.startswith("beta: catching up") for line in roll.stdout)
            assert turns.read_text() == "beta\n" and pair.calls(alpha, "demote") == []
            pair.catch_up()
            assert any(line == "== alpha\n" for line in roll.stdout)
        finally:
            gate.touch()
            roll.kill()


@pytest.mark.parametrize(
    "failing, lost, says",
    [
        ("w1", "beta", "writes wait for the disk of w1"),
        ("alpha", "beta", "writes wait for the disk of alpha"),
        ("w1", "alpha", "needs the vote of a member that cannot write its state"),
        ("beta", "alpha", "beta: the node cannot write its state"),
    ],
)
def test_forecasts_count_the_disks_that_must_store_the_set(cluster, failing, lost, says):
    pair = Pair(cluster).start().seed()
    state = getattr(pair, failing).state.parent
    state.rename(cluster.path / "away")
    for member in cluster.members:
        until(lambda m=member: says in " ".join(m.ask("status").stdout.split()), f"status: {says}")
        forecast = member.ask("what-if", lost)
        assert forecast.returncode != DONE and says in forecast.stdout, forecast
    (cluster.path / "away").rename(state)
    until(lambda: pair.alpha.ask("what-if", lost).returncode == DONE, "the disk works again")


def test_a_lag_in_transactions_is_not_shown_as_bytes(pair):
    pair.start().seed()
    pair.says(pair.alpha, "s/position=0/position=50000/; $a unit=transactions")
    copy = pair.becomes(pair.beta, "catching-up")
    assert "and 50000 transactions behind" in copy["text"] and copy["lag_bytes"] is None


def test_a_role_with_more_nodes_than_its_driver_supports_is_not_seeded(cluster):
    gamma = Member(cluster, "gamma", "127.0.0.4")
    cluster.nodes.append(gamma)
    cluster.members.append(gamma)
    cluster.config.write_text(cluster.config.read_text() + gamma.section())
    pair = Copies(cluster).write(nodes="alpha, beta, gamma")
    why = "the driver supports 2 nodes, but the role has 3: shorten its `nodes`"
    for node in cluster.nodes:
        pair.says(node, "$a max-nodes=2")
    checked = pair.alpha.command("check", *pair.alpha.options())
    assert checked.returncode != DONE and why in " ".join(checked.stdout.split()), checked
    cluster.start()
    pair.shows(pair.w1, f"alpha is broken: {why}", "status")
    assert why in refusal(pair.alpha, "seed", "web", "alpha")
    assert set(pair.verbs(pair.alpha)) <= {"status"}


def test_an_old_primary_that_boots_learns_before_its_start_that_it_may_rewind(pair):
    pair.says(pair.alpha, "$a rewinds-at-start=yes")
    pair.start().seed()
    pair.cut_power(pair.alpha)
    pair.becomes(pair.beta, "primary")
    pair.fault(pair.alpha, "start", 'echo "$FAILOVERD_MAY_REWIND $FAILOVERD_PRIMARY" >>"$it.leave"')
    pair.alpha.start()
    pair.in_sync(pair.beta)
    assert pair.read(pair.alpha, "leave") == "yes beta\n"


def test_a_driver_gets_a_new_state_id_only_when_the_state_is_lost(pair):
    driver = pair.root / "driver"
    driver.write_text(
        driver.read_text().replace(
            './example "$1"', 'echo "$FAILOVERD_STATE_ID" >>"$it.states-$PPID"; ./example "$1"'
        )
    )
    pair.cluster.start()
    pair.shows(pair.beta, "web is not seeded", "status")

    def id_after_restart(loses_state):
        pair.beta.kill()
        if loses_state:
            (pathlib.Path(pair.beta.options("state-dir")[1]) / "state").unlink()
        # A driver that the killed worker has started may still be writing.
        seen = pair.file(pair.beta, f"states-{pair.beta.start().ready().worker}")
        return until(lambda: seen.exists() and seen.read_text().split(), "the driver runs")[0]

    assert id_after_restart(False) == id_after_restart(False) != id_after_restart(True)


@pytest.mark.ci
def test_a_replica_is_rebuilt_on_request_and_the_primary_is_not(pair):
    pair.start().seed()
    refused = pair.alpha.ask("rebuild", "web", "alpha")
    assert refused.returncode == REFUSED and "alpha has the primary" in refused.stderr
    pair.fault(pair.beta, "rebuild", "once $1; echo the disk is full; exit 1")
    failed = pair.alpha.ask("rebuild", "web", "beta")
    assert failed.returncode == REFUSED and "rebuild failed: the disk is full" in failed.stderr
    pair.in_sync(pair.alpha)
    assert "no other node can take role web over" in pair.must(
        pair.alpha, *example("rebuild db beta")
    )
    assert pair.copy(pair.beta)["state"] == "in-sync"
    assert pair.calls(pair.beta, "rebuild")[1:] == ["rebuild|command|alpha|"] * 2


def test_the_plan_of_a_reload_names_the_rebuild_that_it_aborts(pair):
    pair.fault(pair.beta, "rebuild", "sleep 100")
    pair.start().must(pair.alpha, "seed", "web", "alpha")
    until(lambda: pair.copy(pair.beta)["state"] == "rebuilding", "the rebuild has begun")

    def plan(member):
        return member.command("reload", "--dry-run", *member.options()).stdout

    until(lambda: "aborts the rebuild of the data copy" in plan(pair.beta), "it is named")
    assert "aborted" not in plan(pair.alpha)


def test_a_rebuild_that_would_hold_up_all_writes_is_refused(pair):
    pair.write("min_copies = 2\n").start().seed()
    refused = pair.alpha.ask("rebuild", "web", "beta")
    assert refused.returncode == REFUSED and "lower min_copies" in refused.stderr
    assert len(pair.calls(pair.beta, "rebuild")) == 1


def test_a_reload_is_refused_by_a_driver_without_it_and_names_a_node_that_it_missed(pair):
    pair.says(pair.alpha, "$areloadable=yes")
    pair.start().seed()
    result = pair.w1.ask("restart", "db", "--reload")
    assert (
        result.returncode == REFUSED
        and "driver on beta does not support reloading" in result.stderr
    )
    pair.cut_power(pair.beta)
    until(lambda: pair.copy(pair.beta)["reason"] == "unreachable", "beta is lost")
    result = pair.w1.ask("restart", "db", "--reload")
    assert result.returncode == REFUSED and "beta is unreachable" in result.stderr
    assert [len(pair.calls(node, "reload")) for node in pair.cluster.nodes] == [2, 0]


def test_a_replica_that_does_not_start_again_spares_the_primary(pair):
    pair.start().seed()
    pair.fault(pair.beta, "start", "echo a library is missing; exit 1")
    result = pair.w1.ask(*example("restart db --all-copies"))
    assert result.returncode == REFUSED and "start failed: a library is missing" in result.stderr
    assert pair.calls(pair.alpha, "demote") == []


def test_a_restarted_replica_is_still_stopped_with_its_daemon(pair):
    before = pair.start().seed().server(pair.beta)
    pair.must(pair.alpha, "restart", "web", "--copy", "beta")
    assert pair.server(pair.beta) != before
    pair.beta.end()
    assert pair.calls(pair.beta, "stop") == ["stop|command|alpha|", "stop||alpha|"]


def test_a_rebuild_that_keeps_failing_pauses_for_longer_than_it_has_run(pair):
    now = 'cut -d" " -f1 /proc/uptime >>"$it.times"'
    pair.fault(pair.beta, "rebuild", f"{now}; sleep 2; {now}; echo no space; exit 1")
    pair.start().must(pair.alpha, "seed", "web", "alpha")
    until(lambda: pair.read(pair.beta, "times").count("\n") >= 5, "the third attempt")
    times = list(map(float, pair.read(pair.beta, "times").split()))
    assert times[4] - times[3] >= 3.9
