/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The private key of a certificate. `file` is the DER of an unencrypted key, in the form of PKCS
 * #8, PKCS #1 or SEC 1. The data that both functions decode stays allocated until crypt32_release.
 */
#pragma once

#include "daemon/platform/windows/tls/crypt32.h"

/* Checks that the key belongs to the certificate. Returns the same codes as
 * platform_certificate_check_key. */
enum code private_key_check(struct crypt32 *lib, const CERT_CONTEXT *certificate, struct der file,
                            struct error *error);

/* Stores the key where Schannel can use it, and records the location in the certificate. Returns
 * CODE_INVALID, without an error text, if `file` is not a key. Blocks on the disk. */
enum code private_key_attach(struct crypt32 *lib, const CERT_CONTEXT *certificate, struct der file,
                             struct error *error);
