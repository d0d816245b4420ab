# SPDX-License-Identifier: Apache-2.0
"""What `check` says of configurations, keys and hosts, and that `run` refuses the same ones."""

import json
import re
import subprocess

import pytest

from lab.loopback import USER
from daemon.typed import CONFIG, DONE, PORT_LINE, REFUSED, Host, failoverd


@pytest.fixture(name="host")
def make_host(tmp_path):
    return Host(tmp_path)


@pytest.mark.ci
def test_check_of_a_good_host_tells_who_it_is_and_the_worst_failover_time(host):
    result = host.check()
    assert result.code == DONE, result.text
    assert "is alpha of cluster ledger (3 members, 1 role)" in result.out
    # (2 s + 0.5 s) x 1.01 / 0.99, and a heartbeat of 0.2 s
    assert "promise 2.551 s = (lease 2.000 s + release 0.500 s)" in result.out
    assert "replaced within 2.751 s" in result.out
    assert "\n0 missing, " in result.out


def test_check_of_a_short_lease_says_what_it_takes(host):
    assert " latency: " not in host.check().out
    host.write(host.good().replace(PORT_LINE, f"{PORT_LINE}\ntiming = ultra"))
    result = host.check()
    assert result.code == DONE, result.text
    assert "the lease of 36ms is short" in result.text
    assert " latency: " in result.out
    assert "whether this host can keep a lease of 36ms is not measured yet" in result.out


def test_the_last_line_counts_the_rows_and_is_good_english(host):
    for more in ("", "\nwatchdog = auto\nwatchdog_device = /nowhere/dog"):
        host.write(host.good().replace(PORT_LINE, PORT_LINE + more))
        lines = host.check().out.splitlines()
        count = sum(line.startswith("warning ") for line in lines)
        assert lines[-1] == f"0 missing, {count} {'warning' if count == 1 else 'warnings'}"


@pytest.mark.ci
def test_a_name_cannot_steer_the_terminal(host):
    directory = host.path / "a\x1b[2Jb"
    directory.mkdir()
    result = failoverd("check", *host.options(), "--state-dir", directory)
    assert "a?[2Jb" in result.out and "\x1b" not in result.text, result.text


def with_script(host, text, mode=0o755):
    script = host.path / "app.sh"
    script.write_bytes(text)
    script.chmod(mode)
    host.write(host.good().replace("/bin/sleep 4321", str(script)))
    return script


@pytest.mark.parametrize(
    "text,says",
    [
        (b"#!/nowhere/sh\n", "MISSING  app interpreter: /nowhere/sh: No such file"),
        (b"#!/bin/sh\r\nexit 0\r\n", "the script has Windows line endings"),
        (
            b"#!/usr/bin/env no-such-program\n",
            "MISSING  app interpreter: no-such-program: not found",
        ),
        (b"exit 0\n", "the script has no #! line with an interpreter"),
        (b"#! /bin/sh\nexit 0\n", "ok       app interpreter: /bin/sh"),
    ],
)
def test_check_looks_at_what_reads_a_script(host, text, says):
    with_script(host, text)
    result = host.check()
    assert says in result.out, result.text
    assert result.code == (DONE if says.startswith("ok") else REFUSED)


def test_check_finds_a_program_that_cannot_be_run(host):
    script = with_script(host, b"#!/bin/sh\n", mode=0o644)
    result = host.check()
    assert result.code == REFUSED
    assert f"MISSING  app command: {script}: Permission denied" in result.out
    assert "\n1 missing, " in result.out


@pytest.mark.ci
def test_text_json_and_html_have_the_same_rows(host):
    host.write(host.good() + "directory = /no/<such>%s\n")
    text, document, page = (
        failoverd("check", *host.options(), *words) for words in ([], ["--json"], ["--html"])
    )
    result = json.loads(document.out)
    assert text.code == document.code == page.code == REFUSED
    assert [
        (verdict.lower(), rest)
        for verdict, rest in re.findall(r"^(ok|warning|MISSING|unknown) +(.*)", text.out, re.M)
    ] == [(row["verdict"], f"{row['subject']}: {row['text']}") for row in result["rows"]]
    assert f"\n{result['missing']} missing, {result['warnings']} warning" in text.out
    assert f"replaced within {result['takeover_ms'] / 1000:.3f} s" in text.out
    assert page.out.count("<tr><td") == len(result["rows"])
    assert "/no/&lt;such&gt;%s" in page.out and "<such>" not in page.out


