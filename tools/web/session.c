/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Compares the secrets of the local console, in constant time, and the headers that say where a
 * request comes from (https://www.w3.org/TR/fetch-metadata/).
 */
#include "tools/web/session.h"

#include <sodium.h>
#include <string.h>
#include <strings.h>

#include "config/address.h"

/* Returns the text after the prefix, or NULL if the text is missing or begins differently. */
static const char *behind(const char *prefix, const char *text)
{
	const size_t length = strlen(prefix);

	return text != NULL && strncasecmp(text, prefix, length) == 0 ? text + length : NULL;
}

static bool bears(const char *authorization, const char secret[SESSION_SECRET_BYTES])
{
	const char *given = behind("Bearer ", authorization);

	return given != NULL && strlen(given) == SESSION_SECRET_BYTES - 1 &&
	       sodium_memcmp(given, secret, SESSION_SECRET_BYTES) == 0;
}

struct span session_limit(const struct console_session *session)
{
	const struct span token = span_ms(SESSION_TOKEN_MS);

	return session->is_open || session->idle.ns < token.ns ? session->idle : token;
}

bool session_is_over(const struct console_session *session, struct instant now)
{
	return !instant_before(now, instant_plus(session->used, session_limit(session)));
}

bool session_open(struct console_session *session, const char *authorization, struct instant now)
{
	if (session->is_open || session_is_over(session, now) ||
	    !bears(authorization, session->token))
		return false;
	session->is_open = true;
	session->used = now;
	return true;
}

bool session_admits(const struct console_session *session, const char *authorization,
                    struct instant now)
{
	return session->is_open && !session_is_over(session, now) &&
	       bears(authorization, session->secret);
}

bool session_is_local(const char *host)
{
	const char *rest = behind("localhost", host);
	struct address address;

	if (rest != NULL)
		return rest[0] == '\0' || rest[0] == ':';
	return host != NULL && address_read_authority(host, &address) &&
	       address_is_loopback(&address);
}

/* "same-site" is refused, because it includes other ports of this host, which may belong to another
 * user. */
bool session_is_foreign(const char *host, const char *origin, const char *site)
{
	const char *authority = behind("http://", origin);

	if (origin != NULL && (authority == NULL || strcasecmp(authority, host) != 0))
		return true;
	return site != NULL && strcmp(site, "same-origin") != 0 && strcmp(site, "none") != 0;
}
