/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The host names under which the status is served. A web site can point its own name at this host,
 * and have a browser behind the firewall read the pages for it (DNS rebinding). The Host header
 * then carries the attacker's name.
 */
#pragma once

#include <uv.h>

struct host_names {
	char own[UV_MAXHOSTNAMESIZE];
	const char *listed; /* borrowed */
};

/* Initializes the known names. `listed` holds further names, separated by commas, and may be
 * NULL. */
void host_names_init(struct host_names *names, const char *listed);
/* Returns whether the value of a Host header is an IP address or a known name, with any port. A
 * missing header (NULL) is accepted, because browsers always send one. */
bool host_names_match(const struct host_names *names, const char *header);
