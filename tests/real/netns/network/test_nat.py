# SPDX-License-Identifier: Apache-2.0
"""A witness host across NAT: the nodes are masqueraded, and its own address may be mapped."""

import re
import signal

import pytest

from lab import Role, boottime
from lab.nat import PRIVATE, PUBLIC, ROUND_TRIP, SITE, NatCluster
from lab.remote import Remote

VIP = "10.77.0.100/24"
OTHER_SITE = "198.51.100.2"
PATIENCE = 90
FORWARDING = """table ip nat {{
    chain in {{ type nat hook prerouting priority -100; ip daddr {public} dnat to {private}; }}
    chain out {{
        type nat hook postrouting priority 100; ip saddr {private} snat to {public} random;
    }}
}}
"""


def across_nat(make, **wishes):
    return make(NatCluster, timing="lan", roles=[Role("web", VIP)], **wishes)


def path_to(cluster, name, other):
    """None while the member does not answer."""
    status = cluster.status(name)
    return status and status.member(other)["paths"][0]


def endpoint_of(cluster, node):
    return (path_to(cluster, "w1", node) or {}).get("endpoint")


def rest_on_the_witness(cluster):
    """From now on, the lease of alpha ends unless the witness renews it."""
    cluster.end_daemon("beta", signal.SIGTERM)


def reload_witness(cluster):
    daemon = cluster.members["w1"].daemon
    _, worker = daemon.wait_both()
    cluster.must("w1", "reload")
    daemon.wait_both(other_than=[worker])
    cluster.wait_for(lambda: cluster.status("w1"), "w1 answers")


@pytest.mark.ci
def test_the_witness_across_nat_decides_a_takeover_after_the_mappings_have_changed(make):
    cluster = across_nat(make).boot()
    cluster.reconnect(OTHER_SITE)
    cluster.wait_for(
        lambda: all(OTHER_SITE in (endpoint_of(cluster, node) or "") for node in cluster.nodes),
        "w1 follows both nodes",
    )
    cluster.settle()
    owner = cluster.wait_up("web")
    cluster.power_off(owner)
    cluster.probe("web").wait_owner(cluster.wait_up("web", after=owner))


@pytest.mark.parametrize("is_mapped", [False, True], ids=["masqueraded", "mapped"])
def test_a_takeover_with_the_witness_across_nat_stays_within_the_bound(make, is_mapped):
    cluster = across_nat(make, is_mapped=is_mapped).boot()
    cluster.wait_for(lambda: cluster.status("w1").role("web")["next"], "web has a standby")
    bound = float(re.search(r"replaced within ([\d.]+) s", cluster.checked("beta"))[1])
    endpoints = {endpoint_of(cluster, node) for node in cluster.nodes}
    assert len(endpoints) == 2 and {each.split(":")[0] for each in endpoints} == {SITE}
    assert path_to(cluster, "beta", "w1")["rtt_us"] >= 0.9 * ROUND_TRIP * 1e6
    assert path_to(cluster, "w1", "beta")["listen"] == (PRIVATE if is_mapped else None)
    assert f"-> 10.77.0.12 at {SITE}:" in cluster.must("w1", "status", "beta")
    assert "is not an address of this host" not in cluster.checked("w1")
    assert not cluster.status("w1").refused("source")

    since = cluster.power_off("alpha")
    cluster.probe("web").wait_owner("beta")

    took = cluster.watch.intervals("10.77.0.100")[-1][1] - since
    print(f"the takeover took {took:.3f} s, and the bound is {bound:.3f} s")
    assert cluster.watch.standing("10.77.0.100") == ["beta"] and took <= bound


def test_the_bound_includes_round_trips_that_are_longer_than_a_heartbeat(make):
    cluster = across_nat(make, round_trip=0.4).boot()
    cluster.wait_for(lambda: "distant voter" in cluster.checked("beta"), "beta has measured them")
    bound = float(re.search(r"replaced within ([\d.]+) s", cluster.checked("beta"))[1])
    of_all = float(re.search(r"web +([\d.]+) s", cluster.must("beta", "check", "--all"))[1])
    assert min(bound, of_all) >= cluster.promise + 0.8

    since = cluster.power_off("alpha")
    cluster.probe("web").wait_owner("beta")
    assert cluster.watch.intervals("10.77.0.100")[-1][1] - since <= bound


