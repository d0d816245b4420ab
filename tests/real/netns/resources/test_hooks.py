# SPDX-License-Identifier: Apache-2.0
"""The command that a role waits for, with real daemons that lose their lease or hang."""

from lab import Role

VIP = "10.77.0.100/24"


def boot(make, place, **options):
    """A cluster whose hook hangs while a file NODE-EVENT exists, and what the hooks have done."""
    (place / "hook").write_text(f"""cd {place}
case $FAILOVERD_EVENT in before-start | after-stop) ;; *) exit 0 ;; esac
test ! -e $FAILOVERD_NODE-$FAILOVERD_EVENT || sleep 1000
echo $FAILOVERD_NODE $FAILOVERD_EVENT $FAILOVERD_REASON $FAILOVERD_PREVIOUS_OWNER >>done
""")
    settings = {"hook": f"/bin/sh {place}/hook", "notify_user": "root", "hook_timeout": "10m"}
    cluster = make(timing="lan", settings=settings, roles=[Role("web", VIP)], **options).boot()
    return cluster, lambda: (place / "done").read_text().splitlines()


def hangs(cluster, name):
    return cluster.members[name].host.run(["pgrep", "-f", "-x", "sleep 1000"])[0] == 0


def test_hooks_of_two_nodes_run_in_the_order_of_a_move(make, tmp_path):
    cluster, done = boot(make, tmp_path)
    cluster.must("w1", "move", "web", "beta", "--wait")
    cluster.power_off("beta")
    cluster.wait_up("web", "alpha")
    assert done() == [
        "alpha before-start start",
        "alpha after-stop move",
        "beta before-start move alpha",
        "alpha before-start takeover beta",
    ]


def test_a_move_keeps_its_reason_through_a_new_worker(make, tmp_path):
    cluster, done = boot(make, tmp_path)
    (tmp_path / "alpha-after-stop").touch()
    cluster.must("w1", "move", "web", "beta")
    cluster.wait_for(lambda: hangs(cluster, "alpha"), "the hook hangs")
    (tmp_path / "alpha-after-stop").unlink()
    cluster.must("alpha", "reload", "--force")
    cluster.wait_up("web", "beta")
    assert done()[1] == "alpha after-stop move"


def test_a_move_keeps_its_target_through_a_new_worker(make, tmp_path):
    cluster, _ = boot(make, tmp_path, nodes=3, witnesses=0)
    (tmp_path / "alpha-after-stop").touch()
    cluster.must("beta", "move", "web", "gamma")
    cluster.wait_for(lambda: hangs(cluster, "alpha"), "the hook hangs")
    (tmp_path / "alpha-after-stop").unlink()
    cluster.must("alpha", "reload", "--force")
    assert cluster.wait_up("web") == "gamma"
    assert cluster.status("gamma").json["roles"][0]["placed"]


def test_after_stop_follows_a_power_cut(make, tmp_path):
    cluster, done = boot(make, tmp_path)
    cluster.power_off("alpha")
    cluster.wait_up("web", "beta")
    cluster.power_on("alpha")
    cluster.wait_for(lambda: "alpha after-stop cleanup" in done(), "after-stop follows")


def test_a_hook_that_hangs_does_not_delay_the_end_of_a_lease(make, tmp_path):
    cluster, _ = boot(make, tmp_path)
    (tmp_path / "alpha-after-stop").touch()
    cluster.isolate("alpha")
    cluster.wait_up("web", "beta", seen_by="beta")
    cluster.heal()
    cluster.settle()
    assert hangs(cluster, "alpha") and "may still run" not in cluster.log("alpha")


def test_the_guard_kills_the_hook_of_a_worker_that_hangs(make, tmp_path):
    cluster, done = boot(make, tmp_path)
    (tmp_path / "beta-before-start").touch()
    cluster.must("w1", "move", "web", "beta")
    cluster.wait_for(lambda: hangs(cluster, "beta"), "the hook hangs")
    cluster.members["beta"].daemon.stop_worker()
    cluster.wait_up("web", "alpha", seen_by="alpha")
    assert not hangs(cluster, "beta")
    (tmp_path / "beta-before-start").unlink()
    cluster.members["beta"].daemon.cont_worker()
    cluster.wait_for(lambda: "beta after-stop" in str(done()), "after-stop follows")
