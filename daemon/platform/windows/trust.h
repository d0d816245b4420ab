/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whether the certificate of a server can be trusted, and explains why not.
 */
#pragma once

#include "daemon/platform/windows/crypt32.h"

/* Checks that the certificate is for `host`, a DNS name or an IP address without brackets, by the
 * rules of RFC 6125 as libcurl applies them. CODE_DENIED: it is not. Does not block. */
enum code trust_check_name(struct crypt32 *lib, const CERT_CONTEXT *certificate, const char *host,
                           struct error *error);

/* Checks that the certificate is valid now, is meant for a server, and leads to one of the
 * `authorities`, or if that is NULL to a root that the computer trusts. CODE_DENIED: it does not.
 * Without `authorities`, this can block while Windows downloads a root that it lacks. */
enum code trust_check_chain(const struct crypt32 *lib, const CERT_CONTEXT *certificate,
                            HCERTSTORE authorities, struct error *error);
