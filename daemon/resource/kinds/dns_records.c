/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Parses the output of dig(1), and writes the input of nsupdate(1). In dig's output, lines that
 * begin with a semicolon are comments, including the header with each answer's status. The others
 * are records as in RFC 1035, section 5.1.
 */
#include "daemon/resource/kinds/dns_records.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "config/address.h"
#include "config/dns.h"
#include "config/text.h"

enum { LINE_BYTES = 1024, FIELDS = 5 };

/* Copies the text after `label`, up to any character in `ends`. Returns false if the line lacks the
 * label. */
static bool find_value(const char *line, const char *label, const char *ends,
                       char out[DNS_REASON_BYTES])
{
	const char *at = strstr(line, label);
	if (at == NULL)
		return false;
	at += strlen(label);
	(void)snprintf(out, DNS_REASON_BYTES, "%.*s", (int)strcspn(at, ends), at);
	return true;
}

/* Takes the reason from a line such as "communications error to 10.0.0.53#53: timed out". */
static void read_silence(const char *line, struct dns_answer *answer)
{
	const char *at = strstr(line, "communications error to ");
	const char *why = at == NULL ? strstr(line, " failed: ") : strstr(at, ": ");
	if (why != NULL && answer->silence[0] == '\0')
		(void)find_value(why, ": ", "", answer->silence);
}

static void read_comment(const char *line, struct dns_answer *answer)
{
	char status[DNS_REASON_BYTES], flags[DNS_REASON_BYTES];
	if (find_value(line, "->>HEADER<<- ", "", flags) &&
	    find_value(line, " status: ", ",", status)) {
		answer->answers++;
		if (strcmp(status, "NOERROR") != 0 && strcmp(status, "NXDOMAIN") != 0)
			memcpy(answer->refusal, status, sizeof status);
	} else if (find_value(line, ";; flags:", ";", flags)) {
		answer->is_authoritative &= strstr(flags, " aa") != NULL;
	} else if (strstr(line, "Couldn't verify signature") != NULL) {
		(void)snprintf(answer->bad_key, sizeof answer->bad_key,
		               "the server's answer is not signed with the TSIG key");
	} else {
		read_silence(line, answer);
	}
}

static void add(struct dns_records *records, const char *type, const char *data)
{
	char record[DNS_RECORD_BYTES];
	(void)snprintf(record, sizeof record, "%s %s", type, data);
	for (unsigned i = 0; i < records->count && i < DNS_RECORDS_MAX; i++)
		if (strcmp(records->records[i], record) == 0)
			return;
	if (records->count < DNS_RECORDS_MAX)
		memcpy(records->records[records->count], record, sizeof record);
	records->count++;
}

/* Adds a record from an answer. Its data is normalized to the configuration's notation if possible,
 * and otherwise kept as it is. */
static void add_found(struct dns_records *records, const char *type, const char *data)
{
	struct address address;
	char text[CONFIG_HOST_BYTES];
	const bool is_name = strcmp(type, "CNAME") == 0;
	if (!is_name && strcmp(type, "A") != 0 && strcmp(type, "AAAA") != 0)
		return;
	if (!is_name && address_read(data, &address))
		address_format(&address, text);
	else if (!is_name || dns_host(data, text, NULL) != CODE_OK)
		(void)snprintf(text, sizeof text, "%s", data);
	add(records, type, text);
}

/* Looks for a key error in the part of a TSIG record after the algorithm, such as "1798539384 300 0
 * 4711 BADSIG 0". */
static void read_signature(const char *rest, struct dns_answer *answer)
{
	static const char *const errors[] = {" BADKEY ", " BADSIG ", " BADTIME "};
	for (size_t i = 0; i < sizeof errors / sizeof *errors; i++)
		if (strstr(rest, errors[i]) != NULL)
			(void)snprintf(answer->bad_key, sizeof answer->bad_key, "NOTAUTH(%.*s)",
			               (int)strlen(errors[i]) - 2, errors[i] + 1);
}

/* Parses a record line such as "db.example.org. 30 IN A 10.0.0.100". */
static void read_record(char *line, const char *name, struct dns_answer *answer)
{
	char *fields[FIELDS], owner[CONFIG_HOST_BYTES];
	for (int i = 0; i < FIELDS; i++) {
		line += strspn(line, " \t");
		if (*line == '\0')
			return;
		fields[i] = line;
		line += strcspn(line, " \t");
		if (*line != '\0')
			*line++ = '\0';
	}
	if (strcmp(fields[3], "TSIG") == 0)
		read_signature(line, answer);
	else if (dns_host(fields[0], owner, NULL) == CODE_OK && strcmp(owner, name) == 0)
		add_found(&answer->records, fields[3], fields[4]);
}

void dns_answer_read(const char *text, const char *name, struct dns_answer *answer)
{
	char line[LINE_BYTES];
	memset(answer, 0, sizeof *answer);
	answer->is_authoritative = true;
	while (*text != '\0') {
		const size_t length = strcspn(text, "\n");
		(void)snprintf(line, sizeof line, "%.*s", (int)length, text);
		if (line[0] == ';')
			read_comment(line, answer);
		else
			read_record(line, name, answer);
		text += length + (text[length] == '\n');
	}
}