def test_check_names_listen_for_an_address_that_the_host_lacks(make):
    cluster = across_nat(make)
    assert f"{PUBLIC}, listening on {PRIVATE}" in cluster.checked("w1")
    cluster.listen.clear()
    cluster.write_configuration()
    assert re.search(rf"{PUBLIC} is not an address.*`listen`", cluster.checked("w1"), re.S)


@pytest.mark.keys(witness="listen")
def test_no_lease_ends_when_mappings_change_or_the_witness_reloads(make, calm):
    cluster = across_nat(make).boot()
    # The witness keeps an endpoint only after ROAMING_SETTLE_MS without a late heartbeat, and the
    # status does not show when that has happened. The boot alone lasts hardly longer than that.
    with calm(cluster, seconds=3 * cluster.promise):
        pass
    rest_on_the_witness(cluster)
    for address in (OTHER_SITE, OTHER_SITE, SITE):
        before = endpoint_of(cluster, "alpha")
        with calm(cluster, seconds=cluster.promise):
            cluster.reconnect(address)
        assert before != endpoint_of(cluster, "alpha")
        assert endpoint_of(cluster, "alpha").startswith(f"{address}:")

    of_beta = endpoint_of(cluster, "beta")
    with calm(cluster, seconds=cluster.promise):
        reload_witness(cluster)
    assert of_beta and endpoint_of(cluster, "beta") == of_beta, "it cannot have learned that again"

    cluster.end_daemon("w1", signal.SIGTERM)
    cluster.start("beta", "w1")
    cluster.settle()


def test_a_node_that_inherits_a_mapping_gets_no_datagrams_for_the_other(make):
    cluster = across_nat(make, keeps_ports=True).boot()
    inherited = f"{SITE}:7360"
    cluster.wait_for(lambda: endpoint_of(cluster, "alpha") == inherited, "alpha has its own port")
    cluster.pass_time(cluster.promise)
    cluster.power_off("alpha")
    cluster.give_port_to("beta")
    cluster.wait_for(lambda: endpoint_of(cluster, "beta") == inherited, "beta has that port")
    cluster.wait_for(lambda: not endpoint_of(cluster, "alpha"), "w1 has forgotten where alpha was")
    cluster.probe("web").wait_owner("beta")
    cluster.drain_line()
    refused = cluster.status("beta").refused("wrong-cluster")
    cluster.pass_time(cluster.lease)
    assert cluster.status("beta").refused("wrong-cluster") == refused


def test_members_behind_a_nat_each_report_no_replays(make):
    """Each has a forwarded port, and a router that gives what it sends a random one."""
    cluster = make(timing="lan", roles=[Role("web", VIP)])
    for name, member in cluster.members.items():
        public, private = cluster.switch.ports[name][0].ipv4, f"192.168.{member.index}.1"
        member.host.ip(f"addr add {private}/32 dev lo")
        member.host.plumb(["nft", "-f", "-"], FORWARDING.format(public=public, private=private))
        cluster.listen[name] = private
    cluster.write_configuration()
    cluster.boot()
    cluster.pass_time(3 * cluster.promise)
    assert all(cluster.status(name).refused("replay") < 20 for name in cluster.members)
    cluster.power_off("alpha")
    cluster.probe("web").wait_owner("beta")


def test_an_attacker_who_delivers_copies_first_cuts_no_path(make, calm):
    cluster = across_nat(make).boot()
    rest_on_the_witness(cluster)
    reload_witness(cluster)  # the endpoint is then the current one, however young it is
    endpoint = endpoint_of(cluster, "alpha")
    with calm(cluster, seconds=cluster.promise):
        since = boottime()
        cluster.switch_attacker()
        cluster.line.wait_line("relayed", after=since)
        cluster.pass_time(2 * cluster.promise)
        cluster.switch_attacker()
    assert endpoint_of(cluster, "alpha") == endpoint


def problems_of(cluster, name):
    status = cluster.status(name)
    return " ".join(status.json["problems"]) if status else ""


