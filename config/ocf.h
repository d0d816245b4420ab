/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Type `ocf`: what a resource agent of the Open Cluster Framework is called, where it is, and which
 * of them cannot be run here. The interface is "Open Clustering Framework Resource Agent API",
 * versions 1.0 and 1.1. Knows nothing of how an agent is run.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "config/option.h"
#include "config/resource_type.h"
#include "config/rules.h"

/* Where agents are, and what they find each other by. */
#define OCF_ROOT "/usr/lib/ocf"

enum { OCF_PARAMETERS_MAX = 48 }; /* half as many again as any agent of resource-agents has */

/* "ocf:heartbeat:Filesystem" */
enum code ocf_agent(const char *text, char agent[CONFIG_AGENT_BYTES], struct error *error);

/* Adds a parameter in its place. CODE_INVALID: no agent can have one of this name. CODE_EXISTS: it
 * is there already. CODE_TOO_LARGE: there are too many. */
enum code ocf_parameter(struct agent_options *parameters, const char *name, const char *value,
                        struct error *error);

/* For resource_type.h. */
void ocf_add_commands(struct config_resource *resource, const struct config_member *self);
extern const struct rule ocf_rules[];

/* --- ocf_metadata:
 * What an OCF resource agent says of itself in XML (ra-api-1.dtd): which parameters and which
 * time-outs it wants, and whether it can be promoted. A tolerant reader of these few attributes;
 * knows no other XML.
 */

enum {
	METADATA_BYTES = 64 * 1024,   /* five times what the longest of resource-agents has */
	METADATA_PARAMETERS_MAX = 96, /* three times as many */
};

struct ocf_metadata {
	unsigned parameter_count;
	struct {
		char name[OPTION_NAME_BYTES];
		bool is_required; /* and has no default */
	} parameters[METADATA_PARAMETERS_MAX];
	struct action_times advised; /* 0: nothing */
	unsigned depth;              /* of the monitor that this advice is for */
	bool is_promotable;          /* it has an action `promote` */
};

/* Never fails: what cannot be understood is skipped, and of too much the first counts. Of several
 * monitors the deepest counts that is not deeper than `depth`. */
void ocf_metadata_read(const char *text, size_t length, unsigned depth,
                       struct ocf_metadata *metadata);
