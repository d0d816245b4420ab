/* SPDX-License-Identifier: Apache-2.0 */
/*
 * How much of everything a configuration may have, and how long its texts may be.
 */
#pragma once

#include "proto/base/limits.h"

enum {
	CONFIG_RESOURCES_MAX = 128,     /* two for each role, all together */
	CONFIG_ROLE_RESOURCES_MAX = 16, /* of one role */
	CONFIG_ADDRESSES_MAX = 8,       /* of one resource; each counts as one of its role */
	CONFIG_COMMAND_BYTES = 512,     /* a command line with its words */
	CONFIG_WORDS_MAX = 32,          /* words of one command */
	DSCP_MAX = 63,
	DSCP_DEFAULT = 48,           /* CS6: what keeps a network itself alive */
	CONFIG_SIGNAL_BYTES = 8,     /* of a name of value_signal */
	CONFIG_INTERFACE_BYTES = 48, /* a GUID of Windows in braces; Linux has 15 characters */
	CONFIG_PATH_BYTES = 256,
	CONFIG_AGENT_BYTES = 96,        /* "ocf:PROVIDER:NAME" */
	CONFIG_UNIT_BYTES = 256,        /* UNIT_NAME_MAX of systemd */
	CONFIG_HOST_BYTES = 254,        /* of a full host name, without the final dot: RFC 1035 */
	CONFIG_FILE_BYTES = 256 * 1024, /* a larger file is refused unread */
	CONFIG_TIMES_MAX = 32,          /* restarts or failovers in one window */
	CONFIG_LINE_BYTES = 2048,       /* the longest command, every character of it quoted */
	CONFIG_PORT_DEFAULT = 7360,
	CONFIG_FENCES_MAX = 32,       /* fence agents of all nodes together */
	CONFIG_NODE_FENCES_MAX = 4,   /* of one node, tried one after the other */
	CONFIG_OPTIONS_BYTES = 1024,  /* names and values for one agent, with their zeros */
	CONFIG_FENCE_SECRETS_MAX = 4, /* of them: what is read from a file */
	FENCE_NAME_BYTES = NAME_BYTES + 2,
	CONFIG_LOCALS_MAX = 128,        /* values for single nodes: one for each resource */
	CONFIG_LOCAL_BYTES = 8 * 1024,  /* of their texts, all together */
	CONFIG_PROBES_MAX = 128,        /* one for each resource, all together */
	CONFIG_RESOURCE_PROBES_MAX = 8, /* of one resource */
	CONFIG_MATCHES_MAX = 32,        /* of all roles together */
	CONFIG_WITNESS_ID_BYTES = 33,   /* 32 hexadecimal digits */
	CONFIG_URLS_MAX = 3, /* each gets half a lease, and nobody waits for more than two */
	CONFIG_URL_BYTES = 256,
	CONFIG_LOGIN_BYTES = 129, /* the longest access key ID */
};
