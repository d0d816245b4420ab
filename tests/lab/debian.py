# SPDX-License-Identifier: Apache-2.0
"""Helpers for tests of the Debian packages: a signed apt repository on loopback, and the findings
of lintian that count."""

import contextlib
import functools
import http.server
import os
import re
import subprocess
import tempfile
import threading

from . import paths

KEY = "publisher@example.org"
LINTIAN = "lintian --allow-root --display-info --fail-on none --color never --hyperlinks off"
EXCUSED = {
    # The builder supplies the maintainer's address.
    "bogus-mail-host",
    "bogus-mail-host-in-debian-changelog",
    "root-in-contact",
    # Debian 13 has dropped this informational tag, and would reject an override for it.
    "package-supports-alternative-init-but-no-init.d-script",
    # Debian 13 has a newer policy than Debian 12, which would warn of the newer version.
    "out-of-date-standards-version",
}


def findings(output):
    """Returns the lines of lintian's output that report a fault."""
    lines = re.finditer(r"^[EWI]: [^:\n]+: (\S+).*", output, re.M)
    return [line[0] for line in lines if line[1] not in EXCUSED]


def make_repository(directory, **suites):
    """Signs the packages with a throw-away key. `suites` has a directory for each suite."""
    with tempfile.TemporaryDirectory() as home:
        run = functools.partial(subprocess.run, check=True, env=os.environ | {"GNUPGHOME": home})
        try:
            run(["gpg", "--batch", "--passphrase=", "--quick-generate-key", KEY, "ed25519"])
            pairs = [f"{suite}={packages}" for suite, packages in suites.items()]
            run([paths.ROOT / "scripts/apt-repository", KEY, directory, *pairs])
        finally:
            run(["gpgconf", "--kill", "gpg-agent"])


@contextlib.contextmanager
def serve(directory):
    """Serves the directory over HTTP on loopback, and yields the URL."""
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=directory)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