def assert_not_replaced(cluster, clones):
    assert not any(clone.said("acquired") for clone in clones)
    assert not cluster.said_anywhere("has no vote for now")


def force_as_advised(cluster):
    cluster.wait_for(lambda: "force-quorum" in problems_of(cluster, "alpha"), "alpha says why")
    force = ["force-quorum", "--voters", ",".join(cluster.members), "--reason", "lost states"]
    cluster.wait_for(
        lambda: cluster.command("alpha", *force, "--dry-run")[0] == 0, "alpha reaches all members"
    )
    cluster.must("alpha", *force)
    cluster.wait_voters(*cluster.members, timeout=PATIENCE)
    cluster.probe("web").wait_owner(cluster.wait_up("web"))


def test_a_clone_is_reported_and_does_not_replace_an_original_that_is_cut_off(make):
    """Fault 61: the witness hears both, and then only the clone."""
    cluster = across_nat(make).boot()
    (clone,) = cluster.start_clones("alpha")
    cluster.wait_for(
        lambda: all(
            "two machines send as member alpha" in problems_of(cluster, n) for n in cluster.members
        ),
        "every member names the clone",
    )
    cluster.block("alpha")
    reload_witness(cluster)
    assert cluster.holds_for(2 * cluster.promise, lambda: not clone.said("w1 is reachable"))

    cluster.block()
    clone.end(signal.SIGTERM)
    cluster.settle()
    assert_not_replaced(cluster, [clone])
    assert cluster.probe("web").changes() == ["alpha"] and cluster.status("alpha").epoch("web") == 1


def test_a_node_that_restarts_behind_new_mappings_is_not_taken_for_a_clone(make):
    """Fault 61: an attacker relays the challenges, so each process answers from two sources."""
    cluster = across_nat(make).boot()
    cluster.switch_attacker()
    for address in (OTHER_SITE, SITE):
        cluster.end_daemon("beta", signal.SIGTERM)
        cluster.reconnect(address)
        cluster.start("beta")
        cluster.settle()
        cluster.must("beta", "reload")
        assert cluster.holds_for(
            cluster.promise, lambda: "two machines" not in problems_of(cluster, "w1")
        )
    cluster.switch_attacker()
    cluster.power_off("alpha")
    cluster.probe("web").wait_owner("beta")


def test_restored_backups_of_both_nodes_do_not_take_over_the_witness(make):
    """Fault 61: the witness hears only the clones, and cannot know that the originals still run.
    These learn of later incarnations from it, and distrust their own states."""
    cluster = across_nat(make).boot()
    cluster.block("alpha", "beta")
    clones = cluster.start_clones("alpha", "beta")
    cluster.wait_for(lambda: "if they are clones" in problems_of(cluster, "w1"), "w1 has doubts")
    cluster.pass_time(3 * cluster.promise)
    assert_not_replaced(cluster, clones)

    for clone in clones:
        clone.end(signal.SIGTERM)
    cluster.block()
    force_as_advised(cluster)


def test_a_force_replaces_nodes_across_nat_that_have_both_lost_their_state(make):
    cluster = across_nat(make).boot()
    for name in cluster.nodes:
        cluster.end_daemon(name, signal.SIGTERM)
        for file in (cluster.members[name].directory / "state").glob("s*"):
            file.unlink()
    cluster.start(*cluster.nodes)
    force_as_advised(cluster)


def test_a_witness_of_many_clusters_votes_across_nat(make, calm):
    cluster = across_nat(make)
    witness = cluster.members["w1"]
    file = witness.directory / "clusters" / "lab.ini"
    file.parent.mkdir()
    file.write_text(cluster.configuration)
    options = witness.options("key", "state-dir", "run-dir")
    program = witness.host.start(
        "witness", [witness.binary, "run", "--clusters", file.parent, *options]
    )
    witness.is_honest = False  # it records nothing
    cluster.start("alpha", "beta")
    owner = cluster.wait_up("web")
    cluster.probe("web").wait_owner(owner)
    (other,) = set(cluster.nodes) - {owner}
    cluster.wait_for(lambda: cluster.status(other).is_ready("web", other), f"{other} is ready")

    cluster.power_off(owner)
    cluster.probe("web").wait_owner(other)
    cluster.wait_up("web", other)
    with calm(cluster, seconds=cluster.promise):
        cluster.reconnect(OTHER_SITE)
    with calm(cluster, seconds=cluster.promise):
        since = boottime()
        file.write_text(cluster.configuration.replace("[cluster]", "[cluster]\nclock_warn = 9s"))
        program.wait_line("as configured in lab.ini", after=since)


