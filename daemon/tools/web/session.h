/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Who may use the local console, and for how long. The token in its address is exchanged once for a
 * secret that appears in no address. That secret travels in a header, because a browser would send
 * a cookie to every port of the host, also to another user's. No I/O happens here.
 */
#pragma once

#include <stdbool.h>

#include "proto/base/clock.h"

enum {
	SESSION_SECRET_BYTES = 64 + 1,    /* 256 bits in hexadecimal */
	SESSION_TOKEN_MS = 5 * 60 * 1000, /* enough to set up a tunnel */
};

/* The caller fills in all but `is_open`. */
struct console_session {
	char token[SESSION_SECRET_BYTES], secret[SESSION_SECRET_BYTES];
	struct span idle;
	struct instant used; /* last; at first, when the console began */
	bool is_open;        /* the token is spent */
};

/* `authorization` is the value of that header, or NULL, here and below. A wrong token changes
 * nothing, so nobody can spend the token without knowing it. */
bool session_open(struct console_session *session, const char *authorization, struct instant now);
bool session_admits(const struct console_session *session, const char *authorization,
                    struct instant now);

/* How long it lasts after `used`. */
struct span session_limit(const struct console_session *session);
bool session_is_over(const struct console_session *session, struct instant now);

/* Whether a Host header names loopback. Any port will do: that of a tunnel may differ. */
bool session_is_local(const char *host);
/* Whether the headers Origin and Sec-Fetch-Site, each NULL if missing, show that a page of another
 * origin has made the request. */
bool session_is_foreign(const char *host, const char *origin, const char *site);
