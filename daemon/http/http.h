/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sequential HTTP requests on persistent connections. Server certificates are verified. Each
 * request blocks for a limited time.
 */
#pragma once

#include <stddef.h>

#include "daemon/http/tag.h"
#include "proto/base/clock.h"
#include "proto/base/error.h"

enum {
	HTTP_BODY_BYTES = 64 * 1024, /* of an answer with its zero; a longer one is refused */
	HTTP_HEADERS_MAX = 4,
};

/* All borrowed until http_close. Files are in PEM form; "": none. */
struct http_settings {
	struct span limit; /* for each request, with its answer */
	const char *ca;    /* trusted in place of those that the host trusts */
	const char *certificate, *private_key;
	/* Signs requests as CURLOPT_AWS_SIGV4(3) describes. NULL: does not. */
	const char *signature, *access_key, *secret;
};

struct http_request {
	const char *method, *url;
	const char *headers[HTTP_HEADERS_MAX]; /* "Name: value", NULL-terminated */
	const char *body;                      /* NULL: none */
	size_t length;
};

struct http_answer {
	unsigned status;
	char tag[HTTP_TAG_BYTES]; /* ETag with its quotes; "": none, or it is too long */
	size_t length;
	char body[HTTP_BODY_BYTES]; /* a zero follows it */
};

struct http;

/* CODE_UNSUPPORTED: this host cannot do it. */
enum code http_open(struct http **http, const struct http_settings *settings, struct error *error);
void http_close(struct http *http); /* accepts NULL */

/* CODE_OK: there is an answer, of any status. Otherwise the server may have executed the request,
 * or may still do so. */
enum code http_ask(struct http *http, const struct http_request *request,
                   struct http_answer *answer, struct error *error);
