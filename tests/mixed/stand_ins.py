# SPDX-License-Identifier: Apache-2.0
"""Libraries of Windows for what wine lacks.

A function our_NAME is exported as NAME. All others are forwarded to a renamed copy of wine's
library, so they are built for the wine that is installed, not by meson.
"""

import hashlib
import re
import subprocess
from pathlib import Path

SOURCES = sorted(Path(__file__).parent / f"{name}.c" for name in ("fwpuclnt", "iphlpapi"))
TOOLS = "x86_64-w64-mingw32-"
#: With this in its head, wine would look for the original by the name of the copy.
BUILTIN = b"Wine builtin DLL"


def version():
    return hashlib.sha256(b"".join(path.read_bytes() for path in SOURCES)).hexdigest()


def _exports(library):
    text = subprocess.check_output([TOOLS + "objdump", "-p", library], text=True)
    table = text.split("[Ordinal/Name Pointer] Table")[1].split("\n\n")[0]
    return set(re.findall(r" ([A-Za-z]\w+)$", table, re.M))


def install(prefix):
    """Into the directory of a wine that does not run."""
    system = prefix / "drive_c/windows/system32"
    for source in SOURCES:
        name = source.stem
        library, exports = system / f"{name}.dll", prefix / f"{name}.def"
        ours = set(re.findall(r"WINAPI our_(\w+)", source.read_text()))
        exports.write_text(
            "EXPORTS\n"
            + "".join(
                f"{function} = {'our_' if function in ours else f'wine_{name}.'}{function}\n"
                for function in sorted(ours | _exports(library))
            )
        )
        (system / f"wine_{name}.dll").write_bytes(
            library.read_bytes().replace(BUILTIN, bytes(len(BUILTIN)), 1)
        )
        library.unlink()
        subprocess.run(
            [
                TOOLS + "gcc",
                "-shared",
                "-Wall",
                "-Wextra",
                "-Werror",
                "-o",
                library,
                source,
                exports,
                "-lws2_32",
            ],
            check=True,
        )
        with open(prefix / "user.reg", "a", encoding="ascii") as registry:
            registry.write(f'\n[Software\\\\Wine\\\\DllOverrides]\n"{name}"="native"\n')
