# SPDX-License-Identifier: Apache-2.0
"""Units that start at boot although they are not enabled. The test follows the advice of `check`
for each. Debian 12 has no quadlets, so their generator is that of conda-forge's podman."""

import base64

import pytest

from lab import paths
from real.systemd.test_check import AS_SERVICE, FILE, UNRESERVED, rows

RELOAD = " and run systemctl daemon-reload"
QUADLETS = "/etc/containers/systemd"
QUADLET = f"{QUADLETS}/other.container"
PROGRAM = paths.conda("podman").parent / "libexec/podman/quadlet"
CONTAINER = "[Container]\\nImage=localhost/other\\n"
INSTALLED = f"remove the [Install] section from {QUADLET} and its drop-ins{RELOAD}"
UNIT = "/etc/systemd/system/other.service"
SERVICE = "[Service]\\nExecStart=/bin/tail -f /dev/null\\n"
GENERATOR = "/etc/systemd/system-generators/quadlet"
TARGET = "/etc/systemd/system/multi-user.target.d"
#: How each comes about, the advice, and how an administrator follows it.
KINDS = {
    "quadlet": (
        f"printf '{CONTAINER}[Install]\\nWantedBy=default.target\\n' >{QUADLET}",
        INSTALLED,
        f"sed -i '/Install/,$d' {QUADLET}; systemctl daemon-reload",
    ),
    "quadlet-with-drop-in": (
        f"""printf '{CONTAINER}' >{QUADLET}; mkdir {QUADLET}.d
        printf '[Install]\\nRequiredBy=multi-user.target\\n' >{QUADLET}.d/boot.conf""",
        INSTALLED,
        f"rm {QUADLET}.d/boot.conf; systemctl daemon-reload",
    ),
    "quadlet-in-pod": (
        f"""printf '{CONTAINER}Pod=all.pod\\n' >{QUADLET}
        printf '[Pod]\\n[Install]\\nWantedBy=multi-user.target\\n' >{QUADLETS}/all.pod""",
        f"let the role run all-pod.service instead, or set StartWithPod=false in {QUADLET}{RELOAD}",
        f"echo StartWithPod=false >>{QUADLET}; systemctl daemon-reload",
    ),
    "quadlet-wanted": (
        f"""printf '{CONTAINER}' >{QUADLET}; mkdir -p {TARGET}
        printf '[Unit]\\nWants=other.service\\n' >{TARGET}/other.conf""",
        "remove the unit from Wants= and Requires= of multi-user.target, "
        "or its link from that unit's "
        f".wants or .requires directory,{RELOAD}",
        f"rm {TARGET}/other.conf; systemctl daemon-reload",
    ),
    "wanted": (
        f"""printf '{SERVICE}' >{UNIT}; mkdir -p {TARGET}
        printf '[Unit]\\nWants=other.service\\n' >{TARGET}/other.conf""",
        "remove the unit from Wants= and Requires= of multi-user.target, "
        "or its link from that unit's "
        f".wants or .requires directory,{RELOAD}",
        f"rm {TARGET}/other.conf; systemctl daemon-reload",
    ),
}
#: The same for those that systemctl can disable.
FIXABLE = {
    "init-script": (
        """printf '%s\\n' '#!/bin/sh' '### BEGIN INIT INFO' '# Provides: other' \\
            '# Default-Start: 2 3 4 5' '### END INIT INFO' >/etc/init.d/other
        chmod +x /etc/init.d/other; update-rc.d other defaults""",
        "systemctl disable other.service",
    ),
    "until-reboot": (
        f"""printf '{SERVICE}[Install]\\nWantedBy=multi-user.target\\n' >{UNIT}
        systemctl enable --runtime other""",
        "systemctl disable --runtime other.service",
    ),
}


@pytest.fixture
def shell(web):
    def run(text):
        web.containers["beta"].must("sh", "-ec", text)

    yield run
    run(
        f"""rm -rf {QUADLETS} {UNIT} {GENERATOR} {TARGET}/other.conf {FILE} /etc/init.d/other \\
            /opt/quadlet /etc/rc?.d/???other /run/systemd/system/*.wants/other.service
        systemctl daemon-reload"""
    )


def install_quadlet(web):
    """No container is started, so any program can stand for podman."""
    if not PROGRAM.exists():
        pytest.skip("no quadlet: scripts/test gets it with micromamba")
    script = f"""base64 -d >/opt/quadlet; mkdir -p {QUADLETS}
        printf '#!/bin/sh\\nPODMAN=/bin/echo exec /opt/quadlet "$@"\\n' >{GENERATOR}
        chmod +x /opt/quadlet {GENERATOR}"""
    text = base64.b64encode(PROGRAM.read_bytes()).decode()
    web.containers["beta"].must("sh", "-ec", script, text=text)


def advice(web):
    found = [row for row in rows(web, AS_SERVICE + UNRESERVED) if "is also started by" in row]
    return found[0].partition("even on nodes without the role: ")[2] if found else None


def plan(web):
    """The exit code and the words of a dry run of add-role."""
    words = ("other", "10.77.0.150", "--nodes", "beta", "--dry-run", "--", "ssh", "root@%m")
    with web.logins("beta"):
        code, out, err = web.command("beta", "config", "add-role", *words, timeout=240)
    return code, " ".join((out + err).split())


@pytest.mark.parametrize("kind", KINDS)
def test_a_unit_that_systemctl_cannot_disable_is_not_called_disabled(web, shell, kind):
    make, expected, follow = KINDS[kind]
    if kind.startswith("quadlet"):
        install_quadlet(web)
    shell(f"{make}\nsystemctl daemon-reload")
    assert advice(web) == expected
    code, out, _ = web.command("beta", "service", "fix", "--config", FILE)
    assert code != 0 and "other.service" not in out
    code, text = plan(web)
    assert code == 0 and "disabled" not in text, text
    shell(follow)
    assert advice(web) is None


@pytest.mark.parametrize("kind", FIXABLE)
def test_a_unit_that_systemctl_can_disable_is_disabled(web, shell, kind):
    make, expected = FIXABLE[kind]
    shell(f"{make}\nsystemctl daemon-reload")
    assert advice(web) == expected
    assert "other.service: disabled" in plan(web)[1]
    shell(expected)
    assert advice(web) is None
