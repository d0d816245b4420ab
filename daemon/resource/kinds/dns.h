/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What is done with a name in the DNS: one act each, in a process of its own, so that a server that
 * does not answer holds up nobody. Success is what the server answers afterwards, never that a
 * program ended well. Each act says in one line of standard output what went wrong or was changed.
 * Knows no role.
 */
#pragma once

#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/resource/kinds/dns_records.h"
#include "proto/base/error.h"

/* --- tool:
 * Runs a program that asks or tells a name server, and collects what it prints. For short-lived
 * processes: what it starts stays in their process group, and so ends with them.
 */

enum { TOOL_OUTPUT_BYTES = 16 * 1024 };

struct tool_output {
	int64_t status;               /* its exit status */
	size_t length;                /* without the zero */
	char text[TOOL_OUTPUT_BYTES]; /* of both its outputs; more is left out */
};

/* Blocks until it ends. `words` ends with NULL; the first is looked up in PATH. `input` NULL: it
 * reads nothing. CODE_SYSTEM: it could not be run. */
enum code dns_tool_run(const char *const *words, const char *input, struct tool_output *output,
                       struct error *error);

struct dns_name {
	const char *record, *target; /* as in struct config_resource, likewise the next */
	struct address server;
	uint16_t port;
	struct span ttl;
	const char *tsig_key, *keytab; /* NULL: none */
};

/* True: dig(1) and nsupdate(1) do the work. False: the client of the system, without `keytab`. */
bool dns_needs_programs(const struct dns_name *name);

/* Asks the server where the name leads. Blocks for some seconds. CODE_SYSTEM: it does not answer.
 * CODE_INVALID: it answers, but not for this name. */
enum code dns_ask(const struct dns_name *name, struct dns_records *found, struct error *error);

/* True: the name leads to its target. */
bool dns_start(const struct dns_name *name);
bool dns_stop(const struct dns_name *name);
bool dns_status(const struct dns_name *name);
/* Puts right what is wrong. */
bool dns_watch(const struct dns_name *name);
