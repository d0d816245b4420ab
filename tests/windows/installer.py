#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The MSI, silently: installs, upgrades under a role that is up, and uninstalls.

usage: installer.py ACTOR MSI.PY OPTIONS...
"""

import contextlib
import os
import re
import shutil
import subprocess
import sys
import time
import urllib.request
import uuid
from pathlib import Path
from unittest import mock

from service import NOT_RUNNING, PATIENCE_S, copy_to_drive, free_port, prepare, run, run_json

FAILED = 1603 % 256
NEWER = "99.0.0"
ROOT = Path(__file__).resolve().parents[2]
DRIVE = Path(os.environ["WINEPREFIX"]) / "drive_c"
PROGRAMS = DRIVE / "Program Files" / "failoverd"
PROGRAM = PROGRAMS / "failoverd.exe"
PLACE = DRIVE / "ProgramData" / "failoverd"
MODULE = DRIVE / "Program Files/WindowsPowerShell/Modules/Failoverd"
#: Wine ignores ALLUSERS here, and takes the menu of its user.
START_MENU = DRIVE / "users/tester/AppData/Roaming/Microsoft/Windows/Start Menu/Programs"
SHORTCUT = START_MENU / "failoverd console.lnk"
WORK = DRIVE / "packages"
SERVICES = r"HKLM\SYSTEM\CurrentControlSet\Services"
PRODUCTS = r"HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Uninstall"
FAMILIES = r"HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Installer\UpgradeCodes"
RULE = r'rule name=failoverd dir=in program="C:\Program Files\failoverd\failoverd.exe"'
WEB_RULE = RULE.replace(".exe", "-web.exe")
VERSION = r"HKLM\SOFTWARE\Microsoft\Windows NT\CurrentVersion"
ENVIRONMENT = r"HKLM\SYSTEM\CurrentControlSet\Control\Session Manager\Environment"
ROLE = """
[role app]
nodes = alpha
resources = sleeper
[resource sleeper]
type = process
command = '{actor}' sleep
"""


def read_path():
    """Without empty entries: wine leaves one for each that it removes."""
    path = run("reg", "query", ENVIRONMENT, "/v", "PATH").split("REG_EXPAND_SZ")[-1].strip()
    return ";".join(filter(None, path.split(";")))


def write_path(path):
    run("reg", "add", ENVIRONMENT, "/v", "PATH", "/t", "REG_EXPAND_SZ", "/d", path, "/f")


def status(program=PROGRAM):
    """One step breaks the configuration on purpose, which the daemon's check reports as a risk."""
    told = run_json(program, "status")
    assert not told["problems"] and all(risk.startswith("check: ") for risk in told["risks"]), told
    return {
        "worker": told["pid"],
        "guard": told["guard"]["pid"],
        "service": told["resources"][0]["pid"],
        "epoch": told["roles"][0]["epoch"],
    }


def until(holds):
    limit = time.monotonic() + PATIENCE_S
    while not holds():
        assert time.monotonic() < limit
        time.sleep(0.1)


