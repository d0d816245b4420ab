/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of type `dns`: their values, their rules, and the commands of failoverd itself that set
 * and watch a record.
 */
#pragma once

#include "config/config.h"
#include "config/field.h"
#include "config/rules.h"
#include "proto/base/error.h"

enum {
	DNS_TARGETS_MAX = 4, /* the most addresses for one DNS name */
	/* The size of a server as text, "[ADDRESS]:PORT". */
	DNS_SERVER_BYTES = ADDRESS_TEXT_BYTES + 10,
	DNS_SERVERS_MAX = 4,
	DNS_PORT = 53,
	DNS_SILENCE_S = 2, /* the seconds that a name server has to answer a query */
};

struct dns_server {
	struct address address;
	uint16_t port;
};

struct dns_servers {
	unsigned count;
	struct dns_server at[DNS_SERVERS_MAX];
};

/* Parses a full host name (RFC 1035) into its canonical form: lower case, without the final dot. */
enum code dns_host(const char *text, char host[CONFIG_HOST_BYTES], struct error *error);
/* Parses a service principal name, "CLASS/HOST" or "CLASS/HOST:PORT". */
enum code dns_spn(const char *text, char spn[CONFIG_HOST_BYTES], struct error *error);
/* Parses comma-separated addresses or one name, and removes blanks. */
enum code dns_targets(const char *text, char target[CONFIG_HOST_BYTES], struct error *error);
/* Parses the address and optional port of a name server: "10.0.0.53", "10.0.0.53:5353",
 * "2001:db8::53" or "[2001:db8::53]:5353". */
enum code dns_server(const char *text, struct address *address, uint16_t *port,
                     struct error *error);
void dns_server_text(const struct dns_server *server, char out[DNS_SERVER_BYTES]);
/* Parses comma-separated servers. */
enum code dns_servers_read(const char *text, struct dns_servers *servers, struct error *error);
/* Parses comma-separated name servers, and writes the list in canonical form. */
enum code dns_servers(const char *text, char list[CONFIG_HOST_BYTES], struct error *error);

void dns_add_commands(struct config_resource *resource, const struct config_member *self);

extern const struct rule dns_rules[];
