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
	const char *record, *target; /* as in struct config_resource, likewise the next */
	struct dns_servers servers;
	struct span ttl;
	const char *tsig_key, *keytab; /* NULL: none */
};

/* True: dig(1) and nsupdate(1) do the work. False: the client of the system, without `keytab`. */
bool dns_needs_programs(const struct dns_name *name, const struct dns_server *server);

/* Asks the server where the name leads, with the key of the updates. Blocks for some seconds.
 * CODE_SYSTEM: it does not answer. CODE_INVALID: it answers, but not for this name or this key. */
enum code dns_ask(const struct dns_name *name, const struct dns_server *server,
                  struct dns_records *found, struct error *error);

/* These try the servers in order. True: at one of them the name leads to its target. */
bool dns_start(const struct dns_name *name);
bool dns_stop(const struct dns_name *name);
bool dns_status(const struct dns_name *name);
/* Corrects the name if it is wrong. */
bool dns_watch(const struct dns_name *name);

/* For `check`; they change nothing. True: the first server accepts an update by nsupdate(1). */
bool dns_try(const struct dns_name *name);
/* True: the service principal name is on the account of the keytab. */
bool dns_try_spn(const char *spn, const char *keytab);

#define DNS_SEE_RECIPE "see ACTIVE DIRECTORY in failoverd-windows(7)"
#define DNS_FIRST_OWNS                                                                             \
	"does not exist; with secure updates only the node that creates it could change "          \
	"it: " DNS_SEE_RECIPE
