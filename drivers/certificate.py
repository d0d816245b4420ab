# SPDX-License-Identifier: Apache-2.0
"""Creates X.509 certificates (RFC 5280) for servers that have none.

The cryptography comes from the libcrypto that Python itself uses. The openssl program is avoided:
it may be missing, and it dates a certificate by the clock, so that a node with an earlier clock
would refuse the certificate.
"""

import _hashlib
import binascii
import ctypes
from ctypes import byref, c_char_p, c_long, c_size_t, c_void_p

from driver import Failure

#: DER tags.
INTEGER, BIT_STRING, OCTET_STRING, OID, UTF8_STRING = 0x02, 0x03, 0x04, 0x06, 0x0C
UTC_TIME, GENERALIZED_TIME, SEQUENCE, SET, VERSION, EXTENSIONS = 0x17, 0x18, 0x30, 0x31, 0xA0, 0xA3
BOOLEAN, DNS_NAME, IP_ADDRESS = 0x01, 0x82, 0x87
#: Object identifiers, as DER contents in hexadecimal.
COMMON_NAME, ALTERNATIVE_NAMES, BASIC_CONSTRAINTS, ED25519 = "550403", "551d11", "551d13", "2b6570"
EC_PUBLIC_KEY, P_256, ECDSA_WITH_SHA256 = "2a8648ce3d0201", "2a8648ce3d030107", "2a8648ce3d040302"
#: Large enough for a public key or a signature of either algorithm.
BUFFER_BYTES = 512


def der(tag: int, *parts: bytes) -> bytes:
    content = b"".join(parts)
    length = len(content).to_bytes(1 if len(content) < 256 else 2, "big")
    return bytes([tag] if len(content) < 128 else [tag, 128 + len(length)]) + length + content


def oid(content: str) -> bytes:
    return der(OID, bytes.fromhex(content))


def pem(label: str, data: bytes) -> str:
    lines = b"".join(binascii.b2a_base64(data[at : at + 48]) for at in range(0, len(data), 48))
    return f"-----BEGIN {label}-----\n{lines.decode()}-----END {label}-----\n"


class Key:
    """A private key in libcrypto. Its memory is not freed before the process exits."""

    def __init__(self, algorithm: bytes, private: bytes) -> None:
        self.library = ctypes.CDLL(getattr(_hashlib, "__file__", None))
        self.pkcs8 = der(SEQUENCE, der(INTEGER, b"\0"), algorithm, der(OCTET_STRING, private))
        self.handle = self._new(
            "d2i_AutoPrivateKey", None, byref(c_char_p(self.pkcs8)), c_long(len(self.pkcs8))
        )

    def _call(
        self, name: str, *arguments: object, returns: "type[ctypes.c_int | c_void_p]" = ctypes.c_int
    ) -> int:
        function = self.library[name]
        function.restype = returns
        if (result := function(*arguments) or 0) <= 0:
            raise Failure(f"cannot make a certificate: {name} of libcrypto has failed")
        return result

    def _new(self, name: str, *arguments: object) -> c_void_p:
        return c_void_p(self._call(name, *arguments, returns=c_void_p))

    def public(self) -> bytes:
        buffer = ctypes.create_string_buffer(BUFFER_BYTES)
        length = self._call("i2d_PUBKEY", self.handle, byref(ctypes.cast(buffer, c_void_p)))
        return buffer.raw[:length]

    def sign(self, message: bytes, digest: "str | None") -> bytes:
        buffer, length = ctypes.create_string_buffer(BUFFER_BYTES), c_size_t(BUFFER_BYTES)
        context = self._new("EVP_MD_CTX_new")
        self._call(
            "EVP_DigestSignInit", context, None, digest and self._new(digest), None, self.handle
        )
        self._call(
            "EVP_DigestSign", context, buffer, byref(length), message, c_size_t(len(message))
        )
        return buffer.raw[: length.value]


def name(common: bytes) -> bytes:
    return der(SEQUENCE, der(SET, der(SEQUENCE, oid(COMMON_NAME), der(UTF8_STRING, common))))


def extension(identifier: str, *content: bytes) -> bytes:
    return der(SEQUENCE, oid(identifier), der(OCTET_STRING, der(SEQUENCE, *content)))


def body(key: Key, algorithm: bytes, issuer: bytes, subject: bytes, *extensions: bytes) -> bytes:
    """Returns the signed part of a certificate, with a validity from 1970 to 9999."""
    validity = der(
        SEQUENCE, der(UTC_TIME, b"700101000000Z"), der(GENERALIZED_TIME, b"99991231235959Z")
    )
    return der(
        SEQUENCE,
        der(VERSION, der(INTEGER, b"\2")),
        der(INTEGER, b"\1" if issuer == subject else b"\2"),
        algorithm,
        name(issuer),
        validity,
        name(subject),
        key.public(),
        der(EXTENSIONS, der(SEQUENCE, *extensions)),
    )


def signed(content: bytes, key: Key, algorithm: bytes, digest: "str | None") -> str:
    signature = der(BIT_STRING, b"\0", key.sign(content, digest))
    return pem("CERTIFICATE", der(SEQUENCE, content, algorithm, signature))


def self_signed(key: Key, algorithm: bytes, digest: "str | None") -> str:
    """Returns the key and a self-signed certificate, as the text of one PEM file."""
    content = body(key, algorithm, b"failoverd", b"failoverd", extension(BASIC_CONSTRAINTS))
    return signed(content, key, algorithm, digest) + pem("PRIVATE KEY", key.pkcs8)


def ed25519(private: bytes) -> str:
    """Returns a PEM file for a 32-byte key. The same key always gives the same certificate."""
    algorithm = der(SEQUENCE, oid(ED25519))
    return self_signed(Key(algorithm, der(OCTET_STRING, private)), algorithm, None)


def ecdsa_key(private: bytes) -> Key:
    return Key(
        der(SEQUENCE, oid(EC_PUBLIC_KEY), oid(P_256)),
        der(SEQUENCE, der(INTEGER, b"\1"), der(OCTET_STRING, private)),
    )


def ecdsa(private: bytes) -> str:
    """Returns a PEM file for a 32-byte key. Unlike Ed25519, ECDSA allows channel binding."""
    return self_signed(ecdsa_key(private), der(SEQUENCE, oid(ECDSA_WITH_SHA256)), "EVP_sha256")


def alternative_name(address: str) -> bytes:
    import ipaddress

    try:
        return der(IP_ADDRESS, ipaddress.ip_address(address).packed)
    except ValueError:
        return der(DNS_NAME, address.encode())


def issue(authority_private: bytes, private: bytes, addresses: list[str]) -> tuple[str, str]:
    """Returns two PEM files for clients that insist on checking the address: a CA certificate, and
    a key with the certificate chain that this CA has issued for `addresses`."""
    signer, key = ecdsa_key(authority_private), ecdsa_key(private)
    algorithm, issuer = der(SEQUENCE, oid(ECDSA_WITH_SHA256)), b"failoverd authority"
    may_issue = extension(BASIC_CONSTRAINTS, der(BOOLEAN, b"\xff"))
    names = extension(ALTERNATIVE_NAMES, *map(alternative_name, addresses))
    authority, issued = (
        signed(content, signer, algorithm, "EVP_sha256")
        for content in (
            body(signer, algorithm, issuer, issuer, may_issue),
            body(key, algorithm, issuer, b"failoverd", extension(BASIC_CONSTRAINTS), names),
        )
    )
    return authority, issued + authority + pem("PRIVATE KEY", key.pkcs8)
