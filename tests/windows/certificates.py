#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A certificate in a store is found by each of its names, and of several the renewed one counts.

usage: certificates.py FAILOVERD
"""

import contextlib
import sys
import tempfile

from service import run

from lab import tls

#: As the setup of SSIS Scale Out makes it: the computer, its address, and a name that was added.
MASTER = "/CN=node1/CN=10.0.0.11/CN=ssis.example.org"
LONG = ".".join(["a" * 60] * 3)
ALTERNATIVES = f"DNS:App.example.org, DNS:*.web.example.org, IP:fd00::1, DNS:{LONG}, email:m@il"


def main(program):
    def digest(place, expected=0):
        return run(program, "internal", "certificate", place, "0", expected=expected)

    def add(name, **wishes):
        """Returns the digest that the certificate has as a file."""
        path = authority.issue(name, **wishes)
        der = tls.der_of(path)
        run(*tls.store_command(der, "Root"))
        stack.callback(run, "reg", "delete", tls.store_key(der, "Root"), "/f")
        return digest(f"Z:{path}")

    def find(name, expected=0):
        return digest(rf"Cert:\LocalMachine\Root\{name}", expected)

    with tempfile.TemporaryDirectory() as place, contextlib.ExitStack() as stack:
        authority = tls.Authority(place)
        master, web = add("master", subject=MASTER), add("web", names=ALTERNATIVES)
        for name in "NODE1", "10.0.0.11", "ssis.example.org":
            assert find(name) == master, name
        for name in "web", "app.example.org", "*.web.example.org", "fd00::1", LONG:
            assert find(name) == web, name
        for name in "example.org", "authority", "m@il":
            assert "no certificate in the store" in find(name, expected=3), name

        expired = add("expired", subject="/CN=worker", days=-1)
        assert find("worker") == expired
        renewed = add("renewed", names="DNS:worker", days=90)
        add("shorter", subject="/CN=worker", days=60)
        assert find("worker") == renewed


if __name__ == "__main__":
    main(*sys.argv[1:])
