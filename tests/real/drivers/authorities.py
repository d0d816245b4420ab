# SPDX-License-Identifier: Apache-2.0
"""Certificates as an administrator would have them."""

import subprocess


def issue(file, authority=None):
    """Writes a key and its certificate to the file. Without an authority it is one itself."""
    subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "ec",
            "-pkeyopt",
            "group:P-256",
            "-nodes",
            "-subj",
            f"/CN={file.name}",
            "-keyout",
            file,
            "-out",
            file,
            *(["-CA", authority] if authority else []),
        ],
        check=True,
        capture_output=True,
    )
    return file
