/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The first certificate of a file, and whether a private key belongs to it. Verifies no signature.
 * Knows no files.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum { CERTIFICATE_BYTES = 64 * 1024 /* of a file; a chain of a dozen has room */ };

/* Parts in DER, without their tag and length. */
struct certificate {
	int64_t ends_ms; /* since 1970 */
	struct reader whole;
	struct reader issuer, subject, public_key;
	struct reader names; /* subjectAltName, one element for each; empty: there are none */
};

/* `text` is PEM (RFC 7468) or DER. It is decoded in place, and the parts point into it.
 * CODE_INVALID: there is no certificate in it. */
enum code certificate_read(uint8_t *text, size_t length, struct certificate *certificate,
                           struct error *error);
/* The next element of a part, with its tag and length; empty: there are no more. */
struct reader certificate_next(struct reader *part);

/* Whether the private key in `text` (PEM or DER, decoded in place) belongs to the certificate.
 * CODE_INVALID: it does not, there is none, or it cannot be compared; the text says what to do. */
enum code certificate_check_key(const struct certificate *certificate, uint8_t *text, size_t length,
                                struct error *error);
