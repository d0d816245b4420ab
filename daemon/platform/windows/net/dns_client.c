/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Queries and dynamic updates through the Windows DNS client, which works on one record type at a
 * time. When run as SYSTEM, the client signs with the computer's domain account.
 */
#include "daemon/platform/dns_client.h"

#include <stdio.h>
#include <string.h>

#include "config/dns.h"
#include "daemon/platform/windows/net/dns_api.h"
#include "daemon/platform/windows/system.h"

struct kind {
	WORD type;
	const char *prefix; /* what records of this type begin with in struct dns_records */
	uint8_t family;     /* 0 if the record's data is a name */
	WORD bytes;         /* the size of the record's data */
};

/* CNAME comes first, because a name with a CNAME record has no other records. */
static const struct kind kinds[] = {
    {DNS_TYPE_CNAME, "CNAME ", 0, sizeof(DNS_PTR_DATAA)},
    {DNS_TYPE_A, "A ", ADDRESS_IPV4, ADDRESS_BYTES_V4},
    {DNS_TYPE_AAAA, "AAAA ", ADDRESS_IPV6, ADDRESS_BYTES},
};
enum { KINDS = sizeof kinds / sizeof *kinds };

bool dns_client_exists(void)
{
	const struct dns_api api = dns_api_of_system();
	return api.query != NULL && api.modify != NULL && api.release != NULL;
}

static enum code refuse(struct error *error)
{
	return error_set(error, CODE_UNSUPPORTED,
	                 "this system lacks dnsapi.dll, which is needed to query and update DNS");
}

static IP4_ARRAY servers_of(const struct dns_place *place)
{
	IP4_ARRAY servers = {.AddrCount = 1};
	memcpy(servers.AddrArray, place->server.bytes, ADDRESS_BYTES_V4);
	return servers;
}

/* Queries. */

static void take(const struct kind *kind, const DNS_RECORDA *record, struct dns_records *found)
{
	struct address address = {.family = kind->family};
	char data[CONFIG_HOST_BYTES];
	if (kind->family != 0) {
		memcpy(address.bytes, &record->Data, kind->bytes);
		address_format(&address, data);
	} else if (dns_host(record->Data.CNAME.pNameHost, data, NULL) != CODE_OK) {
		(void)snprintf(data, sizeof data, "%s", record->Data.CNAME.pNameHost);
	}
	if (found->count < DNS_RECORDS_MAX)
		(void)snprintf(found->records[found->count], DNS_RECORD_BYTES, "%s%s", kind->prefix,
		               data);
	found->count++;
}

static DNS_STATUS ask_for(const struct kind *kind, const struct dns_place *place,
                          struct dns_records *found)
{
	const DWORD options = DNS_QUERY_BYPASS_CACHE | DNS_QUERY_WIRE_ONLY |
	                      DNS_QUERY_NO_RECURSION | DNS_QUERY_NO_MULTICAST |
	                      DNS_QUERY_TREAT_AS_FQDN;
	const struct dns_api api = dns_api_of_system();
	IP4_ARRAY servers = servers_of(place);
	DNS_RECORDA *list = NULL;
	const DNS_STATUS status =
	    api.query(place->record, kind->type, options, &servers, &list, NULL);
	for (const DNS_RECORDA *at = list; status == NO_ERROR && at != NULL; at = at->pNext)
		if (at->wType == kind->type && at->Flags.S.Section == DnsSectionAnswer)
			take(kind, at, found);
	if (list != NULL)
		api.release(list, DnsFreeRecordList);
	return status == DNS_ERROR_RCODE_NAME_ERROR || status == DNS_INFO_NO_RECORDS ? NO_ERROR
	                                                                             : status;
}

