/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sets of DNS records, and their text forms for dig(1) and nsupdate(1). Does no I/O.
 */
#pragma once

#include <stddef.h>

#include "config/config.h"
#include "daemon/platform/dns_client.h"

enum {
	DNS_REASON_BYTES = 96,
	DNS_TEXT_BYTES = 320,
};

struct dns_answer {
	unsigned answers;      /* the number of responses received, over all queries */
	bool is_authoritative; /* every response was authoritative */
	/* the error status, such as "REFUSED" or "SERVFAIL"; "" if none */
	char refusal[DNS_REASON_BYTES];
	/* the key error as nsupdate words it, such as "NOTAUTH(BADSIG)"; "" if none */
	char bad_key[DNS_REASON_BYTES];
	char silence[DNS_REASON_BYTES]; /* why no answer came, such as "timed out"; "" if unknown */
	struct dns_records records;
};

/* Parses `text`, the NUL-terminated output of dig with +noall +comments +answer +additional.
 * Records of other names and of other types are skipped. */
void dns_answer_read(const char *text, const char *name, struct dns_answer *answer);
/* Fills in the records that the name should have. `target` is the configured list of addresses, or
 * a host name for an alias. */
void dns_records_wanted(const char *target, struct dns_records *records);
bool dns_records_equal(const struct dns_records *one, const struct dns_records *other);
/* Formats the records as "A 10.0.0.100, AAAA 2001:db8::100", or "nothing". Records that do not fit
 * are omitted. */
void dns_records_text(const struct dns_records *records, char out[DNS_TEXT_BYTES]);

/* --- nsupdate */

enum { DNS_UPDATE_BYTES = 3072, DNS_WHY_BYTES = DNS_REASON_BYTES + 64 };

/* Writes the nsupdate input that replaces the name's records. All changes go into one update,
 * because a server silently ignores an address that is added beside an alias. `ttl` is sent in
 * whole seconds; `port` is the server's port. */
void dns_update_write(const char *name, const struct dns_records *wanted, struct span ttl,
                      const struct address *server, uint16_t port, char out[DNS_UPDATE_BYTES]);
/* Explains from nsupdate's whole output why an update had no effect, with a remedy where one is
 * known. nsupdate prints nothing when the server accepted the update, which does not mean that the
 * server has applied it. */
void dns_update_explain(const char *output, char why[DNS_WHY_BYTES]);
