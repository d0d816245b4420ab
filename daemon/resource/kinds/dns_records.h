/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Sets of DNS records, and their text forms for dig(1) and nsupdate(1). Pure.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/config.h"
#include "daemon/platform/dns_client.h"

enum {
	DNS_REASON_BYTES = 96,
	DNS_TEXT_BYTES = 320,
};

struct dns_answer {
	unsigned answers;               /* that came, to how many questions ever */
	bool is_authoritative;          /* all of them */
	char refusal[DNS_REASON_BYTES]; /* "REFUSED", "SERVFAIL"; "": none */
	char bad_key[DNS_REASON_BYTES]; /* "NOTAUTH(BADSIG)", as nsupdate says it; "": none */
	char silence[DNS_REASON_BYTES]; /* why no answer came: "timed out"; "": unknown */
	struct dns_records records;
};

/* `text` is what dig prints with +noall +comments +answer +additional; it ends with a zero. Records
 * of other names and of other types are left out. */
void dns_answer_read(const char *text, const char *name, struct dns_answer *answer);
/* `target` as in struct config_resource. */
void dns_records_wanted(const char *target, struct dns_records *records);
bool dns_records_equal(const struct dns_records *one, const struct dns_records *other);
/* "A 10.0.0.100, AAAA 2001:db8::100", or "nothing". What does not fit is left out. */
void dns_records_text(const struct dns_records *records, char out[DNS_TEXT_BYTES]);

/* --- nsupdate */

enum { DNS_UPDATE_BYTES = 3072, DNS_WHY_BYTES = DNS_REASON_BYTES + 64 };

/* All in one update: an address beside an alias would be ignored without a word. `ttl` in whole
 * seconds. `port` of the server. */
void dns_update_write(const char *name, const struct dns_records *wanted, struct span ttl,
                      const struct address *server, uint16_t port, char out[DNS_UPDATE_BYTES]);
/* From its whole output; with a remedy where one is known. It prints nothing when the server
 * accepted the update, which does not mean that it has done it. */
void dns_update_explain(const char *output, char why[DNS_WHY_BYTES]);
