/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A record of something that runs, as text and back. Pure. Root believes what it reads here when
 * it cleans up, and the user of the daemon wrote it: nothing comes out that cannot be used.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/platform/child.h"
#include "daemon/platform/network.h"
#include "daemon/platform/platform.h"

enum leftover_kind {
	LEFTOVER_CHILD,   /* a process: child */
	LEFTOVER_SCRIPT,  /* something `stop` must be run for */
	LEFTOVER_ADDRESS, /* address */
	LEFTOVER_UNKNOWN, /* something that only an operator can end; see unknown.h */
};
enum { LEFTOVER_KINDS = LEFTOVER_UNKNOWN + 1 };

enum { RECORD_BYTES = 20480, TYPE_WORD_BYTES = 16, FAILURE_BYTES = 160 };
enum { NEEDS_BYTES = CONFIG_RESOURCES_MAX * NAME_BYTES + 1 };

/* What the configuration said about the place of a resource among the others. */
struct leftover_place {
	uint64_t identity;    /* digest_identity */
	uint64_t is_shared;   /* by several roles */
	uint64_t is_optional; /* critical for none of its roles */
	/* The names of the resources that must outlast it. Each is followed by "!" if it restarts
	 * with that one, and else by ",". */
	char needs[NEEDS_BYTES];
};

struct leftover {
	uint64_t kind; /* enum leftover_kind */
	char resource[NAME_BYTES];
	char role[NAME_BYTES];
	uint64_t epoch;
	struct boot boot;      /* of another boot: nothing is left of it */
	struct child_id child; /* of a unit: its name and its mark, see service_manager.h */
	struct network_address address;
	struct command stop;
	struct span stop_timeout;
	char user[NAME_BYTES];
	char directory[CONFIG_PATH_BYTES];
	uint64_t digest;            /* of the program: config/digest.h */
	struct command environment; /* of `stop`: "NAME=value" each */
	uint64_t is_up;             /* process: it is ready; script: `start` ended well, and no
	                               `stop` was begun */
	uint64_t is_stop_final;     /* script: as in struct resource */
	char type[TYPE_WORD_BYTES]; /* script: the word of its type; "": that of RESOURCE_SCRIPT */
	struct command status;      /* script: what tells whether it is up, if anything does */
	struct span status_timeout;
	struct agent_options parameters; /* script: of its agent, if it has one */
	char stop_signal[CONFIG_SIGNAL_BYTES];
	uint64_t is_stopping;  /* it has got its stop signal, or `stop` was begun */
	uint64_t awaits_probe; /* its probes have not succeeded since it was started */
	struct leftover_place place;
	uint64_t is_timeout_advised;          /* stop_timeout is not from the file */
	struct instant stopped_at, grace_end; /* service: as in struct manual_stop */
	char stopped_by[NAME_BYTES];
	char node[NAME_BYTES]; /* script: for its commands, if no configuration can be read */
	/* A failure that lasts, as in struct resource. */
	struct instant failed_at, unproven_at;
	char failure[FAILURE_BYTES];
};

/* How long it is; RECORD_BYTES or more: it does not fit, and `out` has a part of it. */
size_t record_text_write(const struct leftover *leftover, char out[RECORD_BYTES]);
/* `text` ends with a zero, and is used up. False: it is no record, or one that cannot be right. */
bool record_text_read(char *text, struct leftover *leftover);