def test_check_finds_a_directory_that_is_none(host):
    host.write(host.good() + "directory = /etc/passwd\n")
    result = host.check()
    assert result.code == REFUSED and "MISSING  app directory: /etc/passwd: " in result.out


@pytest.mark.ci
def test_check_finds_a_key_of_another_certificate(host):
    for name in ("app", "other"):
        subprocess.run(
            [
                "openssl",
                "req",
                "-x509",
                "-newkey",
                "ed25519",
                "-nodes",
                "-subj",
                "/CN=a",
                "-keyout",
                host.path / f"{name}.key",
                "-out",
                host.path / f"{name}.pem",
            ],
            check=True,
            capture_output=True,
        )
    tls = f"\n[match tls]\nrole = web\ncertificate = {host.path}/app.pem\nprivate_key = "
    host.write(host.good() + tls + f"{host.path}/app.key\n")
    assert "ok       match tls: can be compared" in host.check().out
    host.write(host.good() + tls + f"{host.path}/other.key\n")
    assert "other.key: the private key does not belong to the certificate" in host.check().out


@pytest.mark.parametrize(
    "words",
    [
        "/bin/sleep --log-file={}",
        "/bin/sleep --log {}",
        "/bin/sleep -l{}",
        "/bin/sh -c 'exec sleep 9 >>{} 2>&1'",
    ],
)
def test_check_finds_a_log_that_cannot_be_written(host, words):
    for log in ("/nowhere/app.log", "/var/log/nowhere/app", "/proc/version/x.log"):
        host.write(host.good().replace("/bin/sleep 4321", words.format(log)))
        result = host.check()
        assert result.code == REFUSED and f"MISSING  app log: {log}: " in result.out, result.text
        assert "\n1 missing, " in result.out
    log = host.path / "app.log"
    host.write(host.good().replace("/bin/sleep 4321", words.format(log)))
    result = host.check()
    assert result.code == DONE and f"ok       app log: {log}" in result.out, result.text
    assert not log.exists()


@pytest.mark.parametrize(
    "mount",
    [
        "type = script\nstart = /bin/mount /dev/sdx /srv/my-data\nstop = /bin/umount /srv/my-data",
        "type = script\nstart = /bin/echo 'srv-my\\x2ddata.mount'\nstop = /bin/true",
    ],
)
def test_check_cannot_tell_what_is_on_a_file_system_that_comes_with_the_role(host, mount):
    for program, row in (("/srv/my-data/app", "unknown "), ("/srv/my-data2/app", "MISSING ")):
        host.write(
            host.good()
            .replace("/bin/sleep 4321", program)
            .replace("resources = ", "resources = disk, ")
            + f"\n[resource disk]\n{USER}{mount}\naccept_overlap = yes\n"
        )
        result = host.check()
        assert f"{row} app command: {program}: " in result.out, result.text
        assert result.code == (DONE if row == "unknown " else REFUSED)


@pytest.mark.parametrize(
    "script, row",
    [
        ("test $FAILOVERD_RESOURCE = app", "ok       app probe trial: it succeeds"),
        (
            "echo refused; exit 7",
            "ok       app probe trial: the command runs, and fails as it should",
        ),
        ("echo x: Permission denied; exit 1", "warning  app probe trial: /bin/sh "),
        ("kill -SEGV $$", "warning  app probe trial: /bin/sh "),
        (
            "echo ping: socket: Operation not permitted; exit 2",
            "MISSING  app probe trial: /bin/sh ",
        ),
        ("sleep 60", "unknown  app probe trial: took longer than "),
    ],
)
def test_check_runs_a_probe_once_and_judges_its_failure(host, script, row):
    host.write(host.good() + f"probe = exec /bin/sh -c '{script}'\n")
    result = host.check()
    assert f"\n{row}" in result.out, result.text
    assert result.code == (REFUSED if row.startswith("MISSING") else DONE)


@pytest.mark.ci
def test_check_runs_the_command_of_a_match(host):
    host.write(host.good() + f"\n[match out]\nrole = web\n{USER}command = /bin/false\n")
    assert "warning  match out: the command exited with status 1" in host.check().out


SCRIPT = "type = script\nstart = {0} start\nstop = {0} stop\nstatus = {0} status"


