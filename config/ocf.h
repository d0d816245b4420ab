/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Resources of type `ocf`, after the "Open Clustering Framework Resource Agent API", versions 1.0
 * and 1.1: names and parameters of agents, and their meta-data.
 */
#pragma once

#include <stddef.h>

#include "config/option.h"
#include "config/resource_type.h"
#include "config/rules.h"

/* Where agents and their libraries are installed. */
#define OCF_ROOT "/usr/lib/ocf"

enum { OCF_PARAMETERS_MAX = 48 }; /* 1.5 times the most that any agent in resource-agents has */

/* Parses an OCF agent name such as "ocf:heartbeat:Filesystem". */
enum code ocf_agent(const char *text, char agent[CONFIG_AGENT_BYTES], struct error *error);

/* Inserts a parameter. Returns CODE_INVALID for a bad name, CODE_EXISTS for a duplicate, and
 * CODE_TOO_LARGE if there are too many. */
enum code ocf_parameter(struct agent_options *parameters, const char *name, const char *value,
                        struct error *error);

/* Fills in the commands that call the OCF agent; see add_commands in resource_type.h. */
void ocf_add_commands(struct config_resource *resource, const struct config_member *self);
/* Whether the agent uses the DRBD device of this role, of which each node has its own copy. */
bool ocf_is_on_drbd(const struct config *config, uint8_t role,
                    const struct config_resource *resource);

extern const struct rule ocf_rules[];

/* An agent's XML meta-data (ra-api-1.dtd): its parameters, its advised timeouts, and whether it can
 * be promoted. */

enum {
	METADATA_BYTES = 64 * 1024,   /* five times the longest meta-data in resource-agents */
	METADATA_PARAMETERS_MAX = 96, /* three times the most of any agent in resource-agents */
};

struct ocf_metadata {
	unsigned parameter_count;
	struct {
		char name[OPTION_NAME_BYTES];
		bool is_required; /* the parameter is required and has no default */
	} parameters[METADATA_PARAMETERS_MAX];
	/* The times that the agent advises; 0 where it gives no advice. */
	struct action_times advised;
	unsigned depth;     /* the depth of the monitor action that `advised` is taken from */
	bool is_promotable; /* the agent has a `promote` action */
};

/* Parses an agent's meta-data. Never fails: skips what it does not understand and what exceeds the
 * limits. Of several monitor actions it takes the deepest that is not deeper than `depth`. */
void ocf_metadata_read(const char *text, size_t length, unsigned depth,
                       struct ocf_metadata *metadata);
