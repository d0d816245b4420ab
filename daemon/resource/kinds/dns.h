/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Actions on a DNS name. Each runs in its own process, so an unresponsive server delays nothing
 * else. Success is judged by the server's answer afterwards, never by an exit status. Each action
 * prints one line about what failed or changed.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "config/dns.h"
#include "daemon/resource/kinds/dns_records.h"
#include "proto/base/error.h"

struct dns_name {
	/* The DNS name, and the host name or addresses that it should point to. */
	const char *record, *target;
	struct dns_servers servers;
	struct span ttl;
	const char *tsig_key, *keytab; /* file paths; NULL if not configured */
};

/* Returns true if dig(1) and nsupdate(1) must do the work, and false if the system's own DNS client
 * does it, which does not use `keytab`. */
bool dns_needs_programs(const struct dns_name *name, const struct dns_server *server);

/* Asks the server what the name resolves to, signing the query with the key for updates. Blocks for
 * some seconds. Returns CODE_SYSTEM if the server does not answer, and CODE_INVALID if it answers
 * but does not serve this name or accept this key. */
enum code dns_ask(const struct dns_name *name, const struct dns_server *server,
                  struct dns_records *found, struct error *error);

/* dns_start, dns_stop and dns_status are the resource's commands. Start and status try the servers
 * in order, and return true if the name resolves to its target at one of them. */
bool dns_start(const struct dns_name *name);
bool dns_stop(const struct dns_name *name);
bool dns_status(const struct dns_name *name);
/* Checks the DNS name, and corrects it if it is wrong. */
bool dns_watch(const struct dns_name *name);

/* Returns true if the first server accepts a trial update from nsupdate(1). Used by `check`;
 * changes nothing. */
bool dns_try(const struct dns_name *name);
/* Returns true if the service principal name belongs to the keytab's account. Used by `check`;
 * changes nothing. */
bool dns_try_spn(const char *spn, const char *keytab);

#define DNS_SEE_RECIPE "see ACTIVE DIRECTORY in failoverd-windows(7)"
#define DNS_FIRST_OWNS                                                                             \
	"does not exist; with secure updates only the node that creates it could change "          \
	"it: " DNS_SEE_RECIPE
