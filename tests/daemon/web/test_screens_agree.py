# SPDX-License-Identifier: Apache-2.0
"""`status`, its exit code, `am-i`, /role/NAME and the metrics say the same, on every member: a role
is up only while it runs, and what needs attention is never "healthy"."""

import concurrent.futures
import os
import re
import signal
import time

import pytest

from lab.loopback import DEGRADED, DONE, REFUSED, UNHEALTHY, USER, until
from daemon.resource.test_dns import add_name, make_server  # noqa: F401 (a fixture)
from daemon.web.test_web import Web


@pytest.fixture(name="webs")
def make_webs(cluster):
    webs = {member.name: Web(member) for member in cluster.members}
    yield webs
    for web in webs.values():
        web.process.terminate()
        web.process.communicate()


def begin(cluster, resources, sections=""):
    text = cluster.config.read_text().replace("resources = app", f"resources = {resources}")
    cluster.config.write_text(text + sections)
    cluster.start().owned("alpha").all_ready()
    all_exit(cluster, DONE)


def flag(cluster, name, more=""):
    """A script that runs while a file exists, and does not start while NAME.broken does."""
    file = cluster.path / name
    return (
        f"[resource {name}]\ntype = script\n{USER}stray = ignore\nstatus_interval = 200ms\n"
        f"start = /bin/sh -c 'test ! -e {file}.broken && touch {file}'\n"
        f"stop = /bin/rm -f {file}\nstatus = /usr/bin/test -e {file}\n{more}"
    )


def all_exit(cluster, code, pattern=""):
    def says(member):
        result = member.ask("status")
        return result.returncode == code and re.search(pattern, " ".join(result.stdout.split()))

    for member in cluster.members:
        until(lambda m=member: says(m), f"{member.name} exits with {code} and says {pattern}")


def all_measure(webs, series, value):
    for name, web in webs.items():
        until(lambda w=web: w.samples().get(series) == value, f"{series} is {value} on {name}")


def is_down_everywhere(cluster, webs, resource):
    all_exit(cluster, UNHEALTHY, r"web alpha down ")
    result = cluster.alpha.ask("am-i", "web")
    assert (result.returncode, result.stdout) == (
        REFUSED,
        f"no: this node owns the role, but {resource} is not up here\n",
    )
    all_measure(webs, 'failoverd_role_up{role="web"}', "0")
    assert webs["alpha"].get("/role/web") == (503, f"resource {resource} is not up on node alpha\n")


@pytest.mark.ci
def test_a_process_that_ended_in_a_maintenance_is_not_up(cluster, webs):
    begin(cluster, "app")
    assert cluster.alpha.ask("maintenance", "web").returncode == DONE
    os.kill(cluster.alpha.status()["resources"][0]["pid"], signal.SIGKILL)
    is_down_everywhere(cluster, webs, "app")


@pytest.mark.parametrize("seen_by", ["status", "probe"])
def test_what_is_started_by_hand_in_a_maintenance_is_up_again(cluster, webs, seen_by):
    answers, section = probed(cluster)
    state = cluster.w1.path / "state"
    begin(cluster, "data, app", section)
    assert cluster.alpha.ask("maintenance", "data").returncode == DONE
    file = answers if seen_by == "probe" else cluster.path / "data"
    file.unlink()
    is_down_everywhere(cluster, webs, "data")
    file.touch()
    all_exit(cluster, DEGRADED, r"web alpha up ")
    assert cluster.alpha.ask("am-i", "web").returncode == DONE
    until(lambda: webs["alpha"].get("/role/web")[0] == 200, "it takes the traffic again")
    until(
        lambda: re.match(
            r"web stayed on alpha, .*data: (?s:.*)web was down for .*\n$",
            cluster.w1.ask("why", "web", "--state-dir", state).stdout,
        ),
        "why has it",
    )
    assert cluster.alpha.ask("maintenance", "data", "--end").returncode == DONE
    all_exit(cluster, DONE)
    assert cluster.alpha.status()["resources"][0]["restarts"] == 0