def output(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done
    return done.stdout


def msiexec(verb, package, *properties, expected=0):
    """Returns its log."""
    log = WORK / "log"
    try:
        run(
            "msiexec",
            verb,
            rf"C:\packages\{package}.msi",
            "/qn",
            "/l*",
            r"C:\packages\log",
            *properties,
            expected=expected,
        )
    except AssertionError as problem:
        raise AssertionError(log.read_text(errors="replace").split("Property(")[0]) from problem
    return log.read_text(errors="replace")


def uninstall_beside_a_slow_scanner(package, *properties):
    """The scanner still has the files of `cleanup` open when the installer deletes them."""
    with mock.patch.dict(os.environ, LAB_SCAN_MS="2000"):
        return msiexec("/x", package, *properties)


def services():
    return set(re.findall(r"\\(failoverd\S*)", run("reg", "query", SERVICES)))


def products():
    return len(
        re.findall(
            r"DisplayName\s+REG_SZ\s+failoverd", run("reg", "query", PRODUCTS, "/s", expected=None)
        )
    )


def shows_daemon(dashboard):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    return (
        b"\nfailoverd_up 1" in opener.open(f"http://{dashboard}/metrics", None, PATIENCE_S).read()
    )


def verify(*files):
    for file in files:
        output("osslsigncode", "verify", "-CAfile", WORK / "certificate", "-in", file)


def build(command):
    output(
        "openssl",
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        "/CN=test",
        "-addext",
        "extendedKeyUsage=codeSigning",
        "-keyout",
        WORK / "key",
        "-out",
        WORK / "certificate",
    )
    for name, options in {
        "first": [],
        "signed": ["--sign", "-certs", WORK / "certificate", "-key", WORK / "key"],
        "newer": ["--version", NEWER, "--manuals", ROOT / "man/failoverd.8.md"],
        "again": [],
    }.items():
        output(sys.executable, *command, "--output", WORK / f"{name}.msi", *options)
    assert (WORK / "first.msi").read_bytes() == (WORK / "again.msi").read_bytes()
    verify(WORK / "signed.msi")


def table(name, package="first"):
    lines = output("msiinfo", "export", WORK / f"{package}.msi", name).splitlines()[3:]
    return {key: rest for key, *rest in (line.split("\t") for line in lines)}


def what_only_windows_heeds():
    """Wine has no Restart Manager, never restarts, and has one user."""
    properties = table("Property")
    assert properties["MSIRESTARTMANAGERCONTROL"] == ["Disable"]
    assert properties["REBOOT"] == ["ReallySuppress"]
    assert properties["ALLUSERS"] == ["1"]
    (version,) = properties["ProductVersion"]
    assert {row[3] for row in table("File").values() if row[1].endswith(".exe")} == {f"{version}.1"}
    assert not any("$" in row[0] for row in table("InstallExecuteSequence").values())
    order = {name: int(row[1]) for name, row in table("InstallExecuteSequence").items()}
    assert len(set(order.values())) == len(order), order
    assert order["AppSearch"] < order["LaunchConditions"]
    assert order["FindRelatedProducts"] < order["LaunchConditions"]
    assert order["InstallFinalize"] < order["RemoveExistingProducts"]
    deferred_as_system = 0xC00
    for name, (kind, source, *_) in table("CustomAction").items():
        if source == "actions":
            assert int(kind) & deferred_as_system == deferred_as_system
            assert order["InstallInitialize"] < order[name] < order["InstallFinalize"]
    return version


def a_directory_that_others_can_change_is_left_alone():
    shared = DRIVE / "shared"
    shared.mkdir()
    shared.chmod(0o777)
    (shared / "other").touch()  # wine's rollback removes an empty directory
    for directory in r"C:\shared", r"C:\shared\below":
        log = msiexec("/i", "first", f"INSTALLDIR={directory}", expected=FAILED)
        assert "can be changed by" in log and f'\n"{directory}' not in log, log
    (shared / "other").unlink()
    shared.rmdir()  # it is empty


@contextlib.contextmanager
def windows_of_build(number):
    name = "/v", "CurrentBuildNumber"
    before = run("reg", "query", VERSION, *name).split()[-1]
    run("reg", "add", VERSION, *name, "/d", str(number), "/f")
    try:
        yield
    finally:
        run("reg", "add", VERSION, *name, "/d", before, "/f")


def server_2012_r2_is_refused():
    with windows_of_build(9600):
        assert "LaunchConditions. Return value 0" in msiexec("/i", "first", expected=FAILED)
    nothing_is_installed()


def server_2016_is_accepted_and_missing_parents_are_created():
    with windows_of_build(14393):
        msiexec("/i", "first", r"INSTALLDIR=C:\packages\my apps\cluster\failoverd")
    assert (WORK / "my apps/cluster/failoverd/failoverd.exe").exists()
    msiexec("/x", "first", "PURGE=1")


def files_are_there(version):
    assert (PROGRAMS / "completion.ps1").exists()
    assert (
        r"failoverd-web.exe \"--console --open\" -Verb RunAs".encode("utf-16-le")
        in SHORTCUT.read_bytes()
    )
    scripts = ROOT / "scripts/windows"
    for script in (path.relative_to(scripts) for path in scripts.rglob("*.ps*")):
        place = MODULE.parent if script.parts[0] == MODULE.name else PROGRAMS
        assert (place / script).read_text() == (scripts / script).read_text()
    for page in ROOT.glob("man/*.[1-9].md"):
        text = (PROGRAMS / "manuals" / f"{page.stem}.html").read_text()
        for link in re.findall(r'href="([^"#:]+)["#]', text):
            assert (PROGRAMS / "manuals" / link).exists(), (page, link)
    for program in PROGRAMS.glob("*.exe"):
        image = program.read_bytes()
        assert b'level="asInvoker"' in image
        for text in f"ProductVersion\0{version}\0", f"OriginalFilename\0{program.name}\0":
            assert text.encode("utf-16-le") in image, (program, text)
    assert "usage" in run(PROGRAMS / "failoverd-web.exe", "--help")
    assert "usage" in run(PROGRAMS / "failoverd-tools.exe", "replay", "--help")


def dashboard_rule(dashboard):
    return f"add {WEB_RULE} action=allow protocol=TCP localport={dashboard.split(':')[1]}"


def the_clients_of_the_dashboard_can_be_named(dashboard):
    install = "/i", "first", f"DASHBOARD={dashboard}"
    log = msiexec(*install, "DASHBOARD_CLIENTS=any profile=public", expected=FAILED)
    assert "DASHBOARD_CLIENTS is not" in log and f"add {WEB_RULE}" not in log
    nothing_is_installed()
    clients = "10.1.0.0/16,10.2.0.5-10.2.0.9,fd00::1"
    log = msiexec(*install, f"DASHBOARD_CLIENTS={clients}")
    assert f"{dashboard_rule(dashboard)} remoteip={clients}" in log
    msiexec("/x", "first", "PURGE=1")


def first_time(dashboard):
    log = msiexec("/i", "first", f"DASHBOARD={dashboard}")
    for protocol in "UDP", "TCP":  # the netsh of wine does nothing
        assert f"add {RULE} action=allow protocol={protocol}" in log
    assert f"add {RULE.replace('.exe', '-tools.exe')} action=allow protocol=TCP" in log
    assert f"{dashboard_rule(dashboard)} remoteip=LocalSubnet" in log
    assert not (PLACE / "failoverd.ini").exists()
    assert services() == {"failoverd", "failoverd-web"}
    run(PROGRAM, "status", expected=NOT_RUNNING)
    assert not shows_daemon(dashboard)


def register_again(package):
    """With the old product wine forgets all others of its UpgradeCode.
    See tests/real/assumptions/wine-upgrade-forgets-the-new-product.sh."""
    properties = table("Property", package)
    family, product = (
        uuid.UUID(*properties[name]).bytes_le[::-1].hex()[::-1].upper()
        for name in ("UpgradeCode", "ProductCode")
    )
    run("reg", "add", rf"{FAMILIES}\{family}", "/v", product, "/f")


def upgrade(client, package, *properties):
    """Only the worker is another one afterwards."""
    before, config = status(client), (PLACE / "failoverd.ini").read_text()
    assert "netsh" not in msiexec("/i", package, *properties)
    after = status()
    assert after["worker"] != before["worker"]
    assert after == before | {"worker": after["worker"]}, (before, after)
    assert (PLACE / "failoverd.ini").read_text() == config
    assert products() == 1
    assert len(list(PROGRAMS.glob("*.old"))) == 1  # the guard's
    register_again(package)


def refuse(client, package, why):
    """The rollback of wine deletes files and restores none, so only the daemon is compared."""
    before = status(client)
    assert why in msiexec("/i", package, expected=FAILED)
    assert status(client) == before
    assert products() == 1


def upgrades(dashboard):
    client, config = copy_to_drive(PROGRAM, WORK.name), (PLACE / "failoverd.ini").read_text()
    upgrade(client, "signed", r"INSTALLDIR=C:\elsewhere")
    verify(*PROGRAMS.glob("*.exe"), PROGRAMS / "verify.ps1")  # so they were replaced
    (PLACE / "failoverd.ini").write_text("[cluster]")
    until(lambda: "cannot be used" in run(client, "status", expected=None))
    applied = PLACE / "failoverd.ini.applied"  # with which the upgrade would succeed
    aside = applied.rename(PLACE / "aside")
    refuse(client, "newer", "the daemon continues unchanged")
    aside.rename(applied)
    (PLACE / "failoverd.ini").write_text(config)
    register_again("signed")
    upgrade(client, "newer")
    assert [page.name for page in PROGRAMS.glob("manuals/*.html")] == ["failoverd.8.html"]
    until(lambda: ": healthy" in run(client, "status", expected=None))
    refuse(client, "first", "LaunchConditions. Return value 0")
    until(lambda: shows_daemon(dashboard))


def nothing_is_installed():
    assert not PROGRAMS.exists(), list(PROGRAMS.iterdir())
    assert not SHORTCUT.exists()
    assert not MODULE.exists() and not services() and products() == 0


def a_former_member_starts_and_is_purged():
    assert f"add {WEB_RULE}" not in msiexec("/i", "first")
    assert "RUNNING" in run("sc", "query", "failoverd")
    assert "STOPPED" in run("sc", "query", "failoverd-web")
    uninstall_beside_a_slow_scanner("first", "PURGE=1")
    nothing_is_installed()
    assert not PLACE.exists()


def main(actor, *command):
    for directory in PLACE, WORK:
        shutil.rmtree(directory, ignore_errors=True)
    WORK.mkdir()
    build(command)
    version = what_only_windows_heeds()
    a_directory_that_others_can_change_is_left_alone()
    server_2012_r2_is_refused()
    server_2016_is_accepted_and_missing_parents_are_created()
    dashboard = f"127.0.0.1:{free_port()}"
    the_clients_of_the_dashboard_can_be_named(dashboard)
    before = read_path()
    path = before + ";C:\\tools" * 300
    write_path(path)
    try:
        first_time(dashboard)
        files_are_there(version)
        assert read_path() == path + ";C:\\Program Files\\failoverd\\"
        # With a lease that outlasts the start of a program on a busy machine.
        prepare(PROGRAM, ROLE.format(actor=f"Z:{Path(actor).resolve()}"), timing="wan")
        run(PROGRAM, "service", "start")
        until(lambda: ": healthy" in run(PROGRAM, "status", expected=None))
        upgrades(dashboard)
        assert read_path() == path + ";C:\\Program Files\\failoverd\\"
        log = uninstall_beside_a_slow_scanner("newer")
        assert f"delete {RULE}" in log and f"delete {WEB_RULE}" in log
        nothing_is_installed()
        assert read_path() == path
        left = {file.name for file in PLACE.iterdir()}
        assert left == {"failoverd.ini", "failoverd.ini.applied", "node.key", "state"}, left
        a_former_member_starts_and_is_purged()
        assert read_path() == path
    except AssertionError:
        print(*(log.read_text() for log in PLACE.glob("*.log")))
        for verb in "stop", "delete":  # other tests install the service
            run("sc", verb, "failoverd", expected=None)
        raise
    finally:
        write_path(before)
    print("installed, upgraded twice, refused an upgrade and a downgrade, uninstalled, purged")


if __name__ == "__main__":
    main(*sys.argv[1:])
