#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Made the throw-away certificates and keys of test_certificate.c, in the current directory.

They are kept in the tree, so that every system is tested against the same digests.
"""

import datetime
import pathlib

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

SIGNER = ec.generate_private_key(ec.SECP256R1())
MAKERS = {
    "rsa": lambda: rsa.generate_private_key(65537, 2048),
    "p256": lambda: ec.generate_private_key(ec.SECP256R1()),
    "ed25519": ed25519.Ed25519PrivateKey.generate,
}


def certify(file, key, issuer="ca", subject="app", names="ab", end="2049-12-31T23:59:59"):
    made = x509.CertificateBuilder(
        x509.Name.from_rfc4514_string(f"CN={issuer}"),
        x509.Name.from_rfc4514_string(f"CN={subject}"),
        key.public_key(),
        7,
        datetime.datetime(1970, 1, 1),
        datetime.datetime.fromisoformat(end),
    )
    if names:
        made = made.add_extension(x509.SubjectAlternativeName(map(x509.DNSName, names)), False)
    pathlib.Path(file + ".der").write_bytes(
        made.sign(SIGNER, hashes.SHA256()).public_bytes(serialization.Encoding.DER)
    )


def der(key, form="PKCS8"):
    return key.private_bytes(
        serialization.Encoding.DER, serialization.PrivateFormat[form], serialization.NoEncryption()
    )


def main():
    keys = {kind: make() for kind, make in MAKERS.items()}
    for kind, key in keys.items():
        certify(kind, key)
        pathlib.Path(kind + ".key").write_bytes(der(key))
        pathlib.Path(kind + "-other.key").write_bytes(der(MAKERS[kind]()))
    key = keys["p256"]
    for kind in "rsa", "p256":
        pathlib.Path(kind + "-traditional.key").write_bytes(der(keys[kind], "TraditionalOpenSSL"))
    # The scalar of another key beside the right public key.
    scalars = [one.private_numbers().private_value.to_bytes(32, "big") for one in (key, SIGNER)]
    pathlib.Path("p256-forged.key").write_bytes(der(key).replace(*scalars))
    certify("issuer", key, issuer="other")
    certify("subject", key, subject="other")
    certify("fewer-names", key, names="a")
    certify("reordered", key, names="ba")
    certify("1970", key, names="", end="1970-01-01T00:00:01")
    certify("2050", key, names="", end="2050-01-01T00:00:00")


if __name__ == "__main__":
    main()
