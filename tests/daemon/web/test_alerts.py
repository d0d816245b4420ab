# SPDX-License-Identifier: Apache-2.0
"""The alerts of examples/monitoring: each incident must give exactly the expected ones. Most are
written as series for `promtool test rules`; one test has a real Prometheus and real daemons."""

import collections
import json
import re
import subprocess
import time
import urllib.parse
import urllib.request

import pytest

from lab.loopback import DONE, PATIENCE, USER, free_port, until
from lab.manual import Manual
from daemon.resource.test_replicated import Pair
from daemon.web.test_web import EXAMPLES, Web

RULES = EXAMPLES / "failoverd.rules.yml"
MEMBERS = ("alpha", "beta", "w1")
FIRING = 'ALERTS{alertstate="firing"}'


def scrape(member, dead=(), stopped=(), cut=(), mute=(), **metrics):
    """The samples of one target. The hosts in `dead` are off, the daemons in `stopped` do not run,
    those in `cut` hear no other, and the web servers in `mute` do not answer. Any other keyword
    sets a metric: to one value, or to one for each set of labels; `only` limits it to a member."""
    if member in (*dead, *mute):
        return {("up", ""): 0}
    if member in stopped:
        return {("up", ""): 1, ("failoverd_up", ""): 0}
    heard = [member] if member in cut else [m for m in MEMBERS if m not in (*dead, *stopped, *cut)]
    web, others = 'role="web"', [name for name in MEMBERS if name != member]
    values = {
        "up": 1,
        "quorum": int(len(heard) > 1),
        "maintenance": 0,
        "unplanned_findings": len(MEMBERS) - len(heard),
        "member_up": {f'member="{name}"': int(name in heard) for name in MEMBERS},
        "path_up": {f'member="{name}",path="1"': int(name in heard) for name in others},
        "role_up": {web: int(len(heard) > 1)},
        "role_wanted": {web: 1},
        "role_planned": {web: 0},
        "role_maintenance": {web: 0},
        "role_owner": {f'{web},member="{name}"': 0 for name in MEMBERS[:2]},
        **metrics,
        **metrics.get("only", {}).get(member, {}),
    }
    values.pop("only", None)
    samples = {("up", ""): 1}
    for name, value in values.items():
        for labels, number in (value if isinstance(value, dict) else {"": value}).items():
            samples["failoverd_" + name, labels] = number
    return samples


