/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What a section [fence NODE] runs on this host: an agent for both actions, or with `agent =
 * command` the commands in its options. Runs nothing.
 */
#pragma once

#include "config/config.h"
#include "proto/base/error.h"

struct fence_commands {
	struct command off, status;
	int says_off, says_on; /* exit statuses of `status` */
	const char *word;      /* which it must also print last for "off"; NULL: none */
};

enum fence_purpose {
	FENCE_TO_SWITCH,   /* `off`, and `status` to verify it */
	FENCE_TO_ASK,      /* `status` alone */
	FENCE_TO_UNFENCE,  /* `on`, and `status` to verify it */
	FENCE_TO_IDENTIFY, /* `metadata` alone */
};

/* CODE_NOT_FOUND: a program is missing. CODE_INVALID: an option is missing, or is no command. May
 * block on the disk; callable from any thread. */
enum code fence_commands_find(const struct config_fence *fence, enum fence_purpose purpose,
                              struct fence_commands *commands, struct error *error);