# init, invite and join


def forget_files(cluster, *names):
    for name in names:
        (cluster.members[name].directory / "failoverd.ini").unlink()


def begin(cluster, name, *words):
    member = cluster.members[name]
    command = [member.binary, *words, "--name", name, *member.options("config", "key")]
    program = member.host.start(words[0], command)
    program.is_expected_to_end = True
    return program


def commands_of(program):
    """The words of each `failoverd join` that the program has printed."""
    program.wait_line("Waiting for the other hosts", PATIENCE)
    return [
        each.split()
        for each in re.findall(r"failoverd (join \S+ \S+(?: --reverse)?)", program.text())
    ]


def assert_done(*programs):
    for program in programs:
        assert program.wait_end(PATIENCE) == 0, program.text()


def test_init_behind_nat_connects_to_a_witness_whose_address_is_mapped(make):
    cluster = make(NatCluster)
    forget_files(cluster, *cluster.members)
    words = f"--cluster-name lab --members 3 --address 10.77.0.11 --connect-to {PUBLIC}".split()
    init = begin(cluster, "alpha", "init", *words)
    of_node, of_witness = commands_of(init)
    witness = begin(cluster, "w1", *of_witness, "--witness")

    assert_done(begin(cluster, "beta", *of_node), witness, init)
    text = (cluster.members["beta"].directory / "failoverd.ini").read_text()
    assert f"[witness w1]\naddress = {PUBLIC}\nlisten  = {PRIVATE}\n" in text
    cluster.start_all()
    cluster.settle()


def test_a_stranger_does_not_end_the_wait_of_an_invited_witness(make):
    cluster = make(NatCluster)
    cluster.unlisted.add("w1")
    cluster.write_configuration()
    forget_files(cluster, "w1")
    cluster.start("alpha", "beta")
    cluster.settle()
    with Remote(cluster) as remote:
        invite = remote.start("alpha", "--connect-to", PUBLIC, verb="invite")
        invite.is_expected_to_end = True
        (words,) = commands_of(invite)
        invite.kill(signal.SIGSTOP)
        witness = begin(cluster, "w1", *words, "--witness")
        witness.wait_line("Waiting on TCP port")
        knock = rf"exec 3<>/dev/tcp/{PUBLIC}/7360; printf '\0\0\0\1x' >&3; cat <&3 >/dev/null"
        assert cluster.router.run(["bash", "-c", knock])[0] == 0
        invite.kill(signal.SIGCONT)
        assert_done(witness)
        cluster.start("w1")
        assert_done(invite)
    cluster.wait_voters("alpha", "beta", "w1")


def test_a_masqueraded_node_joins_a_host_whose_address_is_mapped(make):
    cluster = make(NatCluster)
    forget_files(cluster, *cluster.members)
    words = f"--cluster-name lab --members 2 --address {PUBLIC} --listen-on {PRIVATE}".split()
    init = begin(cluster, "w1", "init", *words)
    (words,) = commands_of(init)

    assert_done(begin(cluster, "alpha", *words), init)
    cluster.start("alpha", "w1")
    cluster.settle()


def test_config_accept_says_what_to_do_if_it_cannot_reach_a_masqueraded_node(make):
    cluster = across_nat(make).boot()
    alpha, witness = cluster.members["alpha"], cluster.members["w1"]
    options = alpha.options("config", "key", "state-dir", "run-dir")
    push = alpha.host.start("push", [alpha.binary, "config", "push", "--without", "beta", *options])
    push.is_expected_to_end = True
    push.wait_line("Waiting for the other members")
    words = re.search(r"failoverd (config accept .*)", push.text())[1].split()

    options = witness.options("config", "key", "state-dir", "run-dir")
    code, text = witness.host.run([witness.binary, *words, *options])
    assert code != 0 and "behind NAT" in text and "-- ssh root@%m" in text, text
