/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The client of HTTP and TLS: libcurl, or WinHTTP and Schannel. The libraries are loaded on first
 * use, and every call blocks, so never call this in a process that renews leases.
 *
 * Requests are sequential, on persistent connections. They use no proxy, follow no redirect, keep
 * no cookie, and send no credentials but those in the settings and the request. Revocation lists
 * are not consulted.
 *
 * CODE_UNSUPPORTED always means that this process cannot ask, which says nothing about the server.
 * On Windows that includes TLS under a token with restricting SIDs, which Schannel refuses.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { HTTP_HEADERS_MAX = 6, HTTP_TAG_BYTES = 128 };

/* The texts are borrowed until http_close. They are paths of PEM files; NULL or "": none. */
struct http_settings {
	/* For each request, from the look-up of the name to the end of the answer; 0: no limit. */
	struct span limit;
	bool accepts_any_server; /* the certificate of the server is not verified */
	const char *ca;          /* trusted in place of the authorities that the host trusts */
	const char *certificate, *private_key; /* of this client */
};

struct http_request {
	const char *method, *url;
	const char *headers[HTTP_HEADERS_MAX]; /* "Name: value", up to the first NULL */
	const char *body;                      /* NULL: none */
	size_t length;
};

struct http_response {
	/* Set by the caller. `take` gets the body piece by piece, on the caller's thread. It
	 * returns false when it has had enough, which ends the request without an error. */
	bool (*take)(void *context, const char *bytes, size_t length);
	void *context;
	/* Set by http_ask. */
	unsigned status;
	char tag[HTTP_TAG_BYTES]; /* the ETag with its quotes; "": none, or it is too long */
};

struct http;

/* The caller closes *http after CODE_OK. Contacts no server. */
enum code http_open(struct http **http, const struct http_settings *settings, struct error *error);
void http_close(struct http *http); /* accepts NULL */

/* CODE_OK: there is an answer, of any status. After any other code, such as CODE_TIMEOUT, the
 * server may have executed the request, or may still do so. A request is sent again if a connection
 * that was kept from an earlier request turns out to be closed. */
enum code http_ask(struct http *http, const struct http_request *request,
                   struct http_response *response, struct error *error);

/* When a certificate is valid, in seconds since 1970. */
struct validity {
	int64_t begin_s, end_s;
};

/* Makes a TLS handshake with a server of any protocol, without a time limit, and reads the dates of
 * its certificate. Who signed it is not checked. `host` has no brackets. Unless `name` is NULL, the
 * server is asked for the certificate of that name, and it is an error if it presents another. */
enum code tls_read_validity(const char *host, uint16_t port, const char *name,
                            struct validity *validity, struct error *error);
