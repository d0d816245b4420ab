# SPDX-License-Identifier: Apache-2.0
"""What `import keepalived` takes from the host on which it runs."""

import os
import re
import subprocess

import pytest

from lab.loopback import BINARY

FILE = """vrrp_script plain {
    script /opt/plain
}
vrrp_script named {
    script /opt/named
    user root
}
vrrp_instance web {
    interface eth0
    virtual_router_id 1
    virtual_ipaddress {
        192.0.2.7/24
    }
    track_script {
        plain
        named
    }
    notify_master /opt/notify
}
"""


@pytest.mark.ci
@pytest.mark.skipif(os.geteuid() != 0, reason="only root can mount another list of users")
@pytest.mark.parametrize("user", ["keepalived_script", "root"])
def test_a_script_without_a_user_keeps_the_default_user_of_keepalived(tmp_path, user):
    (tmp_path / "passwd").write_text(f"{user}:x:901:901::/:/bin/false\n")
    mount = ["unshare", "-m", "sh", "-c", 'mount --bind "$0" /etc/passwd && exec "$@"']
    done = subprocess.run(
        [*mount, tmp_path / "passwd", BINARY, "import", "keepalived", "-"],
        input=FILE,
        capture_output=True,
        text=True,
        check=True,
    )
    assert re.findall(r"(?m)^(\w+_user) *= (\w+)", done.stdout) == [
        ("notify_user", user),
        ("probe_user", user),
        ("probe_user", "root"),
    ]
