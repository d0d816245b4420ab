# SPDX-License-Identifier: Apache-2.0
"""Redis and Valkey with what production adds: load, other receivers, and nodes that differ."""

import contextlib
import os
import re
import shutil
import signal
import socket
import subprocess

import pytest
from real.drivers.loopback import ID, OTHER_ID, give
from real.drivers.test_redis import ENDLESS_SAVES, PERSISTENCE, PORT, PROGRAMS, make, pair  # noqa: F401
from real.drivers.verbs import until

both_products = pytest.mark.parametrize("product", PROGRAMS)
MODULE = """int RedisModule_OnLoad(void **context) {
    void (*describe)(void *, const char *, int, int);
    ((int (*)(const char *, void *))*context)("RedisModule_SetModuleAttribs", &describe);
    describe(context, "extra", 1, 1);
    return 0;
}"""


@contextlib.contextmanager
def all_connections(node):
    """Takes every free connection, and yields one of them."""
    with contextlib.ExitStack() as stack:
        links = []
        with contextlib.suppress(ConnectionError):
            while not links or links[-1].recv(100) == b"+OK\r\n":
                links.append(stack.enter_context(socket.create_connection((node.local, PORT), 60)))
                links[-1].sendall(b"auth pw\r\n")
        yield links[0]


@contextlib.contextmanager
def long_script(node):
    with socket.create_connection((node.local, PORT), 60) as link:
        script = "local t = redis.call('time')[1] repeat until redis.call('time')[1] - t > 60"
        link.sendall(f'auth pw\r\neval "{script}" 0\r\n'.encode())
        until(lambda: node.ask("ping").startswith("BUSY"))
        yield
        node.ask("script", "kill")


def compare(replica, primary):
    primary.status()
    return replica.run("status", PRIMARY=primary.name)


@both_products
def test_a_foreign_replica_does_not_confirm_for_a_node(make, product):
    alpha, beta = pair(make, product=product)
    settings = f"""replicaof {alpha.local} {PORT}\nmasterauth pw
        replica-announce-ip {beta.address}\nreplica-announce-port {PORT + 10000}"""
    make("gamma", settings, product).run_by_hand()
    beta.signal(signal.SIGSTOP)
    alpha.put("second")
    position = int(alpha.status()["position"])
    until(lambda: max(map(int, re.findall(r",offset=(\d+)", alpha.ask("info")))) >= position)
    assert int(alpha.status()["replica.beta"]) < position
    beta.crash()
    until(lambda: "connected_slaves:1" in alpha.ask("info"))
    assert "replica.beta" not in alpha.status()


def test_a_backup_tool_on_a_node_does_not_hide_its_replica(make):
    alpha, beta = pair(make)
    with socket.create_connection((alpha.local, PORT), 60, (beta.address, 0)) as link:
        link.sendall(b"auth pw\r\n")
        link.recv(100)
        link.sendall(b"sync\r\n")  # as `redis-cli --replica` does
        until(lambda: alpha.ask("info").count("state=online") == 2)
        assert int(alpha.status()["replica.beta"]) > 0


@both_products
def test_a_replica_is_not_ready_while_it_differs_from_its_primary(make, product):
    alpha, beta = pair(make, "maxmemory 100mb", product)
    for change, detail in (
        ("config set maxmemory 200mb", "maxmemory is '104857600'"),
        ("config set maxmemory 0", "but '0' on the primary"),
        ("config set maxmemory-policy allkeys-lru", "maxmemory-policy is 'noeviction'"),
        ("config set notify-keyspace-events Ex", "notify-keyspace-events is ''"),
        ("acl setuser app on >one", "lacks the user app"),
        ("acl setuser app >two", "app lacks a password"),
        ("acl setuser app +get", "app has other permissions"),
    ):
        assert alpha.ask(*change.split()) == "OK"
        until(lambda: detail in compare(beta, alpha).get("detail", ""), detail)
        assert beta.status()["ready"] == "no"
        beta.ask(*change.split())
        assert "ready" not in compare(beta, alpha)


def test_a_replica_is_not_ready_if_only_its_primary_has_an_append_only_file(make):
    alpha, beta = make("alpha", "save 3600 1\nappendonly yes"), make("beta", "save 3600 1")
    beta.variables["PARAM_appendonly"] = "no"
    alpha.seed()
    beta.join(alpha)
    until(lambda: "appendonly is off" in compare(beta, alpha).get("detail", ""), "the difference")
    assert beta.status()["ready"] == "no"


def test_a_missing_module_is_remembered_until_the_replica_is_promoted(make):
    alpha, beta = pair(make, "enable-module-command yes")
    module = alpha.top / "extra.so"
    subprocess.run(
        ["cc", "-shared", "-fPIC", "-xc", "-o", module, "-"], input=MODULE, text=True, check=True
    )
    assert alpha.ask("module", "load", module) == "OK"
    until(lambda: "ready" in compare(beta, alpha))
    alpha.crash()
    assert "lacks the module extra" in beta.restart()["detail"]
    for verb in "promote", "status", "demote":
        assert "ready" not in beta.run(verb)


