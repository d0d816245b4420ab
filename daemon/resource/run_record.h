/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Run records: one small file in the run directory for each thing that a resource has running, so
 * that a later worker can adopt or stop it before its first heartbeat.
 *
 * The daemon's user writes them and root reads them during a cleanup, so decoding returns only
 * records that are safe to use.
 */
#pragma once

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "config/config.h"
#include "daemon/platform/child.h"
#include "daemon/platform/network.h"
#include "daemon/platform/platform.h"
#include "proto/base/error.h"

enum leftover_kind {
	LEFTOVER_CHILD,   /* a process: child */
	LEFTOVER_SCRIPT,  /* something `stop` must be run for */
	LEFTOVER_ADDRESS, /* address; or a route, whose text is in child.group */
	LEFTOVER_UNKNOWN, /* something that only an operator can end; see cleanup.h */
};
enum { LEFTOVER_KINDS = LEFTOVER_UNKNOWN + 1 };

enum { RECORD_BYTES = 20480, TYPE_WORD_BYTES = 16, FAILURE_BYTES = 160 };
enum { NEEDS_BYTES = CONFIG_RESOURCES_MAX * NAME_BYTES + 1 };

/* The dependencies of a resource, as configured when it was recorded. */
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
	struct command status;      /* script: its status command, if any */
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
	struct command secret_files; /* script: their paths, never their contents */
	struct driver_peers peers;   /* replicated */
};

/* How long it is; RECORD_BYTES or more: it does not fit, and `out` has a part of it. */
size_t run_record_encode(const struct leftover *leftover, char out[RECORD_BYTES]);
/* `text` ends with a zero, and is used up. False: it is no record, or one that cannot be right. */
bool run_record_decode(char *text, struct leftover *leftover);

/* --- files */

enum { LEFTOVER_NAME_BYTES = NAME_BYTES + 24 };

/* The record of `what` ("process", "start", ...) of a resource; replaces the one before. */
enum code run_record_write(const char *run_dir, const char *what, const struct leftover *leftover,
                           struct error *error);
/* The same in two steps: see run_file_draft. */
bool run_record_draft(const char *run_dir, const char *what, const struct leftover *leftover);
bool run_record_commit(const char *run_dir, const char *what, const char *resource);
void run_record_discard(const char *run_dir, const char *what, const char *resource);
void run_record_remove(const char *run_dir, const char *what, const char *resource);
/* CODE_NOT_FOUND: there is none. */
enum code run_record_find(const char *run_dir, const char *what, const char *resource,
                          struct leftover *leftover, struct error *error);

/* Calls `each` for every record until it fails; `name` is the file's, for file_remove_in.
 * A missing directory is not an error. CODE_DAMAGED: a record cannot be understood; the
 * sentence names the file. */
enum code run_records_read(const char *run_dir,
                           enum code (*each)(void *context, const char *name,
                                             const struct leftover *leftover, struct error *error),
                           void *context, struct error *error);
/* The same, but an invalid file is passed to `damaged`, with the reason in *error and the name of
 * its resource, which may itself be invalid. */
enum code run_records_scan(const char *run_dir,
                           enum code (*each)(void *context, const char *name,
                                             const struct leftover *leftover, struct error *error),
                           enum code (*damaged)(void *context, const char *name,
                                                const char *resource, struct error *error),
                           void *context, struct error *error);
/* Whether this is the name of the record of that task. */
bool run_record_has_name(const char *name, const char *what, const char *resource);

/* A record keeps the resource's place among the others, because a later configuration may lack the
 * resource or order it differently. */

/* `resource` is one of config->resources. It needs what any of its roles says, and all resources of
 * the roles that those are `with`. */
void place_find(const struct config *config, const struct config_resource *resource,
                struct leftover_place *place);
/* Whether two roles that list these have one resource between them. */
bool place_is_same(const struct config_resource *a, const struct config_resource *b);
bool place_needs(const struct leftover_place *place, const char *resource);
/* Whether it stops and starts with that resource; see needs_restarted_by. */
bool place_restarts_with(const struct leftover_place *place, const char *resource);
