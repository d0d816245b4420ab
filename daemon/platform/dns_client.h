/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The system's own client for dynamic DNS updates, if it has one, which signs with the daemon's
 * account. Calls block until the server answers or the system gives up.
 */
#pragma once

#include <stdbool.h>

#include "config/config.h"
#include "proto/base/error.h"

enum {
	/* More than any target has; a name with more is not as it should be. */
	DNS_RECORDS_MAX = 8,
	DNS_RECORD_BYTES = 8 + CONFIG_HOST_BYTES, /* "CNAME " and a name */
};

/* "A 10.0.0.100", "AAAA 2001:db8::100" or "CNAME alpha.example.org", each once. */
struct dns_records {
	unsigned count; /* of those that there are; the first DNS_RECORDS_MAX are here */
	char records[DNS_RECORDS_MAX][DNS_RECORD_BYTES];
};

/* A name on a server, which has an IPv4 address and the usual port. */
struct dns_place {
	const char *record; /* borrowed */
	struct address server;
};

/* False: the functions below answer CODE_UNSUPPORTED. */
bool dns_client_exists(void);

/* Asks the server itself, never a cache. CODE_INVALID: it refuses. CODE_SYSTEM: no answer. */
enum code dns_client_ask(const struct dns_place *place, struct dns_records *found,
                         struct error *error);

/* Removes those of `before` that are not `wanted`, and adds the wanted ones. CODE_OK: the server
 * accepted that, which does not mean that it has done it. */
enum code dns_client_replace(const struct dns_place *place, const struct dns_records *before,
                             const struct dns_records *wanted, struct span ttl,
                             struct error *error);
