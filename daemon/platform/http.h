/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The HTTP and TLS client: libcurl, or WinHTTP and Schannel. The libraries are loaded on first use,
 * and every call blocks, so never call this in a process that renews leases.
 *
 * Requests are sequential, on persistent connections. They use no proxy, follow no redirect, keep
 * no cookie, and send no credentials but those in the settings and the request. Revocation lists
 * are not consulted.
 *
 * CODE_UNSUPPORTED always means that this process cannot send requests, which says nothing about
 * the server. On Windows that includes TLS under a token with restricting SIDs, which Schannel
 * refuses.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"

enum { HTTP_HEADERS_MAX = 6, HTTP_TAG_BYTES = 128 };

/* The strings are paths of PEM files, borrowed until http_close; NULL or empty means none. */
struct http_settings {
	/* The time limit for each request, from name resolution to the end of the response; 0 means
	 * no limit. */
	struct span limit;
	bool accepts_any_server; /* the server's certificate is not verified */
	const char *ca;          /* the certificate authorities to trust instead of the host's */
	const char *certificate, *private_key; /* the client certificate and its key */
};

struct http_request {
	const char *method, *url;
	const char *headers[HTTP_HEADERS_MAX]; /* "Name: value", up to the first NULL */
	const char *body;                      /* NULL if the request has no body */
	size_t length;
};

struct http_response {
	/* Set by the caller. `take` receives the response body piece by piece, on the caller's
	 * thread. It returns false when it has had enough, which ends the request without an
	 * error. */
	bool (*take)(void *context, const char *bytes, size_t length);
	void *context;
	/* The HTTP status code, set by http_ask. */
	unsigned status;
	char tag[HTTP_TAG_BYTES]; /* the ETag with its quotes; empty if missing or too long */
};

struct http;

/* Creates an HTTP client without contacting a server. After CODE_OK, the caller must close
 * *http. */
enum code http_open(struct http **http, const struct http_settings *settings, struct error *error);
void http_close(struct http *http); /* accepts NULL */

/* Sends a request. Returns CODE_OK if there is a response, of any status. After any other code,
 * such as CODE_TIMEOUT, the server may have executed the request, or may still do so. A request is
 * sent again if a connection that was kept from an earlier request turns out to be closed. */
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