void dns_records_wanted(const char *target, struct dns_records *records)
{
	char item[CONFIG_HOST_BYTES];
	struct address address;
	memset(records, 0, sizeof *records);
	while (*target != '\0') {
		const size_t length = strcspn(target, ",");
		(void)snprintf(item, sizeof item, "%.*s", (int)length, target);
		if (!address_read(item, &address))
			add(records, "CNAME", item);
		else
			add(records, address.family == ADDRESS_IPV6 ? "AAAA" : "A", item);
		target += length + (target[length] == ',');
	}
}

bool dns_records_equal(const struct dns_records *one, const struct dns_records *other)
{
	if (one->count != other->count || one->count > DNS_RECORDS_MAX)
		return false;
	for (unsigned i = 0; i < one->count; i++) {
		bool is_there = false;
		for (unsigned j = 0; j < other->count; j++)
			is_there |= strcmp(one->records[i], other->records[j]) == 0;
		if (!is_there)
			return false;
	}
	return true;
}

void dns_records_text(const struct dns_records *records, char out[DNS_TEXT_BYTES])
{
	(void)snprintf(out, DNS_TEXT_BYTES, "%s", records->count == 0 ? "nothing" : "");
	for (unsigned i = 0; i < records->count && i < DNS_RECORDS_MAX; i++)
		text_append_item(out, DNS_TEXT_BYTES, ", ", records->records[i]);
}

/* Asserts that the buffer holds the longest update (RFC 2136), which deletes the name's address and
 * alias records, and adds the wanted ones. */

static_assert((3 + DNS_TARGETS_MAX) * (CONFIG_HOST_BYTES + 32) + 2 * CONFIG_HOST_BYTES <
                  DNS_UPDATE_BYTES,
              "all lines fit");

void dns_update_write(const char *name, const struct dns_records *wanted, struct span ttl,
                      const struct address *server, uint16_t port, char out[DNS_UPDATE_BYTES])
{
	static const char *const types[] = {"A", "AAAA", "CNAME"};
	(void)snprintf(out, DNS_UPDATE_BYTES, "server %s %u\n", address_string(server).text, port);
	for (size_t i = 0; i < sizeof types / sizeof *types; i++)
		text_append(out, DNS_UPDATE_BYTES, "update delete %s. %s\n", name, types[i]);
	for (unsigned i = 0; i < wanted->count; i++)
		text_append(out, DNS_UPDATE_BYTES, "update add %s. %" PRId64 " %s%s\n", name,
		            ttl.ns / span_ms(1000).ns, wanted->records[i],
		            strncmp(wanted->records[i], "CNAME", 5) == 0 ? "." : "");
	text_append(out, DNS_UPDATE_BYTES, "send\n");
}

/* Returns the last non-empty line, which holds nsupdate's reason: "update failed: REFUSED". */
static const char *last_line(const char *text, size_t *length)
{
	const char *last = "";
	*length = 0;
	while (*text != '\0') {
		const size_t found = strcspn(text, "\n");
		if (found > 0) {
			last = text;
			*length = found;
		}
		text += found + (text[found] == '\n');
	}
	return last;
}

void dns_update_explain(const char *output, char why[DNS_WHY_BYTES])
{
	/* Prefixes in nsupdate's error line. The text up to and including such a prefix says
	 * little, and is skipped. */
	static const char *const heads[] = {"update failed: ", "tkey query failed: ",
	                                    "GSSAPI error: Major = ", "more information, Minor = "};
	static const struct {
		const char *words, *remedy;
	} rows[] = {
	    {"REFUSED", ": the DNS server must allow this host or key to update the name"},
	    {"SERVFAIL", ": see the DNS server's log; Samba answers this if the name belongs to "
	                 "another account"},
	    {"Preauthentication failed", ": the keytab does not have the current key"},
	    {"NOTAUTH(BADKEY)", ": the DNS server does not know the TSIG key"},
	    {"NOTAUTH(BADSIG)", ": the DNS server has a different secret for the TSIG key"},
	    {"NOTAUTH(BADTIME)",
	     ": the DNS server's clock differs from this host's; synchronize them"},
	};
	size_t length;
	const char *last = last_line(output, &length), *remedy = "";
	char copy[LINE_BYTES];
	const size_t skipped = length < sizeof copy ? 0 : length - sizeof copy + 1;
	length -= length > 1 && last[length - 1] == '.';
	(void)snprintf(copy, sizeof copy, "%.*s", (int)(length - skipped), last + skipped);
	const char *line = length > 0
	                       ? copy
	                       : "the DNS server accepts the update but does not show it: is it a "
	                         "secondary, or does the name have records of other types?";
	for (size_t i = 0; i < sizeof heads / sizeof *heads; i++) {
		const char *at = strstr(line, heads[i]);
		if (at != NULL && at[strlen(heads[i])] != '\0')
			line = at + strlen(heads[i]);
	}
	for (size_t i = 0; i < sizeof rows / sizeof *rows; i++)
		if (strstr(line, rows[i].words) != NULL)
			remedy = rows[i].remedy;
	const size_t room = DNS_WHY_BYTES - strlen(remedy) - sizeof "...";
	const size_t cut = strlen(line) > room ? strlen(line) - room : 0;
	*why = '\0';
	text_append(why, DNS_WHY_BYTES, "%s%s%s", cut > 0 ? "..." : "", line + cut, remedy);
}
