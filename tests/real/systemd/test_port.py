# SPDX-License-Identifier: Apache-2.0
"""No other user can take the daemon's UDP port while the daemon does not run."""

from real.systemd.nodes import PROGRAM, UNIT

PORT_UNIT = "failoverd-port.service"
#: Binds the port in $ARGV[1] with both options that could let it share the port.
BIND = """use Socket;
socket(S, AF_INET, SOCK_DGRAM, 0);
setsockopt(S, SOL_SOCKET, $_, 1) for SO_REUSEADDR, SO_REUSEPORT;
print bind(S, sockaddr_in($ARGV[1], inet_aton($ARGV[0]))) ? "bound" : $!"""


def bind_as_sam(web, port):
    return {
        web.containers["beta"]
        .must("runuser", "-u", "sam", "--", "perl", "-e", BIND, address, str(port))
        .strip()
        for address in ("0.0.0.0", web.switch.ports["beta"][0].ipv4)
    }


def test_the_port_of_a_stopped_daemon_is_reserved(web):
    web.systemctl("beta", "stop", UNIT)
    assert bind_as_sam(web, 7360) == {"Address already in use"}
    assert "in use" not in web.command("beta", "check")[1]
    assert web.holds_for(2, lambda: web.show("beta", "ActiveState") == "inactive")
    web.systemctl("beta", "start", UNIT)
    web.settle()
    sockets = web.containers["beta"].must("ss", "-Hlun", "src", web.switch.ports["beta"][0].ipv4)
    assert len(sockets.splitlines()) == len(web.members), "each peer still has its own queue"


def test_the_port_is_reserved_before_services_start(web):
    reserved, basic = (
        int(web.systemctl("beta", "show", "-P", "ActiveEnterTimestampMonotonic", unit))
        for unit in (PORT_UNIT, "basic.target")
    )
    assert 0 < reserved <= basic


def test_a_second_daemon_cannot_share_a_reserved_port(web):
    code, _, err = web.containers["w1"].run(
        "sh", "-c", f"timeout 10 {PROGRAM} run --run-dir /run/second --state-dir /run/second/state"
    )
    assert code == 1 and "in use by another process" in err, err


def test_the_ports_come_from_the_configurations(web):
    shell = web.containers["beta"]
    web.systemctl("beta", "stop", UNIT)
    shell.must(
        "sh",
        "-ec",
        r"""cd /etc/failoverd; mkdir clusters
        sed '/^\[cluster/a port = 7401' failoverd.ini >clusters/other.ini
        sed -i.old '/^\[node beta/a port = 7400' failoverd.ini""",
    )
    try:
        web.systemctl("beta", "stop", PORT_UNIT)
        web.systemctl("beta", "start", PORT_UNIT)
        assert bind_as_sam(web, 7400) == bind_as_sam(web, 7401) == {"Address already in use"}
        assert bind_as_sam(web, 7360) == {"bound"}
    finally:
        shell.must(
            "sh", "-ec", "cd /etc/failoverd; rm -r clusters; mv failoverd.ini.old failoverd.ini"
        )
        web.systemctl("beta", "stop", PORT_UNIT)
        web.systemctl("beta", "start", PORT_UNIT)
