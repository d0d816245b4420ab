# SPDX-License-Identifier: Apache-2.0
"""What scripts/bench measures for the person on call: how long commands take in the largest
cluster, how soon every member reports what differs, and what a busy web server does to the daemon.
"""

import random
import re
import socket
import sys
import time

from many import ROLES, many_cluster
from measure import VIP, Row, Stopwatch, median_and_worst, nearest_rank, own_processor, verdict_of

from lab import Cluster, Lab, LabError, Role, boottime, paths
from lab.own_files import give_place, make_certificate

MEMBERS = 16
REQUESTS_PER_S = 20_000
WEB_PORT = 7361
#: Clients that send garbage, half a request, or many requests whose answers they never read.
RUDE = rf"""
import contextlib, socket, time
while True:
    with contextlib.ExitStack() as stack, contextlib.suppress(OSError):
        for text in 8 * [b"\0\xff\r\n\r\n" * 100, b"GET / HTTP/1.1\r\n",
                         b"GET /events HTTP/1.1\r\nHost: x\r\n\r\n",
                         b"GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n" * 50]:
            stack.enter_context(socket.create_connection(("127.0.0.1", {WEB_PORT}))).sendall(text)
        time.sleep(1)
"""


def measure_commands(options):
    """Every member is a node of every role: no status is longer."""
    with Lab() as lab:
        cluster = many_cluster(lab, ROLES, nodes=MEMBERS)
        with own_processor(cluster, "alpha"):
            status = Stopwatch(cluster, "alpha", "status", runs=options.runs or 500).times_ms()
        check = [
            ms
            for name in cluster.members
            for ms in Stopwatch(cluster, name, "check", "--all", runs=1).times_ms()
        ]
        verdict_of(cluster)
    name = f"status, {ROLES} roles, {MEMBERS} nodes"
    return [
        *median_and_worst(name, status, "ms", median=10),
        Row(f"{name}: 99 of 100", nearest_rank(status, 99), "ms"),
        *median_and_worst(f"check --all, {MEMBERS} nodes", check, "ms", worst=3000),
    ]


def reported_ms(cluster, text, make_differ, repair):
    """From the end of `make_differ` until the status of every member has the text."""

    def reports():
        seen = [cluster.status(name) for name in cluster.members]
        return [
            status is not None
            and any(text in line for line in status.json["risks"] + status.json["warnings"])
            for status in seen
        ]

    cluster.wait_for(lambda: not any(reports()), f"nobody says: {text}")
    cluster.pass_time(random.uniform(1, 2) * cluster.heartbeat)
    make_differ()
    since = boottime()
    while not all(reports()):
        if boottime() > since + cluster.lease * 10:
            raise LabError(f"not every member says: {text}")
    passed = boottime() - since
    repair()
    return passed * 1000


def measure_differences(options):
    """Each on the standby."""
    with Lab() as lab:
        place = lab.directory / "etc"
        place.mkdir()
        cluster = Cluster(
            lab,
            timing="lan",
            roles=[Role("web", VIP)],
            sections={
                ("match", "keys"): {"role": "web", "file": place / "app.conf"},
                ("match", "tls"): {
                    "role": "web",
                    "certificate": place / "app.pem",
                    "compare": "subject",
                },
            },
        )
        give_place(cluster, place)
        cluster.give_wall_clock("beta")
        for name in cluster.nodes:
            (cluster.members[name].directory / "etc/app.conf").write_text("same")
            make_certificate(cluster, name, 90)
        cluster.boot()
        file = cluster.members["beta"].directory / "etc/app.conf"
        stories = {
            "a file differs": (
                "match keys",
                lambda: file.write_text("other"),
                lambda: file.write_text("same"),
            ),
            "a certificate ends": (
                "expires within",
                lambda: make_certificate(cluster, "beta", 5),
                lambda: make_certificate(cluster, "beta", 90),
            ),
            "a clock is 90 s off": (
                "clock of beta",
                lambda: cluster.set_wall_clock("beta", 90),
                lambda: cluster.set_wall_clock("beta", 0),
            ),
            "versions differ": (
                "runs failoverd",
                lambda: cluster.restart_with("beta", paths.tool("distant")),
                lambda: cluster.restart_with("beta", paths.FAILOVERD),
            ),
        }
        rows = []
        for name, story in stories.items():
            times = [reported_ms(cluster, *story) for _ in range(options.runs or 20)]
            rows += median_and_worst(
                f"all report that {name}, lan", times, "ms", worst=2 * cluster.heartbeat * 1000
            )
        verdict_of(cluster)
    return rows


def longest_answer_ms(member, seconds):
    """Asks the daemon every millisecond. No gap of its loop is longer by more than that."""
    longest, end = 0.0, boottime() + seconds
    with socket.socket(socket.AF_UNIX) as control, control.makefile("rb") as answers:
        control.connect(str(member.directory / "run/control.sock"))
        while (since := boottime()) < end:
            control.sendall(b'{"verb":"version"}\n')
            if not answers.readline():
                raise LabError("the daemon has closed the connection")
            longest = max(longest, boottime() - since)
            time.sleep(0.001)
    return longest * 1000


def measure_web(options):
    """As many requests as the server takes."""
    url = f"http://127.0.0.1:{WEB_PORT}/role/web"
    with Lab() as lab:
        cluster = Cluster(lab, timing=options.timing, roles=[Role("web", VIP)])
        cluster.start_all()
        owner = cluster.members[cluster.wait_up("web")]
        owner.host.start(
            "web", [paths.BUILD / "tools/web/failoverd-web", *owner.options("run-dir")]
        )
        cluster.wait_for(lambda: f":{WEB_PORT}" in owner.host.run(["ss", "-ltn"])[1], "it listens")
        owner.host.start("rude", [sys.executable, "-c", RUDE])
        load = owner.host.start("wrk", ["wrk", "-t1", "-c16", f"-d{options.seconds}s", url])
        load.is_expected_to_end = True
        gap = longest_answer_ms(owner, options.seconds)
        load.wait_end(options.seconds)
        verdict_of(cluster)
    rate = float(re.search(r"Requests/sec: *([\d.]+)", load.text())[1])
    if rate < REQUESTS_PER_S or "Non-2xx" in load.text():
        raise LabError(f"fewer than {REQUESTS_PER_S} good answers a second:\n{load.text()}")
    return [
        Row("web server beside rude clients: requests", rate, "/s"),
        Row(
            f"longest answer of the daemon meanwhile, {options.timing}",
            gap,
            "ms",
            cluster.heartbeat * 1000 / 4,
        ),
    ]
