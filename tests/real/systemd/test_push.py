# SPDX-License-Identifier: Apache-2.0
"""What `config push` does on a member with the shipped unit: root stages and switches the file;
the daemon, another user in a sandbox, uses it."""

import pytest

CONFIGURATION = "/etc/failoverd/failoverd.ini"


@pytest.fixture
def container(web):
    """Other tests get its file back, however this one ends."""
    beta = web.containers["beta"]
    beta.must("cp", CONFIGURATION, "/tmp/old.ini")
    yield beta
    beta.must(
        "sh",
        "-ec",
        f"cp /tmp/old.ini {CONFIGURATION}; systemctl reload failoverd; "
        f"rm -f /tmp/old.ini /tmp/new.ini {CONFIGURATION}.previous",
    )


def test_a_member_switches_to_a_file_and_back(container):
    def shell(script):
        return container.must("sh", "-ec", script)

    before = shell(f"cat {CONFIGURATION}")
    shell(f"sed 's/sleep infinity/sleep 7777/' {CONFIGURATION} > /tmp/new.ini")
    digest = shell("b2sum -l 256 /tmp/new.ini")[:16]

    told = shell(f"failoverd internal receive {digest} < /tmp/new.ini")
    assert f"staged {digest}" in told and "[resource app] command: " in told, told
    assert shell(f"cat {CONFIGURATION}") == before
    assert f"switched {digest}" in shell(f"failoverd internal switch {digest}")
    assert "sleep 7777" in shell(f"cat {CONFIGURATION}")
    assert "+ command = " in container.run("failoverd", "config", "diff", "alpha")[1]

    shell("failoverd config rollback")
    assert shell(f"cat {CONFIGURATION}") == before
    assert "the same configuration" in shell("failoverd config diff alpha")


@pytest.mark.parametrize("verb", ["reload", "restart"])
def test_root_keeps_what_the_unit_applies_out_of_reach_of_the_daemon(container, verb):
    def shell(script):
        return container.must("sh", "-ec", script)

    shell(f"sed -i 's/sleep infinity/sleep 7777/' {CONFIGURATION}; systemctl {verb} failoverd")
    applied = shell(f"cat {CONFIGURATION}")
    assert shell(f"stat -c '%U:%G %a' {CONFIGURATION}.applied").split() == ["root:failoverd", "640"]
    shell(f"echo '[cluster' >{CONFIGURATION}; failoverd config rollback")
    assert shell(f"cat {CONFIGURATION}") == applied
