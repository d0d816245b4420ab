/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The system's own client for dynamic DNS updates, if it has one, which signs with the daemon's
 * account. Calls block until the server answers or the system gives up.
 */
#pragma once

#include "config/config.h"
#include "proto/base/error.h"

enum {
	/* More records than any target has; a name with more is in the wrong state. */
	DNS_RECORDS_MAX = 8,
	DNS_RECORD_BYTES = 8 + CONFIG_HOST_BYTES, /* "CNAME " and a name */
};

/* The records of a name, without duplicates: "A 10.0.0.100", "AAAA 2001:db8::100" or "CNAME
 * alpha.example.org". */
struct dns_records {
	unsigned count; /* how many records exist; only the first DNS_RECORDS_MAX are stored */
	char records[DNS_RECORDS_MAX][DNS_RECORD_BYTES];
};

/* A DNS name and its server, which has an IPv4 address and the usual port. */
struct dns_place {
	const char *record; /* borrowed */
	struct address server;
};

/* Returns false if this system has no DNS update client; the other dns_client functions then return
 * CODE_UNSUPPORTED. */
bool dns_client_exists(void);

/* Queries the server itself for the name's records, never a cache. Returns CODE_INVALID if the
 * server refuses, and CODE_SYSTEM if it does not reply. */
enum code dns_client_ask(const struct dns_place *place, struct dns_records *found,
                         struct error *error);

/* Removes the records of `before` that are not `wanted`, and adds the wanted records. CODE_OK means
 * that the server accepted the update, not that it has applied it. */
enum code dns_client_replace(const struct dns_place *place, const struct dns_records *before,
                             const struct dns_records *wanted, struct span ttl,
                             struct error *error);
