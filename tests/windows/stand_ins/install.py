#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Installs the stand-ins of README.md into the directory of a wine that does not run.

usage: install.py [--network] PREFIX
       install.py --version

--network also installs the stand-ins that change addresses and filter packets. They are only for a
wine that runs in a network namespace of its own. Later installations in that PREFIX keep them.

A function our_NAME is exported as NAME. All other functions are forwarded to a renamed copy of
wine's library, so the stand-ins are built for the wine that is installed, and not by meson.
"""

import hashlib
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
TOOLS = "x86_64-w64-mingw32-"
#: The compiler of scripts/cross/mingw64.ini.
COMPILER = ["clang-22", "--target=x86_64-w64-mingw32", "--sysroot=/usr", "-std=gnu23"]
#: With this in its head, wine would look for the original by the name of the copy.
BUILTIN = b"Wine builtin DLL"
#: Each of our programs imports iphlpapi.dll, so that library brings the habits into all of them.
HABITS = ["habits.c", "imports.c", "tokens.c", "logons.c", "binding.c", "scanning.c", "stalling.c"]
HABITS += ["services.c"]
LIBRARIES = {
    "host": {"iphlpapi": [*HABITS, "host_network.c"]},
    "network": {"iphlpapi": [*HABITS, "iphlpapi.c"], "fwpuclnt": ["fwpuclnt.c"]},
}
#: Most tests start the daemon without `service install`, which would create these accounts.
ACCOUNTS = ["failoverd-services", "failoverd-fence"]


def version():
    sources = sorted(path for path in HERE.iterdir() if path.suffix in (".c", ".h", ".py"))
    return hashlib.sha256(b"".join(path.read_bytes() for path in sources)).hexdigest()


def exported_by(library):
    text = subprocess.check_output([TOOLS + "objdump", "-p", library], text=True)
    table = text.split("[Ordinal/Name Pointer] Table")[1].split("\n\n")[0]
    return set(re.findall(r" ([A-Za-z]\w+)$", table, re.M))


def compile_to(output, *words):
    """Other machines may share the old file by a hard link, so the output is a new file."""
    output.unlink(missing_ok=True)
    options = ["-Wall", "-Wextra", "-Werror", f"-I{HERE.parents[2]}"]
    subprocess.run([*COMPILER, *options, "-o", output, *words], check=True, cwd=HERE)


def replace_library(prefix, name, sources):
    system = prefix / "drive_c/windows/system32"
    library, original = system / f"{name}.dll", system / f"wine_{name}.dll"
    if not original.exists():
        original.write_bytes(library.read_bytes().replace(BUILTIN, bytes(len(BUILTIN)), 1))
        with open(prefix / "user.reg", "a", encoding="ascii") as registry:
            registry.write(f'\n[Software\\\\Wine\\\\DllOverrides]\n"{name}"="native"\n')
    text = "".join((HERE / source).read_text() for source in sources)
    ours = set(re.findall(r"WINAPI our_(\w+)", text))
    exports = prefix / f"{name}.def"
    exports.unlink(missing_ok=True)
    exports.write_text(
        "EXPORTS\n"
        + "".join(
            f"{function} = {'our_' if function in ours else f'wine_{name}.'}{function}\n"
            for function in sorted(ours | exported_by(original))
        )
    )
    compile_to(library, "-shared", *sources, exports, "-lws2_32", "-lntdll")


def install(prefix, wants_network):
    stamp = prefix / "stand-ins"
    installed = stamp.read_text() if stamp.exists() else ""
    kind = "network" if wants_network or installed.startswith("network") else "host"
    if installed == f"{kind} {version()}":
        return
    for name, sources in LIBRARIES[kind].items():
        replace_library(prefix, name, sources)
    lab = prefix / "drive_c/lab"
    for directory in "accounts", "batch":
        (lab / directory).mkdir(parents=True, exist_ok=True)
        for account in ACCOUNTS:
            (lab / directory / account).touch()
    compile_to(lab / "scanner.exe", "scanner.c")
    stamp.unlink(missing_ok=True)
    stamp.write_text(f"{kind} {version()}")


if __name__ == "__main__":
    if sys.argv[1:] == ["--version"]:
        print(version())
    else:
        install(Path(sys.argv[-1]).resolve(), "--network" in sys.argv)