def test_a_newer_replica_is_ready_and_an_older_one_is_not(make):
    user = "user app on >x ~* +@read -keys"
    alpha, beta = make("alpha", user), make("beta", user, "valkey")
    alpha.seed()
    beta.join(alpha)
    description = beta.data / "failoverd/primary"
    until(lambda: compare(beta, alpha) and description.exists())
    assert "ready" not in beta.status()
    description.write_text(description.read_text().replace("version:redis=", "version:valkey=9"))
    assert "but the primary runs 9" in beta.status()["detail"]


@both_products
def test_a_primary_without_a_free_connection_stays_and_is_not_killed_by_a_move(make, product):
    alpha, beta = pair(make, "maxclients 8", product)
    with all_connections(alpha) as link:
        facts = alpha.run("status")
        assert (facts["state"], facts["id"]) == ("primary", ID) and "maxclients" in facts["detail"]
        assert "replica.beta" not in facts
        link.sendall(b"set last 1\r\n")
        assert link.recv(100) == b"+OK\r\n"
        assert alpha.run("demote", REASON="move")["state"] == "stopped"
    alpha.restart()
    assert alpha.keys() == beta.keys() == {"first", "last"}
    with all_connections(alpha):
        assert "state" not in alpha.status()


@both_products
def test_the_resident_driver_needs_no_free_connection_and_renews_its_own(make, product):
    alpha, _ = pair(make, "maxclients 8", product)
    assert alpha.status()["resident"] == "yes"
    with alpha.resident() as run:
        run("status")
        assert alpha.ask("client", "kill", "user", "failoverd") == "1"
        run("status")
        with all_connections(alpha):
            assert "replica.beta" in run("status")
            assert run("demote")["state"] == "replica"
        for verb in "stop", "start":
            alpha.run(verb)
        assert run("promote")["state"] == "primary"


def test_the_resident_driver_notes_the_position_of_the_log(make):
    alpha = make("alpha", PERSISTENCE["log"])
    alpha.seed()
    with alpha.resident() as run:
        position = int(run("status")["position"])
        alpha.put("first")
        until(lambda: int(run("status")["durable"]) > position)


@both_products
def test_a_long_script_is_no_failure_and_a_move_waits_for_it(make, product):
    alpha, _ = pair(make, "busy-reply-threshold 10", product)
    with long_script(alpha):
        facts = alpha.run("status")
        assert (facts["state"], facts["id"]) == ("primary", ID) and "replica.beta" in facts
        demote = alpha.spawn("demote", subprocess.PIPE, REASON="move")
        assert b"waiting, because the server is busy with a script" in demote.stderr.readline()
    assert b"state=replica" in demote.communicate(timeout=60)[0]


def test_a_script_that_does_not_end_is_a_failure(make):
    alpha = make("alpha", "busy-reply-threshold 10")
    alpha.seed()
    with long_script(alpha):
        alpha.run("status")
        note = alpha.data / "failoverd/status"
        note.write_text(
            re.sub(r"since=(\d+)", lambda at: f"since={int(at[1]) - 61}", note.read_text())
        )
        assert "state" not in alpha.status()
        assert alpha.run("demote", REASON="failed")["state"] == "stopped"


@both_products
def test_a_killed_child_is_named_and_is_no_failure(make, product):
    alpha = make("alpha", product=product)
    alpha.seed()
    alpha.put("first")
    until(lambda: "rdb_bgsave_in_progress:0" in alpha.ask("info"))
    server = set(alpha.processes())
    alpha.ask(*ENDLESS_SAVES)
    alpha.ask("bgsave")
    os.kill(*set(alpha.processes()) - server, signal.SIGKILL)
    assert "signal 9" in until(lambda: alpha.status().get("detail"))
    assert alpha.status()["state"] == "primary"


@both_products
def test_a_port_that_is_taken_is_not_blamed_on_the_build(make, product):
    alpha = make("alpha", product=product)
    alpha.run("create")
    with socket.create_server((alpha.local, PORT + 10000)):
        alpha.refuses("start", "already in use")
    assert "param.tls" not in alpha.output


def test_a_server_that_is_killed_is_not_explained_by_its_last_warning(make):
    alpha = make("alpha")
    program = alpha.top / "server"
    program.write_text("#!/bin/sh\necho '1:M # WARNING about overcommit'\nkill -9 $$")
    program.chmod(0o755)
    alpha.refuses("create", "was killed by signal 9", PARAM_program=program)


