/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The probes of a new role: which ports of its service get one. The file is the same on all nodes,
 * so a probe names loopback or the role's address, and never the address of a node.
 */
#pragma once

#include <cjson/cJSON.h>

#include "config/config.h"
#include "daemon/base/endpoint.h"

struct role_probes {
	uint8_t count;
	struct role_probe {
		struct address address;
		uint16_t port;
		bool awaits_reply;
	} items[CONFIG_RESOURCE_PROBES_MAX];
};

/* The words of a probe after "tcp", such as "127.0.0.1:80" or "[::1]:80 reply yes". */
struct role_probe_text {
	char text[sizeof(struct endpoint_string) + sizeof " reply yes"];
};
struct role_probe_text role_probe_text(const struct role_probe *probe);

/* Adds the probe with these words; a bare port stands for 127.0.0.1. On error, nothing is added. */
enum code role_probes_add(struct role_probes *probes, const char *text, struct error *error);
/* Reads the value of --probe: such words with commas between them, or "none". */
enum code role_probes_read(struct role_probes *probes, const char *list, struct error *error);
/* Adds the list "probes" to a question or an answer. */
void role_probes_write(const struct role_probes *probes, cJSON *to);
/* Removes the probes of the ports that `other` lacks. */
void role_probes_intersect(struct role_probes *probes, const struct role_probes *other);

/* Finds the probes that the running service passes on this host, in the order of their ports. Adds
 * a sentence to `notes` for each port that clients may use, and that gets none. Blocks for up to a
 * few seconds for each port that does not answer. */
void role_probes_find(struct role_probes *probes, const char *unit, const struct address *of_role,
                      cJSON *notes);