def with_resource(host, text):
    """No test has the right to reboot, without which a script would be refused."""
    good = host.good().replace("[cluster]", "[cluster]\naccept_overlap = yes")
    host.write(good.replace("type = process\ncommand = /bin/sleep 4321", text))


@pytest.mark.parametrize("text", [None, b"#!/bin/sh\r\n", b"exit 0\n", b"#!/nowhere/sh\n"])
def test_a_program_of_several_commands_is_told_once(host, text):
    script = host.path / "app.sh"
    if text is not None:
        script.write_bytes(text)
        script.chmod(0o755)
    with_resource(host, SCRIPT.format(script))
    result = host.check()
    assert "\n1 missing, " in result.out, result.text


@pytest.mark.ci
def test_check_looks_at_the_logs_of_every_command(host):
    with_resource(
        host,
        "type = script\nstart = /bin/true --log=/nowhere/a.log\n"
        "stop = /bin/true /nowhere/b.log\nstatus = /bin/true /nowhere/a.log",
    )
    result = host.check()
    assert "MISSING  app log: /nowhere/a.log: " in result.out
    assert "MISSING  app log: /nowhere/b.log: " in result.out
    assert "\n2 missing, " in result.out


@pytest.mark.parametrize(
    "command, says",
    [
        ("/bin/sh /nowhere/app", "script: /nowhere/app: No such file"),
        ("/usr/bin/env A=b no-such-program", "program: no-such-program: not found by /usr/bin/env"),
        ("/usr/bin/nice -n 5 /nowhere/app", "program: /nowhere/app: No such file"),
        ("/usr/bin/nice -n 5 /etc/passwd", "program: /etc/passwd: Permission denied"),
        (
            '"/bin/sleep 4321"',
            "command: /bin/sleep 4321: no such file; quoted text is taken as one file name",
        ),
    ],
)
def test_check_looks_at_what_a_program_is_told_to_run(host, command, says):
    host.write(host.good().replace("/bin/sleep 4321", command))
    result = host.check()
    assert f"MISSING  app {says}" in result.out, result.text
    assert "\n1 missing, " in result.out


def test_check_changes_nothing(host):
    before = sorted(path.name for path in host.path.iterdir())
    host.check()
    assert sorted(path.name for path in host.path.iterdir()) == before


#: A wrong key, value and reference. tests/config/golden has all other mistakes.
BROKEN = [
    ("name = ledger", "nmae = ledger", "nmae"),
    ("port = ", "timing = lam\nport = ", "lam"),
    ("resources = app", "resources = ap", "ap"),
]


@pytest.mark.parametrize("old, new, says", BROKEN)
@pytest.mark.parametrize("command", ["check", "run"])
def test_a_broken_configuration_is_told_with_its_line_and_refused(host, command, old, new, says):
    host.write(host.good().replace(old, new, 1))
    result = failoverd(command, *host.options())
    assert result.code == CONFIG, result.text
    told = [line for line in result.err.splitlines() if ": error: " in line]
    assert told and all(line.startswith(f"{host.config}:") for line in told)
    assert any(says in line for line in told), result.err
    assert not (host.path / "run").exists() and not (host.path / "state").exists()


@pytest.mark.ci
def test_all_mistakes_are_told_at_once(host):
    text = host.good()
    for old, new, _ in BROKEN:
        text = text.replace(old, new, 1)
    host.write(text)
    result = host.check()
    assert result.code == CONFIG
    for _, _, says in BROKEN:
        assert says in result.err


@pytest.mark.parametrize(
    "text", ["", "junk", "[cluster\n", "\0\0\0", "=\n" * 1000, "[cluster]\nname = " + "x" * 5000]
)
def test_a_configuration_that_is_none_is_refused(host, text):
    host.write(text)
    result = host.check()
    assert result.code == CONFIG and result.err


def test_a_huge_configuration_is_refused_unread(host):
    host.write("; comment\n" * 40000)
    result = host.check()
    assert result.code == CONFIG and "larger than" in result.err


