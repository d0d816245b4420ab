# SPDX-License-Identifier: Apache-2.0
"""The unit as it is shipped: it boots, without root, in its sandbox."""

import pytest

from lab import recordings
from real.systemd.nodes import PROGRAM, UNIT


@pytest.mark.ci
def test_the_unit_starts_at_boot_and_takes_its_role(web):
    for name in web.members:
        assert web.show(name, "ActiveState") == "active"
        assert web.show(name, "NRestarts") == "0"
        assert web.systemctl(name, "is-enabled", UNIT).strip() == "enabled"


def test_the_unit_has_the_newest_type_that_systemd_knows(web):
    version = int(web.containers["alpha"].must("systemctl", "--version").split()[1])
    assert web.show("alpha", "Type") == ("notify-reload" if version >= 253 else "notify")


def test_the_verdict_finds_all_recordings(web):
    recordings.wait_all_found(web)


def test_the_output_of_a_resource_has_its_own_identifier(web):
    def shows(*words):
        return "resource app: hello" in web.containers["alpha"].run("journalctl", *words)[1]

    pid = web.wait_for(lambda: web.status("alpha").process("app"), "the service runs")
    web.containers["alpha"].must("sh", "-c", f"echo hello >/proc/{pid}/fd/1")
    web.wait_for(lambda: shows("-t", "failoverd/app", "-p", "info..info"), "the output is there")
    assert shows("-u", UNIT) and not shows("-t", "failoverd")


@pytest.mark.ci
def test_no_process_of_the_unit_runs_as_root(web):
    for name in web.members:
        processes = web.processes(name)
        assert {"failoverd"} <= {process.name for process in processes}
        assert [process.name for process in processes if process.user == 0] == []


def test_the_exposure_of_the_unit_is_at_most_3_0(web):
    code, out, _ = web.containers["alpha"].run(
        "systemd-analyze", "security", "--no-pager", "--threshold=30", UNIT
    )
    print(out.splitlines()[-1])
    assert code == 0, out


def test_the_unit_sees_nothing_it_could_change_but_its_own(web):
    """As the sandbox of the guard has it: a look from inside its mounts, as its user."""

    def can(*command):
        code, _, _ = web.containers["alpha"].run(
            "nsenter",
            "-t",
            web.guard("alpha"),
            "-m",
            "setpriv",
            "--reuid=failoverd",
            "--regid=failoverd",
            "--clear-groups",
            *command,
        )
        return code == 0

    assert can("touch", "/var/lib/failoverd/try") and can("rm", "/var/lib/failoverd/try")
    assert can("mkdir", "/sys/fs/bpf/failoverd/try") and can("rmdir", "/sys/fs/bpf/failoverd/try")
    assert can("cat", "/etc/failoverd/node.key")
    for path in (
        "/etc/failoverd/try",
        "/usr/local/sbin/failoverd",
        "/var/lib/try",
        "/root/try",
        "/sys/fs/bpf/try",
        "/dev/shm/../try",
        "/home/try",
    ):
        assert not can("touch", path), path


@pytest.mark.ci
def test_services_have_their_user_and_no_capability(web):
    service = next(p for p in web.processes("alpha") if p.name == "sleep")
    sam = int(web.containers["alpha"].must("id", "-u", "sam"))
    assert service.user == sam
    status = web.containers["alpha"].must("cat", f"/proc/{service.pid}/status").split("\n")
    held = {line.split(":")[0]: int(line.split()[1], 16) for line in status if "Cap" in line}
    del held["CapBnd"]  # what nobody can use who may not gain anything
    assert held == {"CapInh": 0, "CapPrm": 0, "CapEff": 0, "CapAmb": 0}


@pytest.mark.ci
def test_only_operators_may_change_things(web):
    def of(user, *words):
        code, _, err = web.containers["alpha"].run(
            "setpriv", f"--reuid={user}", f"--regid={user}", "--init-groups", PROGRAM, *words
        )
        return code, err

    assert of("olga", "drain", "--keep-roles", "beta") == (0, "")
    assert of("olga", "resume", "beta") == (0, "")
    code, said = of("sam", "drain", "--keep-roles", "beta")
    assert code == 1 and "access is denied: run this as root" in said, said
    assert not web.status("alpha").member("beta")["paused"]


def test_the_web_pages_have_a_user_who_can_only_read(web):
    alpha = web.containers["alpha"]
    as_web = (
        "setpriv",
        "--reuid=failoverd-web",
        "--regid=failoverd-web",
        "--clear-groups",
        PROGRAM,
    )
    code, _, said = alpha.run(*as_web, "status")
    assert code == 0, said
    code, _, said = alpha.run(*as_web, "drain", "--keep-roles", "beta")
    assert code == 1 and "permission denied" in said, said
    for file in "/etc/failoverd/node.key", "/var/lib/failoverd/state":
        assert "Permission denied" in alpha.run(*as_web[:-1], "cat", file)[2]
    assert alpha.run("systemctl", "is-enabled", "failoverd-web")[1].strip() == "disabled"
    alpha.must("systemctl", "start", "failoverd-web")
    ask = (
        "exec 3<>/dev/tcp/127.0.0.1/7361 && printf 'GET /role/web HTTP/1.0\\r\\n\\r\\n' >&3 &&"
        " grep -q 'up here' <&3"
    )
    alpha.must("timeout", "20", "bash", "-c", f"until ({ask}) 2>/dev/null; do sleep 0.1; done")
    assert alpha.must("ss", "-Hltn", "sport = 7361").split()[3::5] == ["127.0.0.1:7361"]
    code, out, _ = alpha.run(
        "systemd-analyze", "security", "--no-pager", "--threshold=15", "failoverd-web"
    )
    assert code == 0, out
    alpha.must("systemctl", "stop", "failoverd-web")
    assert "listening" in alpha.run("timeout", "1", PROGRAM, "web")[2]


def test_only_nodes_of_a_role_tell_of_its_packet_gate(web):
    assert "packet gate open" in web.command("alpha", "status", "web")[1]
    assert "packet gate" not in web.command("w1", "status", "web")[1]


def test_check_names_the_rights_of_the_running_daemon(web):
    _, out, _ = web.command("alpha", "check")
    assert "ok       addresses: virtual addresses can be added" in out
    assert "ok       users:" in out
    assert "ok       real-time:" in out
