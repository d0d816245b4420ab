/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Signs a request to an object store, as Amazon's "Authenticating Requests: Using the Authorization
 * Header (AWS Signature Version 4)" describes. Pure.
 */
#pragma once

#include <stdint.h>

#include "daemon/platform/http.h"

enum { S3_SIGNED_HEADERS = 4, S3_HEADER_BYTES = 768 };

struct s3_signer {
	const char *access_key, *secret, *region;
};

/* The headers of a signature, each as "Name: value". The request has to carry them all. */
struct s3_signature {
	char headers[S3_SIGNED_HEADERS][S3_HEADER_BYTES];
};

/* Signs the method, the URL and the body of the request, at `now_ms` since 1970. The URL is one
 * that the configuration accepts, with a path: it has neither a query nor a percent sign. */
void s3_sign(const struct s3_signer *signer, const struct http_request *request, int64_t now_ms,
             struct s3_signature *signature);