@pytest.mark.parametrize(
    "use,code,says",
    [
        (
            "off",
            DONE,
            "ok       watchdog: off: no watchdog resets this host if its kernel hangs while it "
            "owns a role",
        ),
        ("auto", DONE, "warning  watchdog: /nowhere/dog: cannot access the device: No such file"),
        (
            "required",
            REFUSED,
            "MISSING  watchdog: /nowhere/dog: cannot access the device: No such file",
        ),
    ],
)
def test_a_watchdog_is_looked_at(host, use, code, says):
    host.write(
        host.good().replace(
            "[cluster]\n", f"[cluster]\nwatchdog = {use}\nwatchdog_device = /nowhere/dog\n", 1
        )
    )
    result = host.check()
    assert result.code == code and says in result.out


def test_a_missing_configuration_is_told(host):
    host.config.unlink()
    result = host.check()
    assert result.code == CONFIG and "no such file" in result.err


@pytest.mark.parametrize("command", ["check", "run"])
def test_a_configuration_that_everybody_can_write_is_refused(host, command):
    host.config.chmod(0o646)
    result = failoverd(command, *host.options())
    assert result.code == CONFIG and "every user can change this path" in result.err


@pytest.mark.parametrize("name", ["named", "real", "real/below"])
def test_so_is_one_that_everybody_can_replace(host, name):
    (host.path / "named").mkdir()
    (host.path / "real/below").mkdir(parents=True)
    real = host.config.rename(host.path / "real/below/file")
    host.config = host.path / "named/link"
    host.config.symlink_to(real)
    (host.path / name).chmod(0o1777)
    assert host.check().code == DONE
    (host.path / name).chmod(0o777)
    result = host.check()
    assert result.code == CONFIG and f"chmod o-w {host.path / name}\n" in result.err


def test_a_configuration_that_its_group_can_write_is_a_warning(host):
    host.config.chmod(0o664)
    result = host.check()
    assert result.code == DONE and "the file's group can change" in result.err


def fenced(host, agent):
    """The good configuration with a fenced role and this agent against both nodes."""
    secret = host.path / "secret"
    secret.write_text("hush-hush\n")
    secret.chmod(0o600)
    agents = "".join(
        f"[fence {node}]\nagent = {agent}\npassword_file = {secret}\n" for node in ("alpha", "beta")
    )
    host.write(
        host.good().replace("[role web]\n", "[role web]\nfence = before-takeover\n") + agents
    )
    return secret


@pytest.mark.ci
def test_check_looks_at_the_agents_that_this_node_would_use(host):
    fenced(host, "/bin/true")
    result = host.check()
    assert result.code == DONE and "ok       fence beta: /bin/true" in result.out
    assert "fence alpha" not in result.out  # nobody switches itself off


def test_check_needs_only_the_status_for_a_role_that_never_fences(host):
    agents = "".join(
        f"[fence {node}]\nagent = command\nis_off = /bin/false\nearly_status = yes\n"
        for node in ("alpha", "beta")
    )
    host.write(host.good().replace("[role web]\n", "[role web]\nfence = on-proof\n") + agents)
    result = host.check()
    assert result.code == DONE, result.out
    assert (
        "ok       fence beta: /bin/false; the node's power status is queried as soon as "
        "its heartbeats stop" in result.out
    )


def test_check_misses_an_agent_that_is_not_installed(host):
    fenced(host, "/opt/no-such-agent")
    result = host.check()
    assert result.code != DONE and "MISSING  fence beta: no program" in result.out


def test_check_misses_a_secret_that_others_can_read_and_never_prints_one(host):
    fenced(host, "/bin/true").chmod(0o644)
    result = host.check()
    assert result.code != DONE and "MISSING  fence beta: " in result.out
    assert "hush" not in result.out + result.err


def test_a_missing_key_is_told_with_what_to_do(host):
    host.key.unlink()
    result = host.check()
    assert result.code == CONFIG and "failoverd keygen" in result.err


@pytest.mark.parametrize("mode", [0o604, 0o640, 0o660, 0o666, 0o644])
@pytest.mark.parametrize("command", ["check", "run"])
def test_a_secret_that_others_can_read_is_refused(host, command, mode):
    host.key.chmod(mode)
    result = failoverd(command, *host.options())
    assert result.code == CONFIG and "chmod 600" in result.err


@pytest.mark.parametrize(
    "text", ["", "junk\n", "A" * 44 + "\n", "A" * 43 + "=\nmore\n", "A" * 42 + "=\n"]
)
def test_a_file_that_is_no_key_is_refused(host, text):
    host.key.write_text(text)
    result = host.check()
    assert result.code == CONFIG and str(host.key) in result.err


