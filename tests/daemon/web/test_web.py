# SPDX-License-Identifier: Apache-2.0
"""failoverd-web beside real daemons: metrics, answers for load balancers, the dashboard in a
browser, and clients that mean no good."""

import contextlib
import http.client
import json
import os
import pathlib
import re
import select
import signal
import socket
import subprocess
import time

import pytest

from daemon.resource.test_everywhere import Farm
from daemon.resource.test_replicated import Pair
from lab import paths
from lab.chromium import PROGRAM, browse
from lab.loopback import DONE, LEASE_MS, PATIENCE, USER, background, free_port, until
from lab.manual import Manual

WEB = str(paths.BUILD / "tools/web/failoverd-web")
ROOT = pathlib.Path(__file__).parents[3]
EXAMPLES = ROOT / "examples/monitoring"
MARKUP = '<img src=x onerror=alert(1)>"&'
PROXY = r"""listen dashboard
    mode http
    bind 127.0.0.1:{port}
    timeout connect 20s
    timeout client 20s
    timeout server 20s
    http-request deny unless {{ path_beg /ops/cluster }}
    http-request replace-path /ops/cluster/?(.*) /\1
    server web 127.0.0.1:{server}
"""
OPEN = "application/openmetrics-text"


def ask(client, path, host=None):
    """Status and text."""
    header = "" if host is None else f"Host: {host}\r\n"
    client.sendall(f"GET {path} HTTP/1.0\r\n{header}\r\n".encode())
    with http.client.HTTPResponse(client) as answer:
        answer.begin()
        return answer.status, answer.read(200).decode()


