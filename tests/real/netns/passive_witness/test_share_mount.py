# SPDX-License-Identifier: Apache-2.0
"""What `check` and `witness init` say about the mount of a witness directory."""

import pytest

from lab import Role, paths
from lab.shares import VIP, Directory, add_witness


def run_with_mounts(cluster, table, *words):
    """Runs failoverd with this table of mounts, because the kernel may have no SMB client."""
    file = cluster.lab.directory / "mounts"
    file.write_text(table)
    return cluster.members["alpha"].host.run(
        [
            "unshare",
            "--mount",
            "sh",
            "-c",
            f'mount --bind {file} /proc/$$/mounts && exec "$@" 2>&1',
            "sh",
            paths.FAILOVERD,
            *words,
        ]
    )[:2]


def init(path):
    return ["witness", "init", path, "--cluster-name", "lab", "--store-user", "root"]


@pytest.mark.parametrize(
    "table, is_refused",
    [
        ("//s/w {at} cifs rw,vers=3.1.1 0 0\n", True),
        ("systemd-1 {at} autofs rw 0 0\n//s/w {at} smb3 rw,username=nolease 0 0\n", True),
        ("//s/w {at} cifs rw,nolease,vers=3.1.1 0 0\n", False),
        ("//s/w {at}2 cifs rw 0 0\ns:/w {at} nfs4 rw 0 0\n", False),
    ],
    ids=["cifs", "automount", "nolease", "nfs"],
)
def test_init_refuses_smb_leases_behind_a_link(make, tmp_path, table, is_refused):
    cluster = make(witnesses=0)
    store = tmp_path / "a share" / "votes"
    store.mkdir(parents=True)
    (tmp_path / "link").symlink_to(f"../{tmp_path.name}/./a share")
    code, out = run_with_mounts(
        cluster, table.format(at=f"{tmp_path}/a\\040share"), *init(tmp_path / "link" / "votes")
    )
    assert (
        code != 0,
        f"{store.parent} is mounted without nolease" in out,
        not any(store.iterdir()),
    ) == (is_refused,) * 3, out


def test_check_names_a_missing_nolease(make, tmp_path):
    cluster = make(witnesses=0, timing="lan", roles=[Role("web", VIP)])
    add_witness(cluster, Directory(cluster, tmp_path / "share").section)
    for options in "rw", "rw,nolease":
        _, out = run_with_mounts(
            cluster,
            f"//s/w {tmp_path}/share cifs {options} 0 0\n",
            "check",
            *cluster.members["alpha"].options(),
        )
        assert ("add nolease" in out) == (options == "rw"), out


def test_the_timeout_of_init_names_the_store_and_a_remedy(make, tmp_path):
    cluster = make(witnesses=0)
    path = tmp_path / "share"
    path.mkdir()
    # No server reads this FUSE device, so every access to the mount waits.
    code, out = cluster.members["alpha"].host.run(
        [
            "unshare",
            "--mount",
            "sh",
            "-ec",
            "exec 3<>/dev/fuse 2>&1; mount -i -t fuse "
            f'-o fd=3,rootmode=40000,user_id=0,group_id=0 silent {path}; "$@" 3<&-',
            "sh",
            paths.FAILOVERD,
            *init(path),
        ]
    )[:2]
    assert code != 0 and f"{path}: no answer within 5 s: make sure that its server runs" in out, out