def test_a_key_that_nobody_in_the_configuration_has_is_refused(host):
    host.write(
        host.good().replace(
            host.public, failoverd("keygen", "--out", host.path / "third").out.strip()
        )
    )
    result = host.check()
    assert result.code == CONFIG and host.public in result.err


def test_check_notices_a_port_that_is_taken(host):
    import socket

    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as taken:
        taken.bind(("127.0.0.1", 0))
        host.write(host.good().replace(PORT_LINE, f"port = {taken.getsockname()[1]}"))
        result = host.check()
    assert result.code == REFUSED and "in use by another process" in result.out


def test_check_notices_an_address_that_is_not_here(host):
    host.write(host.good().replace("127.0.0.1", "192.0.2.1"))
    result = host.check()
    assert result.code == REFUSED and "192.0.2.1 is not an address of this host" in result.out


def test_check_notices_an_address_that_no_other_host_can_reach(host):
    assert "loopback" not in host.check().out
    host.write(host.good().replace("127.0.0.2", "192.0.2.2"))
    result = host.check()
    assert (
        result.code == REFUSED
        and (
            "MISSING  address: 127.0.0.1 is a loopback address: beta "
            "cannot reach it from another host"
        )
        in result.out
    )


def test_check_notices_an_interface_that_is_not_here(host):
    host.write(
        host.good().replace(
            f"type = process\ncommand = /bin/sleep 4321\n{USER}",
            "type = vip\naddress = 192.0.2.9/24\ninterface = nope0",
        )
    )
    result = host.check()
    assert result.code == REFUSED and "interface nope0 does not exist" in result.out


def test_check_notices_a_program_that_is_not_here(host):
    host.write(host.good().replace("/bin/sleep", "/nowhere/sleep"))
    result = host.check()
    assert result.code == REFUSED
    assert "MISSING  app command: /nowhere/sleep: No such file" in result.out


def test_check_notices_a_directory_it_cannot_use(host):
    (host.path / "state").write_text("not a directory")
    result = host.check()
    assert result.code == REFUSED and "not a directory" in result.out
    result = failoverd("run", *host.options())
    assert result.code == REFUSED and "not a directory" in result.err


@pytest.mark.ci
def test_check_notices_state_that_cannot_be_used(host):
    (host.path / "state").mkdir()
    (host.path / "state" / "state").write_bytes(b"failover garbage")
    result = host.check()
    assert result.code == DONE and "damaged" in result.out
    assert sorted(p.name for p in (host.path / "state").iterdir()) == ["state"]


def test_the_user_of_notify_commands_and_hooks_has_one_row_under_its_key(host):
    host.write(
        host.good()
        .replace(
            PORT_LINE,
            f"{PORT_LINE}\nnotify = /bin/true\nhook = /bin/true\nnotify_user = no-such-user",
        )
        .replace("resources = app", "resources = app\nnotify = /bin/echo")
    )
    rows = [line for line in host.check().out.splitlines() if "no-such-user" in line]
    assert len(rows) == 1 and rows[0].startswith("MISSING  cluster notify_user: no-such"), rows


@pytest.mark.parametrize("key", ["hook", "notify"])
def test_a_timeout_without_its_command_is_reported(host, key):
    says = f"warning: {key}_timeout has no effect without the key '{key}'"
    text = host.good().replace(PORT_LINE, f"{PORT_LINE}\n{key}_timeout = 5s")
    host.write(text)
    assert says in host.check().err
    for section in ("[cluster]", "[role web]"):
        host.write(text.replace(section, f"{section}\n{key} = /bin/true"))
        assert says not in host.check().err


@pytest.mark.parametrize(
    "fault, says",
    [("mistake", "failoverd.ini:3: error: "), ("config", "failoverd.ini: "), ("key", "node.key: ")],
)
def test_files_that_cannot_be_used_are_reported_in_json_and_html_too(host, fault, says):
    host.write(host.good().replace("port", "prot") if fault == "mistake" else host.good())
    if fault != "mistake":
        getattr(host, fault).unlink()
    document, page = (failoverd("check", *host.options(), word) for word in ("--json", "--html"))
    assert document.code == page.code == CONFIG
    result = json.loads(document.out)
    (row,) = result["rows"]
    assert result["missing"] == 1 and row["verdict"] == "missing" and says in row["text"]
    assert says in page.out
