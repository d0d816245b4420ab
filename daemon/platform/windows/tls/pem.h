/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Loads certificates and private keys from PEM files into the forms that Windows uses for TLS. Both
 * functions block on the disk, and their errors name the file.
 */
#pragma once

#include "daemon/platform/windows/tls/crypt32.h"

/* Creates an in-memory store with all certificates of the file, which must have at least one. The
 * caller closes *store after CODE_OK. */
enum code pem_load_certificates(struct crypt32 *lib, const char *path, HCERTSTORE *store,
                                struct error *error);

/* Loads the first certificate in `path`, and attaches the unencrypted RSA or ECDSA key in
 * `key_path`, which may be the same file. The caller frees *client after CODE_OK. A copy of the key
 * stays in this account's key store. */
enum code pem_load_client(struct crypt32 *lib, const char *path, const char *key_path,
                          const CERT_CONTEXT **client, struct error *error);