@both_products
def test_loading_and_saving_report_progress(make, product):
    settings = """rdbcompression no\nkey-load-delay 5000\nrdb-key-save-delay 5000
        loading-process-events-interval-bytes 1024\nappendonly yes"""
    alpha = make("alpha", settings, product)
    alpha.run_by_hand("--appendonly", "no")
    alpha.ask("eval", "for i = 1, 300 do redis.call('set', i, string.rep('x', 2000)) end", "0")
    alpha.ask("shutdown", "save")
    alpha.reaches("stopped")
    alpha.run("create")
    assert re.search(r"^progress=loading the data: [1-9]\d* of \d+ kB", alpha.output, re.M)
    assert re.search(r"^progress=saving the data: .*[1-9]\d* kB written", alpha.output, re.M)
    alpha.run("start")
    alpha.reaches("replica")
    alpha.run("promote")
    marks = re.findall("^progress=.*", alpha.output, re.M)
    assert len(marks) == len(set(marks)) > 1


def test_a_setting_in_capitals_does_not_turn_the_log_off(make):
    alpha = make("alpha", "appendonly YES")
    alpha.seed()
    assert "aof_enabled:1" in alpha.ask("info").split()


def test_users_that_a_restart_would_change_are_reported(make):
    alpha = make("alpha", password="")
    users, default = alpha.top / "users", "user default on >pw ~* &* +@all\n"
    users.write_text(default + "user former on >x\n")
    alpha.config.write_text(f"{alpha.config.read_text()}aclfile {users}\n")
    alpha.seed()
    users.write_text(default)
    assert "aclfile" in alpha.status()["detail"]
    assert "detail" not in alpha.restart()
    assert alpha.ask("acl", "setuser", "new") == alpha.ask("acl", "save") == "OK"
    assert "aclfile" in alpha.status()["detail"]


@pytest.mark.parametrize("backup", ["snapshot", "truncated log"])
def test_a_restore_on_a_mount_point_is_not_overridden(make, backup):
    alpha = make("alpha", PERSISTENCE["log"])
    alpha.mount("size=4m,mode=777")
    alpha.seed()
    alpha.put("first")
    until(lambda: alpha.ask("save") == "OK")
    [file] = alpha.data.glob("dump.rdb" if backup == "snapshot" else "*/*.incr.aof")
    content = file.read_bytes()
    alpha.ask("flushall")
    alpha.run("stop")
    if backup == "snapshot":
        shutil.rmtree(alpha.data / "appendonlydir")
    file.write_bytes(content)
    give(file, alpha.user)
    for verb in "create", "start", "promote":
        alpha.run(verb, DATA_ID=OTHER_ID)
    assert alpha.keys() == {"first"}


@both_products
def test_a_restart_whose_save_outlasts_its_time_loses_nothing(make, product):
    alpha = make("alpha", 'save ""', product)
    alpha.seed()
    alpha.put("first")
    assert alpha.ask("config", "set", "rdb-key-save-delay", "600000000") == "OK"
    with alpha.spawn("demote", subprocess.DEVNULL, REASON="restart") as demotion:
        until(lambda: list(alpha.data.glob("temp-*.rdb")), "the save")
        demotion.kill()
    alpha.run("demote", REASON="lease-over")
    assert "restart has failed" in alpha.run("promote")["detail"] and alpha.keys() == {"first"}


def test_a_restart_does_not_end_a_server_that_could_not_start_again(make):
    alpha = make("alpha", "appendonly yes")
    alpha.seed()
    alpha.config.write_text(alpha.config.read_text() + "appenddirname other\n")
    alpha.refuses("demote", "would ignore", REASON="restart")
    assert alpha.run("promote")["state"] == "primary"


@both_products
def test_any_other_setting_that_differs_is_named_without_its_secrets(make, product):
    alpha, beta = pair(make, "", product)
    assert "detail" not in compare(beta, alpha)
    for name, value, detail in (
        ("timeout", "300", "timeout is '0', but '300' on the primary"),
        ("proc-title-template", "hunter2", "proc-title-template differs"),
    ):
        assert alpha.ask("config", "set", name, value) == "OK"
        until(lambda: detail in compare(beta, alpha).get("detail", ""), detail)
        assert "ready" not in beta.facts()
        assert "hunter2" not in beta.output + alpha.ask("acl", "users")
        assert "detail" not in beta.run("status", PRIMARY="alpha", PARAM_may_differ=name)
        beta.ask("config", "set", name, value)
        assert "detail" not in compare(beta, alpha)


@pytest.mark.parametrize("verbs", [["checkpoint", "demote"], ["demote"]], ids="-".join)
def test_a_move_waits_for_a_write_during_which_the_server_answers_nobody(make, verbs):
    alpha, beta = pair(make, "busy-reply-threshold 60000")
    processes = alpha.processes()
    alpha.status()
    script = """redis.call('set', 'long', 1) local t = redis.call('time')[1]
        repeat until redis.call('time')[1] - t > 8""".replace("\n", " ")
    with socket.create_connection((alpha.local, PORT), 60) as link:
        link.sendall(f'auth pw\r\neval "{script}" 0\r\n'.encode())
        for verb in verbs:
            facts = alpha.run(verb, REASON="move")
    assert facts["state"] == "replica" and alpha.processes() == processes, alpha.output
    beta.run("promote")
    assert "long" in beta.keys()