class Web:
    """One process beside one member."""

    def __init__(self, member, *options):
        self.member, self.port = member, free_port()
        self.process = subprocess.Popen(
            [WEB, "--listen", f"127.0.0.1:{self.port}", "--run-dir", member.path / "run", *options],
            stderr=subprocess.PIPE,
            text=True,
        )
        assert "listening" in self.process.stderr.readline()

    def get(self, path, method="GET"):
        """Status and text."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, 20)) as client:
            client.request(method, path)
            answer = client.getresponse()
            return answer.status, answer.read().decode()

    def connect(self, source="127.0.0.1"):
        """Its time-out is shorter than the server's, so waiting for a free place fails."""
        return socket.create_connection(("127.0.0.1", self.port), 5, (source, 0))

    def get_as(self, host, path):
        with self.connect() as client:
            return ask(client, path, host)

    def metrics(self, accept):
        """Type and text."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, 20)) as client:
            client.request("GET", "/metrics", headers={"Accept": accept})
            answer = client.getresponse()
            assert answer.getheader("Vary") == "Accept"
            return answer.getheader("Content-Type"), answer.read().decode()

    def events(self, count):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port, 20)) as client:
            client.request("GET", "/events")
            lines = (line for line in client.getresponse() if line.startswith(b"data: "))
            return [json.loads(next(lines)[len(b"data: ") :]) for _ in range(count)]

    def samples(self):
        return dict(
            line.rsplit(" ", 1)
            for line in self.get("/metrics")[1].splitlines()
            if not line.startswith("#")
        )


@pytest.fixture(name="webs", scope="module")
def make_webs(shared):
    """Of alpha, which owns the role, and of beta."""
    shared.start().owned("alpha")
    webs = [Web(shared.alpha), Web(shared.beta)]
    for web in webs:
        until(lambda w=web: w.get("/healthz") == (200, "healthy\n"), "it knows the status")
    yield webs
    for web in webs:
        web.process.terminate()
        web.process.communicate()


def test_metrics_are_clean_and_in_the_manual(webs):
    status, text = webs[0].get("/metrics")
    lint = subprocess.run(
        ["promtool", "check", "metrics"],
        input=text,
        text=True,
        check=False,
        capture_output=True,
        timeout=60,
    )
    assert (status, lint.returncode, lint.stdout + lint.stderr) == (200, 0, "")
    names = set(re.findall(r"^# TYPE (\S+)", text, re.M))
    assert names == set(Manual("failoverd-web.8").section("METRICS").terms())


@pytest.mark.ci
@pytest.mark.parametrize(
    "accept, kind",
    [
        (
            f"{OPEN};version=1.0.0,{OPEN};version=0.0.1;q=0.75,"
            "text/plain;version=0.0.4;q=0.5,*/*;q=0.1",
            OPEN,
        ),
        (f"text/plain; q=0.2, {OPEN.upper()} ; version=1.0.0 ; q=0.3", OPEN),
        (OPEN, OPEN),
        (f"{OPEN};q=0.5,text/plain", "text/plain"),
        (f"{OPEN};q=0", "text/plain"),
        (f"{OPEN}s", "text/plain"),
        ("*/*", "text/plain"),
        (",;q=,;", "text/plain"),
    ],
)
def test_a_scraper_gets_the_format_that_it_prefers(webs, accept, kind):
    told, text = webs[0].metrics(accept)
    assert told.startswith(f"{kind}; version=") and text.endswith("\n# EOF\n") == (kind == OPEN)


def test_openmetrics_has_the_same_series(webs, tmp_path):
    """The parser of Prometheus for this format reads a file only if its samples have a time."""
    text = webs[0].metrics(OPEN)[1]
    families = dict(re.findall(r"^# TYPE (\S+) (\S+)", text, re.M))
    assert list(families) == re.findall(r"^# HELP (\S+)", text, re.M)
    endings = {"gauge": [""], "counter": ["_total"], "histogram": ["_bucket", "_sum", "_count"]}
    names = [name + ending for name, kind in families.items() for ending in endings[kind]]
    assert set(re.findall(r"^\w+", text, re.M)) <= set(names) and len(names) == len(set(names))
    assert set(re.findall(r"^(\w.*) ", text, re.M)) == set(webs[0].samples())
    (tmp_path / "metrics").write_text(re.sub(r"^\w.*", r"\g<0> 1700000000", text, flags=re.M))
    done = subprocess.run(
        ["promtool", "tsdb", "create-blocks-from", "openmetrics", "metrics"],
        cwd=tmp_path,
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr


def test_alerts_and_the_dashboard_of_grafana_use_metrics_that_exist(webs):
    names = set(re.findall(r"^# TYPE (\S+)", webs[0].get("/metrics")[1], re.M))
    for file in EXAMPLES.iterdir():
        used = set(re.findall(r"(?<![:\w])failoverd_\w+", file.read_text(encoding="utf-8")))
        assert used and used <= names, file
    json.loads((EXAMPLES / "grafana.json").read_text(encoding="utf-8"))


@pytest.mark.ci
def test_metrics_tell_who_owns_what_as_values(webs):
    for web in webs:
        samples = web.samples()
        assert samples['failoverd_role_owner{role="web",member="alpha"}'] == "1"
        assert samples['failoverd_role_owner{role="web",member="beta"}'] == "0"
        assert samples['failoverd_role_phase{role="web",phase="up"}'] == "1"
        assert samples["failoverd_up"] == samples["failoverd_healthy"] == "1"
    leases = [float(web.samples()['failoverd_role_lease_left_seconds{role="web"}']) for web in webs]
    assert 0 < leases[0] <= LEASE_MS / 1000 and leases[1] == 0


def test_metrics_tell_when_the_store_of_a_passive_witness_is_gone(cluster):
    share, name = cluster.path / "share", 'failoverd_witness_healthy{member="share"}'
    share.mkdir()
    text = re.sub(r"\[witness w1\]\n.*\n.*\n", "", cluster.config.read_text())
    text += f"[witness share]\ntype = directory\npath = {share}\n{USER}"
    cluster.config.write_text(text)
    made = cluster.alpha.command(
        "witness", "init", "share", *cluster.alpha.options("config", "key")
    )
    cluster.config.write_text(text + re.search(r"^id +=.*\n", made.stdout, re.M)[0])
    cluster.alpha.start()
    web = Web(cluster.alpha)
    try:
        until(lambda: web.samples().get(name) == "1", "the store answers")
        cluster.beta.start()
        until(lambda: web.samples().get('failoverd_role_up{role="web"}') == "1", "web is up")
        cluster.beta.end()
        until(lambda: web.samples()['failoverd_witness_needed{member="share"}'] == "1", "needed")
        assert web.samples()['failoverd_member_abstaining{member="share"}'] == "0"
        share.rename(cluster.path / "gone")
        until(lambda: web.samples().get(name) == "0", "it is missed")
    finally:
        web.process.terminate()
        web.process.communicate()


def test_metrics_have_the_histogram_of_the_status(webs):
    name = "failoverd_lease_renewal_seconds"

    def renewals():
        return webs[0].member.status()["timing"]["renewals"]

    before = renewals()
    until(lambda: int(webs[0].samples().get(f"{name}_count", 0)) > before["count"], "it counts")
    samples, after = webs[0].samples(), renewals()
    for limit in (2**i for i in range(16)):
        least, most = (
            sum(count for ms, count in seen["classes"] if ms <= limit) for seen in (before, after)
        )
        assert least <= int(samples[f'{name}_bucket{{le="{limit / 1000}"}}']) <= most
    assert samples[f'{name}_bucket{{le="+Inf"}}'] == samples[f"{name}_count"]
    assert float(samples[f"{name}_sum"]) > 0


@pytest.mark.ci
def test_only_the_owner_takes_the_traffic_of_a_role(webs):
    assert [web.get("/role/web") for web in webs] == [(200, "up here\n"), (503, "up on alpha\n")]
    assert webs[0].get("/role/nothing") == (404, "no such role\n")
    assert webs[0].get("/role/../../etc/passwd")[0] == 404
    assert webs[0].get("/role/web", "POST")[0] == 405
    assert webs[0].get("/healthz", "HEAD") == (200, "")


def test_the_old_owner_fails_the_check_before_the_new_one_passes_it(cluster):
    cluster.start().owned("alpha").all_ready()
    webs = {node.name: Web(node) for node in cluster.nodes}
    try:
        for old, new in 6 * [("alpha", "beta"), ("beta", "alpha")]:
            until(lambda o=old: webs[o].get("/role/web")[0] == 200, "the owner passes")
            cluster.settle().all_ready()
            with background([paths.FAILOVERD, "move", "web", new, *cluster.w1.options("run-dir")]):
                end = time.monotonic() + PATIENCE
                while webs[new].get("/role/web")[0] != 200:
                    assert time.monotonic() < end, "the role does not move"
                assert webs[old].get("/role/web")[0] == 503
    finally:
        for web in webs.values():
            web.process.terminate()
            web.process.communicate()


@contextlib.contextmanager
def proxied(web, directory):
    """Yields the address of the dashboard below a path of HAProxy, without a slash at its end."""
    port, file = free_port(), directory / "haproxy.cfg"
    file.write_text(PROXY.format(port=port, server=web.port))

    def listens():
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", port)) == 0

    with background(["haproxy", "-q", "-f", file]):
        until(listens, "the proxy listens")
        yield f"http://127.0.0.1:{port}/ops/cluster"


def test_the_outages_follow_the_roles_and_delay_no_check(cluster):
    def outages():
        status, text = web.get("/outages")
        assert status == 200, text
        return json.loads(text)["outages"]

    def newest():
        return [(one["from"], one["to"], one["planned"]) for one in outages()][0]

    cluster.start().owned("alpha").all_ready()
    web = Web(cluster.beta)
    try:
        until(lambda: web.get("/healthz")[0] == 200, "it knows the status")
        assert newest() == (None, "alpha", False)
        assert cluster.w1.ask("move", "web", "beta", "--wait").returncode == DONE
        until(lambda: web.get("/role/web")[0] == 200, "it knows of the move")
        assert newest() == ("alpha", "beta", True)
        assert web.get_as("evil.example", "/outages")[0] == 421
        # A daemon that hangs holds up the request that has to ask it, and no other.
        assert cluster.w1.ask("move", "web", "alpha", "--wait").returncode == DONE
        until(lambda: web.get("/role/web") == (503, "up on alpha\n"), "it knows of the return")
        worker = cluster.beta.worker
        os.kill(worker, signal.SIGSTOP)
        with web.connect() as waiting:
            waiting.sendall(b"GET /outages HTTP/1.0\r\n\r\n")
            assert web.get("/role/web")[0] == 503
            assert not select.select([waiting], [], [], 0)[0]
            os.kill(worker, signal.SIGCONT)
            assert waiting.recv(8) == b"HTTP/1.1"
        assert newest() == ("beta", "alpha", True)
        cluster.beta.end()
        until(lambda: web.get("/outages")[0] == 503, "nothing old is served")
    finally:
        web.process.terminate()
        web.process.communicate()


@pytest.mark.skipif(PROGRAM is None, reason="chromium is not installed")
def test_the_dashboard_follows_a_move_and_a_takeover_below_a_path(webs, shared, tmp_path):
    row = "[data-role=web]"
    with proxied(webs[1], tmp_path) as address, browse(address, tmp_path) as page:
        page.until_loaded(row)
        page.until_shown(row, "Up on alpha")
        assert "read-only" in page.text("header")
        assert page.text("[data-action], [data-menu]") is None
        # What the user has opened stays open and focused while the page changes.
        page.click(f"{row} .expander")
        assert shared.alpha.ask("move", "web", "beta", "--wait").returncode == DONE
        page.until_shown(row, "Up on beta")
        page.until_shown("#changes", "web: up at epoch 2")
        page.until_shown(row, "acquired at epoch 2: ")
        page.until_shown(".outage[data-tone=info]", "web went from alpha to beta: it was moved")
        assert page.value(f"document.activeElement === {page.find(f'{row} .expander')}")
        assert page.text("#changes .bad") is None and "vote granted" not in page.text("#changes")
        # Text of operators is text, whatever it looks like.
        assert shared.alpha.ask("maintenance", "--cluster", "--reason", MARKUP).returncode == DONE
        page.until_shown("#sentences [data-tone=info]", MARKUP)
        assert page.value("document.images.length") == 0
        assert shared.alpha.ask("maintenance", "--cluster", "--end").returncode == DONE
        assert shared.alpha.ask("move", "web", "alpha", "--wait").returncode == DONE
        page.until_shown(row, "Up on alpha")
        page.click("[data-member=alpha] .expander")
        page.until(page.find("[data-member=alpha] .plot"))
        shared.alpha.kill()
        try:
            page.until_shown(row, "Up on beta")
            page.until_shown("#sentences", "alpha is unreachable")
            page.until_shown(".outage[data-tone=bad]", "alpha fell silent")
        finally:
            shared.alpha.start().ready()
        assert page.complaints == []
    until(
        lambda: shared.beta.ask("move", "web", "alpha", "--wait").returncode == DONE,
        "alpha owns the role again",
    )
    until(lambda: webs[0].get("/role/web")[0] == 200, "its page knows that")
    until(lambda: all(web.get("/healthz")[0] == 200 for web in webs), "all pages see it up")


def test_clients_that_mean_no_good_change_nothing_for_others(webs):
    web = webs[1]

    def connect():
        client = socket.create_connection(("127.0.0.1", web.port), 20)
        client.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
        return client

    with contextlib.ExitStack() as stack:
        crowd = [stack.enter_context(connect()) for _ in range(50)]
        for i, client in enumerate(crowd):
            client.sendall(
                [
                    b"\0\xff\r\n\r\n" * 100,
                    b"GET / HTTP/1.1\r\n",
                    b"GET /" + b"x" * 30000,
                    b"GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n",
                    b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n" * 50,
                ][i % 5]
            )
        assert web.get("/healthz")[0] == 200
        slow = crowd[1]
        began = time.monotonic()
        with pytest.raises((BrokenPipeError, ConnectionResetError)):
            while time.monotonic() < began + 60:
                slow.sendall(b"a")
                time.sleep(0.2)
    assert web.get("/healthz")[0] == 200


@pytest.mark.parametrize(
    "host",
    [
        None,
        "10.0.0.11",
        "127.0.0.1:80",
        "[::1]",
        "[fd00::1]:7361",
        "LocalHost:7361",
        "localhost.",
        socket.gethostname(),
    ],
)
def test_addresses_and_the_names_of_this_host_are_known(webs, host):
    assert webs[0].get_as(host, "/metrics")[0] == 200


@pytest.mark.parametrize(
    "host",
    [
        "example.org",
        "localhost.example.org:7361",
        "local",
        "[::1",
        "127.0.0.1.example.org",
        "[::1].example.org",
        "x" * 300,
    ],
    ids=lambda host: host[:30],
)
def test_an_unknown_name_gets_only_the_codes_of_checks(webs, host):
    for path in "/", "/metrics", "/events":
        status, text = webs[0].get_as(host, path)
        assert status == 421 and "--hosts" in text
    assert [web.get_as(host, "/role/web") for web in webs] == [(200, ""), (503, "")]
    assert webs[0].get_as(host, "/healthz") == (200, "")


def test_more_names_can_be_made_known(webs):
    web = Web(webs[0].member, "--hosts", "a.example.org,B.example.org")
    try:
        assert [
            web.get_as(f"{name}example.org:443", "/")[0] for name in ("a.", "b.", "c.", "")
        ] == [200, 200, 421, 421]
    finally:
        web.process.terminate()
        web.process.communicate()


@pytest.mark.parametrize("names", ["*", "example.org:443", "a, b", "a,,b", "example.org."])
def test_names_that_could_never_match_are_refused(names):
    done = subprocess.run(
        [WEB, "--hosts", names], capture_output=True, text=True, timeout=20, check=False
    )
    assert done.returncode == 1 and "expected host names" in done.stderr


LOITERERS = {
    "idle": b"",
    "headers": b"GET / HTTP/1.1\r\n",
    "body": b"GET / HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n",
    "unread": b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n" * 50,
    "events": b"GET /events HTTP/1.1\r\nHost: localhost\r\n\r\n",
}


@pytest.mark.parametrize("addresses", [1, 200])
@pytest.mark.parametrize("kind", LOITERERS)
def test_idle_and_slow_connections_fail_no_check(webs, kind, addresses):
    """Some of them, or all, come from the address of the load balancer."""
    with contextlib.ExitStack() as stack:
        for i in range(600):
            client = stack.enter_context(webs[0].connect(f"127.0.0.{1 + i % addresses}"))
            client.sendall(LOITERERS[kind])
        for check in [stack.enter_context(webs[0].connect()) for _ in range(10)]:
            assert ask(check, "/role/web") == (200, "up here\n")


def test_a_crowd_from_one_address_displaces_only_itself(webs):
    with contextlib.ExitStack() as stack:
        check = stack.enter_context(webs[0].connect())
        crowd = [stack.enter_context(webs[0].connect("127.0.0.2")) for _ in range(600)]
        assert ask(crowd[-1], "/role/web")[0] == ask(check, "/role/web")[0] == 200


def test_nothing_old_is_told_of_a_daemon_that_hangs_or_ends(webs, shared):
    web, alpha = webs[0], shared.alpha
    stopped = [alpha.process.pid, alpha.worker]
    for pid in stopped:
        os.kill(pid, signal.SIGSTOP)
    until(lambda: web.get("/role/web")[0] == 503, "its lease has expired")
    until(lambda: web.samples() == {"failoverd_up": "0"}, "it is known to hang")
    assert web.get("/healthz") == (503, "the daemon of this host does not answer\n")
    for pid in reversed(stopped):
        os.kill(pid, signal.SIGCONT)
    until(lambda: web.get("/healthz")[0] == 200, "it is back")
    alpha.end()
    until(lambda: web.samples() == {"failoverd_up": "0"}, "it has ended")
    assert web.metrics(OPEN)[1].endswith("\nfailoverd_up 0\n# EOF\n")
    # A browser that hears nothing more blames its connection.
    assert all(event["lost"] and "status" not in event for event in web.events(4))
    alpha.start()
    until(lambda: web.samples()["failoverd_up"] == "1", "it has started")


@pytest.mark.skipif(PROGRAM is None, reason="chromium is not installed")
def test_the_copies_of_replicated_data_are_in_the_metrics_and_on_the_dashboard(cluster, tmp_path):
    pair = Pair(cluster).start().seed()
    web = Web(cluster.w1)
    try:
        beta = '{role="web",member="beta"}'
        until(lambda: web.samples().get(f"failoverd_copy_in_sync{beta}") == "1", "it is in sync")
        assert web.samples()[f"failoverd_copy_lag_bytes{beta}"] == "0"
        subprocess.run(
            ["promtool", "check", "metrics"],
            input=web.get("/metrics")[1],
            text=True,
            check=True,
            timeout=60,
        )
        (tmp_path / "browser").mkdir()
        with browse(f"http://127.0.0.1:{web.port}/", tmp_path / "browser") as page:
            page.until("document.body?.innerText.includes('copy on beta: in sync')")
            pair.cut_power(cluster.beta)
            page.until("document.body.innerText.includes('copy on beta: stale since')")
            assert page.text("[data-role=web] .standby") == "none: beta unreachable"
            assert page.complaints == []
        # A copy is shown as stale before a majority is known to have stored that.
        until(
            lambda: web.samples()['failoverd_role_writes_wait{role="web"}'] == "0",
            "writes go on without it",
        )
        samples = web.samples()
        assert samples[f"failoverd_copy_in_sync{beta}"] == "0"
        assert f"failoverd_copy_lag_seconds{beta}" not in samples
        assert [
            samples[f'failoverd_role_{name}{{role="web"}}']
            for name in ("copies_in_sync", "copies_wanted", "writes_wait")
        ] == ["1", "2", "0"]
    finally:
        web.process.terminate()
        web.process.communicate()


@pytest.mark.skipif(PROGRAM is None, reason="chromium is not installed")
def test_what_runs_everywhere_is_in_the_metrics_and_on_the_dashboard(cluster, tmp_path):
    farm = Farm(cluster).write(httpd="everywhere = yes\nrestart = none\n").start().up()
    web = Web(cluster.beta)
    series = (
        'failoverd_resource_up{role="web",resource="httpd"}',
        'failoverd_role_ready{role="web",member="beta"}',
    )
    try:
        until(lambda: [web.samples().get(one) for one in series] == ["1", "1"], "it is up")
        (tmp_path / "browser").mkdir()
        with browse(f"http://127.0.0.1:{web.port}/", tmp_path / "browser") as page:
            page.until_loaded("[data-role=web]")
            page.click("[data-role=web] .expander")
            page.until_shown("[data-role=web]", "httpd on beta: up")
            farm.file(cluster.beta, ".broken").touch()
            farm.crash(cluster.beta)
            page.until("document.body.textContent.includes('httpd on beta: failed')")
            assert "httpd on alpha: up" in page.value("document.body.textContent")
            assert page.complaints == []
        until(lambda: [web.samples()[one] for one in series] == ["0", "0"], "it has failed")
    finally:
        web.process.terminate()
        web.process.communicate()
