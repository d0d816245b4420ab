/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Who may use the local console, and for how long. The token in the console's URL is exchanged once
 * for a secret that appears in no URL. That secret travels in a header, because a browser would
 * send a cookie to every port of the host, including another user's. No I/O happens here.
 */
#pragma once

#include "proto/base/clock.h"

enum {
	SESSION_SECRET_BYTES = 64 + 1,    /* 256 bits in hexadecimal */
	SESSION_TOKEN_MS = 5 * 60 * 1000, /* the token's lifetime: enough to set up a tunnel */
};

/* The console's only session. The caller fills in all fields but `is_open`. */
struct console_session {
	char token[SESSION_SECRET_BYTES], secret[SESSION_SECRET_BYTES];
	struct span idle;
	struct instant used; /* the last use; initially, when the console started */
	bool is_open;        /* the token has been exchanged for the secret */
};

/* Exchanges the token for the session. Here and below, `authorization` is the value of the
 * Authorization header, or NULL. A wrong token changes nothing, so nobody can spend the token
 * without knowing it. */
bool session_open(struct console_session *session, const char *authorization, struct instant now);
bool session_admits(const struct console_session *session, const char *authorization,
                    struct instant now);

/* Returns how long the session, or the unspent token, stays valid after `used`. */
struct span session_limit(const struct console_session *session);
bool session_is_over(const struct console_session *session, struct instant now);

/* Returns whether a Host header names the loopback interface. Any port is accepted, since a
 * tunnel's port may differ. */
bool session_is_local(const char *host);
/* Whether the headers Origin and Sec-Fetch-Site, each NULL if missing, show that a page of another
 * origin has made the request. */
bool session_is_foreign(const char *host, const char *origin, const char *site);