def test_a_failed_optional_resource_degrades_every_member_and_shows_its_retry(cluster, webs):
    begin(cluster, "app, job", flag(cluster, "job", "critical = no\nrestart = 1/10m\n"))
    series = 'failoverd_role_resource_up{role="web",resource="job"}'
    until(lambda: (cluster.path / "job").exists(), "the job runs")
    (cluster.path / "job.broken").touch()
    (cluster.path / "job").unlink()
    all_exit(
        cluster,
        DEGRADED,
        r"job: this optional resource is not up, and the role runs without it: "
        r"start .*, restart in \d+ min",
    )
    all_measure(webs, series, "0")
    assert cluster.alpha.ask("am-i", "web").returncode == DONE
    (cluster.path / "job.broken").unlink()
    assert cluster.w1.ask("clear", "web").returncode == DONE
    all_exit(cluster, DONE)
    all_measure(webs, series, "1")


def test_a_name_that_still_leads_to_the_old_owner_degrades_every_member(cluster, webs, server):
    server.start()
    add_name(cluster, server)
    begin(cluster, "app")
    until(lambda: server.leads_to() == [("A", cluster.alpha.address)], "it leads to alpha")
    server.end()
    assert cluster.w1.ask("move", "web", "beta", "--wait").returncode == DONE
    all_exit(
        cluster,
        DEGRADED,
        r"name: DNS name \S+ may not resolve to beta: name server .*, restart in \d s",
    )
    all_measure(webs, 'failoverd_role_resource_up{role="web",resource="name"}', "0")
    server.start()
    all_exit(cluster, DONE)


@pytest.mark.parametrize("name", ["web", "app"])
def test_a_maintenance_degrades_every_member(cluster, webs, name):
    begin(cluster, "app")
    series = 'failoverd_role_maintenance{role="web"}'
    assert cluster.alpha.ask("maintenance", name).returncode == DONE
    all_exit(cluster, DEGRADED, f"{name} is in maintenance for another")
    all_measure(webs, series, "1")
    assert cluster.alpha.ask("maintenance", name, "--end").returncode == DONE
    all_exit(cluster, DONE)
    all_measure(webs, series, "0")


def test_a_state_that_cannot_be_written_is_in_the_metrics_of_every_member(cluster, webs):
    begin(cluster, "app")
    series, state = 'failoverd_member_disk_fails{member="beta"}', cluster.beta.path / "state"
    state.rename(cluster.path / "away")
    all_exit(cluster, DEGRADED)
    all_measure(webs, series, "1")
    (cluster.path / "away").rename(state)
    all_exit(cluster, DONE)
    all_measure(webs, series, "0")


def test_every_member_says_when_a_failed_role_is_retried(cluster):
    begin(cluster, "data", flag(cluster, "data"))
    (cluster.path / "data.broken").touch()
    (cluster.path / "data").unlink()
    for node in ("alpha", "beta"):
        all_exit(cluster, UNHEALTHY, rf"web failed on {node} [^;]*, retry in \d+ s;")


def always(cluster, holds, act):
    """What the witness says from before `act` until the owner's new worker has settled."""
    before = cluster.alpha.status()["incarnation"]
    with concurrent.futures.ThreadPoolExecutor() as pool:
        acting = pool.submit(act)

        def has_settled():
            status = cluster.w1.status()
            assert holds(status), (status["problems"], status["risks"])
            return (
                acting.done()
                and status["members"][0]["incarnation"] > before
                and cluster.alpha.status()["uptime_ms"] > 1500
            )

        until(has_settled, "the new worker has settled")
        assert acting.result().returncode == DONE


def reload(member):
    return member.command("reload", *member.options())


def test_a_reload_of_the_owner_raises_no_alarm(cluster):
    begin(cluster, "app")
    always(cluster, lambda status: not status["risks"], lambda: reload(cluster.alpha))


@pytest.mark.parametrize("critical, sentences", [("no", "risks"), ("yes", "problems")])
def test_a_reload_does_not_hide_a_restart_that_hangs(cluster, critical, sentences):
    file = cluster.path / "slow"
    begin(
        cluster,
        "app, slow",
        flag(cluster, "slow", f"critical = {critical}\n").replace(
            f"test ! -e {file}.broken &&", f"while test -e {file}.broken; do sleep 0.1; done;"
        ),
    )
    file.with_suffix(".broken").touch()
    file.unlink()

    def is_told(status):
        return any("slow" in sentence for sentence in status[sentences])

    def has_hung_for_a_second():
        seen = cluster.w1.status()["roles"][0]["resources"][1]
        return seen["state"] == "starting" and seen["since_ms"] >= 1000

    until(has_hung_for_a_second, "the witness knows")
    always(cluster, is_told, lambda: reload(cluster.alpha))
    file.with_suffix(".broken").unlink()
    all_exit(cluster, DONE)


