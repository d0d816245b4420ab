/* SPDX-License-Identifier: Apache-2.0 */
/*
 * One line from the control socket to a typed request. Knows no verbs and no names of this cluster;
 * what it reads may be anything.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>

#include "proto/base/clock.h"
#include "proto/base/error.h"
#include "proto/base/limits.h"

enum {
	REQUEST_VERB_BYTES = 16,
	REQUEST_NOTE_BYTES = 128,
	REQUEST_MEMBERS_BYTES = MEMBERS_MAX * NAME_BYTES,
};

struct control_request {
	char verb[REQUEST_VERB_BYTES];
	char role[NAME_BYTES];               /* "": not said */
	char node[NAME_BYTES];               /* likewise */
	struct span limit;                   /* for how long the asker waits */
	char note[REQUEST_NOTE_BYTES];       /* for people */
	char members[REQUEST_MEMBERS_BYTES]; /* separated by commas */
	char document[NAME_BYTES];           /* as role and node */
	bool reloads;                        /* for restart: as its --reload */
	bool holds;                          /* for disarm: as its --hold */
	bool others_are_off;                 /* for force-quorum */
	char cluster[NAME_BYTES];            /* of a witness of many; as role and node */
};

/* {"verb": "move", "role": "ledger", "node": "beta", "timeout_ms": 30000}; all but the verb may be
 * missing, and a member of another name or type is refused. CODE_INVALID with a sentence. */
enum code request_parse(const char *line, size_t length, struct control_request *request,
                        struct error *error);