enum code dns_client_ask(const struct dns_place *place, struct dns_records *found,
                         struct error *error)
{
	struct dns_records records = {0};
	if (!dns_client_exists())
		return refuse(error);
	for (size_t i = 0; i < KINDS; i++) {
		const DNS_STATUS status = ask_for(&kinds[i], place, &records);
		if (status == DNS_ERROR_RCODE_REFUSED)
			return error_set(error, CODE_INVALID,
			                 "query REFUSED: the DNS server must be authoritative for "
			                 "the zone of %s",
			                 place->record);
		if (status != NO_ERROR)
			return error_set(error, CODE_SYSTEM, "%s", text_reason((DWORD)status).text);
		if (kinds[i].type == DNS_TYPE_CNAME && records.count > 0)
			break;
	}
	*found = records;
	return CODE_OK;
}

/* Updates. */

/* The records of one type; they borrow their names. */
struct list {
	DNS_RECORDA *first; /* NULL if the list is empty */
	DNS_RECORDA room[DNS_RECORDS_MAX];
};

static bool has(const struct dns_records *records, const char *text)
{
	for (unsigned i = 0; i < records->count && i < DNS_RECORDS_MAX; i++)
		if (strcmp(records->records[i], text) == 0)
			return true;
	return false;
}

/* Lists the `records` of one type that are not in `except`, which may be NULL. Each entry is a copy
 * of `model` with the record's data. */
static void fill(struct list *list, const struct kind *kind, const DNS_RECORDA *model,
                 const struct dns_records *records, const struct dns_records *except)
{
	const size_t length = strlen(kind->prefix);
	list->first = NULL;
	for (unsigned i = 0; i < records->count && i < DNS_RECORDS_MAX; i++) {
		const char *text = records->records[i];
		DNS_RECORDA *record = &list->room[i];
		struct address address;
		if (strncmp(text, kind->prefix, length) != 0 ||
		    (except != NULL && has(except, text)))
			continue;
		*record = *model;
		record->wType = kind->type;
		record->wDataLength = kind->bytes;
		if (kind->family == 0)
			record->Data.CNAME.pNameHost = (char *)text + length; /* never written */
		else if (address_read(text + length, &address))
			memcpy(&record->Data, address.bytes, kind->bytes);
		record->pNext = list->first;
		list->first = record;
	}
}

/* Sends the update unsigned first, and signed if the server refuses that. */
static enum code modify(const struct dns_place *place, DNS_RECORDA *added, DNS_RECORDA *removed,
                        struct error *error)
{
	IP4_ARRAY servers = servers_of(place);
	const DNS_STATUS status = dns_api_of_system().modify(added, removed, DNS_UPDATE_SECURITY_ON,
	                                                     NULL, &servers, NULL);
	if (status == DNS_ERROR_RCODE_REFUSED)
		return error_set(error, CODE_DENIED,
		                 "REFUSED: the account of each node needs the right to update the "
		                 "name's DNS record");
	if (status == DNS_ERROR_RCODE_SERVER_FAILURE)
		return error_set(error, CODE_DENIED,
		                 "SERVFAIL: see the DNS server's log; Samba answers this if the "
		                 "name belongs to another account");
	return status == NO_ERROR
	           ? CODE_OK
	           : error_set(error, CODE_SYSTEM, "%s", text_reason((DWORD)status).text);
}

enum code dns_client_replace(const struct dns_place *place, const struct dns_records *before,
                             const struct dns_records *wanted, struct span ttl, struct error *error)
{
	const DNS_RECORDA model = {.pName = (char *)place->record, /* never written */
	                           .dwTtl = (DWORD)(ttl.ns / span_ms(1000).ns)};
	struct list added[KINDS], removed[KINDS];
	enum code code = dns_client_exists() ? CODE_OK : refuse(error);
	/* Remove obsolete record types first: a server ignores an address beside a CNAME, and vice
	 * versa. */
	for (size_t i = 0; i < KINDS && code == CODE_OK; i++) {
		fill(&added[i], &kinds[i], &model, wanted, NULL);
		fill(&removed[i], &kinds[i], &model, before, wanted);
		if (added[i].first == NULL && removed[i].first != NULL)
			code = modify(place, NULL, removed[i].first, error);
	}
	for (size_t i = 0; i < KINDS && code == CODE_OK; i++)
		if (added[i].first != NULL)
			code = modify(place, added[i].first, removed[i].first, error);
	return code;
}