def probed(cluster):
    answers = cluster.path / "answers"
    answers.touch()
    return answers, flag(
        cluster, "data", f"probe = exec /usr/bin/test -e {answers}\nprobe_interval = 200ms\n"
    )


def test_what_is_started_by_hand_in_a_maintenance_is_not_up_while_its_probe_fails(cluster, webs):
    answers, section = probed(cluster)
    begin(cluster, "data", section)
    assert cluster.alpha.ask("maintenance", "web").returncode == DONE
    (cluster.path / "data").unlink()
    is_down_everywhere(cluster, webs, "data")
    answers.unlink()
    (cluster.path / "data").touch()
    until(
        lambda: "probe exec" in (cluster.alpha.status()["resources"][0]["detail"] or ""),
        "the probe is the cause",
    )
    is_down_everywhere(cluster, webs, "data")
    answers.touch()
    all_exit(cluster, DEGRADED, r"web alpha up ")


def has_failed_for(cluster, ms):
    since = cluster.alpha.status()["uptime_ms"]
    until(lambda: cluster.alpha.status()["uptime_ms"] > since + ms, "the outage has lasted")


@pytest.mark.parametrize("reloads", [False, True], ids=["plain", "reloaded"])
@pytest.mark.parametrize("seen_by", ["status", "probe"])
def test_an_outage_continues_through_the_end_of_a_maintenance(cluster, seen_by, reloads):
    answers, section = probed(cluster)
    file, state = cluster.path / "data", cluster.w1.path / "state"
    begin(
        cluster,
        "data",
        section.replace(
            f"test ! -e {file}.broken &&",
            f"while test -e {file}.broken; do sleep 0.1; done; touch {answers};",
        ),
    )
    assert cluster.alpha.ask("maintenance", "web").returncode == DONE
    file.with_suffix(".broken").touch()
    (answers if seen_by == "probe" else file).unlink()
    all_exit(cluster, UNHEALTHY, "although resource data has failed")
    began = time.monotonic()
    has_failed_for(cluster, 1500)
    if reloads:
        assert reload(cluster.alpha).returncode == DONE
    assert cluster.alpha.ask("maintenance", "web", "--end").returncode == DONE

    def is_restarting():
        for member in (cluster.alpha, cluster.w1):
            status = member.status()
            assert status["problems"], f"{member.name} has no problem: {status['roles'][0]}"
        return status["roles"][0]["resources"][0]["state"] == "starting"

    until(is_restarting, "it is restarted")
    least = time.monotonic() - began
    file.with_suffix(".broken").unlink()
    all_exit(cluster, DONE)
    text = cluster.w1.ask("why", "web", "--state-dir", state).stdout
    assert f"data: {seen_by} " in text.splitlines()[0]
    number, unit = re.search(r"web was down for \D*([\d.]+) (m?s)", text).groups()
    assert float(number) / (1000 if unit == "ms" else 1) >= least, text


@pytest.mark.parametrize("kind", ["process", "script"])
def test_a_reload_in_a_maintenance_keeps_a_failure_and_its_cause(cluster, kind):
    def shown():
        resource = cluster.alpha.status()["resources"][0]
        return resource["state"], resource["detail"].partition(", restart in")[0]

    if kind == "process":
        begin(cluster, "app")
    else:
        begin(cluster, "data", flag(cluster, "data").replace("200ms", "2s"))
    assert cluster.alpha.ask("maintenance", "web").returncode == DONE
    if kind == "process":
        os.kill(cluster.alpha.status()["resources"][0]["pid"], signal.SIGKILL)
    else:
        (cluster.path / "data").unlink()
    all_exit(cluster, UNHEALTHY, "has failed")
    before = shown()
    for _ in range(2):
        always(cluster, lambda status: status["problems"], lambda: reload(cluster.alpha))
        assert shown() == before