def series_of(cluster, phases, step):
    """`phases` has minutes, each with the keywords for `scrape`."""
    states = [state for minutes, state in phases for _ in range(minutes * 60 // step)]
    columns = collections.defaultdict(lambda: ["stale"] * len(states))
    for member in MEMBERS:
        for tick, state in enumerate(states):
            samples = scrape(member, **state)
            if samples.get(("failoverd_up", "")):
                samples["failoverd_info", f'cluster="{cluster}",member="{member}"'] = 1
            for (name, labels), value in samples.items():
                if name.endswith("_age_seconds"):
                    value += (tick - states.index(state)) * step
                series = f'{name}{{job="f",instance="{cluster}-{member}",{labels}}}'
                columns[series][tick] = str(value)
    return [{"series": name, "values": " ".join(values)} for name, values in columns.items()]


def of_web(value, member=None):
    return {'role="web"' + (f',member="{member}"' if member else ""): value}


TAKEN = {"only": {"beta": {"role_takeover_age_seconds": of_web(5, "alpha")}}}
DRAINED = {"member_paused": {'member="alpha"': 1}, "unplanned_findings": 0}
OWNED = {"role_owner": {**of_web(1, "alpha"), **of_web(0, "beta")}}
DOWN = {"role_up": of_web(0), "unplanned_findings": 1}
TAKEOVER, CLUSTER_DOWN = "Takeover warning member=alpha", "ClusterDown critical"
ROLE_DOWN = "RoleDown critical role=web"

#: What follows two healthy minutes, and every alert that fires. They all still fire at the end.
INCIDENTS = {
    "nothing": ([(15, {})], []),
    "all hosts": ([(15, {"dead": MEMBERS})], [CLUSTER_DOWN]),
    "all daemons": ([(15, {"stopped": MEMBERS})], [CLUSTER_DOWN]),
    "daemons, then hosts": ([(5, {"stopped": MEMBERS}), (5, {"dead": MEMBERS})], [CLUSTER_DOWN]),
    "all hosts for two days": ([(48 * 60, {"dead": MEMBERS})], [CLUSTER_DOWN]),
    "both nodes": ([(15, {"dead": ["alpha", "beta"]})], ["NoQuorum critical"]),
    "the owner": ([(45, {"dead": ["alpha"], **TAKEN})], [TAKEOVER]),
    "the owner is cut off": ([(15, {"cut": ["alpha"], **TAKEN})], [TAKEOVER]),
    "daemons restart after a takeover": ([(1, TAKEN), (15, {})], [TAKEOVER]),
    "the standby": ([(15, {"dead": ["beta"]})], ["MemberDown warning member=beta"]),
    "the witness's daemon": ([(15, {"stopped": ["w1"]})], ["MemberDown warning member=w1"]),
    "a web server": ([(15, {"mute": ["beta"]})], ["NotScraped warning member=beta"]),
    "no node takes over": ([(15, {"dead": ["alpha"], **DOWN})], [ROLE_DOWN]),
    "a leader and its follower": (
        [
            (
                15,
                {
                    "role_up": {**of_web(0), 'role="mail"': 0},
                    "role_wanted": {**of_web(1), 'role="mail"': 1},
                    "role_leader_down": {'role="mail"': 1},
                },
            )
        ],
        [ROLE_DOWN],
    ),
    "a stop fails": (
        [(15, {**DOWN, "role_may_still_run": of_web(1, "alpha")})],
        ["MayRunTwice critical role=web member=alpha"],
    ),
    "writes wait for a lost replica": (
        [(15, {"dead": ["beta"], "role_writes_wait": of_web(1)})],
        ["WritesWait critical role=web"],
    ),
    "a failure moves the role": (
        [(15, {"role_failures": of_web(1, "alpha"), "unplanned_findings": 1})],
        ["RoleFailed warning role=web"],
    ),
    "lag": (
        [(15, {"copy_lag_seconds": of_web(90, "beta"), "unplanned_findings": 1})],
        ["ReplicaLags warning role=web member=beta"],
    ),
    "archiving": (
        [(15, {"copy_archiving_fails": of_web(1, "alpha"), "unplanned_findings": 1})],
        ["ArchivingFails warning role=web"],
    ),
    "a network": (
        [
            (
                15,
                {
                    "path_up": {'member="w1",path="2"': 0, 'member="beta",path="2"': 0},
                    "path_loss_in_ratio": {'member="w1",path="2"': 1},
                    "unplanned_findings": 1,
                },
            )
        ],
        ["PathDown warning path=2"],
    ),
    "a disk": (
        [(15, {"only": {"beta": {"state_error": 1}}, "unplanned_findings": 1})],
        ["CannotStore warning member=beta"],
    ),
    "anything else": ([(15, {"unplanned_findings": 1})], ["Degraded warning"]),
    "a stopped role": ([(15, {"role_up": of_web(0), "role_wanted": of_web(0)})], []),
    "a slow move": ([(15, {"role_up": of_web(0), "role_planned": of_web(1)})], []),
    "a role's maintenance": ([(15, {"role_up": of_web(0), "role_maintenance": of_web(1)})], []),
    "a drain leaves no room": ([(15, {**DOWN, **DRAINED, "only_giving_way": 1})], []),
    "a drained node reboots": (
        [(2, DRAINED), (15, {**DRAINED, "dead": ["alpha"], "unplanned_findings": 1})],
        [],
    ),
    "work on the network, in which the owner holds its role": (
        [(15, {"maintenance": 1, "cut": MEMBERS, "only": {"alpha": OWNED}})],
        [],
    ),
    "work on the network that costs the role": (
        [(15, {"maintenance": 1, "cut": MEMBERS})],
        ["NoQuorum critical"],
    ),
    "work on a service in the cluster's maintenance": (
        [(15, {"maintenance": 1, **DOWN, **OWNED, "role_writes_wait": of_web(1)})],
        [],
    ),
    "the owner dies in the cluster's maintenance": (
        [(2, {"maintenance": 1, **OWNED}), (15, {"maintenance": 1, "dead": ["alpha"], **DOWN})],
        [ROLE_DOWN],
    ),
    "work on a replica": (
        [(15, {**OWNED, "role_maintenance": of_web(1), "role_writes_wait": of_web(1)})],
        [],
    ),
    "the replica dies in a maintenance": (
        [(15, {**OWNED, "maintenance": 1, "dead": ["beta"], "role_writes_wait": of_web(1)})],
        ["WritesWait critical role=web"],
    ),
    "the other node dies after a drain": (
        [(2, DRAINED), (15, {**DRAINED, "dead": ["beta"], **DOWN})],
        [ROLE_DOWN],
    ),
    "a forgotten drain": ([(5 * 60, DRAINED)], ["Drained info member=alpha"]),
}


def promtool(*words):
    done = subprocess.run(
        ["promtool", *words], capture_output=True, text=True, timeout=120, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr


def sample_of(alert):
    name, severity, *rest = alert.split()
    labels = [f"alertname=Failoverd{name}", f"severity={severity}", "cluster=c", *rest]
    return {
        "labels": "{" + ",".join(re.sub("=(.*)", r'="\1"', one) for one in labels) + "}",
        "value": 1,
    }


def check(tmp_path, phases, ever, at_end):
    """A healthy cluster with the same members and roles is scraped beside the one in trouble."""
    minutes = sum(length for length, _ in phases)
    step = 30 if minutes < 60 else 240
    phases = [(max(2, step // 30), {}), *phases]
    minutes += phases[0][0]
    questions = [(f"max_over_time({FIRING}[1w])", ever), (FIRING, at_end)]
    test = {
        "interval": f"{step}s",
        "input_series": series_of("c", phases, step) + series_of("d", [(minutes, {})], step),
        "promql_expr_test": [
            {
                "expr": f"count without (job, alertstate) ({query})",
                "eval_time": f"{minutes * 60 - step}s",
                "exp_samples": [sample_of(alert) for alert in alerts],
            }
            for query, alerts in questions
        ],
    }
    file = {"rule_files": [str(RULES)], "evaluation_interval": f"{step}s", "tests": [test]}
    (tmp_path / "test.yml").write_text(json.dumps(file))
    promtool("test", "rules", tmp_path / "test.yml")


def test_the_rules_are_valid_and_in_the_manual():
    promtool("check", "rules", RULES)
    alerts = set(re.findall(r"- alert: (\w+)", RULES.read_text(encoding="utf-8")))
    assert alerts == set(Manual("failoverd-web.8").section("ALERTS").terms())


@pytest.mark.parametrize("name", INCIDENTS)
def test_an_incident_gives_exactly_its_alerts(name, tmp_path):
    phases, alerts = INCIDENTS[name]
    check(tmp_path, phases, alerts, alerts)


@pytest.mark.parametrize(
    "phases, alert",
    [
        ([(5, {"dead": MEMBERS}), (1, {})], CLUSTER_DOWN),
        ([(5, {"dead": ["alpha"], **TAKEN}), (30, {})], TAKEOVER),
    ],
)
def test_an_alert_ends_after_its_incident(phases, alert, tmp_path):
    check(tmp_path, phases, [alert], [])


def test_a_witness_has_the_metrics_that_the_alerts_depend_on(cluster):
    follower = "[role mail]\nwith = web\nnodes = alpha, beta\nresources = smtp\n"
    smtp = f"[resource smtp]\ntype = process\ncommand = /bin/sleep 1001\n{USER}"
    pair, web = Pair(cluster).write(follower + smtp).start().seed(), Web(cluster.w1)

    def becomes(value, series):
        until(lambda: web.samples().get("failoverd_" + series) == value, f"{series} is {value}")

    try:
        becomes("0", "unplanned_findings")
        becomes("0", 'role_leader_down{role="mail"}')
        pair.must(pair.w1, "stop", "web")
        becomes("1", 'role_leader_down{role="mail"}')
        pair.must(pair.w1, "drain", "beta")
        pair.beta.end()
        becomes("0", 'member_up{member="beta"}')
        becomes("1", 'member_paused{member="beta"}')
    finally:
        web.process.kill()
        web.process.communicate()


def test_failing_archiving_is_measured_whatever_the_driver_says_to_people(cluster):
    pair, web = Pair(cluster).write().start().seed(), Web(cluster.alpha)

    def becomes(value):
        series = 'failoverd_copy_archiving_fails{role="web",member="alpha"}'
        until(lambda: web.samples().get(series) == value, f"{series} is {value}")

    try:
        becomes("0")
        pair.fault(pair.alpha, "status", "echo archiving-fails=yes; echo detail=another problem")
        becomes("1")
        pair.fault(pair.alpha, "status", "echo detail=WAL archiving is well")
        becomes("0")
    finally:
        web.process.kill()
        web.process.communicate()


class Prometheus:
    """A real one, with the waits of the rules cut to seconds, in their order."""

    WAITS = {"10s": "3s", "30s": "9s", "1m": "11s", "5m": "13s", "10m": "14s"}

    def __init__(self, path, webs):
        self.path, self.port, self.process = path, free_port(), None
        rules = re.sub(
            r"(for: |offset |bool\[)(\d+[sm])\b",
            lambda found: found[1] + self.WAITS.get(found[2], found[2]),
            RULES.read_text(encoding="utf-8"),
        )
        (path / "rules.yml").write_text(rules)
        targets = [f"127.0.0.1:{web.port}" for web in webs]
        # A virtual test machine does stand still at times, and FailoverdPauses rightly says so.
        drop = {"action": "drop", "source_labels": ["__name__"], "regex": "failoverd_pauses_total"}
        job = {"static_configs": [{"targets": targets}], "metric_relabel_configs": [drop]}
        configuration = {
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": ["rules.yml"],
            "scrape_configs": [{"job_name": "f", **job}],
        }
        (path / "prometheus.yml").write_text(json.dumps(configuration))

    def start(self):
        with open(self.path / "prometheus.log", "a", encoding="utf-8") as log:
            self.process = subprocess.Popen(
                ["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb"]
                + [f"--web.listen-address=127.0.0.1:{self.port}"],
                cwd=self.path,
                stderr=log,
            )

    def end(self):
        self.process.terminate()
        self.process.wait(PATIENCE)

    def get(self, path):
        """None until it has started."""
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        try:
            with opener.open(f"http://127.0.0.1:{self.port}/api/v1/{path}", timeout=10) as answer:
                return json.load(answer)["data"]
        except OSError:
            return None

    def query(self, text):
        return (self.get("query?query=" + urllib.parse.quote(text)) or {}).get("result", [])

    def alerts(self):
        return (self.get("alerts") or {}).get("alerts", [])

    def fired_since(self, began):
        """Waits until an alert fires that began since then, and none is pending any more."""
        until(lambda: self.query(f"{FIRING} unless {FIRING} @ {began}"), "an alert fires")
        until(lambda: all(alert["state"] == "firing" for alert in self.alerts()), "none is pending")
        seconds = int(time.time() - began)
        found = self.query(f"max_over_time({FIRING}[{seconds}s]) unless {FIRING} @ {began}")
        assert len(self.alerts()) == len(found), self.alerts()
        return [(one["metric"]["alertname"], one["metric"].get("member")) for one in found]


def test_a_real_prometheus_has_one_alert_for_a_lost_node_and_one_for_an_outage(cluster):
    cluster.start().owned("alpha")
    webs = [Web(member) for member in cluster.members]
    prometheus = Prometheus(cluster.path, webs)
    prometheus.start()
    try:
        until(lambda: len(prometheus.query("instance:failoverd_observer:info")) == 3, "it scrapes")
        for node in ("beta", "alpha"):
            assert cluster.w1.ask("move", "web", node, "--wait").returncode == DONE
        assert not any("takeover_age_seconds{" in name for web in webs for name in web.samples())

        began = time.time()
        cluster.alpha.kill()
        webs[0].process.kill()
        until(lambda: prometheus.query("cluster_member:failoverd_takeover:timestamp"), "it knows")
        assert prometheus.fired_since(began) == [("FailoverdTakeover", "alpha")]

        began = time.time()
        for member in (cluster.beta, cluster.w1):
            member.kill()
        assert prometheus.fired_since(began) == [("FailoverdClusterDown", None)]
        assert "No daemon answers" in str(prometheus.alerts())

        for web in webs:
            web.process.kill()
        prometheus.end()
        prometheus.start()
        until(lambda: "No host answers" in str(prometheus.alerts()), "it knows the cluster")
        (alert,) = prometheus.alerts()
        assert (alert["state"], alert["labels"]["cluster"]) == ("firing", "local")
        assert all(rule["health"] == "ok" for rule in prometheus.get("rules")["groups"][0]["rules"])
    finally:
        prometheus.end()
        for web in webs:
            web.process.kill()
            web.process.communicate()
