/* SPDX-License-Identifier: Apache-2.0 */
/*
 * X.509 certificates (RFC 5280) and private keys in DER, parsed by the system's library. The
 * library is loaded on first use, so never call this in a process that renews leases. No chain or
 * signature of a certificate is verified.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/error.h"

/* The parts of a certificate. Every system yields the same bytes for a part. */
enum certificate_part {
	CERTIFICATE_SUBJECT,    /* the subject's Name, with tag and length */
	CERTIFICATE_ISSUER,     /* the issuer's Name, with tag and length */
	CERTIFICATE_PUBLIC_KEY, /* the bits of subjectPublicKey */
	CERTIFICATE_ALT_NAME,   /* one GeneralName of subjectAltName, with tag and length */
	CERTIFICATE_PARTS,
};

struct der {
	const uint8_t *bytes;
	size_t length;
};

/* Calls `visit` with each part of the certificate, whose bytes are valid during that call, and sets
 * *ends_ms to notAfter, in milliseconds since 1970. Returns CODE_INVALID, without a text, if the
 * bytes are not a certificate, and CODE_UNSUPPORTED if the library is missing. */
enum code platform_certificate_read(struct der certificate,
                                    void (*visit)(void *context, enum certificate_part part,
                                                  struct der bytes),
                                    void *context, int64_t *ends_ms, struct error *error);

/* Checks that an unencrypted private key (PKCS #8, PKCS #1 or SEC 1) belongs to the certificate.
 * Returns CODE_DENIED if it does not and CODE_INVALID if it is not a key, both without a text.
 * Returns CODE_UNSUPPORTED if the library is missing, or lacks the algorithm. */
enum code platform_certificate_check_key(struct der certificate, struct der key,
                                         struct error *error);

/* Copies a certificate from one of the computer's stores. `place` is "STORE\NAME", where NAME is a
 * thumbprint, or any common or alternative name; of several matches, the certificate that expires
 * last is used. Returns CODE_NOT_FOUND if none matches, and CODE_UNSUPPORTED if this is not
 * Windows. */
enum code platform_certificate_find(const char *place, uint8_t *bytes, size_t size, size_t *length,
                                    struct error *error);
