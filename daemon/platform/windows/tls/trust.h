/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whether a server's certificate can be trusted, and explains why not.
 */
#pragma once

#include "daemon/platform/windows/tls/crypt32.h"

/* Checks that the certificate is for `host`, a DNS name or an IP address without brackets, by the
 * rules of RFC 6125 as libcurl applies them. Returns CODE_DENIED on a mismatch. Does not block. */
enum code trust_check_name(struct crypt32 *lib, const CERT_CONTEXT *certificate, const char *host,
                           struct error *error);

/* Checks that the certificate is valid now, is meant for a server, and chains to one of the
 * `authorities`; otherwise returns CODE_DENIED. If `authorities` is NULL, the computer's trusted
 * roots are used, and the call can block while Windows downloads a missing root. */
enum code trust_check_chain(const struct crypt32 *lib, const CERT_CONTEXT *certificate,
                            HCERTSTORE authorities, struct error *error);
