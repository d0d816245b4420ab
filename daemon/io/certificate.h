/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The first certificate of a file in PEM (RFC 7468) or DER, or one in a store of Windows: its
 * digest and expiry, and whether a private key belongs to it. These functions block on the disk and
 * load a large library, so the daemon calls them only in child processes.
 */
#pragma once

#include <stdint.h>

#include "proto/base/error.h"

enum {
	CERTIFICATE_BYTES = 64 * 1024, /* the size limit for a file; a chain of a dozen fits */
	CERTIFICATE_DIGEST_BYTES = 32,
	CERTIFICATE_EXIT_MISSING = 3, /* an exit code of `failoverd internal certificate` */
};

struct certificate {
	/* the certificate's digest, equal on every system */
	uint8_t digest[CERTIFICATE_DIGEST_BYTES];
	int64_t ends_ms; /* the expiry time, in milliseconds since 1970 */
};

/* Reads the digest and expiry of a certificate. `compare` has a bit for each enum match_part that
 * is digested; 0 means the fingerprint. Returns CODE_INVALID if the file holds no certificate, and
 * CODE_UNSUPPORTED if the library is missing. */
enum code certificate_read(const char *path, uint8_t compare, struct certificate *certificate,
                           struct error *error);
/* Checks that the private key belongs to the certificate. Both may be in the same file. */
enum code certificate_check_key(const char *path, const char *key_path, struct error *error);
