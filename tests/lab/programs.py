# SPDX-License-Identifier: Apache-2.0
"""Programs of packages that this host need not have installed, for machines of the lab alone.

The packages are unpacked in the build directory and laid over the files of a machine: nothing is
installed on this host, and none of its services starts. Knows nothing of what the programs are for.
"""

import fcntl
import shutil
import subprocess

from . import paths
from .host import LabError

#: Whatever a machine writes there stays in its memory.
PLACES = ("usr", "etc", "var")
#: Packages still have files there, which Debian keeps in /usr.
MERGED = ("bin", "sbin", "lib", "lib64")


def make_once(directory, packages, fill):
    """The directory with these packages, which `fill` makes the first time. Others who want it
    meanwhile wait."""
    with open(directory.with_name(directory.name + ".lock"), "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        done = directory.with_name(directory.name + ".done")
        if not (done.exists() and done.read_text() == packages):
            done.unlink(missing_ok=True)
            shutil.rmtree(directory, ignore_errors=True)
            fill()
            done.write_text(packages)
    return directory


def _run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, **options)
    if done.returncode != 0:
        raise LabError(f"{' '.join(map(str, command[:3]))}: {done.stderr.strip()[-1000:]}")
    return done.stdout


def _missing(packages):
    """They and what they depend on, as far as this host has it not."""
    out = _run("apt-get", "--simulate", "--no-install-recommends", "install", *packages.split())
    return {line.split()[1] for line in out.splitlines() if line.startswith("Inst ")}


def _download(groups, directory):
    if missing := set().union(*map(_missing, groups)):
        _run("apt-get", "download", *sorted(missing), cwd=directory)


def unpack(name, groups):
    """A directory of the build directory with the files of these packages. Packages of one group
    may be installed together: "squid xinetd"."""
    directory = paths.BUILD / name

    def fill():
        archives = directory / "archives"
        archives.mkdir(parents=True)
        try:
            _download(groups, archives)
        except LabError:  # what apt knows of the archive is too old, or nothing
            _run("apt-get", "update")
            _download(groups, archives)
        for place in MERGED:
            (directory / "usr" / place).mkdir(parents=True)
            (directory / place).symlink_to(f"usr/{place}")
        for place in PLACES:
            (directory / place).mkdir(exist_ok=True)
        for archive in archives.iterdir():
            _run(
                "sh",
                "-c",
                'dpkg-deb --fsys-tarfile "$1" | tar -x --keep-directory-symlink -C "$2"',
                "unpack",
                archive,
                directory,
            )
        shutil.rmtree(archives)

    return make_once(directory, "\n".join(groups), fill)


def equip(host, directory):
    """Lays the unpacked files over those of the machine, which gets a /run and a /mnt of its own;
    to be done before anything runs there that writes."""
    script = "mount -t tmpfs tmpfs /mnt; mount -t tmpfs tmpfs /run; mkdir /run/lock\n"
    for place in PLACES:
        layers = f"/mnt/.layers/{place}"
        lower = f"{directory}/{place}:/{place}"
        script += f"mkdir -p {layers}/upper {layers}/work\n"
        if directory.is_relative_to(f"/{place}"):  # Linux refuses a layer within another
            script += f"cp -a {directory}/{place}/. {layers}/upper\n"
            lower = f"/{place}"
        script += (
            f"mount -t overlay overlay -o lowerdir={lower},"
            f"upperdir={layers}/upper,workdir={layers}/work /{place}\n"
        )
    code, text = host.run(["sh", "-ec", script])
    if code != 0:
        raise LabError(f"{host.name}: {text}")
